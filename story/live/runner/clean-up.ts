/** Deletes what a story has created on a live cluster, so that the next story finds the cluster as it was. */

import { KubectlError } from '../../../cluster/kubectl/kubectl.ts';
import { passTimeOf } from '../../../cluster/kubectl/pass-time.ts';
import { groupResource } from '../../../protocol/kubernetes/resources.ts';
import { storageKey } from '../../../protocol/kubernetes/storage/storage-keys.ts';
import type { Pod } from '../../../protocol/objects.ts';
import { listNames } from '../../../protocol/text/lists.ts';
import type { RunContext } from '../../play/run-context.ts';
import type { FoundCluster, LiveSite } from './live-site.ts';

/** How long the runner waits for an API server, and then for the pods to end, in ms of the cluster's time. */
const timeoutMs = 60_000;

/**
 * Deletes the objects that the story has applied and that were not there before, and the nodes that it has added. Returns
 * a sentence on what is left, if anything. The pods on `lostNodes` are not waited for.
 */
export function cleanUp(
  context: RunContext,
  { engine, cluster }: LiveSite,
  found: FoundCluster,
  lostNodes: readonly string[],
): string | undefined {
  const { kubectl, applied, etcd } = context;
  const existed = new Set(found.etcd.versions.map(({ key }) => key));
  const created = [...applied.values()]
    .map(({ kind, namespace, name }) => ({ resource: groupResource(kind), namespace, name }))
    .filter(({ resource, namespace, name }) => !existed.has(storageKey(resource, namespace, name)));
  // Where an upgrade has replaced machines, the new ones are all that the cluster has.
  const nodes = cluster.removed.length > 0 ? [] : cluster.added;
  // The story is over: its steps and claims no longer run while time passes.
  context.passTime = passTimeOf(engine);
  const left: string[] = [];
  const remove = (target: (typeof created)[number]) => {
    const untilMs = engine.now() + timeoutMs;
    for (;;) {
      try {
        kubectl.request('object.delete', { ...target, options: { propagationPolicy: 'Background' } });
        return;
      } catch (error) {
        if (!(error instanceof KubectlError)) throw error;
        if (error.status?.code === 404) return;
        if (left.length > 0 || !error.isRetryable || engine.now() > untilMs) break;
        engine.runFor(1_000);
      }
    }
    left.push(`${target.resource}/${target.name}`);
  };
  for (const target of created.reverse()) remove(target);
  const deletedAtMs = engine.now();
  // The garbage collector needs a moment until the pods begin to end.
  const hasNewPods = () => {
    etcd.read(engine, () => {});
    return [...etcd.objects.of('pods')].some(
      ([key, pod]) =>
        !lostNodes.includes((pod as Pod).spec.nodeName ?? '') &&
        !existed.has(`/registry/pods/${key}`) &&
        (pod.metadata.deletionTimestamp !== undefined || engine.now() < deletedAtMs + 2_000),
    );
  };
  while (created.length > 0 && engine.now() < deletedAtMs + timeoutMs && hasNewPods()) engine.runFor(200);
  for (const name of nodes) {
    cluster.removeNode(name);
    remove({ resource: 'nodes', namespace: '', name });
  }
  return left.length === 0 ? undefined : `these could not be deleted after the story: ${listNames(left)}`;
}
