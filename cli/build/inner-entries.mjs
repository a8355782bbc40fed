/** The modules of a build that are started or loaded by their path, so that no import leads to them. */

/** Their paths from the root, without an ending. */
export const innerEntries = [
  'actors/addons/e2e-images/addon',
  'bench/nats/peer',
  'bench/soak/clock',
  'cli/hosts/child-main',
  'cli/troupe',
  'engine/process/code-version',
  'cluster/extensions/go/program',
  'engine/process/running-build',
  'lab/story/live/worker',
  'lab/runs/trial/worker',
  'lab/runs/trial/worker-process',
  'page/server/worker',
  'page/statecharts/lay-out',
  'lab/controller/harness/cluster/test-cluster-process',
  'lab/controller/processes/trial-process',
];
