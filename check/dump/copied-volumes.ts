/** Makes the claims of a dump's pods, each bound to a volume that the same nodes can reach. */

import { diskAnnotation, zoneLabel } from '../../protocol/kubernetes/kinds/storage/csi-drivers.ts';
import type { CSINode } from '../../protocol/kubernetes/kinds/storage/csi-volume.ts';
import { splitKey } from '../../protocol/kubernetes/meta.ts';
import { appendTo } from '../../protocol/multimap.ts';
import { hostnameLabel } from '../../protocol/node-config.ts';
import type {
  KubernetesObject,
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  StorageClass,
} from '../../protocol/objects.ts';
import type { ClusterDump } from './cluster-dump.ts';
import { zoneOfNode } from './copied-nodes.ts';

/** What a claim binds its pods to. */
export interface CopiedDisk {
  readonly reach: 'node' | 'zone' | 'cluster';
  /** Whether several nodes can mount it at once. */
  readonly isShared: boolean;
  /** Whether the dump lacks its volume. */
  readonly isGuessed: boolean;
  /** Its folder on a node, for a `local` or `hostPath` volume. */
  readonly path: string | undefined;
}

/** The driver of attached volumes whose own driver is not simulated. */
const diskDriver = 'disks.troupe.invalid';
/** The same for volumes that need no attachment. */
const fileDriver = 'files.troupe.invalid';

/** Returns the claims that a pod mounts, as `namespace/name`. */
export function claimKeysOf({ metadata, spec }: Pod): string[] {
  return (spec.volumes ?? []).flatMap(({ persistentVolumeClaim }) =>
    persistentVolumeClaim ? `${metadata.namespace}/${persistentVolumeClaim.claimName}` : [],
  );
}

/** Returns drivers, volumes and claims, and what each claim is, by `namespace/name`. */
export function volumesOf(dump: ClusterDump, nodes: ReadonlyMap<string, Node>, pods: readonly Pod[]) {
  const users = new Map<string, (Node | undefined)[]>();
  for (const pod of pods) for (const key of claimKeysOf(pod)) appendTo(users, key, nodes.get(pod.spec.nodeName ?? ''));
  const objects = [] as object[];
  const disks = new Map<string, CopiedDisk>();
  const drivers = new Set<string>();
  for (const [key, all] of users) {
    const { namespace, name } = splitKey(key);
    const used = [...new Set(all)].filter((node) => node !== undefined);
    const claim = dump.find<PersistentVolumeClaim>('PersistentVolumeClaim', namespace, name);
    const volume = dump.find<PersistentVolume>('PersistentVolume', '', claim?.spec?.volumeName);
    const { storageClassName = '', accessModes = ['ReadWriteOnce'], resources } = claim?.spec ?? {};
    const storageClass = dump.find<StorageClass>('StorageClass', '', storageClassName);
    const isShared = used.length > 1 || accessModes.some((mode) => mode.endsWith('Many'));
    const capacity = { storage: resources?.requests?.storage ?? '1Gi' };
    const common = { accessModes: isShared ? ['ReadWriteMany'] : accessModes, storageClassName: '' };
    const claimWith = (more: object) => ({
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { name, namespace },
      spec: { ...common, resources: { requests: capacity }, ...more },
    });
    if (used.length === 0 && !claim?.spec?.volumeName && storageClass?.volumeBindingMode !== 'WaitForFirstConsumer') {
      objects.push(claimWith({}));
      continue;
    }
    const isLocal =
      volume === undefined &&
      !isShared &&
      /local|hostpath|lvm|no-provisioner/i.test(`${storageClassName} ${storageClass?.provisioner}`);
    const nodeAffinity =
      volume?.spec?.nodeAffinity ??
      (isLocal
        ? requiring(hostnameLabel, used[0]?.metadata.labels?.[hostnameLabel] ?? used[0]?.metadata.name)
        : requiring(zoneLabel, zoneOfNode(volume ?? (isShared ? undefined : used[0]))));
    const keys =
      nodeAffinity?.required?.nodeSelectorTerms
        .flatMap(({ matchExpressions = [], matchFields = [] }) => [...matchExpressions, ...matchFields])
        .map((one) => one.key) ?? [];
    const reach = keys.some((one) => /(name|node|nodeid)$/i.test(one))
      ? 'node'
      : keys.some((one) => /zone/.test(one))
        ? 'zone'
        : 'cluster';
    const { csi, nfs, hostPath, local } = volume?.spec ?? {};
    const driver = isShared || reach === 'node' || nfs || hostPath ? fileDriver : (csi?.driver ?? diskDriver);
    const volumeName = volume?.metadata.name ?? `${namespace}.${name}`;
    drivers.add(driver);
    disks.set(key, { reach, isShared, isGuessed: volume === undefined, path: (local ?? hostPath)?.path });
    const spec = {
      ...common,
      capacity,
      claimRef: { namespace, name },
      csi: { driver, volumeHandle: volumeName },
      ...(nodeAffinity && { nodeAffinity }),
    };
    objects.push(
      { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: volumeName }, spec },
      claimWith({ volumeName }),
    );
  }
  return {
    objects: [...[...drivers].map((name) => driverOf(dump, name)), ...objects] as KubernetesObject[],
    disks,
  };
}

/** The label of a regional disk has its zones with `__` between them. */
function requiring(key: string, value: string | undefined): NonNullable<PersistentVolume['spec']>['nodeAffinity'] {
  if (value === undefined) return undefined;
  return {
    required: { nodeSelectorTerms: [{ matchExpressions: [{ key, operator: 'In', values: value.split('__') }] }] },
  };
}

function driverOf(dump: ClusterDump, name: string): object {
  const own = dump
    .all<CSINode>('CSINode')
    .flatMap(({ spec }) => spec?.drivers?.filter((one) => one.name === name) ?? []);
  const volumesPerNode = Math.max(0, ...own.map(({ allocatable }) => allocatable?.count ?? 0));
  // All disks are attached at once when the run begins.
  const annotations = { [diskAnnotation]: JSON.stringify({ volumesPerNode, zoneLabel, image: '', burst: 10_000 }) };
  return {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'CSIDriver',
    metadata: { name, annotations },
    spec: { attachRequired: name !== fileDriver },
  };
}
