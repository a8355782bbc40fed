/** Stories with an adapter in TypeScript: what their invariants report, in one process and on several hosts. */

import { appendFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { defineAdapter } from '../../actors/programs/clients/adapter.ts';
import { contradictionOf } from '../../lab/runs/report/contradiction.ts';
import { runTrial } from '../../lab/runs/trial/run-trial.ts';
import { explainByReruns, readStory } from '../../replay/why/explain-run.ts';
import { VirtualSite } from '../../story/live/testing/virtual-site.ts';
import { loadStory } from '../../story/load-story.ts';
import { clusterSpecOf } from '../../story/story-cluster.ts';
import { writeStoreStory } from './store-story.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-adapters-'));
afterAll(() => rmSync(folder, { recursive: true }));

const kill = 'story: [{ at: 12s, crash: { pod: db-0 } }]\n';
const powerCut = 'story: [{ at: 12s, crash: { node: { most: app=db } }, for: 1s }]\n';
const noPanics = 'always: [{ panics: { count: 0 } }]\n';
const storyOf = (mistake: string, more = '', adapter?: string) =>
  loadStory([writeStoreStory(folder, mistake, more, adapter)]);
const reasonsOf = (...args: Parameters<typeof storyOf>) => runTrial(storyOf(...args)).reasons.map(({ what }) => what);

test('a correct store passes a power cut, and nothing is assumed', () => {
  const trial = runTrial(storyOf('none', powerCut));
  expect([trial.reasons, trial.assumptions]).toEqual([[], undefined]);
});

test('a write that was not synced is found lost, with its calls at the times of the story', () => {
  const trial = runTrial(storyOf('no-sync', powerCut));
  expect(trial.reasons.map(({ what }) => what)).toEqual([
    "the clients' history is consistent: an acknowledged write is missing from a later read",
  ]);
  const { calls = [], faults } = contradictionOf(trial) ?? {};
  expect(calls.at(-2)).toMatchObject({ outcome: 'acknowledged', server: 'db-0.db:8080' });
  expect([calls.at(-2)?.endMs, calls.at(-1)?.startMs].map((ms = 0) => ms > 12_000)).toEqual([false, true]);
  expect(faults).toMatchObject([{ atMs: 12_000, untilMs: 13_000 }]);
});

test('why names the fault without which the clients find no contradiction, and not a harmless one', () => {
  const story = storyOf('no-sync', powerCut.replace('[', '[{ at: 11s, reset: { component: kube-scheduler } }, '));
  const [answer] = explainByReruns(story, readStory(story)!.facts);
  expect(answer?.headline).toMatch(/an acknowledged write is missing from a later read/);
  expect(answer?.trigger.map(({ event }) => event?.atMs)).toEqual([12_000]);
  expect(answer?.history?.at(-2)?.text).toMatch(/acknowledged/);
});

test('a run can end soon after its first failure', () => {
  const { reasons, virtualMs, violations } = runTrial(storyOf('no-sync', powerCut), { endsAtFailure: true });
  expect(reasons).toHaveLength(1);
  expect(virtualMs - (violations[0]?.atMs ?? 0)).toBeLessThan(3100);
});

test('a store that is ready but takes no more writes fails, with its error', () => {
  expect(reasonsOf('stuck', kill)).toEqual([
    expect.stringMatching(
      /^in the end the clients are served: .* not been served for .*: write at .* fails: read-only$/,
    ),
  ]);
});

test('a connection that is closed without a reply is no read of an empty key', () => {
  expect(reasonsOf('hangs-up')).toEqual([]);
});

test('the clients work on several hosts', () => {
  const play = (mistake: string) => {
    const story = storyOf(mistake, powerCut);
    return new VirtualSite(clusterSpecOf(story.story)).play(story);
  };
  expect(play('none').passed).toBe(true);
  expect(play('no-sync').invariants?.violations).toMatchObject([{ calls: expect.any(Array) }]);
});

test('a watch resumes after a kill, and one that has lost its log is found, also on several hosts', () => {
  const watchedStory = (mistake: string) =>
    loadStory([writeStoreStory(folder, mistake, kill, 'adapter', 'watched-store.ts')]);
  const { reasons, clients } = runTrial(watchedStory('none'));
  expect(reasons).toEqual([]);
  expect(clients?.events).toBeGreaterThan(100);
  const story = watchedStory('forgets-log');
  const skipped = [{ what: 'a watch has skipped an event' }];
  expect(runTrial(story).violations).toMatchObject(skipped);
  expect(new VirtualSite(clusterSpecOf(story.story)).play(story).invariants?.violations).toMatchObject(skipped);
});

test('an exception counts as a panic, also after a fault of the disk, unless the story excepts it', () => {
  expect(reasonsOf('throws', kill + noPanics)).toEqual([
    expect.stringMatching(/^no panics: pod\/db-0: exception: .*the journal is open, in .*store\.ts:\d+/),
  ]);
  expect(reasonsOf('throws', `${kill}always: [{ panics: { count: 0, except: journal } }]`)).toEqual([]);
  const fill = (length: string) => kill.replace('[', `[{ at: 10s, fill: { pod: db-0 }, for: ${length} }, `);
  expect(reasonsOf('throws', fill('8s') + noPanics)).toHaveLength(1);
  const decay = (file: string) => kill.replace('[', `[{ at: 10s, decay: { pod: db-0, file: ${file} } }, `);
  expect(reasonsOf('throws', decay('none.db') + noPanics)).toEqual([expect.stringMatching(/^no panics/)]);
});

test('clients that cannot check anything never pass', () => {
  expect(reasonsOf('none', '', 'halfAdapter')[0]).toContain(
    'has succeeded: the adapter has maintain, but needs write and read',
  );
  const file = writeStoreStory(folder);
  const second = '{ name: second }, spec: { containers: [{ name: a, image: example.com/clients }] }';
  appendFileSync(join(dirname(file), 'manifests.yaml'), `---\n{ apiVersion: v1, kind: Pod, metadata: ${second} }\n`);
  expect(runTrial(loadStory([file]), { endsAtFailure: true }).reasons.map(({ what }) => what)).toEqual([
    expect.stringContaining('the clients have started twice'),
  ]);
});

test('mistakes in an adapter or its settings are named', () => {
  expect(() => defineAdapter({ *put() {} } as never)).toThrow('an adapter has no call "put"');
  expect(() => defineAdapter({ write() {} } as never)).toThrow('the call write of an adapter is not a generator');
  const file = writeStoreStory(folder);
  expect(() => loadStory([file], { set: ['cluster.images[1].workload={clients: {}}'] })).toThrow('have no adapter');
});
