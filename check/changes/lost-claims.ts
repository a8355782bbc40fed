/** Finds the data that a changed workload loses. No run shows that, since simulated programs keep none. */

import { cleanPath } from '../../actors/node/pod/volumes/mounts.ts';
import { valueAt } from '../../cluster/manifests/field-path.ts';
import { objectsOf, textOf } from '../../protocol/kubernetes/tables/fields.ts';
import { listWords } from '../../protocol/text/lists.ts';
import { mention } from '../update/release.ts';
import type { ChangedTarget } from './changed-target.ts';
import { deletionKeyOf, type Removal } from './judgement.ts';
import type { RenderedObject } from './object-diff.ts';
import { podOf, writtenNamespaceOf } from './object-index.ts';
import { pruningOf } from './pruning.ts';

/** Where a container sees a claim, or the claims of a template. */
interface ClaimMount {
  readonly container: string;
  readonly claim: string;
  readonly path: string;
  readonly subPath: string;
}

/** Returns the claims that the new version of a workload deletes, or no longer has in their place. */
export function findLostData(before: RenderedObject, after: RenderedObject, target: ChangedTarget): Removal[] {
  return [...findScaledAway(before, after), ...findUnmounted(before, after, target)];
}

function findScaledAway(before: RenderedObject, after: RenderedObject): Removal[] {
  const policy = valueAt(after.object, 'spec.persistentVolumeClaimRetentionPolicy.whenScaled');
  if (policy !== 'Delete' || claimTemplatesIn(before).length === 0) return [];
  const from = replicasOf(before);
  const to = replicasOf(after);
  if (to >= from) return [];
  return [
    {
      keys: [`${deletionKeyOf(after)}/replicas`],
      headline: `This update scales ${mention(after)} from ${from} to ${to}, and deletes the claims of the removed pods.`,
      explanation: 'Its persistentVolumeClaimRetentionPolicy has whenScaled: Delete.',
      advice: 'Move their data first, or set whenScaled to Retain.',
      question: 'Is the data on these claims also stored elsewhere?',
    },
  ];
}

function findUnmounted(before: RenderedObject, after: RenderedObject, target: ChangedTarget): Removal[] {
  const remaining = claimMountsOf(after);
  const former = claimMountsOf(before);
  const containers = podOf(after)?.spec.containers.map(({ name }) => name) ?? [];
  const isKept = (mount: ClaimMount) => {
    if (containers.includes(mount.container))
      return remaining.some((one) => one.container === mount.container && covers(one, mount));
    // A container that goes needs no data, but the pod must still have the claim in one of its places.
    return former.some((other) => other.claim === mount.claim && remaining.some((one) => covers(one, other)));
  };
  const lost = former.filter((mount) => !isKept(mount));
  return [...Map.groupBy(lost, ({ claim }) => claim)]
    .filter(([claim]) => !isPruned(claim, before, target))
    .map(([claim, mounts]) => {
      const paths = listWords([...new Set(mounts.map(({ path }) => path))], 3);
      return {
        keys: [`${deletionKeyOf(after)}/${claim}`],
        headline: `After this update, ${mention(after)} no longer finds its data at ${paths}.`,
        explanation: `The data stays on the claim ${claim}, but the change removes or alters its mount.`,
        advice: 'Keep the mount until the data has been copied or is no longer needed.',
        question: 'Does the program still get all the data that it needs?',
      };
    });
}

/** Returns whether a path is a folder or lies in it. */
export const isBelow = (path: string, folder: string) => `${path}/`.startsWith(`${folder}/`);

/** Returns whether a mount shows the data of a former one at the same path. */
function covers(mount: ClaimMount, { claim, path, subPath }: ClaimMount): boolean {
  if (mount.claim !== claim || !isBelow(path, mount.path)) return false;
  return cleanPath(mount.subPath + path.slice(mount.path.length)) === cleanPath(subPath);
}

/** A claim that the update deletes has a finding of its own. */
function isPruned(name: string, user: RenderedObject, target: ChangedTarget): boolean {
  const reference = { kind: 'PersistentVolumeClaim', name, namespace: writtenNamespaceOf(user) };
  const claim = target.before.find(reference);
  return claim !== undefined && target.after.find(reference) === undefined && !('stays' in pruningOf(claim, target));
}

const replicasOf = ({ object }: RenderedObject) => Number(valueAt(object, 'spec.replicas') ?? 1);

const claimTemplatesIn = ({ object }: RenderedObject) =>
  objectsOf(valueAt(object, 'spec.volumeClaimTemplates')).map((one) => valueAt(one, 'metadata.name'));

/** Returns where the containers of a workload or task see claims. */
export function claimMountsOf(workload: RenderedObject): ClaimMount[] {
  const { containers = [], volumes = [] } = podOf(workload)?.spec ?? {};
  return containers.flatMap(({ name: container, volumeMounts = [] }) =>
    volumeMounts.flatMap(({ name, mountPath, subPath, subPathExpr }) => {
      const volume = volumes.find((one) => one.name === name);
      const claim = claimTemplatesIn(workload).includes(name) ? name : volume?.persistentVolumeClaim?.claimName;
      if (claim === undefined) return [];
      return { container, claim, path: textOf(mountPath).replace(/\/$/, ''), subPath: textOf(subPath ?? subPathExpr) };
    }),
  );
}
