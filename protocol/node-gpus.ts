/** The GPUs in a node's description, such as `8 × h100`, and the labels that such a node has. */

import { cudaVersion, driverVersion, type GpuType, type GpuTypeName, gpuTypes } from './gpu-catalogue.ts';
import { closestWord } from './spelling.ts';

/** The GPUs of a node. All are of one type. */
export interface NodeGpus {
  readonly count: number;
  readonly type: GpuTypeName;
}

/** What is wrong with a description, and what to write instead. */
export interface GpuMistake {
  readonly what: string;
  readonly fix: string;
}

/** As many as the largest machines have. */
const maxCount = 16;

/** Matches `8 × h100`, `8 x H100`, `8xh100` and `h100`. */
const form = /^(?:(\d{1,9}) ?[×x*] ?)?([a-z][\w -]*)$/i;

/** Parses the GPUs of a node. */
export function parseGpus(text: string): NodeGpus | GpuMistake {
  const [, number = '1', name = ''] = form.exec(text.slice(0, 100).trim()) ?? [];
  const type = name
    .toLowerCase()
    .replaceAll(/^nvidia[ -]|^tesla[ -]/g, '')
    .replaceAll(/[ _]/g, '-');
  const count = Number(number);
  if (name === '') return { what: `"${text}" does not describe GPUs`, fix: 'write a number and a type: 8 × h100' };
  if (!Object.hasOwn(gpuTypes, type)) {
    const names = Object.keys(gpuTypes);
    const close = closestWord(type, names);
    const fix = close === undefined ? `types: ${names.join(', ')}` : `did you mean "${close}"?`;
    return { what: `there is no GPU type "${name}"`, fix };
  }
  if (count < 1 || count > maxCount)
    return { what: `a node cannot have ${count} GPUs`, fix: `write a number from 1 to ${maxCount}` };
  return { count, type: type as GpuTypeName };
}

/** Returns the GPUs that a valid description names; undefined for one with a mistake. */
export function readGpus(text: string | undefined): NodeGpus | undefined {
  const gpus = text === undefined ? undefined : parseGpus(text);
  return gpus === undefined || 'what' in gpus ? undefined : gpus;
}

/**
 * Returns the labels of a node with GPUs: those of GPU feature discovery (`internal/lm/` in NVIDIA/k8s-device-plugin), and
 * those by which NVIDIA's charts find such nodes.
 */
export function gpuLabels({ count, type }: NodeGpus): Record<string, string> {
  const { product, memoryMiB, compute, architecture, hasMig }: GpuType = gpuTypes[type];
  const [driverMajor = '', driverMinor = '', driverRevision = ''] = driverVersion.split('.');
  const [cudaMajor = '', cudaMinor = ''] = cudaVersion.split('.');
  return {
    'feature.node.kubernetes.io/pci-10de.present': 'true',
    'nvidia.com/cuda.driver-version.full': driverVersion,
    'nvidia.com/cuda.driver-version.major': driverMajor,
    'nvidia.com/cuda.driver-version.minor': driverMinor,
    'nvidia.com/cuda.driver-version.revision': driverRevision,
    'nvidia.com/cuda.driver.major': driverMajor,
    'nvidia.com/cuda.driver.minor': driverMinor,
    'nvidia.com/cuda.driver.rev': driverRevision,
    'nvidia.com/cuda.runtime-version.full': cudaVersion,
    'nvidia.com/cuda.runtime-version.major': cudaMajor,
    'nvidia.com/cuda.runtime-version.minor': cudaMinor,
    'nvidia.com/cuda.runtime.major': cudaMajor,
    'nvidia.com/cuda.runtime.minor': cudaMinor,
    'nvidia.com/gpu.compute.major': String(compute[0]),
    'nvidia.com/gpu.compute.minor': String(compute[1]),
    'nvidia.com/gpu.count': String(count),
    'nvidia.com/gpu.family': architecture.toLowerCase().replaceAll(' ', '-'),
    'nvidia.com/gpu.memory': String(memoryMiB),
    'nvidia.com/gpu.mode': 'compute',
    'nvidia.com/gpu.present': 'true',
    'nvidia.com/gpu.product': product.replaceAll(' ', '-'),
    'nvidia.com/gpu.replicas': '1',
    'nvidia.com/gpu.sharing-strategy': 'none',
    'nvidia.com/mig.capable': String(hasMig),
    'nvidia.com/mps.capable': 'false',
  };
}
