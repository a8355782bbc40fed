/** What a deployer prunes, and what that means for the pods that the update replaces. */

import { findWorkloads } from '../../story/application/play/workloads.ts';
import { formerNamesOf } from '../report/base.ts';
import { claimTemplatesOf } from '../setup/played-objects.ts';
import type { Harm } from './harm.ts';
import { idOf, mention, needsOf, type Release, type ReleaseInput } from './release.ts';
import { wavesOf } from './waves.ts';

/** Returns the ids of the objects that are gone after an update. Helm also deletes one that has become an early hook. */
export function findPruned(from: Release, to: Release): Set<string> {
  const pruned = new Set<string>();
  for (const { applied = [], deleted = [] } of wavesOf(to, from)) {
    for (const one of applied) pruned.delete(idOf(one));
    for (const id of deleted.map(idOf)) if (from.objects.has(id)) pruned.add(id);
  }
  return pruned;
}

/** Returns a harm for each StatefulSet that leaves its disks behind, and a warning for what only the old pods need. */
export function findLeftBehind(base: ReleaseInput, head: ReleaseInput, [from, to]: readonly [Release, Release]) {
  const pruned = findPruned(from, to);
  const formerNames = formerNamesOf(head.application, base.application);
  const formers = findWorkloads(base.application, base.manifests);
  const harms: Harm[] = [];
  const warnings: string[] = [];
  for (const workload of findWorkloads(head.application, head.manifests)) {
    const { name, replicas } = workload;
    const subject = workload.manifest;
    const former = formers.find((one) => one.name === (formerNames.get(name) ?? name));
    if (former === undefined) continue;
    const needs = needsOf(subject).map(idOf);
    const lost = needsOf(former.manifest).filter(
      (need) => need.object.kind !== 'PersistentVolumeClaim' && pruned.has(idOf(need)) && !needs.includes(idOf(need)),
    );
    for (const need of former.name === name && replicas !== 0 ? lost : [])
      warnings.push(
        `${to.deployer.tool} deletes ${mention(need)}, which the old pods of ${name} need: they cannot restart during the rollout, and kubectl rollout undo would hang.`,
      );
    if (idOf(former.manifest) !== idOf(subject) && [former, workload].every((one) => claimTemplatesOf(one).length > 0))
      harms.push({
        subject,
        headline: `After this update, ${name} starts with empty disks.`,
        explanation: `Claims are named after their StatefulSet, so the data stays in those of ${idOf(former.manifest)}.`,
        advice: 'Keep the name, or create the new claims from the old volumes first.',
      });
  }
  return { harms, warnings };
}
