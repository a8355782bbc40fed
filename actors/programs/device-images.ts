/**
 * The images of drivers for devices. Nodes whose description has GPUs have NVIDIA's drivers already, so NVIDIA's own images
 * do nothing here, and say so.
 */

import type { ContainerProgram, RegistryImage } from '../../protocol/container-program.ts';

const line =
  'Troupe plays the GPUs and their driver itself: nodes have what "gpus" in their description says (docs/reference/gpus.md)';

/** Returns a program of NVIDIA that runs on, and changes nothing. */
function idle(image: string, about: string, defaultPorts: readonly number[] = []): RegistryImage {
  const workload: ContainerProgram = { startupMs: 1000, defaultPorts, says: [{ line }] };
  return { image, about: `${about}; does nothing here`, workload };
}

export const deviceImages: readonly RegistryImage[] = [
  {
    image: 'registry.k8s.io/dra-example-driver/dra-example-driver',
    about: 'the DRA example driver, with fake GPUs',
    sizeBytes: 40_000_000,
    workload: { startupMs: 500, deviceDriver: 'dra-example-kubeletplugin' },
  },
  idle('nvcr.io/nvidia/k8s-device-plugin', 'the device plugin of NVIDIA, and GPU feature discovery'),
  idle('nvcr.io/nvidia/gpu-operator', 'the operator of NVIDIA', [8080, 8081]),
  idle('nvcr.io/nvidia/k8s-dra-driver-gpu', 'the DRA driver of NVIDIA', [8080]),
  idle('registry.k8s.io/dra-driver-nvidia/dra-driver-nvidia-gpu', 'the DRA driver of NVIDIA', [8080]),
  idle('nvcr.io/nvidia/k8s/dcgm-exporter', 'shows the metrics of GPUs', [9400]),
  {
    image: 'nvidia/cuda',
    about: 'a Linux with CUDA',
    sizeBytes: 120_000_000,
    workload: { startupMs: 0, exitAfterMs: 10, exitCode: 0 },
  },
];
