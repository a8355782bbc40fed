/** Putting reports together changes no conclusion. */

import { expect, test } from 'vitest';
import { findingOf, reportOf } from '../output/testing/made-up-reports.ts';
import { withDeployment } from '../update/harm.ts';
import { type ComparedReport, compareWithBase, conclusionOf } from './base.ts';
import { emptyReport, joinReports } from './joined-reports.ts';

const main = { ref: 'main', commit: 'abcdef0123' };
const sides = {
  clean: reportOf([], { results: [findingOf('pod/ui', 0, 0)] }),
  weak: reportOf([findingOf('pod/ui', 20, 30)]),
  uncertain: reportOf([findingOf('pod/ui', 0, 30, { question: 'Does it retry?' })]),
  broken: reportOf([], { verdict: 'not-judged', obstacles: [{ what: 'it does not start', fix: 'correct it' }] }),
};
const changes = Object.entries({ ...sides, absent: undefined }).flatMap(([from, base]) =>
  Object.entries(sides).map(([to, now]) => ({ name: `${from} to ${to}`, report: compareWithBase(now, base, main) })),
);

test('two changed targets end as the worse of them does alone', () => {
  const wrong = changes.flatMap((a) =>
    changes.flatMap((b) => {
      const alone = [a, b].map(({ report }) => conclusionOf(report));
      const worse = (['failed', 'not-judged', 'passed'] as const).find((one) => alone.includes(one));
      const joined = joinReports(new Map(Object.entries({ a: a.report, b: b.report })));
      const end = joined && conclusionOf(joined);
      return end === worse ? [] : `${a.name}, ${b.name}: ${end}`;
    }),
  );
  expect(wrong).toEqual([]);
});

test.each([{ sinceBase: 'unchanged' }, { sinceBase: 'new', accepted: 'planned' }] as const)(
  'an installation that newly fails is not hidden by an update with %j',
  (fields) => {
    const report = compareWithBase(reportOf([findingOf('install/ui', 0, 0, { isLasting: true })]), sides.clean, main);
    const found = [{ ...findingOf('update/ui', 1, 2), ...fields }];
    expect(conclusionOf(withDeployment(report, { found }))).toBe('failed');
  },
);

const join = (reports: Record<string, ComparedReport>) => joinReports(new Map(Object.entries(reports)));

test('one report stays as it is, and none gives none', () => {
  expect(join({ eu: sides.weak })).toBe(sides.weak);
  expect(join({})).toBeUndefined();
});

test('a change that touches no target passes', () => {
  expect(emptyReport(1, main).base).toEqual({ ...main, verdict: 'nothing-found', gone: [] });
  expect(emptyReport(1).base).toBeUndefined();
  expect(conclusionOf(emptyReport(1, main))).toBe('passed');
});

test('the target with the largest loss leads, and only namesakes name their target', () => {
  const weighing = (key: string, weight: number) => ({ ...findingOf(key, 5, 9), headline: 'It fails.', weight });
  const eu = reportOf([weighing('pod/ui', 1)], { cluster: { nodes: 1, zones: 1 } });
  const us = reportOf([weighing('pod/ui', 3), weighing('pod/db', 2)]);
  const joined = join({ eu, us });
  expect(joined?.cluster).toEqual(us.cluster);
  expect(joined?.updates).toBeUndefined();
  expect(joined?.findings).toMatchObject([
    { key: 'pod/ui in us', headline: 'In us: It fails.' },
    { key: 'pod/db', headline: 'It fails.', target: 'us' },
    { key: 'pod/ui in eu', headline: 'In eu: It fails.' },
  ]);
});

test('in a pull request, all findings and updates name their target', () => {
  const eu = compareWithBase({ ...sides.clean, updates: [{ deployer: 'Helm', end: 'completes' }] }, sides.weak, main);
  expect(join({ eu, us: emptyReport(1, main) })).toMatchObject({
    updates: [{ target: 'eu' }],
    base: { gone: [{ key: 'pod/ui in eu' }] },
  });
});

test('an assumption names its target unless all have it', () => {
  const joined = join({
    eu: reportOf([], { assumptions: ['Both.', 'One.'] }),
    us: reportOf([], { assumptions: ['Both.'] }),
  });
  expect(joined?.assumptions).toEqual(['Both.', 'In eu: One.']);
});
