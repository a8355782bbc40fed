/** Putting reports together changes no conclusion. */

import { expect, test } from 'vitest';
import { findingOf, reportOf } from '../output/testing/made-up-reports.ts';
import { withDeployment } from '../update/harm.ts';
import { compareWithBase, conclusionOf } from './base.ts';
import { joinReports } from './joined-reports.ts';

const main = { ref: 'main', commit: 'abcdef0123' };
const sides = {
  clean: reportOf([], { results: [findingOf('pod/ui', 0, 0)] }),
  weak: reportOf([findingOf('pod/ui', 20, 30)]),
  doubtful: reportOf([findingOf('pod/ui', 0, 30, { question: 'Does it retry?' })]),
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
