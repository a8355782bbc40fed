/** `kubectl drain`: takes all pods from a node, as fast as their disruption budgets allow. */

import { formatDuration } from '../../../protocol/flags.ts';
import { quoted } from '../../../protocol/kubernetes/field-errors.ts';
import {
  type DrainRules,
  drainRefusals,
  groupByMessage,
  isSkipped,
  type JudgedPod,
  judgePod,
} from '../../../protocol/kubernetes/kubectl/drained-pods.ts';
import { booleanFlag, durationFlag, numberFlag, textFlag } from '../../../protocol/kubernetes/kubectl/flags.ts';
import { CommandError, isReason, SeveralErrors } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import { controllerOf } from '../../../protocol/kubernetes/meta.ts';
import type { Pod } from '../../../protocol/objects.ts';
import { clusterReader } from '../describe/cluster-reader.ts';
import type { Invocation } from '../invocation.ts';
import { selectorFlag } from '../resources/resource-flags.ts';
import type { SelectedObject } from '../resources/select-objects.ts';
import { dryRunOf, printDone, writeFlags } from '../resources/write-objects.ts';
import { defineVerb } from '../verb.ts';
import { markNodes, selectNodes } from './cordon.ts';

const drainFlags = {
  ...writeFlags,
  ...selectorFlag,
  force: booleanFlag(),
  'ignore-daemonsets': booleanFlag(),
  'delete-emptydir-data': booleanFlag(),
  'grace-period': numberFlag(-1),
  timeout: durationFlag(),
  'pod-selector': textFlag(),
  'disable-eviction': booleanFlag(),
  'skip-wait-for-delete-timeout': numberFlag(),
  'chunk-size': numberFlag(500),
};

type Call = Invocation<typeof drainFlags>;

export const drain = defineVerb({
  name: 'drain',
  usage: 'NODE',
  summary: 'Drain node in preparation for maintenance.',
  examples: ['kubectl drain node-1 --ignore-daemonsets', 'kubectl drain node-1 --ignore-daemonsets --force'],
  flags: drainFlags,
  completes: 'nodes',
  async run(call) {
    const nodes = await selectNodes(call);
    await markNodes(call, nodes, true);
    const errors: Error[] = [];
    const pending: string[] = [];
    for (const node of nodes) {
      try {
        await drainNode(call, node);
        printDone(call, node.object, 'drained');
      } catch (error) {
        call.throwIfInterrupted();
        const { message } = error as Error;
        call.warn(`error: unable to drain node ${quoted(node.name)} due to error: ${message}, continuing command...`);
        errors.push(error as Error);
        pending.push(node.name);
      }
    }
    if (pending.length > 0) call.warn(['There are pending nodes to be drained:', ...pending].join('\n '));
    if (errors.length > 0) throw new SeveralErrors(errors.flatMap(eachOf));
  },
});

/** Returns the errors that an error consists of. */
function eachOf(error: Error): readonly Error[] {
  return error instanceof SeveralErrors ? error.errors : [error];
}

async function drainNode(call: Call, { name }: SelectedObject): Promise<void> {
  const verdicts = await judgePods(call, name);
  const obstacles = drainRefusals(verdicts);
  if (obstacles.length > 0) throw new SeveralErrors(obstacles.map((text) => new CommandError(text)));
  const warnings = groupByMessage(verdicts, 'warning');
  if (warnings.length > 0) call.warn(`Warning: ${warnings.join('; ')}`);
  const pods = verdicts.filter(({ isTaken }) => isTaken).map(({ pod }) => pod);
  if (dryRunOf(call) === 'client') {
    for (const { metadata } of pods) call.print(`evicting pod ${metadata.namespace}/${metadata.name} (dry run)`);
    return;
  }
  const errors: Error[] = [];
  const removal = new PodRemoval(call);
  await Promise.all(pods.map((pod) => removal.remove(pod).catch((error: Error) => errors.push(error))));
  call.throwIfInterrupted();
  if (errors.length === 0) return;
  const error = errors.length === 1 ? errors[0]! : new SeveralErrors(errors);
  const rest = (await judgePods(call, name)).filter(({ isTaken }) => isTaken);
  if (rest.length > 0) {
    call.warn(`There are pending pods in node ${quoted(name)} when an error occurred: ${error.message}`);
    for (const { pod } of rest) call.warn(`pod/${pod.metadata.name}`);
  }
  throw error;
}

/** Lists the pods of a node, and decides about each. */
async function judgePods(call: Call, node: string): Promise<JudgedPod[]> {
  const { 'chunk-size': chunkSize, 'pod-selector': labelSelector } = call.flags;
  const cluster = clusterReader(call.client, () => call.now(), chunkSize);
  const pods = await cluster.list<Pod>('/api/v1/pods', { labelSelector, fieldSelector: `spec.nodeName=${node}` });
  const verdicts: JudgedPod[] = [];
  for (const pod of pods) {
    const missing = await missingDaemonSet(call, pod);
    verdicts.push({ pod, ...judgePod(pod, rulesOf(call), call.now(), missing) });
  }
  return verdicts;
}

function rulesOf({ flags }: Call): DrainRules {
  return {
    force: flags.force,
    ignoresDaemonSets: flags['ignore-daemonsets'],
    deletesLocalData: flags['delete-emptydir-data'],
    skipAfterMs: flags['skip-wait-for-delete-timeout'] * 1000,
  };
}

async function missingDaemonSet(call: Call, pod: Pod): Promise<string | undefined> {
  const owner = controllerOf(pod);
  if (owner?.kind !== 'DaemonSet') return undefined;
  try {
    await call.client.get(`/apis/apps/v1/namespaces/${pod.metadata.namespace}/daemonsets/${owner.name}`);
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

const retryMs = 5000;
const pollMs = 1000;

/** Removes pods at the same time, all before one moment. */
class PodRemoval {
  readonly #call: Call;
  readonly #endMs: number;

  constructor(call: Call) {
    this.#call = call;
    this.#endMs = call.flags.timeout === 0 ? Number.POSITIVE_INFINITY : call.now() + call.flags.timeout;
  }

  /** Removes a pod, and waits until it is gone. @throws CommandError */
  async remove(pod: Pod): Promise<void> {
    const isEvicted = !this.#call.flags['disable-eviction'];
    const isThere = isEvicted ? await this.#evict(pod) : await this.#delete(pod);
    if (isThere && dryRunOf(this.#call) !== 'server') await this.#waitUntilGone(pod, isEvicted ? 'evicted' : 'deleted');
  }

  /** Evicts a pod, as soon as its budget allows it. Returns false if it was gone. */
  async #evict({ metadata }: Pod): Promise<boolean> {
    const call = this.#call;
    const { name, namespace } = metadata;
    const what = `error when evicting pods/${quoted(name)} -n ${quoted(namespace ?? '')}`;
    const body = {
      apiVersion: 'policy/v1',
      kind: 'Eviction',
      metadata: { name, namespace },
      deleteOptions: this.#options,
    };
    const rehearsal = dryRunOf(call) === 'server' ? ' (server dry run)' : '';
    for (;;) {
      call.print(`evicting pod ${namespace}/${name}${rehearsal}`);
      if (call.now() >= this.#endMs)
        throw new CommandError(`${what}: global timeout reached: ${formatDuration(call.flags.timeout)}`);
      try {
        await call.client.request('POST', `/api/v1/namespaces/${namespace}/pods/${name}/eviction`, { body });
        return true;
      } catch (error) {
        call.throwIfInterrupted();
        if (isReason(error, 'NotFound')) return false;
        const { message } = error as Error;
        if (!isReason(error, 'TooManyRequests')) throw new CommandError(`${what}: ${message}`);
        call.warn(`${what} (will retry after 5s): ${message}`);
        await call.sleep(retryMs);
      }
    }
  }

  async #delete({ metadata }: Pod): Promise<boolean> {
    const path = `/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}`;
    try {
      await this.#call.client.request('DELETE', path, { body: this.#options });
    } catch (error) {
      if (!isReason(error, 'NotFound')) throw error;
    }
    return true;
  }

  get #options(): object {
    const gracePeriodSeconds = this.#call.flags['grace-period'];
    return {
      apiVersion: 'v1',
      kind: 'DeleteOptions',
      ...(gracePeriodSeconds >= 0 && { gracePeriodSeconds }),
      ...(dryRunOf(this.#call) === 'server' && { dryRun: ['All'] }),
    };
  }

  async #waitUntilGone(pod: Pod, done: string): Promise<void> {
    const call = this.#call;
    const { name, namespace, uid } = pod.metadata;
    for (;;) {
      const now = await this.#read(pod);
      if (now?.metadata.uid !== uid) return printDone(call, { ...pod, apiVersion: 'v1', kind: 'Pod' }, done);
      const seconds = call.flags['skip-wait-for-delete-timeout'];
      if (now !== undefined && isSkipped(now, rulesOf(call), call.now())) {
        call.print(`pod ${quoted(name)} has DeletionTimestamp older than ${seconds} seconds, skipping`);
        return;
      }
      if (call.now() >= this.#endMs)
        throw new CommandError(
          `error when waiting for pod ${quoted(name)} in namespace ${quoted(namespace ?? '')} to terminate: context deadline exceeded`,
        );
      await call.sleep(Math.min(pollMs, this.#endMs - call.now()));
    }
  }

  async #read({ metadata }: Pod): Promise<Pod | undefined> {
    try {
      return (await this.#call.client.get(`/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}`)) as Pod;
    } catch (error) {
      if (isReason(error, 'NotFound')) return undefined;
      throw error;
    }
  }
}
