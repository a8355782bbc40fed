/** Each kind of fault is on the page for as long as it lasts, in words for people, and on the card of what it hit. */

import { expect, test } from 'vitest';
import type { Engine } from '../../engine/engine.ts';
import { faultKinds } from '../../faults/kinds/fault-catalog.ts';
import { runOnce } from '../../lab/runs/trial/run-once.ts';
import { silentReporter } from '../../story/play/run-reporter.ts';
import { faultVariants, isLasting, storyWithFault } from '../../story/testing/fault-stories.ts';
import { smallStory } from '../../story/testing/small-stories.ts';
import { ClusterSnapshot } from '../snapshot/cluster-snapshot.ts';
import { RunTrack } from '../snapshot/run-track.ts';
import { RunWatcher } from '../watch/run-watcher.ts';
import { faultsAt, faultsOn, namesOf } from './fault-targets.ts';

/** Returns the track of a story, and its cluster just after the fault has begun. */
function watch(story: object) {
  const track = new RunTrack();
  const snapshot = new ClusterSnapshot();
  const begin = ({ epochMs }: Engine) =>
    new RunWatcher({ epochMs, graceMs: 50_000, evictionMs: 300_000 }, (change) => {
      track.apply(change);
      if (change.atMs <= 13_000) snapshot.apply(change);
    });
  runOnce(smallStory(story), silentReporter, { isWatched: false, observers: [{ begin }] });
  return { track, snapshot };
}

test.each(faultKinds.flatMap((kind) => faultVariants[kind].map((value) => [kind, value] as const)))(
  '%s: %j',
  (kind, value) => {
    const { track, snapshot } = watch(storyWithFault(kind, value));
    const at = (ms: number) => faultsAt(track.faults.values(), ms);
    const { node, pod, component, afterFileCalls } = Object(value);
    // A container that makes no further call of its files is never hit.
    if (afterFileCalls !== undefined) return void expect(at(11_000)).toEqual([]);
    const faults = at(13_000);
    expect([at(11_000), faults.length > 0, at(27_000)]).toEqual([[], true, kind === 'expire' ? faults : []]);
    // A leak ends with the container that it has killed.
    if (isLasting(kind, value) && kind !== 'leak') expect(at(22_000)).not.toEqual([]);
    for (const { text } of faults) expect(text).not.toMatch(/\bc\.(node|master)\./);

    const pods = [...snapshot.pods.values()].map(({ name }) => name);
    const replica = [...snapshot.replicas.values()].find((one) => component?.endsWith(one.component));
    if (replica !== undefined)
      expect(faultsOn(namesOf({ is: 'replica', address: replica.address }, snapshot), faults)).not.toEqual([]);
    else if (node ?? pod)
      expect(faultsOn([...namesOf({ is: 'node', name: 'node-1' }, snapshot), ...pods], faults)).not.toEqual([]);
  },
);

test('a crash of one component marks no other component of its machine', () => {
  const { track, snapshot } = watch(storyWithFault('crash', { component: 'dns', replica: 'all' }));
  const faults = faultsAt(track.faults.values(), 13_000);
  const marked = [...snapshot.replicas.values()].filter(
    ({ address }) => faultsOn(namesOf({ is: 'replica', address }, snapshot), faults).length > 0,
  );
  expect(marked.map(({ component, index }) => `${component}-${index}`).sort()).toEqual(['dns-0', 'dns-1']);
});
