/** Compares a twin with its snapshot before any fault, and says what the snapshot leaves open. */

import { askedKinds } from '../../lab/inputs/snapshot/read-context.ts';
import { type ClusterTwin, nameSome, titleOf } from '../../lab/inputs/snapshot/twin.ts';
import { wasPodReady } from '../../lab/inputs/snapshot/workloads.ts';
import { objectKey } from '../../protocol/kubernetes/meta.ts';
import type { Deployment, Pod, PodDisruptionBudget } from '../../protocol/objects.ts';
import type { CheckReport, ClusterRehearsal } from '../report/check-report.ts';
import type { TwinRun } from './twin-run.ts';

type Unread = NonNullable<CheckReport['unread']>[number];

/** Returns how many ready pods are ready on their own nodes, and a sentence for each workload or budget that differs. */
export function compareWithSnapshot(run: TwinRun): ClusterRehearsal['match'] {
  const { workloads, snapshot } = run.rehearsal.twin;
  let readyPods = 0;
  let samePods = 0;
  const differences: string[] = [];
  for (const workload of workloads) {
    const here = new Map(run.podsAtFirst(workload).map((pod) => [pod.key, pod]));
    const ready = [...workload.twins].filter(([real]) => wasPodReady(real) && real.spec.nodeName);
    const same = ready.filter(
      ([real, pod]) => here.get(objectKey(pod))?.isReady && here.get(objectKey(pod))?.node === real.spec.nodeName,
    );
    readyPods += ready.length;
    samePods += same.length;
    const placed = [
      [...here.values()].filter(({ node }) => node).length,
      workload.pods.filter(({ spec }) => spec.nodeName).length,
    ];
    if (same.length < ready.length)
      differences.push(`${titleOf(workload)} has ${same.length} of its ${ready.length} ready pods here`);
    else if (placed[0] !== placed[1])
      differences.push(`${titleOf(workload)} has ${placed[0]} scheduled pods here, and ${placed[1]} there`);
  }
  for (const budget of snapshot.all<PodDisruptionBudget>('PodDisruptionBudget')) {
    const here = run.history.allowed?.get(objectKey(budget));
    const there = budget.status?.disruptionsAllowed;
    if (there !== undefined && here !== there)
      differences.push(`the budget ${objectKey(budget)} allows ${here} evictions here, and ${there} there`);
  }
  return { readyPods, samePods, differences };
}

/** Returns what was not read: `unread` keeps the check from passing, and `notes` do not. */
export function gapsOf(
  { snapshot, workloads, disks }: ClusterTwin,
  drained: readonly string[],
): { unread: Unread[]; notes: string[] } {
  const { forbiddenKinds, listedKinds, damagedKinds } = snapshot.recording;
  const unread: Unread[] = [];
  const notes: string[] = [];
  const fix = 'read the cluster itself, with --context NAME';
  for (const [kind, { resource, open, isDecisive }] of Object.entries(askedKinds)) {
    const name = resource.split('.')[0] as string;
    const isOfDisks = kind.startsWith('Persistent');
    if (damagedKinds.has(kind))
      unread.push({ name, what: `some ${name} have fields of the wrong type, and were left out`, fix });
    else if (forbiddenKinds.has(kind)) {
      const what = `${name} is forbidden, so ${open}`;
      if (isDecisive && (!isOfDisks || disks.size > 0))
        unread.push({ name, what: `reading ${what}`, fix: `ask for the right to list ${resource}` });
      else notes.push(`Reading ${what}.`);
    } else if (isDecisive && !isOfDisks && !snapshot.has(kind)) {
      // kubectl's List does not say which kinds were asked for, but every cluster has nodes.
      if (listedKinds.size > 0 || kind === 'Node')
        unread.push({ name, what: `the snapshot has no ${name}, so ${open}`, fix });
      else notes.push(`The snapshot has no ${name}. If the cluster has some, ${open}.`);
    }
  }
  if (!snapshot.has('Service') && !forbiddenKinds.has('Service'))
    notes.push(`The snapshot has no Services, so ${askedKinds.Service?.open}.`);
  const held = snapshot
    .all<Pod>('Pod')
    .filter(
      ({ metadata, spec }) =>
        drained.includes(spec?.nodeName ?? '') && metadata.deletionTimestamp && metadata.finalizers?.length,
    );
  if (held.length > 0) {
    const what = `a drain waits for the finalizers of terminating pods, which are not simulated: ${nameSome(held.map(objectKey))}`;
    unread.push({ name: 'finalizers', wasRead: true, what, fix: 'check again when they are gone' });
  }
  const owners = new Set(workloads.map(({ object }) => object));
  const missing = ['Deployment', 'StatefulSet']
    .flatMap((kind) => snapshot.all<Deployment>(kind))
    .filter((one) => !owners.has(one) && one.spec?.replicas !== 0);
  const [unseen, idle] = [true, false].map((hasPods) =>
    missing.filter(({ status }) => (status === undefined || Boolean(status.replicas)) === hasPods).map(objectKey),
  );
  if (unseen?.length) unread.push({ name: 'pods', what: `the snapshot lacks the pods of ${nameSome(unseen)}`, fix });
  if (idle?.length) notes.push(`Left out, as they have no pods: ${nameSome(idle)}.`);
  const namespaces = [...new Set(snapshot.all('Pod').map(({ metadata }) => metadata.namespace ?? ''))];
  if (!snapshot.has('Namespace') && (namespaces.length <= 2 || !namespaces.includes('kube-system')))
    notes.push(`Only the pods of ${nameSome(namespaces)} take room: the snapshot has no other namespace.`);
  return { unread, notes };
}
