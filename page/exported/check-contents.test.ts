/** What the page of a check shows of a report. */

import { expect, test } from 'vitest';
import { findingOf, reportOf } from '../../check/output/testing/made-up-reports.ts';
import { compareWithBase } from '../../check/report/base.ts';
import { type CheckContents, checkContentsOf } from './check-contents.ts';

const options = { name: 'shop', playsStories: true };
const keysOf = ({ sections }: CheckContents) =>
  Object.fromEntries(sections.map(({ title, groups }) => [title, groups.map((group) => group.map(({ key }) => key))]));

test('the weakest point is the first finding that is not accepted, and like findings are one group', () => {
  const contents = checkContentsOf(
    reportOf([
      findingOf('pod/ui', 9, 40, { accepted: 'it is a demo' }),
      findingOf('pod/cart', 5, 30),
      findingOf('pod/ads', 2, 8),
      findingOf('rollout/ui', 0, 8, { question: 'How long does ui take to start?' }),
    ]),
    options,
  );
  expect(contents.lead).toEqual({ key: 'pod/cart', label: 'The weakest point is cart' });
  expect(keysOf(contents)).toEqual({
    'All findings': [['pod/cart', 'pod/ads']],
    Questions: [['rollout/ui']],
    Accepted: [['pod/ui']],
  });
});

test('against a base, what is new comes first', () => {
  const old = findingOf('pod/ui', 9, 40);
  const added = findingOf('pod/cart', 5, 30);
  const report = compareWithBase(reportOf([old, added]), reportOf([old]), { ref: 'main', commit: 'abcdef12' });
  const contents = checkContentsOf(report, options);
  expect(contents.lead?.label).toBe('New in cart');
  expect(keysOf(contents)).toEqual({ 'New or worse': [['pod/cart']], Unchanged: [['pod/ui']] });
});

test('the matrix tells no loss from not played, and from a drain that is stuck', () => {
  const stuck = findingOf('drain/ui', 0, 0, { isLasting: true });
  const results = [stuck, findingOf('pod/ui', 0, 0), findingOf('pod/db', 0, 0.2)];
  const { scenarios, matrix } = checkContentsOf(reportOf([stuck, findingOf('data/db', 0, 0)], { results }), options);
  expect(scenarios.map(({ name }) => name)).toEqual(['drain', 'pod', 'data']);
  expect(matrix.map(({ workload, cells }) => [workload, ...cells.map((cell) => cell?.text)])).toEqual([
    ['ui', 'stuck', 'no loss', undefined],
    ['db', undefined, '0 to 0.2 s', 'data lost'],
  ]);
});

test('stories share their manifests, and a page that cannot play them has none', () => {
  const story = (at: string) => `seed: 7\nstory:\n  - at: ${at}\nmanifests:\n  - kind: Pod\n`;
  const report = reportOf(['30s', '1m'].map((at, i) => findingOf(`pod/w${i}`, 1, 2, { story: story(at) })));
  const { sections, manifests } = checkContentsOf(report, options);
  const { played } = sections[0]?.groups[0]?.[1]?.story ?? {};
  expect(manifests).toHaveLength(1);
  expect(played).toMatchObject({ seed: '7', fromMs: 58_000 });
  expect(`${played?.plot}${manifests[0]}`).toBe(story('1m'));
  expect(JSON.stringify(checkContentsOf(report, { ...options, playsStories: false }))).not.toContain('kind: Pod');
});

test('a larger loss leads, also if it may be the choice of the team', () => {
  const choice = { ...findingOf('rollout/api', 8, 18), question: 'Is it meant?', isChoice: true, weight: 1300 };
  const smaller = { ...findingOf('rollout/ui', 3, 3), weight: 300 };
  const { lead, sections } = checkContentsOf(reportOf([smaller, choice]), {
    name: '',
    troupe: '',
    playsStories: false,
  });
  expect(lead?.key).toBe('rollout/api');
  expect(sections).toMatchObject([
    { groups: [[{ question: 'This may be your choice. Is it meant?' }], [{ key: 'rollout/ui' }]] },
  ]);
});
