/** Steps with trigger points act exactly there, also when the run is repeated. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { rerunAndCompare } from '../../replay/rerun/compared-rerun.ts';
import { readRecordedRun } from '../../replay/rerun/recorded-run.ts';
import type { RunOutcome } from '../../story/outcome.ts';
import { parseStory } from '../../story/parse-story.ts';
import { playStory } from '../../story/play/play-story.ts';
import type { RunObserver } from '../../story/play/run-observer.ts';
import { StoryRecorder } from '../../story/record.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-points-'));
afterAll(() => rmSync(folder, { recursive: true }));

const silentReporter = { begin: () => {}, table: () => {}, end: () => {} };

/** Runs a story. Returns its outcome and the lines of its timeline. */
function run(text: string, observer?: (script: ReturnType<typeof parseStory>) => RunObserver) {
  const lines: string[] = [];
  const script = parseStory(text, { file: 'a.yaml', folder: '' });
  const outcome: RunOutcome = playStory(
    script,
    { ...silentReporter, line: ({ who, text }) => lines.push(`${who} ${text}`) },
    observer?.(script),
  );
  return { outcome, lines };
}

const web = `
      apiVersion: v1
      kind: Pod
      metadata: { name: web }
      spec: { containers: [{ name: main, image: example/web }] }`;

test('triggers of each kind fire in order, one of them caused by the step before, and the run is repeatable', () => {
  const path = join(folder, 'all');
  const text = `
name: a
cluster: { nodes: 2, controlPlane: { kube-scheduler: 2, kube-apiserver: 2 } }
story:
  - at: 20s
    apply:${web}
  - at: { writing: pod/web, field: spec.nodeName }
    crash: { component: kube-scheduler }
  - at: { written: pod/web, field: status.phase, value: Running }
    crash: { component: kube-apiserver }
    for: 10s
  - at: { state: leading, of: { component: kube-scheduler } }
    cut: { node: node-1 }
    for: 1s
  - at: { message: object.*, from: { component: kubelet, node: node-2 }, about: kube-node-lease/lease/node-2, nth: 2 }
    lose: message
  - random:
      - hold: { node: node-2 }
      - slow: { node: node-2, by: 10ms }
    every: 5s
    times: 3
    for: 1s
`;
  const { outcome } = run(text, (script) => new StoryRecorder(script, { path, level: 'inputs' }, 'test'));
  expect(outcome.stop).toBeUndefined();
  expect(outcome.faults.map(({ what }) => what.replace(/node node-2$/, '')).slice(0, 3)).toEqual([
    'crash kube-scheduler-0',
    'crash kube-apiserver-0',
    'cut off node node-1',
  ]);
  const drawn = outcome.faults.slice(4);
  expect(drawn.map(({ atMs }) => atMs - (drawn[0]?.atMs ?? 0))).toEqual([0, 5000, 10_000]);
  expect(outcome.virtualMs).toBeCloseTo((drawn[0]?.atMs ?? 0) + 11_000, 0);
  const { rerun } = rerunAndCompare(readRecordedRun(path));
  expect(rerun.fingerprint).toBe(outcome.fingerprint);
});

test('a step at `writing` acts before etcd receives the write, and one at `written` before anybody learns of it', () => {
  /** Returns who knew that the pod has a node when the API server crashed at the trigger point. */
  const heardBy = (point: string) => {
    const receivers = new Set<string>();
    let then: string[] = [];
    const { outcome } = run(
      `
name: a
cluster: { nodes: 1 }
story:
  - at: 20s
    apply:${web}
  - at: { ${point}: pod/web, field: spec.nodeName, value: node-1 }
    crash: { component: kube-apiserver }
`,
      () => ({
        begin: () => ({
          delivered: ({ type, body }, receiver) => {
            const isTold = /^(kv\.txn|kv\.committed|key\.changed)$/.test(type);
            if (isTold && JSON.stringify(body).includes('"nodeName":"node-1"')) receivers.add(receiver);
          },
          faultReported: (what) => {
            if (what === 'crash c.master.apiserver.0') then = [...receivers];
          },
        }),
      }),
    );
    expect(outcome.faults).toMatchObject([{ what: 'crash kube-apiserver', touched: 1 }]);
    return then;
  };
  expect(heardBy('writing')).toEqual([]);
  expect(heardBy('written')).toEqual(['c.master.etcd.0']);
});

test('a trigger point that never comes stops the story with a description and the number of occurrences', () => {
  const { outcome } = run(`
name: a
cluster: { nodes: 1 }
story:
  - at: 20s
  - at: { message: object.watch, to: { component: kube-apiserver }, from: { component: kube-scheduler }, nth: 99 }
    within: 5s
    crash: { component: kube-apiserver }
`);
  expect(outcome.stop?.what).toMatch(
    /^step 2 waited 5s for this and timed out: a message object\.watch from kube-scheduler to kube-apiserver comes, 99 times \(it happened \d+ times\)$/,
  );
  expect(outcome.faults).toEqual([]);
});
