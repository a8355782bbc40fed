/** A target: one thing that a team deploys, such as an overlay, a chart with its values, or a folder. */

import type { FilePosition } from '../../cluster/manifests/problem.ts';
import type { UnreadPart } from '../../cluster/manifests/render/render-options.ts';
import type { Environment } from '../../lab/sources/environments.ts';
import type { SourceOptions } from '../../lab/sources/source-files.ts';

/** What the files of a target show without being rendered. */
export interface Contents {
  /** The names of its workloads. */
  readonly workloads: readonly string[];
  /** Whether visitors have a way in. */
  readonly hasEntry: boolean;
  readonly hasService: boolean;
  /** Whether it has objects of Flux or Argo CD that point to further targets. */
  readonly hasPointers: boolean;
}

/** How a target is read. */
export type TargetSource = { readonly found: readonly string[] } & Pick<
  SourceOptions,
  'values' | 'inlineValues' | 'release' | 'namespace' | 'overrides' | 'substitutions'
>;

export interface Target extends Contents {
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
  /** Where its values are written, if that is not a values file. */
  readonly valuesPosition?: FilePosition;
  /** What of its configuration is not known, in whole sentences. */
  readonly warnings?: readonly string[];
}

/** Returns the contents of several parts together. */
export function joinContents(parts: readonly Contents[]): Contents {
  return {
    workloads: [...new Set(parts.flatMap(({ workloads }) => workloads))],
    hasEntry: parts.some(({ hasEntry }) => hasEntry),
    hasService: parts.some(({ hasService }) => hasService),
    hasPointers: parts.some(({ hasPointers }) => hasPointers),
  };
}

/** The contents of what is not in the repository. */
export const unknownContents: Contents = { workloads: ['?'], hasEntry: false, hasService: false, hasPointers: false };
