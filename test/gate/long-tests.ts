/** The tests that are too long for every run of the gate, and the code that each of them is about. */

import { posix } from 'node:path';

/**
 * The long test files, each with what it tests besides its own folder. Those of one set cost about the same. All other
 * test files always run.
 */
export const longFiles = {
  'medium story files': {
    'lab/controller/virtual/virtual.story.test.ts': ['lab/controller', 'experiments/controller', 'actors/client-go'],
    'test/reality/cluster.story.test.ts': ['actors', 'engine', 'story/play'],
    'test/reality/drawn-pods.story.test.ts': ['actors/node', 'actors/programs'],
    'test/reruns/addons.story.test.ts': ['replay/rerun', 'cluster/extensions/typescript'],
    'gateway/any-object.story.test.ts': ['protocol/kubernetes', 'actors/control-plane/apiserver'],
    'lab/runs/explore/workloads.story.test.ts': [],
    'lab/runs/shrink/planted.story.test.ts': [],
    'lab/runs/shrink/shrink.story.test.ts': [],
    'story/invariants/cluster/cluster-invariants.story.test.ts': [],
    'test/story/manifests.story.test.ts': ['cluster/manifests'],
    'replay/incident/story-faults.story.test.ts': [],
    'test/old-behaviours.story.test.ts': ['actors/control-plane'],
    'test/scenarios/any-moment.story.test.ts': ['actors/client-go', 'actors/control-plane'],
    'test/studies.story.test.ts': ['lab/runs/compare', 'cli/lab'],
    'test/subjects-page/subjects-page.story.test.ts': ['protocol/messages', 'protocol/subjects.ts'],
  },
  'long story files': {
    'check/changed-objects.story.test.ts': [],
    'check/update/check-update.story.test.ts': ['check'],
    'cli/import/experiments.story.test.ts': ['cli/import.ts', 'story/import', 'story/actions', 'faults'],
    'cli/import/secrets.story.test.ts': ['story/import', 'replay/incident'],
    'cli/trace/import.story.test.ts': ['replay/incident'],
    'cli/trace/played-damage.story.test.ts': ['trace'],
    'cli/trace/replay-faults.story.test.ts': ['faults', 'replay/actor', 'replay/rerun', 'replay/whatif'],
    'test/story/drill.story.test.ts': [],
    'test/etcd/run.story.test.ts': ['actors/control-plane/etcd'],
    'test/fast-forward/both-ways.story.test.ts': ['actors/node', 'engine/core', 'cluster/fast-forward.ts'],
    'test/fast-forward/fast-forward.story.test.ts': ['engine/core', 'cluster/fast-forward.ts'],
    'test/odd-keys/maps.story.test.ts': ['protocol/kubernetes', 'actors/control-plane/apiserver'],
    'test/released/traces.story.test.ts': ['trace', 'replay', 'protocol/trace'],
    'test/scenarios/cloud-failures.story.test.ts': ['actors/addons'],
    'test/scenarios/convergence.story.test.ts': ['actors', 'engine', 'faults'],
    'test/scenarios/dns-pods.story.test.ts': ['actors/programs', 'actors/network'],
    'test/scenarios/failing-probes.story.test.ts': ['actors/node'],
    'test/scenarios/service-traffic.story.test.ts': ['actors/node', 'actors/network', 'actors/outside'],
    'test/episodes.story.test.ts': ['page/diagram', 'page/exported', 'replay/export', 'trace', 'protocol/words'],
    'test/diagram.story.test.ts': ['page/diagram', 'trace', 'replay/walk'],
    'test/trace-kinds.story.test.ts': ['trace', 'replay', 'page/exported', 'page/recorded', 'page/watch'],
    'test/why/difference.story.test.ts': ['replay/why', 'cli/trace'],
    'test/why/settings.story.test.ts': ['replay/why', 'cli/trace'],
    'test/why/statements.story.test.ts': ['replay/why', 'cli/trace'],
  },
  'longest story files': {
    'check/cluster/check-cluster.story.test.ts': ['check/dump', 'story/actions'],
    'check/cluster/renamed-nodes.story.test.ts': ['check/dump'],
    'check/check-application.story.test.ts': ['story/application'],
    'test/check/ordinary-commits.story.test.ts': ['check', 'cli/check'],
    'check/changed-fields.story.test.ts': [],
    'test/check/check-command.story.test.ts': ['check', 'cli/check'],
    'test/flight-recorder.story.test.ts': ['trace/flight'],
    'test/lab.story.test.ts': ['lab/runs', 'cli/lab'],
    'test/outages/outages-command.story.test.ts': ['lab/runs/outages', 'cli/lab/outages'],
  },
  'files with browsers': {
    'test/check-page.live.test.ts': ['page/browser', 'check/output'],
    'test/diagram-page.live.test.ts': ['page/browser', 'page/diagram', 'page/exported'],
    'test/exported-page.live.test.ts': ['page/browser', 'page/exported', 'page/recorded'],
    'test/outages/outage-page.live.test.ts': ['page/browser', 'cli/lab/outages'],
    'test/page-graph.live.test.ts': ['page/browser', 'page/watch'],
    'test/page.live.test.ts': ['page'],
    'test/why/page-answer.live.test.ts': ['page/browser', 'page/recorded', 'replay/why'],
    'test/site.live.test.ts': ['page/browser', 'page/site', 'page/tab'],
  },
  'files with Go': {
    'test/go/adapter.live.test.ts': ['cluster/extensions/go', 'actors/programs/clients', 'lab/runs/explore'],
    'test/go/build.live.test.ts': ['cluster/extensions/go'],
    'test/go/commands.live.test.ts': ['cluster/extensions/go'],
    'test/go/files.live.test.ts': ['cluster/extensions/go', 'protocol/files'],
    'test/go/process.live.test.ts': ['cluster/extensions/go'],
  },
  'medium live files': {
    'engine/disk/folder.live.test.ts': [],
    'test/nats-connection.live.test.ts': [],
    'lab/runs/workers/workers.live.test.ts': [],
    'test/addon-page.live.test.ts': ['page/browser', 'page/statecharts'],
    'test/clients/kubectl-cluster.live.test.ts': ['gateway'],
    'test/clients/kubectl-faults.live.test.ts': ['faults', 'cli/fault'],
    'test/clients/kubectl-objects.live.test.ts': ['gateway', 'protocol/rest'],
    'test/clients/kubectl-pods.live.test.ts': ['gateway', 'actors/node'],
    'test/clients/kubectl-refusals.live.test.ts': ['gateway', 'actors/control-plane/apiserver'],
    'test/clients/kubectl-workloads.live.test.ts': ['actors/control-plane/controller-manager'],
    'test/envtest.live.test.ts': ['cli/envtest'],
    'test/inspect.live.test.ts': ['engine/statechart'],
    'test/live-stories/host-rerun.live.test.ts': ['deploy/hosts', 'deploy/recording'],
    'test/live-stories/overload.live.test.ts': ['deploy/hosts'],
    'test/logs.live.test.ts': ['deploy/log'],
    'test/nats-clients.live.test.ts': ['deploy/nats', 'gateway/nats'],
  },
  'long live files': {
    'test/released/view.live.test.ts': ['page/diagram', 'page/recorded', 'page/rerun'],
    'check/check-targets.live.test.ts': [],
    'deploy/hosts/three-servers.live.test.ts': [],
    'deploy/recording/recording-outage.live.test.ts': [],
    'test/page-kubectl/reference.live.test.ts': ['page/kubectl'],
    'test/addons-on-hosts.live.test.ts': ['cluster/extensions/typescript', 'deploy/hosts'],
    'test/charts/charts.live.test.ts': ['cluster/manifests'],
    'test/commands-on-hosts.live.test.ts': ['cli/cluster', 'cli/fault'],
    'test/faults.live.test.ts': ['faults', 'cli/fault'],
    'test/flight-recorder.live.test.ts': ['trace/flight', 'deploy/recording'],
    'test/join/failed-write.live.test.ts': ['deploy/join'],
    'test/join/join-line.live.test.ts': ['deploy/join', 'cli/cluster'],
    'test/join/own-actor.live.test.ts': ['deploy/join', 'deploy/hosts'],
    'test/join/served-nats.live.test.ts': ['deploy/join', 'deploy/nats'],
    'test/join/several-hosts.live.test.ts': ['cli/hosts'],
    'test/lab-workers.live.test.ts': ['lab/runs/workers'],
    'test/live-stories/drill.live.test.ts': ['story/live', 'cli/drill'],
    'test/live-stories/live-stories.live.test.ts': ['story/live', 'cli/run'],
    'test/live.live.test.ts': ['deploy/live', 'cli/live', 'cli/up.ts'],
    'test/nats-store-lost.live.test.ts': ['deploy/hosts', 'deploy/nats'],
    'test/rolling-upgrade.live.test.ts': ['deploy/hosts', 'engine/nats'],
    'test/up-json.live.test.ts': ['cli/live', 'cli/up.ts'],
  },
  'longest live files': {
    'lab/runs/trial/worker-process.live.test.ts': [],
    'test/docs/machines.live.test.ts': ['deploy/join', 'cli/hosts'],
    'test/go/controller.live.test.ts': ['cluster/extensions/go', 'lab/controller'],
    'test/hosts/compose.live.test.ts': ['deploy/compose', 'deploy/container'],
    'test/hosts/five-hosts.live.test.ts': ['deploy/hosts', 'engine/nats'],
    'test/hosts/mishaps.live.test.ts': ['trace/outline', 'trace/hosts', 'replay/why/explain'],
    'test/join/three-machines.live.test.ts': ['deploy/join', 'engine/nats'],
    'test/packed.live.test.ts': ['cli/build', 'lab/controller/harness', 'package.json'],
  },
} satisfies Record<string, Record<string, string[]>>;

/** The long lists of cases that test particular folders. The others, such as the manual's transcripts, are about all code. */
export const longCases = {
  experiments: ['experiments'],
  'stories of the reference': ['story/schema'],
  outages: ['lab/runs/outages', 'test/outages', 'experiments/outages'],
  'generated applications': ['actors/network', 'test/reality'],
  'queued work': ['actors/node/kubelet', 'actors/node/pod', 'test/queued-work'],
  'drawn causes': ['replay/why', 'test/why'],
  'causes of outages': ['replay/why'],
  'flags of components': ['test/cost'],
  'fields of a program': ['test/cost'],
  'largest values': ['test/cost'],
  'many objects': ['test/cost'],
  'tests of controllers': ['lab/controller', 'cli/test-controller'],
};

/** Returns the long files, and the names of the lists of cases, that a change to some files can break. */
export function affectedBy(changed: readonly string[]): string[] {
  // A page breaks none of these, and a test file only itself.
  const code = changed.filter((path) => !/\.(md|test\.ts)$/.test(path));
  const isTouched = (tested: string) => code.some((path) => path === tested || path.startsWith(`${tested}/`));
  const files = Object.values(longFiles)
    .flatMap((set) => Object.entries<string[]>(set))
    .filter(([file, tested]) => changed.includes(file) || [...ownFolderOf(file), ...tested].some(isTouched));
  const cases = Object.entries(longCases).filter(([, tested]) => tested.some(isTouched));
  return [...files, ...cases].map(([name]) => name);
}

/** A file at the top of `test/` has no folder of its own. */
function ownFolderOf(file: string): string[] {
  const folder = posix.dirname(file);
  return folder === 'test' ? [] : [folder];
}
