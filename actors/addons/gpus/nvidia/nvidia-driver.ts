/** NVIDIA's drivers: the device plugin, which offers `nvidia.com/gpu`, and the DRA driver `gpu.nvidia.com`. */

import type * as resourcev1 from '../../../../protocol/api-types/resource-v1.ts';
import { type GpuType, gpuTypes } from '../../../../protocol/gpu-catalogue.ts';
import type { DeviceEdits, NvidiaDriver, PreparedDevice } from '../../../../protocol/messages/device-plugin.ts';
import type { KubernetesObject } from '../../../../protocol/objects.ts';
import { type BrokenDevices, type DriverKind, devicesOfClaim, type SliceContent } from '../driver-kind.ts';
import { deviceUuid, dividedGpu, type Gpu, gpusOf, wholeGpu } from './gpus.ts';

export const nvidiaDriverName = 'gpu.nvidia.com';
export const gpuResource = 'nvidia.com/gpu';

/** The most sets of counters in a ResourceSlice. */
const maxCounterSets = 8;

export const nvidiaDriver: DriverKind<NvidiaDriver> = {
  nameOf: ({ offers }) => (offers === 'extended-resource' ? gpuResource : nvidiaDriverName),
  resourceOf: ({ offers }) => (offers === 'extended-resource' ? gpuResource : undefined),

  slicesOf(driver, node, broken) {
    const gpus = gpusOf(node, driver.gpus);
    const { migProfiles }: GpuType = gpuTypes[driver.gpus.type];
    if (!driver.isDivisible || migProfiles === undefined)
      return [{ devices: gpus.map((gpu) => withTaint(wholeGpu(gpu), broken)) }];
    const divided = gpus.map((gpu) => dividedGpu(gpu, migProfiles));
    const counters: SliceContent[] = [];
    for (let i = 0; i < divided.length; i += maxCounterSets)
      counters.push({ sharedCounters: divided.slice(i, i + maxCounterSets).map((gpu) => gpu.counters) });
    const devices = divided.map((gpu) => ({ devices: gpu.devices.map((device) => withTaint(device, broken)) }));
    return [...counters, ...devices];
  },

  reportOf({ gpus, offers }, node, broken) {
    const devices = gpusOf(node, gpus).map((gpu) => {
      const taint = broken.get(gpu.name);
      const id = offers === 'extended-resource' ? gpu.uuid : gpu.name;
      const message = taint === undefined ? {} : { message: `Xid ${taint.value}` };
      return { id, isHealthy: taint === undefined, files: filesOf(gpu), ...message };
    });
    return offers === 'extended-resource' ? { devices, variable: 'NVIDIA_VISIBLE_DEVICES' } : { devices };
  },

  prepare(driver, node, claim) {
    const gpus = gpusOf(node, driver.gpus);
    const devices: PreparedDevice[] = [];
    for (const { device, pool, request } of devicesOfClaim(claim, nvidiaDriverName)) {
      const edits = editsOf(device, gpus, claim.metadata.uid ?? '');
      if (edits === undefined) {
        const { namespace, name, uid } = claim.metadata;
        const title = `${namespace}/${name}:${uid}`;
        const reason = `prepare devices failed: allocatable not found for device "${device}"`;
        return { error: `error preparing devices for claim ${title}: ${reason}` };
      }
      const id = `k8s.${nvidiaDriverName}/claim=${claim.metadata.uid}-${device}`;
      devices.push({ id, pool, device, requests: [request], edits });
    }
    return { devices };
  },

  // As the chart of NVIDIA's DRA driver.
  classes: [
    deviceClass(nvidiaDriverName, 'gpu', gpuResource),
    deviceClass('mig.nvidia.com', 'mig'),
    deviceClass('vfio.gpu.nvidia.com', 'vfio'),
  ],
};

function deviceClass(name: string, type: string, extendedResourceName?: string): KubernetesObject {
  const isOfType = `device.attributes['${nvidiaDriverName}'].type == '${type}'`;
  const selectors = [{ cel: { expression: `device.driver == '${nvidiaDriverName}' && ${isOfType}` } }];
  const spec = { selectors, ...(extendedResourceName !== undefined && { extendedResourceName }) };
  return { apiVersion: 'resource.k8s.io/v1', kind: 'DeviceClass', metadata: { name }, spec } as KubernetesObject;
}

/** Adds the taint of a broken GPU to it, and to all its parts. */
function withTaint(device: resourcev1.Device, broken: BrokenDevices): resourcev1.Device {
  const taint = broken.get(device.name.split('-mig-', 1)[0] ?? '');
  return taint === undefined ? device : { ...device, taints: [taint] };
}

/** Returns what a container sees of a device; undefined if there is no such device. */
function editsOf(device: string, gpus: readonly Gpu[], claim: string): DeviceEdits | undefined {
  const [parent, part] = device.split('-mig-');
  const gpu = gpus.find(({ name }) => name === parent);
  if (gpu === undefined) return undefined;
  // The devices come with the container's description (CDI), so NVIDIA's runtime must not add others.
  const env = { NVIDIA_VISIBLE_DEVICES: 'void' };
  if (part === undefined) return { env, files: filesOf(gpu) };
  const profile = gpu.type.migProfiles?.find(({ name }) => part.startsWith(name.replace('.', '').replace('+', '-')));
  const files = { ...filesOf(gpu), ...partFiles(gpu, part, profile?.name ?? part, claim) };
  return { env, files };
}

/** Returns the files in which the kernel describes a GPU. */
function filesOf({ busId, minor, uuid, type }: Gpu): Record<string, string> {
  const lines = [
    `Model: \t\t ${type.product}`,
    `GPU UUID: \t ${uuid}`,
    'Bus Type: \t PCIe',
    `Bus Location: \t ${busId}`,
    `Device Minor: \t ${minor}`,
  ];
  return { [`/proc/driver/nvidia/gpus/${busId}/information`]: `${lines.join('\n')}\n` };
}

/** Returns the file that describes a part of a GPU. Each claim gets a part of its own. */
function partFiles(gpu: Gpu, part: string, profile: string, claim: string): Record<string, string> {
  const path = `/proc/driver/nvidia/capabilities/gpu${gpu.minor}/mig/${part}/access`;
  return { [path]: `Profile: ${profile}\nUUID: MIG-${deviceUuid([gpu.uuid, part, claim])}\n` };
}
