/** Folders whose manifests are made by a tool: those of Kustomize and Helm. */

import { basename, dirname, isAbsolute, join } from 'node:path';
import { isJsonObject } from '../../protocol/json-object.ts';
import { listOf, textOf } from '../../protocol/kubernetes/tables/fields.ts';
import { FileError } from '../../protocol/text/file-error.ts';
import { disk } from '../files/disk.ts';
import type { Files } from '../files/files.ts';
import { readTextFile } from './text-file.ts';
import { readYaml } from './yaml-text.ts';

/** The names that a kustomization can have. */
export const kustomizeFiles = ['kustomization.yaml', 'kustomization.yml', 'Kustomization'];
export const chartFile = 'Chart.yaml';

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

/** What is used of a `Chart.yaml`. */
export interface Chart {
  /** The chart's name as the name of a release, as most people choose it. */
  readonly release: string;
  readonly version: string;
  readonly isLibrary: boolean;
  /** The folders of the dependencies whose repository is `file://`, by their names. */
  readonly localDependencies: ReadonlyMap<string, string>;
}

/** Reads the `Chart.yaml` of a folder. @throws FileError */
export function readChart(folder: string, files: Files): Chart {
  const file = join(folder, chartFile);
  const { values, problems } = readYaml(readTextFile(file, files), { file });
  const [problem] = problems;
  if (problem !== undefined) throw new FileError(file, `is ${problem.what}`, problem.fix, problem.line);
  const field = (of: unknown, name: string) => (isJsonObject(of) ? of[name] : undefined);
  const chart = values[0]?.value;
  const local = listOf(field(chart, 'dependencies')).flatMap((one) => {
    const [, path] = /^file:\/\/(.*)/.exec(textOf(field(one, 'repository'))) ?? [];
    return path === undefined
      ? []
      : [[textOf(field(one, 'name')), isAbsolute(path) ? path : join(folder, path)] as const];
  });
  return {
    release: releaseName(textOf(field(chart, 'name'))),
    version: `${field(chart, 'version')}`,
    isLibrary: textOf(field(chart, 'type')).toLowerCase() === 'library',
    localDependencies: new Map(local),
  };
}

/** Returns whether the version of a chart is a single one, and no range. */
export const isPinned = (version: string) => /^(v?\d+\.\d+\.\d+([-+][\w.+-]+)?|sha256:\w+)$/.test(version);

export const withoutPassword = (address: string) => address.replace(/^((?:git::)?\w+:\/\/)[^/]*@/i, '$1');

/** Helm takes a DNS name of up to 53 characters for a release, and nearly any text for a chart. */
export function releaseName(chart: string): string {
  const labels = chart.slice(0, 53).toLowerCase().split('.');
  const valid = labels.map((label) => /[a-z0-9](.{0,52}[a-z0-9])?/s.exec(label)?.[0].replace(/[^a-z0-9]/g, '-'));
  return valid.filter(Boolean).join('.') || 'release-name';
}
