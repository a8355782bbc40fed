/** A release rests on comparisons from after its last feature, and on final checks of its own code. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parts } from '../check-all/parts.ts';
import { filesBelow, readSource, root, targetOf } from '../tidy/sources.ts';
import {
  decideRelease,
  type FileChange,
  judgePart,
  kindOfChange,
  type PartEvidence,
  type PartVerdict,
} from './verdict.ts';

const passed = { isPassed: true, commit: 'abc', figures: {} };

function after(name: string, ...changes: FileChange[]): PartEvidence {
  return { name, ...parts[name]!, result: passed, history: { isOfRelease: true, changes } };
}

describe.each(['etcd', 'live'])('the part %s', (name) => {
  test.each<[string, string, Partial<PartEvidence>]>([
    ['has not run', 'not passed', { result: undefined }],
    ['failed at abc', 'not passed', { result: { ...passed, isPassed: false } }],
    ['crashed at def', 'not passed', { result: { ...passed, isPassed: false, crashedAt: 'def' } }],
    ['ran with uncommitted changes, at abc+', 'outdated', { result: { ...passed, commit: 'abc+' } }],
    ['ran at abc, which is not in the history of this commit', 'outdated', { history: undefined }],
  ])('is refused if it %s', (why, status, evidence) => {
    expect(judgePart({ ...after(name), ...evidence })).toMatchObject({ name, status, why });
  });
});

test.each([
  ['figures', []],
  ['prose', ['test']],
  ['code', ['test', 'stories', 'live', 'soak', 'upgrade', 'conformance']],
] as const)('a change of %s outdates %j', (kind, names) => {
  const verdicts = Object.keys(parts).map((name) => judgePart(after(name, { file: 'a', kind })));
  expect(verdicts.filter(({ status }) => status !== 'current').map(({ name }) => name)).toEqual(names);
});

test.each([
  ['etcd', 'page/a.ts', 'current'],
  ['etcd', 'engine/a.test.ts', 'current'],
  ['etcd', 'engine/README.md', 'current'],
  ['etcd', 'engineering/a.ts', 'current'],
  ['etcd', 'engine/a.ts', 'outdated'],
  ['etcd', 'test/etcd/a.ts', 'outdated'],
  ['etcd', 'package-lock.json', 'outdated'],
  ['hosts', 'docs/a.md', 'current'],
  ['hosts', 'page/a.ts', 'outdated'],
  ['live', 'docs/a.md', 'outdated'],
])('if %s has passed before the version was set, and %s has changed, it is %s', (name, file, status) => {
  const history = { isOfRelease: false, changes: [{ file, kind: 'code' }] } as const;
  expect(judgePart({ ...after(name), history })).toMatchObject({ status });
});

test('a final check must run with the new version', () => {
  const history = { isOfRelease: false, changes: [] };
  expect(judgePart({ ...after('live'), history })).toMatchObject({ why: 'ran at abc, before the version was set' });
});

test.each(Object.entries(parts).filter(([, { folders }]) => folders))(
  'the folders of %s have all that it imports',
  (_, { folders = [] }) => {
    const [own = ''] = folders;
    const reached = new Set(filesBelow(own).filter((path) => !path.endsWith('.test.ts')));
    for (const path of reached) {
      if (!path.endsWith('.ts')) continue;
      const source = readSource(path, readFileSync(join(root, path), 'utf8'));
      for (const { from } of source.imports) if (from.startsWith('.')) reached.add(targetOf(source, from));
    }
    const isOutside = (path: string) => path.includes('/') && !folders.some((one) => path.startsWith(`${one}/`));
    expect([...reached].filter(isOutside)).toEqual([]);
  },
);

test('an outdated part names the first change that counts', () => {
  const changes = [
    { file: 'README.md', kind: 'prose' },
    { file: 'engine/a.ts', kind: 'code' },
    { file: 'engine/b.ts', kind: 'code' },
  ] as const;
  expect(judgePart(after('live', ...changes))).toMatchObject({
    why: 'ran at abc, before changes to engine/a.ts and 1 more',
  });
});

const page = 'Run it:\n\n```console\n$ troupe up\n```\n\n<!-- figures -->\n12 s\n<!-- end of figures -->\n';

test.each([
  ['a.md', page.replace('12 s', '13 s'), 'figures'],
  ['a.md', page.replace('Run it', 'Start it'), 'prose'],
  ['a.md', page.replace('troupe up', 'troupe run'), 'code'],
  ['a.md', page.replace('console', 'console localhost'), 'code'],
  ['a.md', '', 'code'],
  ['a.yaml', page.replace('Run it', 'Start it'), 'code'],
])('a change of %s to %j is one of %s', (file, text, kind) => {
  expect(kindOfChange(file, () => [page, text])).toBe(kind);
});

const current: PartVerdict = { name: 'test', step: 'final', status: 'current' };
const outdated: PartVerdict = { name: 'live', step: 'final', status: 'outdated', why: '' };
const failed: PartVerdict = { name: 'soak', step: 'final', status: 'not passed', why: '' };
const comparison: PartVerdict = { name: 'hosts', step: 'comparison', status: 'outdated', why: '' };

test.each([
  [{ action: 'release', next: [], exitCode: 0 }, false, [current]],
  [{ action: 'release', next: [], exitCode: 0 }, true, [current]],
  [{ action: 'wait', next: ['live'], exitCode: 1 }, false, [current, outdated]],
  [{ action: 'run parts', next: ['soak', 'live'], exitCode: 1 }, true, [outdated, current, failed]],
  [{ action: 'run parts', next: ['hosts'], exitCode: 1 }, true, [failed, comparison]],
])('the decision is %j if --run is %s', (decision, mayRunParts, verdicts) => {
  expect(decideRelease(verdicts, mayRunParts)).toEqual(decision);
});
