/** The main module of the process that runs the live cluster of a test. It ends with the process that started it. */

import { applyObject } from '../../../gateway/live/apply-manifest.ts';
import type { RestAccess } from '../../../gateway/live/rest-client.ts';
import { EphemeralCluster } from '../../../lab/controller/cluster/ephemeral-cluster.ts';
import { QuietWatch } from '../../../lab/controller/cluster/quiet-cluster.ts';
import { InputError, type Mistake } from '../../../protocol/text/input-error.ts';
import type { Story } from '../../../story/format/story.ts';
import { clusterSpecOf, dnsManifestsOf } from '../../../story/story-cluster.ts';
import { type LiveFault, TestFaults } from './test-faults.ts';

/** What the process is asked to do; `start` comes first. */
export type TestClusterTask =
  | {
      readonly do: 'start';
      readonly story: Story;
      readonly speed: number;
      readonly seed: number | string;
      readonly kubeconfig: string;
      readonly record?: string | undefined;
    }
  | { readonly do: 'fault'; readonly fault: LiveFault; readonly forMs: number | undefined }
  | { readonly do: 'heal'; readonly ids: readonly string[] }
  | { readonly do: 'settle'; readonly quietMs: number; readonly withinMs: number }
  | { readonly do: 'stop' };

/** A task with its number, and the reply to it. */
export interface TestClusterMessage {
  readonly number: number;
  readonly task: TestClusterTask;
}
export interface TestClusterReply {
  readonly number: number;
  readonly value?: unknown;
  readonly error?: string;
  /** Those of an `InputError`. */
  readonly mistakes?: readonly Mistake[];
}

let cluster: EphemeralCluster | undefined;
let faults: TestFaults | undefined;
let watch: QuietWatch | undefined;

process.on('message', async ({ number, task }: TestClusterMessage) => {
  const reply: TestClusterReply = await perform(task).then(
    (value) => ({ number, value }),
    (error: Error) => ({
      number,
      error: error.message,
      ...(error instanceof InputError && { mistakes: error.mistakes }),
    }),
  );
  if (process.connected) process.send?.(reply, () => task.do === 'stop' && process.exit());
});
// Ctrl-C reaches all processes of a terminal. The test decides when this one ends.
process.on('SIGINT', () => {});
process.on('disconnect', () => process.exit());

async function perform(task: TestClusterTask): Promise<unknown> {
  if (task.do === 'start') return start(task);
  if (cluster === undefined || faults === undefined || watch === undefined) throw new Error('there is no cluster');
  if (task.do === 'stop') return cluster.stop();
  if (task.do === 'heal') return faults.heal(task.ids);
  watch.read();
  if (task.do === 'fault') return faults.inject(task.fault, task.forMs);
  const { quietMs, withinMs } = task;
  const quiet = watch;
  if (await quiet.until(() => quiet.quietMs() >= quietMs, withinMs)) return undefined;
  throw new Error(`not settled: ${quiet.lastWritten} was written last`);
}

async function start(task: Extract<TestClusterTask, { do: 'start' }>): Promise<RestAccess> {
  const { story, speed, seed, kubeconfig, record } = task;
  const spec = clusterSpecOf(story);
  cluster = await EphemeralCluster.start({
    spec,
    seed,
    speed,
    warn: (line) => void process.stderr.write(`warning: ${line}\n`),
    ...(record !== undefined && { record: { path: record, level: 'messages' as const } }),
  });
  const { live, clientFaults, access, etcd } = cluster;
  faults = new TestFaults({
    engine: live.engine,
    cluster: live.cluster,
    story,
    seed,
    objects: etcd.objects,
    clientFaults,
  });
  watch = new QuietWatch(cluster);
  for (const { object, kind } of dnsManifestsOf(story.cluster))
    await applyObject(cluster.gateway.client, live.cluster.apiserver, object, kind);
  await cluster.writeKubeconfig(kubeconfig);
  return access;
}
