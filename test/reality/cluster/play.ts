/** Plays a story on the real cluster, with Troupe's own conditions and choice of pods. It refuses what it cannot play. */

import { loadavg } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import type { Pod, Service } from '../../../protocol/objects.ts';
import { describeCondition, evaluateCondition } from '../../../story/conditions/conditions.ts';
import { contextOver } from '../../../story/conditions/object-source.ts';
import type { Step } from '../../../story/format/step.ts';
import type { TrafficPlan } from '../../../story/format/story.ts';
import type { NodeChoice, Target } from '../../../story/format/target.ts';
import { type AppliedObjects, noteApplied } from '../../../story/play/applied-objects.ts';
import { chooseNodes, choosePods } from '../../../story/play/choose-targets.ts';
import type { RunContext } from '../../../story/play/run-context.ts';
import type { PreparedStory } from '../../../story/prepared-story.ts';
import { kindsOf } from '../../../story/story-kinds.ts';
import { parseMs, parseRate } from '../../../story/value-formats.ts';
import { outputOf } from './machines.ts';
import { PodHistory, type WatchedChange } from './pod-history.ts';
import { clientAddresses, type RealCluster } from './real-cluster.ts';
import type { PlayedRun } from './stories.ts';

/** What one run has shown. */
export interface RealRun extends PlayedRun {
  /** From the creation of each new pod that remains to the start of its program. It grows with the load of the host. */
  readonly launchMs: readonly number[];
  /** The load average of the host at the end. */
  readonly load: number;
}

const playedFields = ['name', 'about', 'variants', 'cluster', 'manifests', 'traffic', 'story'];

/** The time in which a server without a probe starts to listen, and kube-proxy learns of it. */
const settleMs = 4500;

/**
 * Plays a story, and leaves the cluster empty. Of its `cluster`, only the taints of the nodes are used. A story with
 * traffic waits until all is ready, and then its clock is set to shortly before the traffic begins.
 */
export async function play(cluster: RealCluster, prepared: PreparedStory): Promise<RealRun> {
  const { story } = prepared;
  const groups = typeof story.cluster?.nodes === 'object' ? story.cluster.nodes : [];
  for (const [i, { taints = null }] of groups.flatMap((group) => Array(group.count).fill(group)).entries())
    await patchObject(cluster, `node/node-${i + 1}`, { spec: { taints, unschedulable: null } });
  const run = await playBesideOthers(cluster, prepared);
  await removePods(cluster);
  return run;
}

/** Deletes all pods, and waits until they are gone. */
export async function removePods(cluster: RealCluster): Promise<void> {
  await cluster.kubectl(['delete', 'pods', '--all', '--ignore-not-found', '--now', '--wait=false']);
  await cluster.until('all pods are gone', () => cluster.all('pods').length === 0);
}

/** Plays a story on the nodes as they are, and then deletes only its own objects. */
export async function playBesideOthers(
  cluster: RealCluster,
  prepared: PreparedStory,
  secondDeletionMs?: number,
): Promise<RealRun> {
  const { story, manifests } = prepared;
  refuseAny(Object.fromEntries(Object.entries(story).filter(([field]) => !playedFields.includes(field))));
  const { traffic = [] } = story;
  const applied: AppliedObjects = new Map();
  for (const { kind, object } of manifests.first)
    noteApplied(applied, { kind, namespace: object.metadata.namespace ?? 'default', name: object.metadata.name });
  const history = new PodHistory(prepared);
  let startMs = Date.now();
  const listener = (change: WatchedChange) => history.handleChange(change, Date.now() - startMs);
  cluster.listeners.add(listener);
  // Conditions on objects and Events need no more of a run than this.
  const events = { countOf: ({ reason }) => history.countOf(reason), latest: (_) => undefined } as RunContext['events'];
  const base: Partial<RunContext> = { applied, events, names: new Map(), chosen: new Map(), kinds: kindsOf([]) };
  const look = () => contextOver(base as RunContext, cluster);
  const waitFor = (condition: NonNullable<Step['when']>, limitMs?: number) =>
    cluster.until(describeCondition(condition), () => evaluateCondition(look(), condition, 0).holds, limitMs);
  const list = { apiVersion: 'v1', kind: 'List', items: manifests.first.map(({ object }) => object) };
  await cluster.kubectl(['create', '--filename=-'], list);
  if (traffic.length > 0) {
    await waitFor({ ready: 'all' });
    startMs = Date.now() + settleMs - Math.min(...traffic.map(({ from = '0s' }) => parseMs(from)));
  }
  const first = new Set(cluster.all('pods').map(({ metadata }) => metadata.uid));

  const reach = (time: string) => pause(Math.max(0, startMs + parseMs(time) - Date.now()));
  const faults: Promise<unknown>[] = [];
  const playSteps = async () => {
    for (const { at, after = '0s', when, within = '2m', say, ...action } of story.story ?? []) {
      if (typeof at === 'object') refuseAny({ at });
      await (typeof at === 'string' ? reach(at) : pause(parseMs(after)));
      if (when !== undefined) await waitFor(when, parseMs(within));
      await act(cluster, look() as RunContext, action, faults);
    }
  };
  const deleteAgain = async () => {
    if (secondDeletionMs === undefined) return;
    await cluster.until('the pod is deleted', () => history.deletedMs !== undefined);
    await pause(secondDeletionMs);
    await cluster.kubectl(['delete', 'pod', history.podName, '--ignore-not-found', '--now', '--wait=false']);
  };
  const ended = playSteps();
  const flows = traffic.map(async ({ name, from = '0s', ...plan }, i) => {
    await reach(from);
    return [name, await countFailures(cluster, plan, clientAddresses[i], ended)] as const;
  });
  const [failed] = await Promise.all([Promise.all(flows), ended, deleteAgain()]);
  cluster.listeners.delete(listener);
  await Promise.all(faults);
  const pods = (cluster.all('pods') as Pod[]).filter(({ metadata }) => traffic.length > 0 && !first.has(metadata.uid));
  const launchMs = await Promise.all(pods.map((pod) => launchMsOf(cluster, pod)));

  await cluster.kubectl(['delete', '--filename=-', '--ignore-not-found', '--wait=false'], list);
  return { failed: Object.fromEntries(failed), history: history.entries, launchMs, load: Number(loadavg()[0]) };
}

function refuseAny(fields: object): void {
  if (Object.keys(fields).length > 0) throw new Error(`the real cluster cannot run ${JSON.stringify(fields)}`);
}

function patchObject(cluster: RealCluster, target: string, patch: object): Promise<string> {
  return cluster.kubectl(['patch', target, '--patch', JSON.stringify(patch)]);
}

/** Does the action of a step. The end of a fault that lasts is added to `faults`. */
async function act(cluster: RealCluster, context: RunContext, action: Step, faults: Promise<unknown>[]): Promise<void> {
  const { patch = {}, delete: deleted, drain, cut, crash, for: lasts, ...rest } = action;
  refuseAny(rest);
  const nodeOf = (choice: NodeChoice = '') =>
    typeof choice === 'string' ? choice : String(chooseNodes(context, choice)[0]);
  const undoLater = (undo: () => unknown) => {
    if (lasts === undefined) throw new Error(`the real cluster needs "for" in ${JSON.stringify(action)}`);
    faults.push(pause(parseMs(lasts)).then(undo));
  };
  for (const [target, change] of Object.entries(patch)) await patchObject(cluster, target, change);
  if (deleted !== undefined) {
    const names = choosePods(context, fieldsOf(deleted, 'pod').pod).map(({ metadata }) => metadata.name);
    await cluster.kubectl(['delete', 'pod', ...names, '--wait=false']);
  }
  if (drain !== undefined) await cluster.kubectl(['drain', nodeOf(drain)]);
  if (cut !== undefined) {
    const node = nodeOf(fieldsOf(cut, 'node').node);
    await cluster.plug(node, 'void');
    undoLater(() => cluster.plug(node, 'hub'));
  }
  if (typeof crash === 'object' && 'pod' in crash) {
    const { pod, container } = fieldsOf(crash, 'pod', 'container');
    for (const one of choosePods(context, pod)) await cluster.killContainer(one, String(container));
  } else if (crash !== undefined) {
    const { node, component } = fieldsOf(crash, 'node', 'component');
    undoLater(await cluster.killDaemon(nodeOf(node), component));
  }
}

/** Returns a target that has exactly these fields. */
function fieldsOf<Field extends keyof Target>(target: unknown, ...fields: Field[]): Required<Pick<Target, Field>> {
  if (Object.keys(Object(target)).sort().join() === fields.sort().join())
    return target as Required<Pick<Target, Field>>;
  throw new Error(`the real cluster cannot run ${JSON.stringify(target)}: write { ${fields.join(', ')} }`);
}

/** Sends requests through a node to a Service until the story ends, and returns how many have failed. */
async function countFailures(
  cluster: RealCluster,
  { to, rate, timeout, node, client, steady, ...rest }: Omit<TrafficPlan, 'name'>,
  source: string | undefined,
  ended: Promise<void>,
): Promise<number> {
  refuseAny(rest);
  if (!steady || typeof rate !== 'string' || timeout === undefined || (client !== 'go' && client !== 'python-requests'))
    throw new Error('the real cluster needs steady traffic with one rate, a timeout, and go or python-requests');
  if (node !== 'node-1' || source === undefined)
    throw new Error('the real cluster has two flows, which enter at node-1');
  // The cluster has no DNS.
  const url = new URL(to);
  url.hostname = (cluster.find('services', 'default', url.hostname) as Service).spec.clusterIP ?? '';
  const flow = {
    url,
    source,
    ratePerSecond: parseRate(rate),
    timeoutMs: parseMs(timeout),
    keepsConnections: client === 'go',
  };
  const sender = cluster.visitors.startInNetwork('program', 'client', JSON.stringify(flow));
  const [count] = await Promise.all([outputOf(sender), ended.finally(() => sender.stdin.end())]);
  return Number(count);
}

async function launchMsOf(cluster: RealCluster, { metadata, spec }: Pod): Promise<number> {
  const { namespace, name, uid } = metadata;
  const file = `/var/log/pods/${namespace}_${name}_${uid}/${spec.containers[0]?.name}/0.log`;
  const log = await cluster.node(spec.nodeName).run(['cat', file]);
  return Number(log.split(' ').at(-1)) - Number(cluster.createdMs.get(uid));
}
