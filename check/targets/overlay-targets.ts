/** The targets of Kustomize: the overlays that no other kustomization includes. */

import { join } from 'node:path';
import { kustomizeFiles } from '../../cluster/manifests/project.ts';
import { remoteAddress } from '../../cluster/manifests/render/kustomize-references.ts';
import { fieldsOf, objectsOf, textOf, textsOf } from '../../protocol/kubernetes/tables/fields.ts';
import { addToSet } from '../../protocol/multimap.ts';
import { environmentOf } from '../sources/environments.ts';
import type { RepositoryIndex } from './repository-index.ts';
import { type Contents, joinContents, type Target, unknownContents } from './target.ts';

/** What a kustomization has, together with all that it includes. */
interface Overlay extends Contents {
  readonly isComponent: boolean;
  /** A file that it needs, and that is not there. */
  readonly lacks: string | undefined;
}

/** The kustomizations of a repository. */
export class Overlays {
  /** The real paths of the files and folders that kustomizations include, each with the folders of these. */
  readonly included = new Map<string, Set<string>>();
  readonly #index: RepositoryIndex;
  readonly #overlays = new Map<string, Overlay | undefined>();

  constructor(index: RepositoryIndex) {
    this.#index = index;
    for (const folder of index.kustomizations) this.at(folder);
  }

  /** Returns the leaves; the root alone if it is a kustomization. */
  targets(): Target[] {
    const { root, kustomizations } = this.#index;
    const environmentAt = (folder: string) => environmentOf(this.#index.ownPart(folder));
    // Production is deployed even if staging is made of it.
    const isPartOf = (folder: string, outer: string) =>
      environmentAt(folder) !== 'production' || (environmentAt(outer) ?? 'production') === 'production';
    const isPart = (folder: string) =>
      [...(this.included.get(this.#index.realPath(folder)) ?? [])].some((outer) => isPartOf(folder, outer));
    const leaves = kustomizations.includes(root) ? [root] : kustomizations.filter((folder) => !isPart(folder));
    return leaves.flatMap((folder) => {
      const { isComponent, lacks, ...contents } = this.at(folder) as Overlay;
      const isEmpty = contents.workloads.length === 0 && !contents.hasPointers;
      if (isComponent) return [];
      const obstacle = { what: `it needs ${lacks}, which is not there`, fix: 'add that file' };
      return {
        ...contents,
        ...this.#index.identify(folder),
        name: folder,
        kind: 'a Kustomize folder',
        source: { found: [folder] },
        words: [folder],
        ...(isEmpty && lacks !== undefined && { obstacle }),
      };
    });
  }

  /** A base that is broken may have had any workloads. */
  #contentsAt(folder: string): Contents {
    const base = this.at(folder);
    return base?.lacks === undefined ? (base ?? unknownContents) : joinContents([base, unknownContents]);
  }

  /** Returns the kustomization of a folder; undefined if it has none, or includes itself. */
  at(folder: string): Overlay | undefined {
    const { files } = this.#index;
    const real = this.#index.realPath(folder);
    if (this.#overlays.has(real)) return this.#overlays.get(real);
    this.#overlays.set(real, undefined);
    const main = kustomizeFiles.map((name) => join(folder, name)).find((path) => files.kindOf(path) === 'file');
    if (main === undefined) return undefined;
    const [fields = {}] = this.#index.documents(main);
    const inputs = [main];
    const reach = (name: string) => {
      const path = join(folder, name);
      const kind = files.refusalOf?.(path, folder) === undefined ? files.kindOf(path) : undefined;
      if (kind !== undefined) addToSet(this.included, this.#index.realPath(path), folder);
      if (kind === 'file') inputs.push(path);
      return { name, path, kind };
    };
    const parts = textsOf([fields.resources, fields.bases, fields.components].flat()).map(reach);
    const generators = objectsOf([fields.secretGenerator, fields.configMapGenerator].flat());
    const others = [
      ...objectsOf([fields.patches, fields.patchesJson6902].flat()).map(({ path }) => textOf(path)),
      ...textsOf(generators.flatMap(({ envs, files }) => [envs, files].flat())).map((one) =>
        one.replace(/^[^=]*=/, ''),
      ),
    ]
      .filter(Boolean)
      .map(reach);
    const charts = objectsOf(fields.helmCharts);
    const further = [
      ...[fields.patchesStrategicMerge, fields.transformers, fields.generators, fields.configurations],
      ...objectsOf(fields.replacements).map(({ path }) => path),
      ...charts.flatMap(({ valuesFile, additionalValuesFiles }) => [valuesFile, additionalValuesFiles]),
    ];
    textsOf(further.flat()).map(reach);
    const chartHome = join(folder, textOf(fieldsOf(fields.helmGlobals).chartHome) || 'charts');
    inputs.push(...charts.map(({ name }) => join(chartHome, textOf(name))));
    // Only Kustomize can tell what these have, or why they cannot be built.
    const isOpen = charts.length > 0 || fields.generators !== undefined || Object.keys(fields).length === 0;
    const contents = parts.flatMap(({ name, path, kind }): Contents | [] => {
      if (kind === undefined) return remoteAddress.test(name) ? unknownContents : [];
      return kind === 'file' ? this.#index.file(path) : this.#contentsAt(path);
    });
    const overlay = {
      ...joinContents([...contents, { ...(isOpen ? unknownContents : joinContents([])), inputs }]),
      isComponent: fields.kind === 'Component',
      lacks: [...parts, ...others].find(({ name, kind }) => kind === undefined && !remoteAddress.test(name))?.name,
    };
    this.#overlays.set(real, overlay);
    return overlay;
  }
}
