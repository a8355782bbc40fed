/** Folders whose manifests are made by a tool: those of Kustomize and Helm. They are rendered as their users would do it. */

import { basename, dirname, join } from 'node:path';
import { getOrCreate } from '../../protocol/memoize.ts';
import { FileError } from '../file-error.ts';
import { disk } from '../files/disk.ts';
import type { Files } from '../files/files.ts';
import { readTextFile } from './text-file.ts';
import { parseSmallYaml } from './yaml-parser.ts';

/** How a folder is rendered: the first of these commands that is installed does it. */
interface Project {
  readonly tool: string;
  readonly commands: readonly (readonly string[])[];
}

const kustomizeFiles = ['kustomization.yaml', 'kustomization.yml', 'Kustomization'];
const chartFile = 'Chart.yaml';

/** Returns the folder of a project that a path stands for: the folder itself, or the one of its main file. */
export function projectFolderAt(path: string, files = disk): string | undefined {
  const isMainFile = [...kustomizeFiles, chartFile].includes(basename(path));
  const folder = isMainFile ? dirname(path) : path;
  return files.kindOf(folder) === 'folder' && mainFileIn(folder, files) !== undefined ? folder : undefined;
}

/** Returns the name of the file that makes a folder a project. */
export function mainFileIn(folder: string, files: Files): string | undefined {
  return [...kustomizeFiles, chartFile].find((name) => files.kindOf(join(folder, name)) !== undefined);
}

/**
 * Returns the text of a manifest file; of a project's folder, what its tool makes of it. A chart gets the files of
 * `values`. @throws FileError
 */
export function readManifestFile(path: string, files = disk, values: readonly string[] = []): string {
  if (files.kindOf(path) !== 'folder') return readTextFile(path, files);
  const render = () => renderProject(path, files, values);
  return files.rendered === undefined || values.length > 0 ? render() : getOrCreate(files.rendered, path, render);
}

function renderProject(folder: string, files: Files, values: readonly string[]): string {
  const { tool, commands } = projectIn(folder, files, values);
  for (const [program = '', ...options] of commands) {
    const result = files.run?.(program, options);
    if (result === undefined || result.error?.code === 'ENOENT') continue;
    const { error, status, stdout, stderr } = result;
    if (error === undefined && status === 0) return stdout;
    const reason = (error?.message ?? stderr).trim().split('\n', 3).join(' ');
    throw new FileError(folder, `cannot be rendered: ${reason}`, `try it yourself: ${commandLine(program, options)}`);
  }
  const [[program = '', ...options] = []] = commands;
  const missing = commands.map(([name]) => name).join(' nor ');
  const isMissing = commands.length > 1 ? `neither ${missing} is` : `${missing} is not`;
  throw new FileError(
    folder,
    `needs ${tool}, but ${isMissing} installed`,
    `render it on a machine that has the tool, and pass the result: ${commandLine(program, options)} > manifests.yaml`,
  );
}

function projectIn(folder: string, files: Files, values: readonly string[]): Project {
  if (mainFileIn(folder, files) !== chartFile) {
    const commands = [
      ['kubectl', 'kustomize', folder],
      ['kustomize', 'build', folder],
    ];
    return { tool: 'Kustomize', commands };
  }
  // Tests of a chart are pods that somebody runs later, and the definitions of its own kinds are in a folder apart.
  const options = ['--include-crds', '--skip-tests', ...values.flatMap((file) => ['--values', file])];
  return { tool: 'Helm', commands: [['helm', 'template', releaseName(folder, files), folder, ...options]] };
}

/** Returns the name of the chart, by which most people call its release. */
function releaseName(folder: string, files: Files): string {
  const { name } = (parseSmallYaml(readTextFile(join(folder, chartFile), files)) ?? {}) as { name?: unknown };
  return typeof name === 'string' && name !== '' ? name : 'release-name';
}

/** Returns a command to be typed. */
function commandLine(program: string, options: readonly string[]): string {
  return [program, ...options].map((word) => (/^[\w./@:=-]+$/.test(word) ? word : JSON.stringify(word))).join(' ');
}
