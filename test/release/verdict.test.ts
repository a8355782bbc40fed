/** A release rests only on parts that have passed on its own code, and `--accept` excuses nothing but a late repair. */

import { describe, expect, test } from 'vitest';
import { decideRelease, judgePart, type PartEvidence, type PartVerdict } from './verdict.ts';

const passed = { isPassed: true, commit: 'abc', figures: {} };

function etcdAfter(changedFiles: string[]): PartEvidence {
  return {
    name: 'etcd',
    result: passed,
    history: { isOfRelease: true, changedFiles },
    runs: (file) => file.startsWith('engine/'),
  };
}

describe.each([
  { accepted: [], changes: [] },
  { accepted: ['etcd'], changes: [] },
  { accepted: ['etcd'], changes: ['engine/a.ts'] },
])('with --accept $accepted and the changes $changes', ({ accepted, changes }) => {
  test.each<[string, string, Partial<PartEvidence>]>([
    ['has not run', 'not passed', { result: undefined }],
    ['failed at abc', 'not passed', { result: { ...passed, isPassed: false } }],
    ['crashed at def', 'not passed', { result: { ...passed, isPassed: false, crashedAt: 'def' } }],
    ['ran with uncommitted changes, at abc+', 'outdated', { result: { ...passed, commit: 'abc+' } }],
    ['ran at abc, which is not a commit of this repository', 'outdated', { history: undefined }],
    [
      'ran at abc, before this release was frozen',
      'outdated',
      { history: { isOfRelease: false, changedFiles: changes } },
    ],
  ])('a part that %s is refused', (why, status, evidence) => {
    expect(judgePart({ ...etcdAfter(changes), ...evidence }, accepted)).toEqual({ name: 'etcd', status, why });
  });
});

const why = 'ran at abc, before changes to engine/a.ts';

test.each([
  [[], [], { status: 'current' }],
  [['check/a.ts'], [], { status: 'current' }],
  [['check/a.ts'], ['etcd'], { status: 'current' }],
  [['check/a.ts', 'engine/a.ts'], [], { status: 'outdated', why }],
  [['engine/a.ts', 'engine/b.ts'], [], { status: 'outdated', why: `${why} and 1 more` }],
  [['engine/a.ts'], ['hosts'], { status: 'outdated', why }],
  [
    ['check/a.ts', 'engine/a.ts'],
    ['hosts', 'etcd'],
    { status: 'accepted', why, commit: 'abc', files: ['engine/a.ts'] },
  ],
])('after the changes %j and with --accept %j, a pass is %j', (changes, accepted, verdict) => {
  expect(judgePart(etcdAfter(changes), accepted)).toEqual({ name: 'etcd', ...verdict });
});

const current: PartVerdict = { name: 'test', status: 'current' };
const accepted: PartVerdict = { name: 'etcd', status: 'accepted', why, commit: 'abc', files: [] };
const outdated: PartVerdict = { name: 'hosts', status: 'outdated', why };
const failed: PartVerdict = { name: 'soak', status: 'not passed', why };

test.each([
  [{ action: 'release', refused: [], exitCode: 0 }, false, [current]],
  [{ action: 'release', refused: [], exitCode: 0 }, true, [current, accepted]],
  [{ action: 'wait', refused: ['hosts'], exitCode: 1 }, false, [current, outdated]],
  [{ action: 'wait', refused: ['soak'], exitCode: 1 }, false, [accepted, failed]],
  [{ action: 'run parts', refused: ['soak', 'hosts'], exitCode: 1 }, true, [outdated, current, failed]],
])('the decision is %j if --run is %s', (decision, mayRunParts, verdicts) => {
  expect(decideRelease(verdicts, mayRunParts)).toEqual(decision);
});
