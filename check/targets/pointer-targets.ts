/** Follows the objects of Flux and Argo CD to the folders and charts that they deploy, with their values. */

import { isAbsolute, join } from 'node:path';
import { stepsOf } from '../../cluster/manifests/field-path.ts';
import { fieldAt, withField } from '../../cluster/manifests/field-values.ts';
import type { KustomizeOverrides } from '../../cluster/manifests/render/render-options.ts';
import { readYaml } from '../../cluster/manifests/yaml-text.ts';
import { type Environment, environmentOf } from '../../lab/sources/environments.ts';
import { withFields } from '../../protocol/copy-object.ts';
import type { JsonObject } from '../../protocol/json-object.ts';
import { fieldsOf, objectsOf, textOf, textsOf } from '../../protocol/kubernetes/tables/fields.ts';
import { appendTo } from '../../protocol/multimap.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import type { Charts } from './chart-targets.ts';
import type { Overlays } from './overlay-targets.ts';
import type { RepositoryIndex } from './repository-index.ts';
import { joinContents, type Target, type TargetSource, unknownContents } from './target.ts';

/** Some objects that are deployed together, and where they are from. */
export interface PointerSite {
  readonly objects: readonly JsonObject[];
  /** A file or a folder. */
  readonly path: string;
  /** For a chart of pointers, its last values file. */
  readonly valuesFile?: string | undefined;
  readonly environment: Environment | undefined;
}

/** What a pointer says, whichever tool it is for. */
interface Pointer extends Omit<TargetSource, 'found' | 'values'> {
  /** From the top of the repository; undefined for a chart of a server. */
  readonly path?: string;
  readonly remoteChart?: { readonly chart: string; readonly repository: string; readonly version: string };
  /** Each from the chart, or from the top if it begins with `/`. */
  readonly valuesFiles?: readonly string[];
  /** What it takes from objects that the repository does not have. */
  readonly unknown?: readonly string[];
}

/** Makes targets of pointers. */
export class Pointers {
  readonly #index: RepositoryIndex;
  readonly #overlays: Overlays;
  readonly #charts: Charts;
  #byName: Map<string, string[]> | undefined;

  constructor(index: RepositoryIndex, overlays: Overlays, charts: Charts) {
    this.#index = index;
    this.#overlays = overlays;
    this.#charts = charts;
  }

  /** Returns the targets of all pointers among some objects. */
  targetsOf(site: PointerSite): Target[] {
    return site.objects.flatMap((object) => {
      const [kind, spec] = [`${textOf(object.apiVersion).split('/', 1)} ${object.kind}`, fieldsOf(object.spec)];
      const name = textOf(fieldsOf(object.metadata).name);
      const make = (tool: string, pointers: readonly Pointer[]) =>
        pointers.flatMap((pointer) => this.#targetOf(name, `${tool} ${object.kind} in ${site.path}`, pointer, site));
      if (kind === 'argoproj.io Application') return make('an Argo CD', ofApplication(name, spec));
      if (kind === 'kustomize.toolkit.fluxcd.io Kustomization')
        return make('a Flux', [this.#ofKustomization(spec, site)]);
      return kind === 'helm.toolkit.fluxcd.io HelmRelease' ? make('a Flux', [this.#ofRelease(name, spec, site)]) : [];
    });
  }

  #targetOf(name: string, kind: string, pointer: Pointer, site: PointerSite): Target[] {
    const { path, remoteChart, valuesFiles = [], unknown = [], ...how } = pointer;
    const index = this.#index;
    const folder = path === undefined ? undefined : this.#find(path, site.path);
    const values = valuesFiles.flatMap((file) => {
      const found =
        file.startsWith('/') || folder === undefined ? this.#find(file.slice(1), site.path) : join(folder, file);
      const isThere =
        found && index.files.refusalOf?.(found, folder) === undefined && index.files.kindOf(found) === 'file';
      return isThere ? found : [];
    });
    const named = [name, how.namespace, path, ...valuesFiles].map((one) => environmentOf(one ?? ''));
    const stated = Object.entries(how.substitutions?.values ?? {}).find(([key]) => /^env(ironment)?$/i.test(key))?.[1];
    const environment = environmentOf(stated ?? '') ?? named[0] ?? site.environment ?? named.findLast(Boolean);
    const warnings = unknown.map((one) => `${name} also takes values from ${one}, which the repository does not have.`);
    const common = { name, kind, environment, warnings };
    if (folder === undefined || index.files.kindOf(folder) !== 'folder')
      return [
        { ...unknownContents, ...common, source: { found: [] }, obstacle: remoteObstacle(pointer, values, site) },
      ];
    const project = this.#overlays.at(folder) ?? this.#charts.at(folder);
    const found = project === undefined ? this.#manifestsIn(folder) : [folder];
    const isChart = project !== undefined && this.#overlays.at(folder) === undefined;
    if (project === undefined && how.overrides?.patches !== undefined)
      warnings.push(`The patches of ${name} were not applied, as ${folder} has no kustomization.`);
    const contents = joinContents(project === undefined ? found.map((one) => index.file(one)) : [project]);
    if (contents.workloads.length === 0 && !contents.hasPointers) return [];
    const hasOwnValues = values.length === 0 || how.inlineValues?.some((one) => Object.keys(one).length > 0);
    const deploys = `${kind}, for ${folder}`;
    const source = { ...how, found, values: isChart ? values : [] };
    return [
      {
        ...contents,
        ...common,
        kind: deploys,
        source,
        ...(hasOwnValues && { valuesPosition: { file: site.valuesFile ?? site.path } }),
      },
    ];
  }

  /** As Flux, which takes a kustomization for all that is in its folder. */
  #manifestsIn(folder: string): string[] {
    const index = this.#index;
    const found = index.below(folder).flatMap((path) => {
      const above = index.foldersAbove(path).filter((one) => one.startsWith(folder) || folder === '.');
      const project = above.findLast((one) => this.#overlays.at(one) ?? this.#charts.at(one));
      if (project !== undefined) return this.#overlays.at(project) === undefined ? [] : project;
      return index.file(path).objects.length > 0 ? path : [];
    });
    return [...new Set(found)];
  }

  /** Finds a path that begins at the top of the repository. Without git, that is the nearest folder that has it. */
  #find(path: string, from: string): string | undefined {
    const { files, root } = this.#index;
    if (isAbsolute(path) || path.split('/').includes('..')) return undefined;
    const tops = [...this.#index.foldersAbove(from).reverse(), root];
    for (let top = root; this.#index.realPath(top) !== this.#index.realPath(join(top, '..')); top = join(top, '..')) {
      if (files.kindOf(join(top, '.git')) !== undefined) {
        tops.unshift(top);
        break;
      }
      if (files.realPath === undefined) break;
    }
    const above = isAbsolute(root) ? [] : root.split('/').map((_, i, steps) => steps.slice(0, i).join('/') || '.');
    return [...tops, ...above]
      .map((top) => join(top, path).replace(/(.)\/$/, '$1'))
      .find((one) => files.refusalOf?.(one, root) === undefined && files.kindOf(one) !== undefined);
  }

  /** Returns an object of the same site, or else of the same environment, or the only one. */
  #lookUp({ kind, name }: JsonObject, site: PointerSite): JsonObject | undefined {
    const index = this.#index;
    const isMeant = (one: JsonObject) => one.kind === kind && fieldsOf(one.metadata).name === name;
    if (this.#byName === undefined) {
      this.#byName = new Map();
      for (const path of index.paths)
        for (const one of index.file(path).objects) appendTo(this.#byName, `${one.kind} ${one.name}`, path);
    }
    const paths = this.#byName.get(`${kind} ${name}`) ?? [];
    const path =
      paths.find((one) => environmentOf(index.ownPart(one)) === site.environment) ??
      (paths.length === 1 ? paths[0] : undefined);
    return site.objects.find(isMeant) ?? (path === undefined ? undefined : index.documents(path).find(isMeant));
  }

  /** Returns the data of the ConfigMaps that a pointer refers to, and the titles of the objects that cannot be read. */
  #dataOf(references: unknown, site: PointerSite): { data: [JsonObject, JsonObject][]; unknown: string[] } {
    const all = objectsOf(references).map((one) => ({
      one,
      found: one.kind === 'ConfigMap' && this.#lookUp(one, site),
    }));
    return {
      data: all.flatMap(({ one, found }): [JsonObject, JsonObject][] => (found ? [[one, fieldsOf(found.data)]] : [])),
      unknown: all.flatMap(({ one, found }) => (found ? [] : `the ${one.kind} ${one.name}`)),
    };
  }

  #ofKustomization(spec: JsonObject, site: PointerSite): Pointer {
    const { substitute, substituteFrom } = fieldsOf(spec.postBuild);
    const { data, unknown } = this.#dataOf(substituteFrom, site);
    const variables = [...data.map(([, values]) => values), fieldsOf(substitute)].flatMap((one) => Object.entries(one));
    const values = Object.fromEntries(variables.map(([key, value]) => [key, String(value)]));
    return {
      path: textOf(spec.path) || '.',
      overrides: overridesOf({ ...spec, namespace: spec.targetNamespace }),
      ...(spec.postBuild !== undefined && { substitutions: { values, isPartial: unknown.length > 0 } }),
    };
  }

  #ofRelease(name: string, spec: JsonObject, site: PointerSite): Pointer {
    const { chart, version, sourceRef = spec.chartRef, valuesFiles } = fieldsOf(fieldsOf(spec.chart).spec);
    const { data, unknown } = this.#dataOf(spec.valuesFrom, site);
    const referred = data.map(([{ valuesKey = 'values.yaml', targetPath }, values]) =>
      targetPath === undefined
        ? parseValues(values[textOf(valuesKey)])
        : valueAtPath(textOf(targetPath), values[textOf(valuesKey)]),
    );
    const isLocal = fieldsOf(sourceRef).kind === 'GitRepository';
    const repository = isLocal ? '' : textOf(fieldAt(this.#lookUp(fieldsOf(sourceRef), site), ['spec', 'url']));
    return {
      ...(isLocal
        ? { path: textOf(chart) }
        : { remoteChart: { chart: textOf(chart), repository, version: textOf(version) } }),
      valuesFiles: textsOf(valuesFiles).map((file) => `/${file}`),
      inlineValues: [...referred, fieldsOf(spec.values)],
      release: textOf(spec.releaseName) || name,
      namespace: textOf(spec.targetNamespace) || undefined,
      unknown,
    };
  }
}

function ofApplication(name: string, spec: JsonObject): Pointer[] {
  const namespace = textOf(fieldsOf(spec.destination).namespace) || undefined;
  const sources = objectsOf([spec.source, spec.sources].flat()).filter(({ path, chart }) => path ?? chart);
  return sources.map(({ path, chart, repoURL, targetRevision, helm, kustomize }) => {
    const { values, valuesObject, valueFiles, parameters, releaseName } = fieldsOf(helm);
    const set = objectsOf(parameters).map((one) => valueAtPath(textOf(one.name), one.value));
    const remoteChart = { chart: textOf(chart), repository: textOf(repoURL), version: textOf(targetRevision) };
    return {
      ...(chart === undefined ? { path: textOf(path) } : { remoteChart }),
      valuesFiles: textsOf(valueFiles).map((file) => file.replace(/^\$[^/]+/, '')),
      inlineValues: [valuesObject === undefined ? parseValues(values) : fieldsOf(valuesObject), ...set],
      release: textOf(releaseName) || name,
      namespace,
      // Its images are texts, and only change tags.
      overrides: overridesOf({ ...fieldsOf(kustomize), images: undefined }),
    };
  });
}

const parseValues = (text: unknown) => fieldsOf(readYaml(textOf(text), { file: '' }).values[0]?.value);

/** As `helm --set`. */
function valueAtPath(path: string, value: unknown): JsonObject {
  const typed = /^(\d+|true|false)$/.test(String(value)) ? JSON.parse(String(value).replace(/^0+(?=\d)/, '')) : value;
  const steps = stepsOf(path).map((step) => (/^\d{1,3}$/.test(step) ? Number(step) : step));
  return fieldsOf(withField({}, steps, typed));
}

/** Takes only fields that name no file, but for components. */
function overridesOf(spec: JsonObject): KustomizeOverrides | undefined {
  const nonEmpty = <Item>(list: Item[]) => (list.length > 0 ? list : undefined);
  const overrides = withFields(
    {},
    {
      namespace: textOf(spec.namespace) || undefined,
      namePrefix: textOf(spec.namePrefix) || undefined,
      nameSuffix: textOf(spec.nameSuffix) || undefined,
      images: nonEmpty(objectsOf(spec.images)),
      replicas: nonEmpty(objectsOf(spec.replicas)),
      patches: nonEmpty(objectsOf(spec.patches).map(({ patch, target }) => ({ patch: textOf(patch), target }))),
      components: nonEmpty(textsOf(spec.components)),
    },
  );
  return Object.keys(overrides).length > 0 ? overrides : undefined;
}

function remoteObstacle(
  { path, remoteChart, release = '', inlineValues = [] }: Pointer,
  values: readonly string[],
  site: PointerSite,
) {
  const position = { file: site.path };
  const { chart = path ?? '', repository = '', version = '' } = remoteChart ?? {};
  const what = `${remoteChart === undefined ? path : `the chart ${chart}`} is not in this repository`;
  if (remoteChart === undefined) {
    const fix =
      release === ''
        ? 'check the repository that has it'
        : `render it there, with these values: helm template … | troupe check -`;
    return { what, fix, position };
  }
  const isHttp = repository.startsWith('http');
  const address = repository.replace(/\/\/[^/@]*@/, '//').replace(/^(?!\w+:\/\/)/, 'oci://');
  const isWhole = isHttp || repository === '' || chart === '' || address.endsWith(`/${chart}`);
  const words = [
    ...(isHttp ? [`--repo=${address}`] : []),
    ...(version === '' ? [] : [`--version=${version}`]),
    ...values.map((file) => `--values=${file}`),
    ...inlineValues
      .filter((one) => Object.keys(one).length > 0)
      .slice(0, 1)
      .map(() => '--values=ITS-VALUES.yaml'),
    ...['--', release, isHttp || repository === '' ? chart : isWhole ? address : `${address}/${chart}`],
  ];
  const command = `helm template ${words.map(shellQuote).join(' ')} | troupe check -`;
  return { what, fix: `render it, and pass the result: ${command}`, position };
}
