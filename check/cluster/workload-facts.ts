/** What a dump says about a workload: where it keeps data, and how long its pods take to start and to stop. */

import { istioRoleOf } from '../../protocol/istio.ts';
import type { Container, Pod } from '../../protocol/objects.ts';
import { type StoreProduct, storeNamed, storeProducts, wordsOf } from '../../story/application/learn/vocabulary.ts';
import type { CopiedWorkload } from '../dump/copied-owners.ts';
import { guessedStartMs } from '../dump/copied-pods.ts';
import { type CopiedDisk, claimKeysOf } from '../dump/copied-volumes.ts';
import type { SimulatedCopy } from '../dump/simulated-copy.ts';
import { probeDelayMsOf } from '../dump/workloads.ts';

/** Returns the disks of a workload's pods. */
export function disksOf({ disks }: SimulatedCopy, { pods }: Pick<CopiedWorkload, 'pods'>): CopiedDisk[] {
  return pods.flatMap(claimKeysOf).flatMap((key) => disks.get(key) ?? []);
}

/** Returns the kind of database, cache or queue that a workload runs, by its images. */
export function storeOf({ pods }: CopiedWorkload) {
  return (pods[0] as Pod).spec.containers.flatMap((container) => productIn(container)?.kind ?? [])[0];
}

/** A product's name before the last part of an image, as in `mssql/server`, counts only together with its port. */
function productIn(container: Container): StoreProduct | undefined {
  const parts = (container.image ?? '').split('/');
  const name = parts.at(-1)?.split(/[:@]/)[0] ?? '';
  if (/operator|exporter|proxy/.test(name)) return undefined;
  const byPort = productAtPortOf(container);
  return storeNamed(wordsOf(name)) ?? (byPort?.names.some((one) => parts.includes(one)) ? byPort : undefined);
}

/** Returns the store whose usual port a container has. */
export function productAtPortOf({ ports = [] }: Container): StoreProduct | undefined {
  return storeProducts.find((product) => ports.some(({ containerPort }) => product.ports.includes(containerPort)));
}

/** Returns the volumes that a pod mounts for writing. */
export function writtenVolumesOf({ spec: { containers, initContainers = [], volumes = [] } }: Pod) {
  const mounts = [...containers, ...initContainers].flatMap(({ volumeMounts = [] }) => volumeMounts);
  return volumes.filter(({ name }) => mounts.some((mount) => mount.name === name && !mount.readOnly));
}

/** These hold what does not even survive a reboot, the sockets of the kubelet's plugins, and the time zone. */
const datalessPaths = [
  '/proc',
  '/sys',
  '/run',
  '/var/run',
  '/var/lib/kubelet/plugins',
  '/var/lib/kubelet/plugins_registry',
  '/etc/localtime',
  '/etc/timezone',
  '/usr/share/zoneinfo',
];

/** Returns the paths of its node in which a pod can keep data. */
export function hostPathsOf(pod: Pod): string[] {
  return writtenVolumesOf(pod)
    .flatMap(({ hostPath }) => hostPath ?? [])
    .filter(({ type }) => type !== 'Socket' && type !== 'CharDevice')
    .map(({ path }) => path)
    .filter((path) => !datalessPaths.some((one) => `${path}/`.startsWith(`${one}/`)));
}

/** The words for folders that a program fills anew at each start. */
const scratchWord = /^(tmp|temp|scratch|cache|run|shm|socket|log|etc|conf|config|cert|secret|bin|plugin)s?$/;

/** Returns where a pod can keep data in an emptyDir. The port of a store counts for more than the name of a folder. */
export function emptyDirPathsOf({ spec: { containers, volumes = [] } }: Pod): string[] {
  const names = volumes.flatMap(({ name, emptyDir }) => (emptyDir ? name : []));
  const hasClaim = volumes.some(({ persistentVolumeClaim }) => persistentVolumeClaim);
  return containers
    .filter((container) => istioRoleOf(container) === undefined)
    .flatMap((container) => {
      const written = (container.volumeMounts ?? []).filter(({ name, readOnly }) => names.includes(name) && !readOnly);
      const lasting = written.filter(
        ({ name, mountPath }) => !wordsOf(`${name} ${mountPath}`).some((word) => scratchWord.test(word)),
      );
      return lasting.length === 0 && !hasClaim && productAtPortOf(container) ? written : lasting;
    })
    .map(({ mountPath }) => mountPath);
}

/** Returns the nodes of some pods. */
export function nodesOfPods(pods: readonly Pod[]): string[] {
  return [...new Set(pods.flatMap(({ spec }) => spec.nodeName || []))];
}

/** Returns how long a new pod takes to become ready. */
export function startMsOf({ readyMs, pods }: CopiedWorkload): number {
  return readyMs ?? probeDelayMsOf(pods[0] as Pod) + guessedStartMs;
}

/** Returns how long a pod may take to exit. */
export function graceMsOf({ spec }: Pod): number {
  return 1000 * (spec.terminationGracePeriodSeconds ?? 30);
}
