/** `nvidia-smi`, which shows the GPUs that a container has. It reads them from the files of NVIDIA's driver. */

import { cudaVersion, driverVersion, gpuTypes } from '../../../protocol/gpu-catalogue.ts';
import type { CommandRun, ShellProgram } from './command-run.ts';
import { listFiles, readFile } from './file-access.ts';
import { failWithMessage, writeOutput } from './standard-streams.ts';
import { shellName } from './variables.ts';

/** A GPU, or its part that the container has. */
interface VisibleGpu {
  readonly name: string;
  readonly uuid: string;
  readonly busId: string;
  readonly memoryMiB: number;
  readonly parts: readonly { readonly profile: string; readonly uuid: string }[];
}

const folder = '/proc/driver/nvidia';

function visibleGpus(run: CommandRun): VisibleGpu[] {
  const paths = listFiles(run).filter((path) => path.startsWith(`${folder}/`));
  const fieldOf = (path: string, field: string) => {
    const line = readFile(run, path)
      ?.split('\n')
      .find((one) => one.startsWith(`${field}:`));
    return line?.slice(field.length + 1).trim() ?? '';
  };
  return paths
    .filter((path) => path.startsWith(`${folder}/gpus/`))
    .map((path) => {
      const name = fieldOf(path, 'Model');
      const type = Object.values(gpuTypes).find(({ product }) => product === name);
      const own = `${folder}/capabilities/gpu${fieldOf(path, 'Device Minor')}/`;
      const parts = paths
        .filter((one) => one.startsWith(own))
        .map((one) => ({ profile: fieldOf(one, 'Profile'), uuid: fieldOf(one, 'UUID') }));
      const busId = `0000${fieldOf(path, 'Bus Location').toUpperCase()}`;
      return { name, uuid: fieldOf(path, 'GPU UUID'), busId, memoryMiB: type?.memoryMiB ?? 0, parts };
    });
}

/** What `--query-gpu` can show, with the unit that the titles have. */
const queryFields: Readonly<Record<string, readonly [unit: string, value: (gpu: VisibleGpu, i: number) => string]>> = {
  index: ['', (_, i) => String(i)],
  name: ['', ({ name }) => name],
  gpu_name: ['', ({ name }) => name],
  uuid: ['', ({ uuid }) => uuid],
  gpu_uuid: ['', ({ uuid }) => uuid],
  'pci.bus_id': ['', ({ busId }) => busId],
  driver_version: ['', () => driverVersion],
  count: ['', () => ''],
  'memory.total': ['MiB', ({ memoryMiB }) => String(memoryMiB)],
  'memory.used': ['MiB', () => '0'],
  'memory.free': ['MiB', ({ memoryMiB }) => String(memoryMiB)],
  'utilization.gpu': ['%', () => '0'],
};

function query(run: CommandRun, gpus: readonly VisibleGpu[], names: readonly string[], format: string): void {
  const unknown = names.find((name) => !Object.hasOwn(queryFields, name));
  if (unknown !== undefined) {
    failWithMessage(run, `Field "${unknown}" is not a valid field to query.`, 2);
    return;
  }
  const hasUnits = !format.includes('nounits');
  const unitOf = (name: string) => (hasUnits ? (queryFields[name]?.[0] ?? '') : '');
  const titles = names.map((name) => (queryFields[name]?.[0] ? `${name} [${queryFields[name]?.[0]}]` : name));
  if (!format.includes('noheader')) writeOutput(run, `${titles.join(', ')}\n`);
  for (const [i, gpu] of gpus.entries()) {
    const values = names.map((name) => {
      const value = name === 'count' ? String(gpus.length) : (queryFields[name]?.[1](gpu, i) ?? '');
      return unitOf(name) === '' ? value : `${value} ${unitOf(name)}`;
    });
    writeOutput(run, `${values.join(', ')}\n`);
  }
}

function list(run: CommandRun, gpus: readonly VisibleGpu[]): void {
  for (const [i, { name, uuid, parts }] of gpus.entries()) {
    writeOutput(run, `GPU ${i}: ${name} (UUID: ${uuid})\n`);
    for (const [j, part] of parts.entries())
      writeOutput(run, `  MIG ${part.profile.padEnd(11)} Device ${String(j).padStart(2)}: (UUID: ${part.uuid})\n`);
  }
}

const line = `+${'-'.repeat(89)}+\n`;

/** Prints the overview, without what changes while a GPU works. */
function showOverview(run: CommandRun, gpus: readonly VisibleGpu[]): void {
  const versions = `NVIDIA-SMI ${driverVersion}              Driver Version: ${driverVersion}      CUDA Version: ${cudaVersion}`;
  writeOutput(run, `${line}| ${versions.padEnd(87)} |\n${line}`);
  for (const [i, { name, busId, memoryMiB }] of gpus.entries()) {
    const memory = `0MiB / ${String(memoryMiB).padStart(6)}MiB`;
    writeOutput(run, `| ${`${String(i).padStart(3)}  ${name.padEnd(32)}${busId}   ${memory}`.padEnd(87)} |\n`);
  }
  writeOutput(run, line);
}

const nvidiaSmi: ShellProgram = (run, args) => {
  const gpus = visibleGpus(run);
  const queried = args.find((arg) => arg.startsWith('--query-gpu='));
  // The program comes with the GPU. An image does not have it.
  if (gpus.length === 0) failWithMessage(run, `${shellName(run.proc)}: nvidia-smi: not found`, 127);
  else if (args.includes('-L') || args.includes('--list-gpus')) list(run, gpus);
  else if (queried === undefined) showOverview(run, gpus);
  else query(run, gpus, queried.slice(12).split(','), args.find((arg) => arg.startsWith('--format=')) ?? '');
};

/** The programs that come with GPUs, by name. */
export const gpuPrograms: Readonly<Record<string, ShellProgram>> = { 'nvidia-smi': nvidiaSmi };
