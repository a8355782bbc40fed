/** The kubelet's side of its plugins: their registration, the devices that they report, and the claims that they prepare. */

import { resourceSliceResource } from '../../../../protocol/kubernetes/kinds/resource/resource-slice.ts';
import type {
  ClaimsPrepare,
  ClaimUnprepare,
  ClaimUnprepared,
  DeviceEdits,
  DevicesReported,
  DevicesWatch,
  PluginMissing,
  PluginRegister,
} from '../../../../protocol/messages/device-plugin.ts';
import type { PodDevices } from '../../../../protocol/messages/pod-worker.ts';
import type { StreamBroken } from '../../../../protocol/messages/system.ts';
import type { Pod } from '../../../../protocol/objects.ts';
import { deleteCollection } from '../../../client-go/api-calls.ts';
import type { DeviceState, KubeletSelf, ManagedPod } from '../state.ts';
import { assignDevices, countDevices, type DeviceCount, editsOf } from './assigned-devices.ts';

/** The file that survives a restart of the kubelet, under the name of Kubernetes's own. */
const checkpoint = 'kubelet_internal_checkpoint';

/** How long a driver may be away before its slices are deleted, in ms (`defaultWipingDelay`). */
const wipingDelayMs = 30_000;

interface CheckpointRecord {
  readonly resources: readonly string[];
  readonly drivers: readonly string[];
  readonly assigned: readonly (readonly [string, Record<string, Record<string, readonly string[]>>])[];
}

/** Reads what an earlier kubelet has assigned. Until its plugins return, no device is healthy. */
export function restoreDevices(self: KubeletSelf): void {
  if (self.incarnation === 1) return;
  const [record] = self.disk.read(checkpoint) as readonly CheckpointRecord[];
  if (record === undefined) return;
  const state = deviceState(self);
  for (const resource of record.resources) state.resources.set(resource, { devices: [], variable: undefined });
  for (const [uid, devices] of record.assigned) state.assigned.set(uid, devices);
  for (const driver of record.drivers) markGone(self, driver);
}

function writeCheckpoint(self: KubeletSelf): void {
  const { resources, assigned, plugins } = deviceState(self);
  const drivers = plugins.filter(({ resource }) => resource === undefined).map(({ driver }) => driver);
  self.disk.replace(checkpoint, [{ resources: [...resources.keys()], drivers, assigned: [...assigned] }]);
  self.disk.sync();
}

function deviceState({ state }: KubeletSelf): DeviceState {
  state.devices ??= { plugins: [], resources: new Map(), assigned: new Map(), gone: new Map() };
  return state.devices;
}

/** Handles a driver that has started: from now on the kubelet reads its devices. */
export function registerPlugin(self: KubeletSelf, { body, from }: PluginRegister): void {
  const state = deviceState(self);
  const { driver, resource } = body;
  for (const { address, stream } of state.plugins) if (address === from) self.closeStream(stream);
  const stream = self.openStream<DevicesWatch>(from, 'devices.watch', undefined, { about: 'plugin' });
  state.plugins = [
    ...state.plugins.filter(({ address }) => address !== from),
    { driver, address: from, stream, resource },
  ];
  state.gone.delete(driver);
  writeCheckpoint(self);
}

/** Stores the devices of a plugin. The Node's status follows with its next update. */
export function storeDevices(self: KubeletSelf, { from, body }: DevicesReported): void {
  const { plugins, resources } = deviceState(self);
  const resource = plugins.find(({ address }) => address === from)?.resource;
  if (resource === undefined) return;
  const isNew = !resources.has(resource);
  resources.set(resource, { devices: body.devices, variable: body.variable });
  if (isNew) writeCheckpoint(self);
  for (const entry of self.state.pods.values()) if (usesResource(self, entry, resource)) tellHealth(self, entry);
}

function usesResource({ state }: KubeletSelf, { pod }: ManagedPod, resource: string): boolean {
  const containers = state.devices?.assigned.get(pod.metadata.uid ?? '') ?? {};
  return Object.values(containers).some((devices) => devices[resource] !== undefined);
}

function tellHealth(self: KubeletSelf, { pod, worker }: ManagedPod): void {
  const devices = podDevices(self, pod);
  if (devices !== undefined) self.send<PodDevices>(worker, 'pod.devices', devices);
}

/** Handles a plugin that has ended: its devices are unhealthy, and its slices go if it does not return. */
export function losePlugin(self: KubeletSelf, event: StreamBroken): void {
  const state = deviceState(self);
  const lost = state.plugins.find(({ stream }) => stream === event.stream);
  if (lost === undefined) return;
  state.plugins = state.plugins.filter((plugin) => plugin !== lost);
  if (state.plugins.some(({ driver }) => driver === lost.driver)) return;
  if (lost.resource === undefined) {
    markGone(self, lost.driver);
    return;
  }
  const { devices = [], variable } = state.resources.get(lost.resource) ?? {};
  const unhealthy = devices.map((device) => ({ ...device, isHealthy: false }));
  state.resources.set(lost.resource, { devices: unhealthy, variable, lostMs: self.monotonic() });
}

function markGone(self: KubeletSelf, driver: string): void {
  deviceState(self).gone.set(driver, self.monotonic() + wipingDelayMs);
  self.raise({ type: 'driver.gone' });
}

/** Returns the ms until the slices of a driver that is gone are deleted. */
export function msUntilWipe(self: KubeletSelf): number {
  return Math.max(0, Math.min(...(self.state.devices?.gone.values() ?? [])) - self.monotonic());
}

/** Returns whether the slices of some driver will have to be deleted. */
export function isDriverGone({ state }: KubeletSelf): boolean {
  return (state.devices?.gone.size ?? 0) > 0;
}

/** Deletes the slices of drivers that did not return, so that nothing more is scheduled for their devices. */
export function wipeSlices(self: KubeletSelf): void {
  const { gone } = deviceState(self);
  const { apiserver, node } = self.state.input;
  for (const [driver, dueMs] of gone) {
    if (dueMs > self.monotonic()) continue;
    gone.delete(driver);
    const fieldSelector = `spec.driver=${driver},spec.nodeName=${node.name}`;
    deleteCollection(self, apiserver, { resource: resourceSliceResource, fieldSelector }, { isUnheard: true });
  }
}

/** Assigns devices to a pod, and returns why it cannot have them. */
export function reserveDevices(self: KubeletSelf, pod: Pod): string | undefined {
  const state = self.state.devices;
  const uid = pod.metadata.uid ?? '';
  if (state === undefined || state.resources.size === 0 || state.assigned.has(uid)) return undefined;
  const result = assignDevices(pod, state.resources, state.assigned);
  if ('error' in result) return result.error;
  if (Object.keys(result.devices).length === 0) return undefined;
  state.assigned.set(uid, result.devices);
  writeCheckpoint(self);
  return undefined;
}

/** Frees the devices of a pod that has stopped. */
export function freeDevices(self: KubeletSelf, uid: string): void {
  if (self.state.devices?.assigned.delete(uid)) writeCheckpoint(self);
}

/** Returns the devices of a pod's containers, for its worker; undefined if it has none. */
export function podDevices({ state }: KubeletSelf, { metadata }: Pod): PodDevices['body'] | undefined {
  const assigned = state.devices?.assigned.get(metadata.uid ?? '');
  if (state.devices === undefined || assigned === undefined) return undefined;
  const { resources } = state.devices;
  const isHealthy = (resource: string, id: string) =>
    resources.get(resource)?.devices.find((device) => device.id === id)?.isHealthy === true;
  const entries = Object.entries(assigned).map(([container, devices]) => {
    const edits: DeviceEdits = editsOf(devices, resources);
    const status = Object.entries(devices).map(([name, ids]) => ({
      name,
      resources: ids.map((id) => ({ resourceID: id, health: isHealthy(name, id) ? 'Healthy' : 'Unhealthy' })),
    }));
    return [container, { edits, status }] as const;
  });
  return Object.fromEntries(entries);
}

/** Returns the numbers of devices for the Node's status. */
export function deviceCounts(self: KubeletSelf): Readonly<Record<string, DeviceCount>> {
  const { devices } = self.state;
  return devices === undefined ? {} : countDevices(devices.resources, self.monotonic());
}

/** Returns whether the Node's status has other numbers of devices. */
export function areDevicesOutdated(self: KubeletSelf): boolean {
  const { capacity = {}, allocatable = {} } = self.state.node?.status ?? {};
  return Object.entries(deviceCounts(self)).some(
    ([name, count]) => capacity[name] !== String(count.capacity) || allocatable[name] !== String(count.allocatable),
  );
}

/** Passes claims on to their driver, or replies that there is none. */
export function prepareClaims(self: KubeletSelf, event: ClaimsPrepare): void {
  const { driver, claims } = event.body;
  const plugin = self.state.devices?.plugins.findLast((one) => one.driver === driver);
  if (plugin === undefined) {
    self.reply<PluginMissing>(event, 'plugin.missing', { message: `DRA driver ${driver} is not registered` });
    return;
  }
  const entry = podOfWorker(self, event.from);
  if (entry !== undefined)
    entry.claims = [...new Set([...(entry.claims ?? []), ...claims.map(({ metadata }) => metadata.uid ?? '')])];
  self.forward(event, plugin.address);
}

function podOfWorker({ state }: KubeletSelf, worker: string): ManagedPod | undefined {
  for (const entry of state.pods.values()) if (entry.worker === worker) return entry;
  return undefined;
}

/** Lets the driver clean up after a claim, unless another pod still uses it. */
export function unprepareClaim(self: KubeletSelf, event: ClaimUnprepare): void {
  const { driver, claim } = event.body;
  const entry = podOfWorker(self, event.from);
  const isShared = [...self.state.pods.values()].some((other) => other !== entry && other.claims?.includes(claim));
  const plugin = self.state.devices?.plugins.findLast((one) => one.driver === driver);
  if (!isShared && plugin === undefined) {
    self.reply<PluginMissing>(event, 'plugin.missing', { message: `DRA driver ${driver} is not registered` });
    return;
  }
  if (entry !== undefined) entry.claims = (entry.claims ?? []).filter((one) => one !== claim);
  if (isShared || plugin === undefined) self.reply<ClaimUnprepared>(event, 'claim.unprepared', undefined);
  else self.forward(event, plugin.address);
}
