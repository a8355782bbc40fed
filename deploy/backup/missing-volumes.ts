/** Which volumes a backup would lack because their hosts do not answer. All functions are pure. */

import { isHollow } from '../../protocol/hollow-nodes.ts';
import { sharedFilesOf } from '../../protocol/kubernetes/kinds/storage/csi-volume.ts';
import type { PersistentVolume } from '../../protocol/objects.ts';
import { listWords } from '../../protocol/text/lists.ts';
import type { ClusterDocument, HostEntry } from '../hosts/cluster-document.ts';
import { hostOfCloud, hostOfNode } from '../hosts/volume-owners.ts';

/** A host whose volumes are not in a backup. */
export interface MissingVolumes {
  readonly host: string;
  /** The claims that are bound to them, as `NAMESPACE/NAME`. It may also have folders of nodes, and disks of add-ons. */
  readonly claims: readonly string[];
}

/** Returns those of the silent hosts that have files in volumes, or may have some. */
export function findMissingVolumes(
  document: ClusterDocument,
  silent: readonly string[],
  volumes: readonly PersistentVolume[],
): MissingVolumes[] {
  return silent.flatMap((host) => {
    const entry = document.hosts[host];
    const claims = volumes.flatMap(({ spec }) => {
      const { namespace, name } = spec?.claimRef ?? {};
      return name !== undefined && hostsOfVolume(document, spec).includes(host) ? [`${namespace}/${name}`] : [];
    });
    return entry !== undefined && mayHaveFiles(entry, host === hostOfCloud(document), claims) ? [{ host, claims }] : [];
  });
}

function mayHaveFiles(entry: HostEntry, hasCloud: boolean, claims: readonly string[]): boolean {
  const { hasVolumes, heldVolumes = [], leftAt, nodes, ownAddons = [] } = entry;
  // A host of 0.8 does not say.
  if (hasVolumes === undefined) return hasCloud || ownAddons.length > 0 || nodes.some((range) => !isHollow(range));
  // One that was cut off may have written its first file since.
  return hasVolumes || heldVolumes.length > 0 || (leftAt === undefined && claims.length > 0);
}

function hostsOfVolume(document: ClusterDocument, spec: PersistentVolume['spec']): (string | undefined)[] {
  if (sharedFilesOf(spec) !== undefined) return [hostOfCloud(document)];
  return (spec?.nodeAffinity?.required?.nodeSelectorTerms ?? [])
    .flatMap(({ matchExpressions = [] }) => matchExpressions)
    .flatMap(({ key, values = [] }) => (key === 'kubernetes.io/hostname' ? values : []))
    .map((node) => hostOfNode(document, node));
}

/** Names them for people: `host b (the claims shop/db and shop/cache) and host c`. */
export function describeMissingVolumes(missing: readonly MissingVolumes[]): string {
  const describe = ({ host, claims }: MissingVolumes) =>
    claims.length === 0
      ? `host ${host}`
      : `host ${host} (the ${claims.length === 1 ? 'claim' : 'claims'} ${listWords(claims, 10)})`;
  return listWords(missing.map(describe));
}
