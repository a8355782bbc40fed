/** A target: one thing that a team deploys, such as an overlay, a chart with its values, or a folder. */

import { join } from 'node:path';
import type { FilePosition } from '../../cluster/manifests/problem.ts';
import type { UnreadPart } from '../../cluster/manifests/render/render-options.ts';
import type { Deployer } from '../setup/deployer.ts';
import type { Environment } from '../sources/environments.ts';
import type { SourceOptions, SourcePart } from '../sources/source-files.ts';

/** What the files of a target show without being rendered. */
export interface Contents {
  /** The names of its workloads. */
  readonly workloads: readonly string[];
  /** Whether clients have a way in. */
  readonly hasEntry: boolean;
  /** Whether it has objects of Flux or Argo CD that point to further targets. */
  readonly hasPointers: boolean;
  /** The files that it is made of; for a chart, its folder. */
  readonly inputs: readonly string[];
}

/** How a target is read. */
export type TargetSource = { readonly found: readonly string[] } & Omit<SourceOptions, 'gaps'>;

export interface Target extends Contents {
  /** The same in each commit: its path, and then the pointers that lead to it. */
  readonly id: string;
  /** The path from the checked folder at which that way begins. */
  readonly place: string;
  /** The paths and names that tell its environment. */
  readonly label: string;
  /** Its folder, or what else tells it from the others. */
  readonly name: string;
  /** What it is, after its name: `a Kustomize overlay`. */
  readonly kind: string;
  readonly environment: Environment | undefined;
  readonly source: TargetSource;
  /** The arguments of `troupe check` that mean this target alone; undefined if it takes `--target`. */
  readonly words?: readonly string[];
  /** Why it cannot be read, if that is known beforehand. */
  readonly obstacle?: Omit<UnreadPart, 'name'>;
  readonly hasOnlyDefaults?: boolean;
  /** For a plain file with pointers: whether other files beside it deploy something too. */
  readonly isInSharedFolder?: boolean;
  /** Whether it is that of a pointer. Only these have the remaining fields. */
  readonly isDeployed?: boolean;
  /** That object, and the files that it is made of. */
  readonly pointer?: {
    readonly kind: string;
    readonly name: string;
    readonly inputs: readonly string[];
  };
  readonly deployer?: Deployer;
  readonly fetched?: FetchedFolder;
  /** What the pointer and the objects that it refers to say, to be compared with another commit. */
  readonly definition?: string;
  /** The addresses of the repositories that it is deployed from. */
  readonly origins?: readonly string[];
  /** Why its objects may differ from those that are deployed. */
  readonly unread?: readonly UnreadPart[];
  readonly assumptions?: readonly string[];
}

/** Returns whether a target may have workloads. The others matter only when a pull request changes them. */
export function isRunning({ workloads, hasPointers, obstacle }: Target): boolean {
  return workloads.length > 0 || hasPointers || obstacle !== undefined;
}

/** Returns the files and projects of a source, also where Flux generates a kustomization for them. */
export function pathsOf({ found = [], overrides }: SourcePart): readonly string[] {
  return overrides?.resources?.map((path) => join(found[0] ?? '', path)) ?? found;
}

/** Returns the contents of several parts together. */
export function joinContents(parts: readonly Contents[]): Contents {
  return {
    workloads: [...new Set(parts.flatMap(({ workloads }) => workloads))],
    hasEntry: parts.some(({ hasEntry }) => hasEntry),
    hasPointers: parts.some(({ hasPointers }) => hasPointers),
    inputs: [...new Set(parts.flatMap(({ inputs }) => inputs))],
  };
}

/** The contents of what is not in the repository. */
export const unknownContents: Contents = {
  workloads: ['?'],
  hasEntry: false,
  hasPointers: false,
  inputs: [],
};

const renderedMark = ' (as rendered)';

/** Returns the folder of the chart or overlay in whose output a position is; undefined for a plain file. */
export function renderedFolderOf({ file }: FilePosition): string | undefined {
  return file.endsWith(renderedMark) ? file.slice(0, -renderedMark.length) : undefined;
}

/** The folder of a chart from a server, and where the team names that chart. */
export interface FetchedFolder {
  readonly folder: string;
  readonly position: FilePosition;
}
