/** The GPUs of a node, with their ids, and as ResourceSlices describe them. */

import type * as resourcev1 from '../../../../protocol/api-types/resource-v1.ts';
import {
  cudaVersion,
  driverVersion,
  type GpuType,
  gpuTypes,
  type MigProfile,
} from '../../../../protocol/gpu-catalogue.ts';
import { canonicalQuantity } from '../../../../protocol/kubernetes/quantity.ts';
import type { NodeGpus } from '../../../../protocol/node-gpus.ts';
import { configHash } from '../../../node/kubelet/config-hash.ts';

/** One GPU of a node. */
export interface Gpu {
  readonly minor: number;
  /** The name of its device: `gpu-0`. */
  readonly name: string;
  readonly uuid: string;
  /** Its address on the PCI bus: `0000:1b:00.0`. */
  readonly busId: string;
  readonly type: GpuType;
}

/** The PCI buses of the GPUs, as in a DGX H100 and then counted on. */
const buses = [0x1b, 0x43, 0x52, 0x61, 0x9d, 0xc3, 0xd1, 0xdf];

/** Returns the GPUs of a node. Their ids follow from its name. */
export function gpusOf(node: string, { count, type }: NodeGpus): Gpu[] {
  return Array.from({ length: count }, (_, minor) => ({
    minor,
    name: `gpu-${minor}`,
    uuid: `GPU-${deviceUuid([node, 'gpu', minor])}`,
    busId: `0000:${hex(buses[minor] ?? minor)}:00.0`,
    type: gpuTypes[type],
  }));
}

function hex(number: number): string {
  return number.toString(16).padStart(2, '0');
}

/** Returns an id that follows from what it is for. */
export function deviceUuid(parts: readonly (string | number)[]): string {
  const digits = configHash([...parts]);
  return [8, 12, 16, 20, 32].map((end, i) => digits.slice([0, 8, 12, 16, 20][i], end)).join('-');
}

type Attributes = NonNullable<resourcev1.Device['attributes']>;

/** Returns the attributes that a GPU and its parts have in common. */
function commonAttributes({ type, busId }: Gpu): Attributes {
  return {
    productName: { string: type.product },
    brand: { string: 'Nvidia' },
    architecture: { string: type.architecture },
    cudaComputeCapability: { version: `${type.compute.join('.')}.0` },
    driverVersion: { version: driverVersion.split('.').map(Number).join('.') },
    cudaDriverVersion: { version: `${cudaVersion}.0` },
    'resource.kubernetes.io/pciBusID': { string: busId },
    'resource.kubernetes.io/pcieRoot': { string: `pci${busId.slice(0, 7)}` },
  };
}

/** Returns a whole GPU as a device (`GpuInfo.GetDevice` in NVIDIA/k8s-dra-driver-gpu). */
export function wholeGpu(gpu: Gpu): resourcev1.Device {
  const attributes = { type: { string: 'gpu' }, uuid: { string: gpu.uuid }, ...commonAttributes(gpu) };
  return { name: gpu.name, attributes, capacity: { memory: { value: mebibytes(gpu.type.memoryMiB) } } };
}

const mebibytes = (count: number) => canonicalQuantity(`${count}Mi`);

/** The capacities of a part, with the names of the counters that they take from. */
const counterNames = {
  multiprocessors: 'multiprocessors',
  copyEngines: 'copy-engines',
  decoders: 'decoders',
  encoders: 'encoders',
  jpegEngines: 'jpeg-engines',
  ofaEngines: 'ofa-engines',
  memory: 'memory',
} as const;

type Amounts = Readonly<Record<keyof typeof counterNames, string>>;

function amountsOf(profile: MigProfile): Amounts {
  const { multiprocessors, copyEngines, decoders, jpegEngines, ofaEngines, memoryMiB } = profile;
  const counts = { multiprocessors, copyEngines, decoders, encoders: 0, jpegEngines, ofaEngines };
  const texts = Object.entries(counts).map(([name, count]) => [name, String(count)]);
  return { ...(Object.fromEntries(texts) as Amounts), memory: mebibytes(memoryMiB) };
}

/** Returns counters for amounts, and one for each memory slice that a part takes. */
function countersOf(amounts: Amounts, start: number, size: number): Record<string, resourcev1.Counter> {
  const named = Object.entries(counterNames).map(([name, counter]) => [counter, amounts[name as keyof Amounts]]);
  const slices = Array.from({ length: size }, (_, i) => [`memory-slice-${start + i}`, '1']);
  return Object.fromEntries([...named, ...slices].map(([name, value]) => [name, { value: value ?? '0' }]));
}

/** A GPU that can be divided: its counters, and itself and its parts, which consume them. */
export interface DividedGpu {
  readonly counters: resourcev1.CounterSet;
  readonly devices: readonly resourcev1.Device[];
}

/** Returns a GPU with all parts that could be made of it, as the DRA driver publishes it with DynamicMIG. */
export function dividedGpu(gpu: Gpu, profiles: readonly MigProfile[]): DividedGpu {
  const counterSet = `${gpu.name}-counter-set`;
  const most = (field: keyof MigProfile) => Math.max(...profiles.map((profile) => profile[field] as number));
  const all = amountsOf({
    ...(profiles[0] as MigProfile),
    multiprocessors: most('multiprocessors'),
    copyEngines: most('copyEngines'),
    decoders: most('decoders'),
    jpegEngines: most('jpegEngines'),
    ofaEngines: most('ofaEngines'),
    memoryMiB: most('memoryMiB'),
  });
  const counters = countersOf(all, 0, 8);
  const whole = { ...wholeGpu(gpu), capacity: capacityOf(all), consumesCounters: [{ counterSet, counters }] };
  const parts = profiles.flatMap((profile) => profile.starts.map((start) => partOf(gpu, profile, start, counterSet)));
  const devices = [whole, ...parts].sort((a, b) => (a.name < b.name ? -1 : 1));
  return { counters: { name: counterSet, counters }, devices };
}

function partOf(gpu: Gpu, profile: MigProfile, start: number, counterSet: string): resourcev1.Device {
  const amounts = amountsOf(profile);
  const title = profile.name.replace('.', '').replace('+', '-');
  return {
    name: `${gpu.name}-mig-${title}-${profile.id}-${start}`,
    attributes: {
      type: { string: 'mig' },
      parentUUID: { string: gpu.uuid },
      profile: { string: profile.name },
      ...commonAttributes(gpu),
    },
    capacity: capacityOf(amounts),
    consumesCounters: [{ counterSet, counters: countersOf(amounts, start, profile.size) }],
  };
}

function capacityOf(amounts: Amounts): Record<string, resourcev1.DeviceCapacity> {
  return Object.fromEntries(Object.entries(amounts).map(([name, value]) => [name, { value }]));
}
