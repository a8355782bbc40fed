/** Devices, classes and claims for tests of the scheduler. */

import type * as resourcev1 from '../../../../protocol/api-types/resource-v1.ts';
import type { ResourceSlice } from '../../../../protocol/kubernetes/kinds/resource/resource-slice.ts';
import type { Pod } from '../../../../protocol/objects.ts';
import type { DeviceClass, ResourceClaim } from '../devices/requested-devices.ts';
import { type PodSample, pod } from './sample-objects.ts';

const apiVersion = 'resource.k8s.io/v1';
export const driver = 'gpu.example.com';

/** Makes the slice of a node's devices. A number stands for so many devices `gpu-0`, `gpu-1`… */
export function slice(node: string, devices: number | resourcev1.Device[]): ResourceSlice {
  const all = typeof devices === 'number' ? Array.from({ length: devices }, (_, i) => ({ name: `gpu-${i}` })) : devices;
  return {
    apiVersion,
    kind: 'ResourceSlice',
    metadata: { name: `${node}-gpus` },
    spec: { driver, nodeName: node, pool: { name: node, generation: 1, resourceSliceCount: 1 }, devices: all },
  };
}

/** Makes a class of the devices that an expression selects. */
export function deviceClass(name = 'gpu', expression = `device.driver == "${driver}"`): DeviceClass {
  return { apiVersion, kind: 'DeviceClass', metadata: { name }, spec: { selectors: [{ cel: { expression } }] } };
}

/** Makes a claim for one device of the class `gpu`, or for other ones. */
export function claim(name: string, devices?: resourcev1.DeviceClaim): ResourceClaim {
  const exactly = { deviceClassName: 'gpu', allocationMode: 'ExactCount', count: 1 };
  return {
    apiVersion,
    kind: 'ResourceClaim',
    metadata: { name, namespace: 'default', uid: `uid-${name}`, resourceVersion: '1' },
    spec: { devices: devices ?? { requests: [{ name: 'gpu', exactly }] } },
    status: {},
  };
}

/** Makes a pod that uses claims. */
export function claiming(name: string, claims: readonly string[], sample: PodSample = {}): Pod {
  const resourceClaims = claims.map((claimName) => ({ name: claimName, resourceClaimName: claimName }));
  return pod(name, { ...sample, spec: { ...sample.spec, resourceClaims } });
}
