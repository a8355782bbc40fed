/** Plays a story on the real cluster, with Troupe's own conditions and choice of pods. It refuses what it cannot play. */

import { setTimeout as pause } from 'node:timers/promises';
import { describeCondition, evaluateCondition } from '../../../lab/story/conditions/conditions.ts';
import { contextOver } from '../../../lab/story/conditions/object-source.ts';
import type { Step } from '../../../lab/story/format/step.ts';
import type { TrafficPlan } from '../../../lab/story/format/story.ts';
import { type AppliedObjects, noteApplied } from '../../../lab/story/play/applied-objects.ts';
import { choosePods } from '../../../lab/story/play/choose-targets.ts';
import type { RunContext } from '../../../lab/story/play/run-context.ts';
import type { PreparedStory } from '../../../lab/story/prepared-story.ts';
import { kindsOf } from '../../../lab/story/story-kinds.ts';
import { parseMs, parseRate } from '../../../lab/story/value-formats.ts';
import type { Pod, Service } from '../../../protocol/objects.ts';
import { outputOf } from './machines.ts';
import type { RealCluster } from './real-cluster.ts';
import type { FailedRequests } from './stories.ts';

/** What one run has shown. */
export interface RealRun {
  readonly failed: FailedRequests;
  /** From the creation of each remaining pod to the start of its program. It grows with the load of the host. */
  readonly launchMs: readonly number[];
}

const playedFields = ['name', 'about', 'variants', 'cluster', 'manifests', 'traffic', 'story'];

/** Plays a story, and leaves the cluster empty. Of its `cluster`, only the taints of the nodes are used. */
export async function play(cluster: RealCluster, { story, manifests }: PreparedStory): Promise<RealRun> {
  refuseAny(Object.fromEntries(Object.entries(story).filter(([field]) => !playedFields.includes(field))));
  const { traffic = [] } = story;
  const groups = typeof story.cluster?.nodes === 'object' ? story.cluster.nodes : [];
  for (const [i, { taints = null }] of groups.flatMap((group) => Array(group.count).fill(group)).entries())
    await patchObject(cluster, `node/node-${i + 1}`, { spec: { taints, unschedulable: null } });

  const applied: AppliedObjects = new Map();
  for (const { kind, object } of manifests.first)
    noteApplied(applied, { kind, namespace: object.metadata.namespace ?? 'default', name: object.metadata.name });
  // Conditions on objects need no more of a run than this.
  const base: Partial<RunContext> = { applied, names: new Map(), chosen: new Map(), kinds: kindsOf([]) };
  const look = () => contextOver(base as RunContext, cluster);
  const list = { apiVersion: 'v1', kind: 'List', items: manifests.first.map(({ object }) => object) };
  await cluster.kubectl(['create', '--filename=-'], list);

  const startMs = Date.now();
  const reach = (time: string) => pause(Math.max(0, startMs + parseMs(time) - Date.now()));
  const playSteps = async () => {
    for (const { at, after = '0s', when, within = '2m', say, ...action } of story.story ?? []) {
      if (typeof at === 'object') refuseAny({ at });
      await (typeof at === 'string' ? reach(at) : pause(parseMs(after)));
      if (when !== undefined)
        await cluster.until(describeCondition(when), () => evaluateCondition(look(), when, 0).holds, parseMs(within));
      await act(cluster, look() as RunContext, action);
    }
  };
  const ended = playSteps();
  const flows = traffic.map(async ({ name, from = '0s', ...plan }) => {
    await reach(from);
    return [name, await countFailures(cluster, plan, ended)] as const;
  });
  const [failed] = await Promise.all([Promise.all(flows), ended]);
  const launchMs = await Promise.all((cluster.all('pods') as Pod[]).map((pod) => launchMsOf(cluster, pod)));

  await cluster.kubectl(['delete', '--filename=-'], list);
  await cluster.until('all pods are gone', () => cluster.all('pods').length === 0);
  return { failed: Object.fromEntries(failed), launchMs };
}

function refuseAny(fields: object): void {
  if (Object.keys(fields).length > 0) throw new Error(`the real cluster cannot play ${JSON.stringify(fields)}`);
}

function patchObject(cluster: RealCluster, target: string, patch: object): Promise<string> {
  return cluster.kubectl(['patch', target, '--patch', JSON.stringify(patch)]);
}

async function act(cluster: RealCluster, context: RunContext, action: Step): Promise<void> {
  const { patch = {}, delete: deleted, drain, cut, heal, ...rest } = action;
  refuseAny(rest);
  for (const [target, change] of Object.entries(patch)) await patchObject(cluster, target, change);
  if (typeof deleted === 'object' && 'pod' in deleted && Object.keys(deleted).length === 1) {
    const names = choosePods(context, deleted.pod).map(({ metadata }) => metadata.name);
    await cluster.kubectl(['delete', 'pod', ...names, '--wait=false']);
  } else if (deleted !== undefined) refuseAny({ delete: deleted });
  if (typeof drain === 'string') await cluster.kubectl(['drain', drain]);
  else if (drain !== undefined) refuseAny({ drain });
  if (cut !== undefined) await cluster.plug(nodeOf(cut), 'void');
  if (heal !== undefined) await cluster.plug(nodeOf(heal), 'hub');
}

/** Returns the node that a target names. */
function nodeOf(target: string | { node?: unknown }): string {
  if (typeof target === 'object' && typeof target.node === 'string' && Object.keys(target).length === 1)
    return target.node;
  throw new Error(`the real cluster cannot play ${JSON.stringify(target)}: write { node: NAME }`);
}

/** Sends requests from a node to a Service until the story ends, and returns how many have failed. */
async function countFailures(
  cluster: RealCluster,
  { to, rate, timeout, node, client, steady, ...rest }: Omit<TrafficPlan, 'name'>,
  ended: Promise<void>,
): Promise<number> {
  refuseAny(rest);
  if (!steady || typeof rate !== 'string' || timeout === undefined || (client !== 'go' && client !== 'python-requests'))
    throw new Error('the real cluster needs steady traffic with one rate, a timeout, and go or python-requests');
  // The cluster has no DNS.
  const url = new URL(to);
  url.hostname = (cluster.find('services', 'default', url.hostname) as Service).spec.clusterIP ?? '';
  const flow = { url, ratePerSecond: parseRate(rate), timeoutMs: parseMs(timeout), keepsConnections: client === 'go' };
  const sender = cluster.node(node).startInNetwork('program', 'client', JSON.stringify(flow));
  const [count] = await Promise.all([outputOf(sender), ended.finally(() => sender.stdin.end())]);
  return Number(count);
}

async function launchMsOf(cluster: RealCluster, { metadata, spec }: Pod): Promise<number> {
  const { namespace, name, uid } = metadata;
  const file = `/var/log/pods/${namespace}_${name}_${uid}/${spec.containers[0]?.name}/0.log`;
  const log = await cluster.node(spec.nodeName).run(['cat', file]);
  return Number(log.split(' ').at(-1)) - Number(cluster.createdMs.get(uid));
}
