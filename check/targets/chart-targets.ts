/** The targets of Helm: each chart with its defaults, and with the values of each environment. */

import { basename, dirname, join, relative } from 'node:path';
import { chartFile } from '../../cluster/manifests/project.ts';
import { objectsOf, textOf } from '../../protocol/kubernetes/tables/fields.ts';
import { appendTo } from '../../protocol/multimap.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import { environmentOf, wordsOf } from '../sources/environments.ts';
import { sampleFolder } from './folder-targets.ts';
import type { RepositoryIndex } from './repository-index.ts';
import { type Contents, joinContents, type Target, unknownContents } from './target.ts';

/** What a chart has, together with its dependencies. */
interface SeenChart extends Contents {
  readonly name: string;
  readonly isLibrary: boolean;
  /** The keys at the top of its values. */
  readonly keys: ReadonlySet<string>;
}

/** The folders with values for the tests of a chart. A file in them may well be named for production. */
const testValuesFolder =
  /(^|\/)((unit)?tests?|testing|ci|e2e|lint|examples?)[-_.]?values\/|(^|\/)values[-_.](tests|ci|e2e|examples)\//i;

/** The charts of a repository. */
export class Charts {
  readonly #index: RepositoryIndex;
  readonly #charts = new Map<string, SeenChart | undefined>();
  /** The real paths of the charts that others depend on. */
  readonly #included = new Set<string>();

  constructor(index: RepositoryIndex) {
    this.#index = index;
    for (const folder of index.charts) this.at(folder);
  }

  /** Returns the targets. With `given` values, no others are looked for. */
  targets(given: readonly string[]): Target[] {
    const index = this.#index;
    const helmfiles = index.paths.filter((path) => /^helmfile\.ya?ml(\.gotmpl)?$/.test(basename(path)));
    const named = new Set(helmfiles.flatMap((path) => this.#chartsOfHelmfile(path)));
    const folders = index.charts.filter((folder) => {
      const { isLibrary } = this.at(folder) as SeenChart;
      if (folder === index.root) return true;
      const isOfHelmfile =
        named.has(folder) || helmfiles.some((path) => index.foldersAbove(folder).includes(dirname(path)));
      const isPart = this.#included.has(index.realPath(folder)) || (isOfHelmfile && given.length === 0);
      return !isLibrary && !isPart;
    });
    const values = given.length > 0 ? new Map<string, string[]>() : this.#valuesFiles(folders);
    const ofCharts = folders.flatMap((folder) => {
      const own = (values.get(folder) ?? []).map((file) => [...this.#commonValues(file, folder), file]);
      return [...own, given].map((files) => this.#targetOf(folder, files));
    });
    return [...ofCharts, ...(index.charts.includes(index.root) ? [] : helmfiles.map((path) => this.#ofHelmfile(path)))];
  }

  /** Returns the chart in a folder; undefined if there is none, or if it depends on itself. */
  at(folder: string): SeenChart | undefined {
    const index = this.#index;
    const real = index.realPath(folder);
    if (this.#charts.has(real)) return this.#charts.get(real);
    this.#charts.set(real, undefined);
    if (index.files.kindOf(join(folder, chartFile)) !== 'file') return undefined;
    const [fields = {}] = index.documents(join(folder, chartFile));
    const dependencies = objectsOf(fields.dependencies);
    const parts = dependencies.map(({ repository }) => {
      const path = join(folder, /^file:\/\/(.*)/.exec(textOf(repository))?.[1] ?? 'absent');
      const local = index.files.refusalOf?.(path, folder) === undefined ? this.at(path) : undefined;
      if (local !== undefined) this.#included.add(index.realPath(path));
      return local === undefined || local.isLibrary ? { ...unknownContents, inputs: local?.inputs ?? [] } : local;
    });
    const templates = index
      .below(folder)
      .flatMap((path) => (/(^|\/)templates\//.test(relative(folder, path)) ? index.file(path) : []));
    const own = templates.map((file) =>
      /\btests?\//.test(relative(folder, file.path)) ? { ...file, workloads: [] } : file,
    );
    // A template can compute its kind, and an archive shows nothing.
    const isOpen =
      index.files.kindOf(join(folder, 'charts')) === 'folder' ||
      own.some(({ text }) => /^ {0,20}containers:/m.test(text));
    if ((isOpen || folder === index.root) && own.every(({ workloads }) => workloads.length === 0))
      parts.push(unknownContents);
    const keys = [
      ...keysOf(index.file(join(folder, 'values.yaml')).text),
      ...templates.flatMap(({ text }) => [...text.matchAll(/\.Values\.(\w+)/g)].map(([, key = '']) => key)),
      ...dependencies.map(({ alias, name }) => textOf(alias ?? name)),
    ];
    const chart = {
      ...joinContents([...own, ...parts]),
      inputs: [folder, ...parts.flatMap(({ inputs }) => inputs)],
      name: textOf(fields.name),
      isLibrary: fields.type === 'library',
      keys: new Set(keys),
    };
    this.#charts.set(real, chart);
    return chart;
  }

  /** Returns the folders of the charts that have a name. */
  named(name: string): string[] {
    return this.#index.charts.filter((folder) => this.at(folder)?.name === name);
  }

  #targetOf(folder: string, values: readonly string[]): Target {
    const last = values.at(-1);
    const { workloads, hasEntry, hasPointers, inputs } = this.at(folder) as SeenChart;
    const own = this.#index.identify(folder);
    const ofValues = this.#index.identify(last ?? dirname(folder));
    return {
      workloads,
      hasEntry,
      hasPointers,
      inputs: [...inputs, ...values],
      ...ofValues,
      id: `${own.id} with ${ofValues.id}`,
      place: last === undefined || sampleFolder.test(own.place) ? own.place : ofValues.place,
      hasOnlyDefaults: last === undefined,
      name: last === undefined ? folder : `${folder} with ${last}`,
      kind: last === undefined ? 'a Helm chart with its default values' : 'a Helm chart',
      source: { found: [folder], values },
      // A chart that is named without values is searched for them.
      ...(last !== undefined && { words: [folder, ...values.flatMap((one) => ['--values', one])] }),
    };
  }

  /** Returns the values files of each chart. A file belongs to the chart that knows most of its keys, or to the nearest. */
  #valuesFiles(folders: readonly string[]): Map<string, string[]> {
    const index = this.#index;
    const chartsByKey = new Map<string, string[]>();
    for (const folder of folders) for (const key of this.at(folder)?.keys ?? []) appendTo(chartsByKey, key, folder);
    const all = new Set(index.charts);
    const found = new Map<string, string[]>();
    const seen = new Set<string>();
    const words = new Map(folders.map((folder) => [folder, wordsOf(index.ownPart(folder))]));
    // A file comes before the links to it.
    for (const path of index.paths.toSorted((a, b) => a.split('/').length - b.split('/').length)) {
      const owner = index.foldersAbove(path).find((folder) => all.has(folder));
      const own = owner === undefined ? index.ownPart(path) : relative(owner, path);
      const isNamedSo = environmentOf(own) !== undefined || (owner === undefined && /values/i.test(own));
      if (!isNamedSo || !/\.ya?ml$/.test(path) || /secret/i.test(basename(path))) continue;
      if (owner !== undefined && /^(templates|charts|crds|ci|tests?|examples?)\//.test(own)) continue;
      if (testValuesFolder.test(own)) continue;
      const { text, objects, isClue } = index.file(path);
      if (objects.length > 0 || isClue || seen.has(index.realPath(path))) continue;
      seen.add(index.realPath(path));
      const keys = keysOf(text).filter((key) => key !== 'global');
      const counts = new Map<string, number>();
      for (const key of keys)
        for (const folder of owner === undefined
          ? (chartsByKey.get(key) ?? [])
          : this.at(owner)?.keys.has(key)
            ? [owner]
            : [])
          counts.set(folder, counts.getOrInsert(folder, 0) + 1);
      const pathWords = new Set(wordsOf(own));
      const scoreOf = ([folder, count]: [string, number]) =>
        count / keys.length + (words.get(folder) ?? []).filter((word) => pathWords.has(word)).length / 10;
      const [best] = [...counts]
        .filter(([, count]) => owner !== undefined || count > keys.length / 2)
        .sort((a, b) => scoreOf(b) - scoreOf(a));
      if (best !== undefined) appendTo(found, best[0], path);
    }
    return found;
  }

  /** Returns the values that the environments beside a file share. */
  #commonValues(file: string, chart: string): string[] {
    const shared = ['values.yaml', 'common.yaml', 'values-common.yaml', 'values.common.yaml'].map((name) =>
      join(dirname(file), name),
    );
    return shared.filter(
      (path) => path !== file && path !== join(chart, 'values.yaml') && this.#index.files.kindOf(path) === 'file',
    );
  }

  #chartsOfHelmfile(path: string): string[] {
    const named = this.#index.file(path).text.matchAll(/\bchart: {1,9}["']?([\w./-]+)/g);
    return [...named].map(([, chart = '']) => join(dirname(path), chart).replace(/\/$/, ''));
  }

  /** Helmfile computes its values, and can run programs for that. */
  #ofHelmfile(path: string): Target {
    const names = [...this.#index.file(path).text.matchAll(/^ {2}([\w-]+):/gm)].map(([, name = '']) => name);
    const production = names.find((name) => environmentOf(name) === 'production');
    const options = `--file ${shellQuote(path.replace(/^-/, './-'))}${production ? ` --environment ${production}` : ''}`;
    return {
      ...this.#index.identify(path),
      ...joinContents([
        { ...unknownContents, inputs: this.#index.below(dirname(path)) },
        ...this.#chartsOfHelmfile(path).flatMap((chart) => this.at(chart) ?? []),
      ]),
      name: path,
      kind: 'a Helmfile',
      environment: production === undefined ? undefined : 'production',
      hasPointers: false,
      source: { found: [] },
      obstacle: {
        what: 'Helmfile computes its values, and Troupe does not run it',
        fix: `render it, and pass the result: helmfile ${options} template | troupe check -`,
      },
    };
  }
}

function keysOf(text: string): string[] {
  const [, flow] = /^\s*\{(.*)/.exec(text) ?? [];
  return [...(flow ?? text).matchAll(flow === undefined ? /^["']?([\w-]+)["']?:/gm : /\b(\w+)"?:/g)].map(
    ([, key = '']) => key,
  );
}
