/** Adds placeholders for the objects that pods need and the files lack. */

import type { Manifest } from '../../cluster/manifests/manifests.ts';
import { groupResource } from '../../protocol/kubernetes/resources.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { joinNames } from '../../protocol/text/lists.ts';
import type { SourceManifest } from '../../story/application/learn/sources.ts';
import { describePlaceholders, withPlaceholders } from '../../story/import/placeholder-objects.ts';
import { hasRightTypes, keyOf } from '../../story/import/recording.ts';

/** A manifest that can be played. */
export type PlayableManifest = Manifest & SourceManifest;

/** Adds the objects that pods need and the files lack. Each has the position of the first object that needs it. */
export function withStandIns(manifests: readonly PlayableManifest[], notes: string[]): PlayableManifest[] {
  const versions = manifests.map((manifest, atMs) => {
    const { object, kind } = manifest;
    const identity = { kind, namespace: object.metadata.namespace ?? '', name: object.metadata.name };
    // What has a field of the wrong type still needs its namespace.
    const { apiVersion } = object;
    const metadata = { name: identity.name, namespace: identity.namespace };
    const typed = hasRightTypes(object) ? object : { apiVersion, kind: kind.kind, metadata };
    return { ...identity, key: keyOf(identity), atMs, object: typed };
  });
  // A claim that is bound to a volume of the files needs no class.
  const classes = new Set(
    manifests.map(
      ({ object }) =>
        object.kind === 'PersistentVolume' &&
        (object as { spec?: { storageClassName?: string } }).spec?.storageClassName,
    ),
  );
  const added = withPlaceholders(versions, new Map()).added.filter(
    ({ kind, name }) => name !== 'kube-root-ca.crt' && !(kind.kind === 'StorageClass' && classes.has(name)),
  );
  const titles = added.filter(({ kind }) => kind.kind !== 'Namespace').map(({ kind, name }) => `${kind.kind} ${name}`);
  if (titles.length > 0)
    notes.push(`Empty placeholders replace what pods need and the files lack: ${joinNames([...new Set(titles)])}.`);
  for (const text of describePlaceholders(added)) notes.push(`The ${text}.`);
  const standIns = added.map(({ kind, object, atMs }) => {
    const { position } = manifests[atMs] as Manifest;
    return {
      object: object as KubernetesObject,
      kind,
      resource: groupResource(kind),
      isStandIn: true,
      position,
      locate: () => position,
    };
  });
  return [...standIns, ...manifests];
}
