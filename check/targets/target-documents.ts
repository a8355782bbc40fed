/** Renders the objects of targets that are not simulated: lists of pointers, and folders without workloads. */

import { basename } from 'node:path';
import type { Files } from '../../cluster/files/files.ts';
import { flattenList } from '../../cluster/manifests/object.ts';
import type { UnreadPart } from '../../cluster/manifests/render/render-options.ts';
import type { LocatedValue } from '../../cluster/manifests/yaml-text.ts';
import { KindLookup } from '../../protocol/kubernetes/custom-resources/kind-lookup.ts';
import { PipelineGaps } from '../sources/pipeline-gaps.ts';
import { readSourceFiles } from '../sources/source-files.ts';
import type { Target } from './target.ts';

/** The objects of a target as they are applied. */
export interface RenderedTarget {
  readonly documents: readonly LocatedValue[];
  readonly obstacle: Target['obstacle'];
  readonly unread: readonly UnreadPart[];
  /** The sentences on what the tools have fetched. */
  readonly fetched: readonly string[];
}

/** Returns whether a target is made of one of the `edited` files. */
export function isEdited({ inputs }: Target, files: Files): boolean {
  const edited = [...(files.edited?.keys() ?? [])];
  return inputs.some((input) =>
    edited.some(
      (path) =>
        (basename(path) === basename(input) || !/\.ya?ml$/.test(input)) &&
        `${path}/`.startsWith(`${files.realPath?.(input) ?? input}/`),
    ),
  );
}

/** Renders each source once. */
export class TargetDocuments {
  readonly #files: Files;
  readonly #isOffline: boolean | undefined;
  readonly #known = new Map<string, RenderedTarget>();

  readonly #earlier: TargetDocuments | undefined;

  /** `earlier` has read the files before some were edited. */
  constructor(files: Files, isOffline: boolean | undefined, earlier?: TargetDocuments) {
    this.#files = files;
    this.#isOffline = isOffline;
    this.#earlier = earlier;
  }

  of(target: Target): RenderedTarget {
    if (this.#earlier !== undefined && !isEdited(target, this.#files)) return this.#earlier.of(target);
    const { neighbours, ...source } = target.source;
    return this.#known.getOrInsertComputed(JSON.stringify(source), () => {
      const gaps = new PipelineGaps();
      const kinds = new KindLookup();
      const fetched = [] as string[];
      const options = {
        ...source,
        gaps,
        isOffline: this.#isOffline,
        onFetch: (note: string) => void fetched.push(note),
      };
      const { documents, problems } = readSourceFiles([], { ...this.#files, rendered: new Map() }, options);
      const [obstacle] = problems.map(({ file, line, what, fix }) => ({
        what,
        fix,
        position: { file, ...(line && { line }) },
      }));
      return { documents: documents.flatMap((one) => flattenList(one, kinds)), obstacle, unread: gaps.unread, fetched };
    });
  }
}
