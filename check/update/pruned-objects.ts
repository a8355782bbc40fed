/** Finds what an update takes away from workloads that go on running: their data, and what their pods need to start. */

import { valueAt } from '../../cluster/manifests/field-path.ts';
import { findWorkloads } from '../../lab/story/application/play/workloads.ts';
import { formerNamesOf } from '../report/base.ts';
import { claimTemplatesOf } from '../setup/played-objects.ts';
import type { Harm } from './harm.ts';
import { idOf, mention, needsOf, type Release, type ReleaseInput } from './release.ts';
import { wavesOf } from './waves.ts';

/** Returns the harms, and a warning for what only the old pods need. */
export function findPruned(
  base: ReleaseInput,
  head: ReleaseInput,
  [from, to]: readonly [Release, Release],
  recreated: ReadonlySet<string>,
) {
  const { tool } = to.deployer;
  const pruned = new Set<string>();
  for (const { applied = [], deleted = [] } of wavesOf(to, from)) {
    for (const one of applied) pruned.delete(idOf(one));
    for (const id of deleted.map(idOf)) if (from.objects.has(id)) pruned.add(id);
  }
  const formerNames = formerNamesOf(head.application, base.application);
  const formers = findWorkloads(base.application, base.manifests);
  const harms: Harm[] = [];
  const warnings: string[] = [];
  for (const workload of findWorkloads(head.application, head.manifests).filter(({ replicas }) => replicas !== 0)) {
    const { name } = workload;
    const subject = workload.manifest;
    const former = formers.find((one) => one.name === (formerNames.get(name) ?? name));
    if (former === undefined) continue;
    const needs = needsOf(subject).map(idOf);
    const isRestored = needs.some(
      (id) =>
        !from.objects.has(id) &&
        ['dataSource', 'dataSourceRef', 'volumeName'].some((field) =>
          valueAt(to.objects.get(id)?.object, `spec.${field}`),
        ),
    );
    for (const need of needsOf(former.manifest)) {
      const id = idOf(need);
      const isClaim = need.object.kind === 'PersistentVolumeClaim';
      if (!pruned.has(id) && !(isClaim && recreated.has(id))) continue;
      if (isClaim && !isRestored)
        harms.push({
          subject,
          headline: `This update deletes ${mention(need)}, which has the data of ${former.name}.`,
          explanation: `${tool} does not keep it, and its volume goes with it unless the reclaim policy is Retain.`,
          advice: 'Keep the claim as it is until its data has been copied or is no longer needed.',
        });
      else if (needs.includes(id))
        harms.push({
          subject,
          isLasting: true,
          headline: `This update deletes ${mention(need)}, without which no pod of ${name} starts.`,
          explanation: `${tool} prunes it. The running pods go on until they are restarted or evicted.`,
          advice: 'Keep it as an ordinary object. If something else now creates it, accept the finding.',
        });
      else if (!isClaim && former.name === name)
        warnings.push(
          `${tool} deletes ${mention(need)}, which the old pods of ${name} need: they cannot restart during the rollout, and kubectl rollout undo would hang.`,
        );
    }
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
