/**
 * The volumes that are attached to the node. The kubelet reports which ones its pods use, so that nobody detaches them, and
 * lets a pod mount them once the node's status lists them as attached.
 */

import { deepEqual } from '../../../protocol/deep-equal.ts';
import type { VolumesAttached, VolumesAwait } from '../../../protocol/messages/pod-worker.ts';
import type { KubeletSelf } from './state.ts';

/** After its start the kubelet keeps what it has reported for so long, in ms: its pods tell it again what they use. */
const settlingMs = 10_000;

/** Handles that a pod waits for its volumes. */
export function awaitVolumes(self: KubeletSelf, { body }: VolumesAwait): void {
  self.state.volumes ??= new Map();
  self.state.volumes.set(body.uid, { names: body.volumes, isAwaited: true });
  releaseVolumes(self);
}

/** Lets the pods go on whose volumes are attached and reported in use. */
export function releaseVolumes(self: KubeletSelf): void {
  const { volumes, node, pods } = self.state;
  if (volumes === undefined || node === undefined) return;
  const { volumesAttached = [], volumesInUse = [] } = node.status ?? {};
  const isThere = (name: string) => volumesInUse.includes(name) && volumesAttached.some((one) => one.name === name);
  for (const [uid, awaited] of volumes) {
    const worker = pods.get(uid)?.worker;
    if (worker === undefined || !awaited.isAwaited || !awaited.names.every(isThere)) continue;
    awaited.isAwaited = false;
    self.send<VolumesAttached>(worker, 'volumes.attached', undefined);
  }
}

/** Returns the field of the node's status with the volumes in use. Nodes that never had any have no such field. */
export function volumesField(self: KubeletSelf): { volumesInUse?: string[] } {
  const { volumes, node, startedMs } = self.state;
  const reported = node?.status?.volumesInUse ?? [];
  if (volumes === undefined && reported.length === 0) return {};
  const kept = self.monotonic() - startedMs < settlingMs ? reported : [];
  const used = [...(volumes?.values() ?? [])].flatMap(({ names }) => names);
  return { volumesInUse: [...new Set([...kept, ...used])].sort() };
}

/** Returns whether the node's status does not list the volumes in use. */
export function areVolumesOutdated(self: KubeletSelf): boolean {
  const { volumesInUse } = volumesField(self);
  return volumesInUse !== undefined && !deepEqual(volumesInUse, self.state.node?.status?.volumesInUse ?? []);
}
