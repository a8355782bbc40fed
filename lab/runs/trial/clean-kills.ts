/** Measures what a clean kill costs a system. The bound on its outages during other faults is a multiple of that. */

import { getOrCreate } from '../../../protocol/memoize.ts';
import type { Story } from '../../../story/format/story.ts';
import type { KillMeter } from '../../../story/invariants/service/service-watch.ts';
import { lengthOf } from '../../../story/invariants/service/write-gaps.ts';
import { ClusterInvariants } from '../../../story/play/cluster-invariants.ts';
import { playStory } from '../../../story/play/play-story.ts';
import { silentReporter } from '../../../story/play/run-reporter.ts';
import type { PreparedStory } from '../../../story/prepared-story.ts';

/** By the objects of a story, and then by all else that the measurement depends on. The runs of a search share their objects. */
const measured = new WeakMap<object, Map<string, number | undefined>>();

/** Returns a function that plays the story with a kill of each member in place of its steps. One of them hits the leader. */
export function killMeterOf(script: PreparedStory): KillMeter {
  return (pods) => {
    const known = getOrCreate(measured, script.manifests.first, () => new Map());
    const { date, cluster } = script.story;
    const key = JSON.stringify([
      script.seed,
      pods,
      date,
      { ...cluster, addons: cluster?.addons?.map(({ hash }) => hash) },
    ]);
    if (!known.has(key)) known.set(key, measure(script, pods));
    return known.get(key);
  };
}

function measure(script: PreparedStory, pods: readonly string[]): number | undefined {
  const { name, date, cluster, manifests } = script.story;
  const kills = pods.flatMap((pod) => [{ crash: { pod } }, { after: '30s' }]);
  const story = {
    name,
    date,
    cluster,
    manifests,
    story: [{ when: { ready: 'all' } }, { after: '10s' }, ...kills],
  } as Story;
  const invariants = new ClusterInvariants(story, []);
  const { stop, clients, faults } = invariants.addResults(playStory({ ...script, story }, silentReporter, invariants));
  const gap = stop === undefined ? clients?.longestGap : undefined;
  // An outage that no kill has begun says nothing about the time of a failover.
  return gap && faults.some(({ atMs }) => Math.abs(atMs - gap.fromMs) < 5000) ? lengthOf(gap) : undefined;
}
