/** The fake GPUs of the DRA example driver (`internal/profiles/gpu` in kubernetes-sigs/dra-example-driver). */

import type * as resourcev1 from '../../../../protocol/api-types/resource-v1.ts';
import { byteQuantity, canonicalQuantity } from '../../../../protocol/kubernetes/quantity.ts';
import type { AllocatedDevice, Device, SliceContent } from '../driver-kind.ts';
import { deviceUuid } from '../nvidia/gpus.ts';
import { countSetting, type ExampleProfile, isOn, type Settings } from './settings.ts';

const memoryBytes = 80 * 1024 ** 3;
const computeUnits = 100;

export const gpuProfile: ExampleProfile = {
  slicesOf(settings, node) {
    const count = countSetting(settings, 'NUM_DEVICES', 8);
    const parts = countSetting(settings, 'GPU_PARTITIONS', 0);
    const gpus = Array.from({ length: count }, (_, i) => i);
    if (parts === 0) {
      const devices = gpus.map((i) => makeDevice(settings, `gpu-${i}`, attributesOf(node, i), 1));
      return [{ devices }];
    }
    const sharedCounters = gpus.map((i) => ({ name: countersName(i), counters: countersOf(1) }));
    const devices = gpus.flatMap((i) => dividedGpu(settings, node, i, parts));
    return [{ sharedCounters }, { devices }] satisfies SliceContent[];
  },

  variablesOf(result, config) {
    const id = result.device.slice(4).replaceAll('-', '_').toUpperCase();
    const name = `GPU_DEVICE_${id}`;
    const sharing = sharingOf(config);
    if (typeof sharing === 'string') return sharing;
    return { [name]: result.device, ...withPrefix(name, sharing), ...withPrefix(name, consumedBy(result)) };
  },
};

const countersName = (gpu: number) => `gpu-${gpu}-counters`;

function attributesOf(node: string, index: number): NonNullable<Device['attributes']> {
  return {
    index: { int: index },
    uuid: { string: `gpu-${deviceUuid([node, 'example', index])}` },
    model: { string: 'LATEST-GPU-MODEL' },
    driverVersion: { version: '1.0.0' },
  };
}

/** Returns the capacity of a GPU, or of one of several equal parts. */
function amountsOf(parts: number): { memory: string; compute: string } {
  return { memory: byteQuantity(Math.floor(memoryBytes / parts)), compute: String(Math.floor(computeUnits / parts)) };
}

function countersOf(parts: number): Record<string, resourcev1.Counter> {
  const { memory, compute } = amountsOf(parts);
  return { memory: { value: memory }, compute: { value: compute } };
}

function dividedGpu(settings: Settings, node: string, gpu: number, parts: number): Device[] {
  const consumes = (count: number) => [{ counterSet: countersName(gpu), counters: countersOf(count) }];
  const attributes = { ...attributesOf(node, gpu), partitionable: { bool: true } };
  const pieces = Array.from({ length: parts }, (_, i) => ({
    ...makeDevice(settings, `gpu-${gpu}-partition-${i}`, { ...attributes, partition: { int: i } }, parts),
    consumesCounters: consumes(parts),
  }));
  const whole = makeDevice(settings, `gpu-${gpu}-full`, { ...attributes, full: { bool: true } }, 1);
  return [...pieces, { ...whole, consumesCounters: consumes(1) }];
}

function makeDevice(settings: Settings, name: string, attributes: Device['attributes'], parts: number): Device {
  const isShared = isOn(settings, 'GPU_ALLOW_MULTIPLE_ALLOCATIONS');
  const amounts = amountsOf(parts);
  const policy = (value: string, step: string) =>
    isShared ? { value, requestPolicy: { default: value, validRange: { min: step, step, max: value } } } : { value };
  const device: Device = {
    name,
    ...(attributes !== undefined && { attributes }),
    capacity: { memory: policy(amounts.memory, '1Gi'), compute: policy(amounts.compute, '1') },
    allowMultipleAllocations: isShared,
  };
  if (!isOn(settings, 'BINDING_CONDITIONS')) return device;
  return {
    ...device,
    bindingConditions: ['BindingConditions'],
    bindingFailureConditions: ['BindingFailureConditions'],
  };
}

interface GpuConfig {
  readonly kind?: string;
  readonly sharing?: {
    readonly strategy?: string;
    readonly timeSlicingConfig?: { readonly interval?: string };
    readonly spacePartitioningConfig?: { readonly partitionCount?: number };
  };
}

const intervals = ['Default', 'Short', 'Medium', 'Long'];

/** Returns the variables about how a GPU is shared, or what is wrong with the configuration. */
function sharingOf(config: unknown): Record<string, string> | string {
  const { kind = 'GpuConfig', sharing = { strategy: 'TimeSlicing' } } = (config ?? {}) as GpuConfig;
  const { strategy = '', timeSlicingConfig, spacePartitioningConfig } = sharing;
  if (kind !== 'GpuConfig') return 'runtime object is not a recognized configuration';
  if (strategy === 'TimeSlicing') {
    const { interval = timeSlicingConfig === undefined ? 'Default' : '' } = timeSlicingConfig ?? {};
    if (!intervals.includes(interval)) return `error validating GPU config: unknown time-slice interval: ${interval}`;
    return { SHARING_STRATEGY: strategy, TIMESLICE_INTERVAL: interval };
  }
  if (strategy !== 'SpacePartitioning') return `error validating GPU config: unknown GPU sharing strategy: ${strategy}`;
  const count = spacePartitioningConfig === undefined ? 1 : (spacePartitioningConfig.partitionCount ?? 0);
  if (count < 0) return `error validating GPU config: invalid partition count: ${count}`;
  return { SHARING_STRATEGY: strategy, PARTITION_COUNT: String(count) };
}

function consumedBy({ consumedCapacity = {} }: AllocatedDevice): Record<string, string> {
  const { memory, compute } = consumedCapacity;
  return {
    ...(memory !== undefined && { MEMORY: canonicalQuantity(memory) }),
    ...(compute !== undefined && { COMPUTE: canonicalQuantity(compute) }),
  };
}

function withPrefix(prefix: string, variables: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(variables).map(([name, value]) => [`${prefix}_${name}`, value]));
}
