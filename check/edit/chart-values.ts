/** Finds the values of a chart that make the changes of a fix. A value counts only if rendering with it shows the change. */

import { join } from 'node:path';
import type { Files } from '../../cluster/files/files.ts';
import { pathOf } from '../../cluster/manifests/field-path.ts';
import { type FieldPath, fieldAt, joinValues, withField } from '../../cluster/manifests/field-values.ts';
import type { FilePosition } from '../../cluster/manifests/problem.ts';
import { readManifestFile } from '../../cluster/manifests/render/read-manifest-file.ts';
import type { RenderOptions } from '../../cluster/manifests/render/render-options.ts';
import { readYaml } from '../../cluster/manifests/yaml-text.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import { isJsonObject, type JsonObject } from '../../protocol/json-object.ts';
import { mergePatch } from '../../protocol/kubernetes/patch/merge-patch.ts';
import { fieldsOf, objectsOf } from '../../protocol/kubernetes/tables/fields.ts';
import { FileError } from '../../protocol/text/file-error.ts';
import { withoutNullFields } from '../../story/application/learn/sources.ts';
import type { Change, FieldChange } from '../../story/application/remedies/changes.ts';
import type { CheckFinding, CheckReport } from '../report/check-report.ts';
import { changeKey, findObject } from '../report/object-changes.ts';
import { wordsOf } from '../sources/environments.ts';
import { PipelineGaps } from '../sources/pipeline-gaps.ts';
import type { RenderedSources } from '../targets/rendered-sources.ts';
import { renderedFolderOf } from '../targets/target.ts';
import { hasBudget, isMade } from './made-changes.ts';

/** The renderings for one change, and for a whole report. Each takes up to a second. */
const rendersMax = { change: 6, report: 80 } as const;

/** Returns a report in which the changes in charts have their values. Its positions must still be those as rendered. */
export function withChartValues<Report extends CheckReport>(
  report: Report,
  files: Files,
  sources: RenderedSources,
  use: RenderOptions,
): Report {
  const all = report.findings.flatMap(({ fix }) => fix?.changes ?? []);
  const searches = new Map<string, ValueSearch>();
  const named = (finding: CheckFinding): CheckFinding => {
    if (finding.fix === undefined) return finding;
    // A value can depend on an earlier one: many charts have a budget only with several replicas.
    let before: unknown = {};
    const changes = finding.fix.changes.map((change) => {
      const folder = renderedFolderOf(change.position);
      if (folder === undefined || !sources.isChart(folder)) return change;
      const search = searches.getOrInsertComputed(folder, () => new ValueSearch(folder, files, sources, use, all));
      const set = search.find(change, fieldsOf(before));
      if (set === undefined) return change;
      before = joinValues(before, set);
      return { ...change, values: { set, position: search.positionOf(set) } };
    });
    return { ...finding, fix: { ...finding.fix, changes } };
  };
  return { ...report, findings: report.findings.map(named), questions: report.questions.map(named) };
}

/** Other words for a field in the values of charts. */
const synonyms: Readonly<Record<string, readonly string[]>> = {
  replicas: ['replica', 'replicas', 'replicacount', 'pods', 'instances'],
  PodDisruptionBudget: ['pdb', 'disruption', 'budget'],
  topologySpreadConstraints: ['topology', 'spread'],
};

class ValueSearch {
  readonly #folder: string;
  readonly #files: Files;
  readonly #sources: RenderedSources;
  readonly #use: RenderOptions;
  /** All changes of the report. */
  readonly #changes: readonly Change[];
  readonly #found = new Map<string, JsonObject | undefined>();
  readonly #rendered = new Map<string, JsonObject[] | undefined>();
  /** All values that the chart has now. */
  readonly #known: unknown;

  constructor(folder: string, files: Files, sources: RenderedSources, use: RenderOptions, changes: readonly Change[]) {
    this.#changes = changes;
    this.#folder = folder;
    this.#files = files;
    this.#sources = sources;
    this.#use = use;
    const written = this.#valuesFiles().map((file) => sources.valuesOf(file)[0]?.value ?? {});
    this.#known = [...written, ...(use.inlineValues ?? [])].reduce((all: unknown, one) => mergePatch(all, one), {});
    this.#rendered.set('{}', objectsIn(files.rendered?.get(folder) ?? ''));
  }

  /** Returns values that make a change, and nothing that pods of other workloads would notice. */
  find(change: Change, before: JsonObject): JsonObject | undefined {
    return this.#found.getOrInsertComputed(changeKey(change), () => {
      const was = this.#render(before);
      // The chart makes its own budget once it has the other values.
      if (change.type === 'add' && hasBudget(change, was ?? [])) return {};
      const candidates = change.type === 'set' ? this.#forField(change) : this.#forObject(change);
      return [...new Map(candidates.map((one) => [JSON.stringify(one), one])).values()]
        .slice(0, rendersMax.change)
        .find((set) => {
          const now = was && this.#render(fieldsOf(joinValues(before, set)));
          return was !== undefined && now !== undefined && isMade(change, this.#changes, was, now);
        });
    });
  }

  /** Returns the place for some values: in the last file that counts, at the innermost key that it has. */
  positionOf(set: JsonObject): FilePosition {
    const file = this.#valuesFiles().at(-1) ?? '';
    const steps = (value: unknown): string[] =>
      Object.entries(fieldsOf(value))
        .slice(0, 1)
        .flatMap(([key, inner]) => [key, ...steps(inner)]);
    return this.#sources.valuesOf(file)[0]?.locate(pathOf(steps(set))) ?? { file };
  }

  #valuesFiles(): string[] {
    return [join(this.#folder, 'values.yaml'), ...(this.#use.values ?? [])];
  }

  #forField(change: FieldChange): JsonObject[] {
    const { file, line = 1 } = this.#sources.positionOf(change.position, change.object, change.path);
    const lines = (this.#sources.textOf(file) ?? '').split('\n');
    const near = mentionedIn(lines.slice(Math.max(0, line - 2), line + 1).join('\n'));
    const paths = this.#ranked([...mentionedIn(lines.join('\n')), ...pathsIn(this.#known)], change, file);
    const object = withField(
      findObject(this.#render({}) ?? [], change.object, (one) => one),
      change.path,
      change.value,
    );
    const depths = change.path.flatMap((step, i) =>
      typeof step === 'string' && !/^(spec|template|containers)$/.test(step) ? i : [],
    );
    const byName = depths.toReversed().flatMap((depth) => {
      const field = String(change.path[depth]);
      const rest = change.path.slice(depth + 1);
      const named = paths.filter((path) => isNamedLike(path, field, change.path.slice(0, depth)));
      const own = rest.reduceRight((inner: unknown, step) => ({ [step]: inner }), change.value);
      return named.flatMap((path) => [
        ...(rest.some((step) => typeof step === 'number') ? [] : [valueAt(path, own)]),
        ...(isJsonObject(own) && fieldAt(this.#known, [...path, 'enabled']) === false
          ? [valueAt(path, { enabled: true, ...own })]
          : []),
        valueAt(path, fieldAt(object, change.path.slice(0, depth + 1)) ?? null),
      ]);
    });
    const isOnLine = lines[line - 1]?.trim().startsWith(`${change.path.at(-1)}:`);
    const onLine = isOnLine ? mentionedIn(lines[line - 1] ?? '') : [];
    return [
      ...onLine.map((path) => valueAt(path, change.value)),
      ...byName,
      ...(isOnLine ? near : []).map((path) => valueAt(path, change.value)),
    ];
  }

  #forObject(change: Change): JsonObject[] {
    const { kind, spec } = fieldsOf(change.value);
    const { file } = this.#sources.positionOf(change.position, change.object);
    const templates = join(this.#folder, 'templates');
    const texts = (this.#files.kindOf(templates) === 'folder' ? this.#files.list(templates) : [])
      .map((name) => this.#sources.textOf(join(templates, name)) ?? '')
      .filter((text) => text.includes(`kind: ${kind}`));
    const all = [...texts.flatMap(mentionedIn), ...pathsIn(this.#known)];
    const prefixes = all.flatMap((path) => path.map((_, i) => path.slice(0, i + 1)));
    const { maxUnavailable } = fieldsOf(spec);
    return this.#ranked(prefixes, change, file)
      .filter(
        (path) =>
          isNamedLike(path, String(kind), []) ||
          (isNamedLike(path.slice(0, -1), String(kind), []) && isJsonObject(fieldAt(this.#known, path))),
      )
      .flatMap((path) => {
        const has = (key: string) => prefixes.some((one) => deepEqual(one, [...path, key]));
        const on = Object.fromEntries(['enabled', 'enable', 'create'].filter(has).map((key) => [key, true]));
        const dropped = (fieldAt(this.#known, [...path, 'minAvailable']) ?? '') === '' ? {} : { minAvailable: null };
        const sets = [
          valueAt(path, { ...on, ...dropped, maxUnavailable }),
          valueAt(path, Object.keys(on).length > 0 ? on : true),
        ];
        return has('maxUnavailable') ? sets : sets.reverse();
      });
  }

  /** Puts the paths first that name the workload or its template, and then the short ones. */
  #ranked(paths: readonly string[][], { object }: Change, template: string): string[][] {
    const words = new Set(wordsOf(`${object.name} ${template.slice(this.#folder.length)}`));
    const rankOf = (path: readonly string[]) => {
      const outer = wordsOf(path.slice(0, -1).join(' '));
      return outer.filter((word) => !words.has(word)).length * 2 - outer.filter((word) => words.has(word)).length;
    };
    return paths.toSorted((a, b) => rankOf(a) - rankOf(b));
  }

  #render(values: JsonObject): JsonObject[] | undefined {
    return this.#rendered.getOrInsertComputed(JSON.stringify(values), () => {
      if (this.#rendered.size > rendersMax.report) return undefined;
      const options = {
        ...this.#use,
        inlineValues: [...(this.#use.inlineValues ?? []), values],
        gaps: new PipelineGaps(),
      };
      try {
        return objectsIn(readManifestFile(this.#folder, { ...this.#files, rendered: new Map() }, options));
      } catch (error) {
        if (error instanceof FileError) return undefined;
        throw error;
      }
    });
  }
}

const objectsIn = (text: string) =>
  objectsOf(readYaml(text, { file: '' }).values.map(({ value }) => withoutNullFields(value)));

const valueAt = (path: readonly string[], value: unknown) =>
  path.reduceRight((inner: unknown, step) => ({ [step]: inner }), value) as JsonObject;

function mentionedIn(text: string): string[][] {
  return [...text.matchAll(/\.Values\.([\w.]+)/g)].map(([, path = '']) => path.split('.'));
}

function pathsIn(values: unknown): string[][] {
  return Object.entries(fieldsOf(values)).flatMap(([key, inner]) => [
    [key],
    ...pathsIn(inner).map((path) => [key, ...path]),
  ]);
}

/** A field of a probe, such as `periodSeconds`, also needs the probe's name on the way. */
function isNamedLike(path: readonly string[], field: string, outer: FieldPath): boolean {
  const words = wordsOf(path.at(-1) ?? '');
  const probe = outer.findLast((step) => String(step).endsWith('Probe'));
  if (probe !== undefined && !wordsOf(path.join(' ')).includes(wordsOf(String(probe))[0] ?? '')) return false;
  const isAuto = field === 'replicas' && words.some((word) => /^(min|max)$/.test(word));
  const own = wordsOf(field).filter((word) => !/^(probe|seconds)$/.test(word));
  return (
    !isAuto && (synonyms[field]?.some((word) => words.includes(word)) ?? own.every((word) => words.includes(word)))
  );
}
