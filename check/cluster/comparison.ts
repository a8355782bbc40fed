/** Compares a simulated copy with its dump before any fault, and says what the dump leaves open. */

import { objectKey } from '../../protocol/kubernetes/meta.ts';
import type { Deployment, Pod, PodDisruptionBudget } from '../../protocol/objects.ts';
import type { ClusterDump } from '../dump/cluster-dump.ts';
import { askedKinds } from '../dump/read-context.ts';
import { nameSome, type SimulatedCopy, titleOf } from '../dump/simulated-copy.ts';
import { wasPodReady } from '../dump/workloads.ts';
import type { CheckReport, ClusterRehearsal } from '../report/check-report.ts';
import type { CopyRun } from './copy-run.ts';

type Unread = NonNullable<CheckReport['unread']>[number];

/** What was not read: `unread` keeps the check from passing, and `notes` do not. */
interface Gaps {
  readonly unread: Unread[];
  readonly notes: string[];
}

const readTheCluster = 'read the cluster itself, with --context NAME';

/** Returns how many ready pods are ready on their own nodes, and a sentence for each workload or budget that differs. */
export function compareWithDump(run: CopyRun): ClusterRehearsal['match'] {
  const { workloads, dump } = run.rehearsal.copy;
  let readyPods = 0;
  let samePods = 0;
  const differences: string[] = [];
  for (const workload of workloads) {
    const here = new Map(run.podsAtFirst(workload).map((pod) => [pod.key, pod]));
    const ready = [...workload.copies].filter(([real]) => wasPodReady(real) && real.spec.nodeName);
    const same = ready.filter(
      ([real, pod]) => here.get(objectKey(pod))?.isReady && here.get(objectKey(pod))?.node === real.spec.nodeName,
    );
    readyPods += ready.length;
    samePods += same.length;
    const placedHere = [...here.values()].filter(({ node }) => node).length;
    const placedThere = workload.pods.filter(({ spec }) => spec.nodeName).length;
    if (same.length < ready.length)
      differences.push(`${titleOf(workload)} has ${same.length} of its ${ready.length} ready pods here`);
    else if (placedHere !== placedThere)
      differences.push(`${titleOf(workload)} has ${placedHere} scheduled pods here, and ${placedThere} there`);
  }
  for (const budget of dump.all<PodDisruptionBudget>('PodDisruptionBudget')) {
    const here = run.history.allowed?.get(objectKey(budget));
    const there = budget.status?.disruptionsAllowed;
    if (there !== undefined && here !== there)
      differences.push(`the budget ${objectKey(budget)} allows ${here} evictions here, and ${there} there`);
  }
  return { readyPods, samePods, differences };
}

/** Returns what keeps a check from passing if its simulated copy differs from the dump. */
export function gapOfDifferences(differences: readonly string[]): Unread[] {
  if (differences.length === 0) return [];
  const shown = differences.slice(0, 2);
  if (differences.length > 2) shown.push(`and ${differences.length - 2} more`);
  const what = `the simulated cluster differs from the dump: ${shown.join('; ')}`;
  return [{ name: 'differences', wasRead: true, what, fix: 'if the cluster was changing, check it again' }];
}

/** Returns what the dump leaves open about a drain of some nodes. */
export function gapsOf(copy: SimulatedCopy, drained: readonly string[]): Gaps {
  const kinds = findMissingKinds(copy);
  const pods = findMissingPods(copy);
  return {
    unread: [...kinds.unread, ...findFinalizers(copy.dump, drained), ...pods.unread],
    notes: [...kinds.notes, ...pods.notes, ...noteMissingNamespaces(copy.dump)],
  };
}

function findMissingKinds({ dump, disks }: SimulatedCopy): Gaps {
  const { forbiddenKinds, listedKinds, damagedKinds } = dump.recording;
  const unread: Unread[] = [];
  const notes: string[] = [];
  for (const [kind, { resource, open, isDecisive }] of Object.entries(askedKinds)) {
    const name = resource.split('.')[0] as string;
    const isOfDisks = kind.startsWith('Persistent');
    if (damagedKinds.has(kind))
      unread.push({ name, what: `some ${name} have fields of the wrong type, and were left out`, fix: readTheCluster });
    else if (forbiddenKinds.has(kind)) {
      const what = `${name} is forbidden, so ${open}`;
      if (isDecisive && (!isOfDisks || disks.size > 0))
        unread.push({ name, what: `reading ${what}`, fix: `ask for the right to list ${resource}` });
      else notes.push(`Reading ${what}.`);
    } else if (isDecisive && !isOfDisks && !dump.has(kind)) {
      // kubectl's List does not say which kinds were asked for, but every cluster has nodes.
      if (listedKinds.size > 0 || kind === 'Node')
        unread.push({ name, what: `the dump has no ${name}, so ${open}`, fix: readTheCluster });
      else notes.push(`The dump has no ${name}. If the cluster has some, ${open}.`);
    }
  }
  if (!dump.has('Service') && !forbiddenKinds.has('Service'))
    notes.push(`The dump has no Services, so ${askedKinds.Service?.open}.`);
  return { unread, notes };
}

function findFinalizers(dump: ClusterDump, drained: readonly string[]): Unread[] {
  const held = dump
    .all<Pod>('Pod')
    .filter(({ spec }) => drained.includes(spec?.nodeName ?? ''))
    .filter(({ metadata }) => metadata.deletionTimestamp && metadata.finalizers?.length);
  if (held.length === 0) return [];
  const what = `a drain waits for the finalizers of terminating pods, which are not simulated: ${nameSome(held.map(objectKey))}`;
  return [{ name: 'finalizers', wasRead: true, what, fix: 'check again when they are gone' }];
}

function findMissingPods({ dump, workloads }: SimulatedCopy): Gaps {
  const owners = new Set(workloads.map(({ object }) => object));
  const missing = ['Deployment', 'StatefulSet']
    .flatMap((kind) => dump.all<Deployment>(kind))
    .filter((one) => !owners.has(one) && one.spec?.replicas !== 0);
  const isIdle = ({ status }: Deployment) => status !== undefined && !status.replicas;
  const idle = missing.filter(isIdle).map(objectKey);
  const unseen = missing.filter((one) => !isIdle(one)).map(objectKey);
  const what = `the dump lacks the pods of ${nameSome(unseen)}`;
  return {
    unread: unseen.length > 0 ? [{ name: 'pods', what, fix: readTheCluster }] : [],
    notes: idle.length > 0 ? [`Left out, as they have no pods: ${nameSome(idle)}.`] : [],
  };
}

function noteMissingNamespaces(dump: ClusterDump): string[] {
  const namespaces = [...new Set(dump.all('Pod').map(({ metadata }) => metadata.namespace ?? ''))];
  const looksComplete = namespaces.length > 2 && namespaces.includes('kube-system');
  if (dump.has('Namespace') || looksComplete) return [];
  return [`Only the pods of ${nameSome(namespaces)} take room: the dump has no other namespace.`];
}
