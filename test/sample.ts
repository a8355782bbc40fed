/**
 * What the gate, `.ci/run`, plays of the long sets of tests. `TROUPE_SAMPLE` is the seed of the draw; without it every
 * set is played whole. To make the gate shorter or longer, change the numbers here.
 */

import { createHash } from 'node:crypto';

/** How many the gate plays of each set. The comments have the seconds that one takes, roughly. */
const sizes = {
  // The story tier, in CPU seconds.
  'pages of experiments': 3, // 7
  'other pages in virtual time': 1, // 35
  experiments: 4, // 3
  'stories of the reference': 2, // 3
  outages: 2, // 10
  'generated applications': 2, // 4
  'queued work': 5, // 1
  'drawn causes': 2,
  'causes of outages': 1, // 10
  'commands on released files': 25, // 0.5
  'refusals of released files': 3, // 2
  'flags of components': 2, // 5
  'fields of a program': 3, // 1.5
  'largest values': 8, // 1
  'many objects': 1, // 5
  'medium story files': 3, // 14
  'long story files': 2, // 25
  'longest story files': 1, // 70
  // The live tier, in seconds of one of its two workers.
  'live pages': 1, // 40
  pairs: 15, // 2
  'tests of controllers': 2, // 20
  'files with browsers': 1, // 75
  'files with Go': 1, // 70
  'medium live files': 4, // 15
  'long live files': 2, // 45
  'longest live files': 1, // 140
} as const;

/** The newest Node plays one of this many shards of the first tier, which takes 450 CPU seconds in all. */
export const shardsOfNewestNode = 12;

/** The soak needs half a core, and one minute more than this. */
export const soakMinutes = { sample: 2, whole: 5 };

/** The test files of which the gate plays only some. Those of one set cost about the same. All others are always played. */
export const longFiles = {
  'medium story files': [
    'cli/trace/addons.story.test.ts',
    'gateway/any-object.story.test.ts',
    'lab/runs/explore/workloads.story.test.ts',
    'lab/runs/shrink/planted.story.test.ts',
    'lab/runs/shrink/shrink.story.test.ts',
    'lab/story/invariants/cluster/cluster-invariants.story.test.ts',
    'lab/story/load-story.manifests.story.test.ts',
    'replay/incident/story-faults.story.test.ts',
    'test/old-behaviours.story.test.ts',
    'test/scenarios/any-moment.story.test.ts',
    'test/studies.story.test.ts',
    'test/subjects-page/subjects-page.story.test.ts',
  ],
  'long story files': [
    'check/update/check-update.story.test.ts',
    'cli/import/secrets.story.test.ts',
    'cli/trace/import.story.test.ts',
    'cli/trace/played-damage.story.test.ts',
    'cli/trace/replay-faults.story.test.ts',
    'lab/story/live/drill/drill.story.test.ts',
    'test/etcd/run.story.test.ts',
    'test/fast-forward/both-ways.story.test.ts',
    'test/fast-forward/fast-forward.story.test.ts',
    'test/odd-keys/maps.story.test.ts',
    'test/released/traces.story.test.ts',
    'test/scenarios/cloud-failures.story.test.ts',
    'test/scenarios/convergence.story.test.ts',
    'test/scenarios/dns-pods.story.test.ts',
    'test/scenarios/failing-probes.story.test.ts',
    'test/scenarios/service-traffic.story.test.ts',
  ],
  'longest story files': [
    'check/check-application.story.test.ts',
    'test/check/check-command.story.test.ts',
    'test/flight-recorder.story.test.ts',
    'test/lab.story.test.ts',
    'test/outages/outages-command.story.test.ts',
  ],
  'files with browsers': [
    'test/check-page.live.test.ts',
    'test/exported-page.live.test.ts',
    'test/outages/outage-page.live.test.ts',
    'test/page-graph.live.test.ts',
    'test/page.live.test.ts',
    'test/site.live.test.ts',
  ],
  'files with Go': [
    'test/go/build.live.test.ts',
    'test/go/commands.live.test.ts',
    'test/go/files.live.test.ts',
    'test/go/process.live.test.ts',
  ],
  'medium live files': [
    'engine/disk/folder.live.test.ts',
    'engine/nats/nats-client.live.test.ts',
    'lab/runs/workers/workers.live.test.ts',
    'test/addon-page.live.test.ts',
    'test/clients/kubectl-cluster.live.test.ts',
    'test/clients/kubectl-faults.live.test.ts',
    'test/clients/kubectl-objects.live.test.ts',
    'test/clients/kubectl-pods.live.test.ts',
    'test/clients/kubectl-refusals.live.test.ts',
    'test/clients/kubectl-workloads.live.test.ts',
    'test/envtest.live.test.ts',
    'test/inspect.live.test.ts',
    'test/live-stories/host-rerun.live.test.ts',
    'test/live-stories/overload.live.test.ts',
    'test/logs.live.test.ts',
    'test/nats-clients.live.test.ts',
  ],
  'long live files': [
    'check/check-targets.live.test.ts',
    'deploy/hosts/three-servers.live.test.ts',
    'deploy/recording/recording-outage.live.test.ts',
    'page/kubectl/reference.live.test.ts',
    'test/addons-on-hosts.live.test.ts',
    'test/charts/charts.live.test.ts',
    'test/commands-on-hosts.live.test.ts',
    'test/faults.live.test.ts',
    'test/flight-recorder.live.test.ts',
    'test/join/failed-write.live.test.ts',
    'test/join/join-line.live.test.ts',
    'test/join/served-nats.live.test.ts',
    'test/join/several-hosts.live.test.ts',
    'test/lab-workers.live.test.ts',
    'test/live-stories/drill.live.test.ts',
    'test/live-stories/live-stories.live.test.ts',
    'test/live.live.test.ts',
    'test/nats-store-lost.live.test.ts',
    'test/rolling-upgrade.live.test.ts',
    'test/up-json.live.test.ts',
  ],
  'longest live files': [
    'lab/runs/trial/worker-process.live.test.ts',
    'test/docs/machines.live.test.ts',
    'test/go/controller.live.test.ts',
    'test/hosts/compose.live.test.ts',
    'test/hosts/five-hosts.live.test.ts',
    'test/packed.live.test.ts',
  ],
} as const satisfies Partial<Record<SampledSet, readonly string[]>>;

type SampledSet = keyof typeof sizes;

/** The seed of this run's sample, if it plays one. */
export const sampleSeed = process.env.TROUPE_SAMPLE || undefined;

/** Returns a whole number that depends only on the seed and a name. */
export function draw(name: string, seed = sampleSeed): number {
  return createHash('sha256').update(`${seed}/${name}`).digest().readUInt32BE();
}

/** Returns the items of a set that this run plays, in their order. */
export function sample<Item>(set: SampledSet, items: readonly Item[], seed = sampleSeed): Item[] {
  if (seed === undefined) return [...items];
  const lots = items.map((_, i) => draw(`${set}/${i}`, seed));
  const drawn = [...items.keys()].sort((a, b) => (lots[a] ?? 0) - (lots[b] ?? 0)).slice(0, sizes[set]);
  return items.filter((_, i) => drawn.includes(i));
}

/** Returns the long test files that this run leaves out. */
export function filesLeftOut(seed = sampleSeed): string[] {
  return Object.entries(longFiles).flatMap(([set, files]) => {
    const played = sample<string>(set as SampledSet, files, seed);
    return files.filter((file) => !played.includes(file));
  });
}
