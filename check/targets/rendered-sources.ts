/** Finds where an object is written that Kustomize or Helm rendered: its file in a base, or its template. */

import { join } from 'node:path';
import type { Files } from '../../cluster/files/files.ts';
import { pathOf, stepsOf, valueAt } from '../../cluster/manifests/field-path.ts';
import { type FieldPath, fieldAt } from '../../cluster/manifests/field-values.ts';
import { flattenList } from '../../cluster/manifests/object.ts';
import type { FilePosition } from '../../cluster/manifests/problem.ts';
import { kustomizeFiles } from '../../cluster/manifests/project.ts';
import type { KustomizeOverrides } from '../../cluster/manifests/render/render-options.ts';
import { readTextFile } from '../../cluster/manifests/text-file.ts';
import { type LocatedValue, readYaml } from '../../cluster/manifests/yaml-text.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import { KindLookup } from '../../protocol/kubernetes/custom-resources/kind-lookup.ts';
import { fieldsOf, listOf, textOf } from '../../protocol/kubernetes/tables/fields.ts';
import { FileError } from '../../protocol/text/file-error.ts';
import type { ManifestName } from '../../story/application/application.ts';
import type { CheckFinding, CheckReport, Obstacle } from '../report/check-report.ts';
import { findObject } from '../report/object-changes.ts';
import { type FetchedFolder, renderedFolderOf } from './target.ts';

/** Looks up the sources of rendered objects. It reads each file once. */
export class RenderedSources {
  readonly #files: Files;
  readonly #values = new Map<string, readonly LocatedValue[]>();
  readonly #fetched: FetchedFolder | undefined;
  readonly #overrides: KustomizeOverrides | undefined;

  /** `files` have what Helm printed for each chart. `overrides` are those of the deployer. */
  constructor(files: Files, overrides?: KustomizeOverrides, fetched?: FetchedFolder) {
    this.#fetched = fetched;
    this.#overrides = overrides;
    this.#files = files;
  }

  /** Returns a report whose positions are in the files that people edit. */
  relocate<Report extends CheckReport>(report: Report): Report {
    const own = (position: FilePosition) => (this.isFetched(position.file) && this.#fetched?.position) || position;
    const moved = (one: CheckFinding): CheckFinding => {
      const [hunk] = one.fix?.diff ?? [];
      const changes = one.fix?.changes.map((change) => {
        const written =
          change.values?.position ??
          this.positionOf(change.position, change.object, change.type === 'set' ? change.path : []);
        const isElsewhere =
          hunk !== undefined && !change.isAdvice && !one.fix?.diff?.some(({ file }) => file === written.file);
        const position = isElsewhere ? { file: hunk.file, line: hunk.line } : own(written);
        return { ...change, position, ...(change.values && { values: { ...change.values, position } }) };
      });
      const position = own(this.positionOf(one.position, one.object, []));
      return { ...one, position, ...(one.fix && changes && { fix: { ...one.fix, changes } }) };
    };
    const movedPart = <Part extends Obstacle>(one: Part): Part =>
      one.position ? { ...one, position: own(this.positionOf(one.position)) } : one;
    return {
      ...report,
      findings: report.findings.map(moved),
      questions: report.questions.map(moved),
      obstacles: report.obstacles.map(movedPart),
      ...(report.unread && { unread: report.unread.map(movedPart) }),
      ...(report.changes && {
        changes: report.changes.map((one) => ({
          ...one,
          position: own(this.positionOf(one.position, { namespace: 'default', ...one.object })),
        })),
      }),
    };
  }

  /** Returns where a rendered field is written. For a value that an overlay has changed, that is the kustomization. */
  readonly sourceOf = (position: FilePosition, field: string): FilePosition => {
    const { file, line = 1 } = position;
    const folder = renderedFolderOf(position);
    if (folder === undefined) return position;
    if (this.#fetched?.position && this.isFetched(file)) return this.#fetched.position;
    const read = () => readYaml(this.#files.rendered?.get(folder) ?? '', { file }).values;
    const { value } =
      this.#values.getOrInsertComputed(file, read).findLast((one) => (one.position.line ?? 1) <= line) ?? {};
    const at = (path: string) => textOf(valueAt(value, path));
    const object = { kind: at('kind'), namespace: at('metadata.namespace') || 'default', name: at('metadata.name') };
    const isAsWritten =
      this.isChart(folder) ||
      deepEqual(valueAt(this.writtenObject(folder, object)?.value, field), valueAt(value, field));
    return isAsWritten
      ? this.positionOf(
          position,
          object,
          stepsOf(field).map((step) => (/^\d+$/.test(step) ? Number(step) : step)),
        )
      : this.positionOf(position);
  };

  /** Returns whether a file is part of a chart from a server, which the team cannot edit. */
  isFetched(file: string): boolean {
    return this.#fetched !== undefined && file.startsWith(this.#fetched.folder);
  }

  /** Returns the best position of an object's field; at worst the main file of its chart or overlay. */
  positionOf(position: FilePosition, object?: ManifestName, path: FieldPath = []): FilePosition {
    const folder = renderedFolderOf(position);
    if (folder === undefined) return position;
    const kustomization = this.kustomizationIn(folder);
    if (this.isChart(folder)) return this.#templateOf(folder, position, object, path);
    const written = object && this.writtenObject(folder, object);
    return written?.locate(pathOf(path.map(String))) ?? { file: kustomization?.position.file ?? folder, line: 1 };
  }

  /** Returns whether Helm has rendered a folder. Flux also gives one without a kustomization to Kustomize. */
  isChart(folder: string): boolean {
    return this.kustomizationIn(folder) === undefined && this.#overridesOf(folder)?.resources === undefined;
  }

  #overridesOf(folder: string): KustomizeOverrides | undefined {
    return this.#files.rendered?.has(folder) ? this.#overrides : undefined;
  }

  /** Returns the kustomization of a folder; undefined if it has none. */
  kustomizationIn(folder: string): LocatedValue | undefined {
    return kustomizeFiles.flatMap((name) => this.valuesOf(join(folder, name)))[0];
  }

  /** Returns the name of an object before the kustomization of a folder added its prefix and suffix. */
  nameBelow(folder: string, name: string): string {
    const fields = { ...fieldsOf(this.kustomizationIn(folder)?.value), ...this.#overridesOf(folder) };
    const prefix = textOf(fields.namePrefix);
    const suffix = textOf(fields.nameSuffix);
    const hasBoth = name.startsWith(prefix) && name.endsWith(suffix);
    return hasBoth ? name.slice(prefix.length, name.length - suffix.length) : name;
  }

  /** Returns a name for a new YAML file in a folder. */
  unusedName(folder: string, stem: string): string {
    for (let n = 1; ; n++) {
      const name = `${stem}${n === 1 ? '' : `-${n}`}.yaml`;
      if (this.#files.kindOf(join(folder, name)) === undefined) return name;
    }
  }

  /** Returns an object as it is written in the resources of a kustomization, or of those below it. */
  writtenObject(folder: string, object: ManifestName, seen = new Set<string>()): LocatedValue | undefined {
    const value = this.kustomizationIn(folder)?.value ?? this.#overridesOf(folder);
    if (seen.has(folder)) return undefined;
    seen.add(folder);
    const below = { ...object, name: this.nameBelow(folder, object.name) };
    for (const entry of ['resources', 'bases', 'components'].flatMap((field) => listOf(fieldAt(value, [field])))) {
      const path = join(folder, textOf(entry));
      // Any kustomization on the way may have changed the namespace.
      const anywhere = (one: LocatedValue) => ({
        kind: fieldAt(one.value, ['kind']),
        metadata: { name: fieldAt(one.value, ['metadata', 'name']) },
      });
      const values = this.valuesOf(path);
      const found =
        findObject(values, below, (one) => one.value) ??
        findObject(values, below, anywhere) ??
        this.writtenObject(path, below, seen);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  /** Returns `CHART/templates/FILE`, which Helm puts in a comment before each object. */
  templateNameOf(position: FilePosition): string | undefined {
    const mark = '# Source: ';
    const folder = renderedFolderOf(position);
    const lines = folder === undefined ? [] : this.#files.rendered?.get(folder)?.split('\n', position.line ?? 1);
    return lines
      ?.findLast((one) => one.startsWith(mark))
      ?.slice(mark.length)
      .trim();
  }

  #templateOf(folder: string, position: FilePosition, object: ManifestName | undefined, path: FieldPath): FilePosition {
    const source = this.templateNameOf(position) ?? '';
    const file = join(folder, source.slice(source.indexOf('/') + 1));
    const lines = this.textOf(file)
      ?.split('\n')
      .map((one) => one.trim());
    if (lines === undefined) return { file: join(folder, 'Chart.yaml'), line: 1 };
    let at = Math.max(0, lines.indexOf(`kind: ${object?.kind}`));
    const end = lines.includes('---', at) ? lines.indexOf('---', at) : lines.length;
    for (const step of path.filter((one) => typeof one === 'string')) {
      const next = lines.findIndex((one, i) => i > at && i < end && one.startsWith(`${step}:`));
      if (next < 0) break;
      at = next;
    }
    return { file, line: at + 1 };
  }

  /** Returns the documents of a file; none if it cannot be read. */
  valuesOf(file: string): readonly LocatedValue[] {
    const values =
      this.#values.get(file) ??
      readYaml(this.textOf(file) ?? '', { file }).values.flatMap((one) => flattenList(one, new KindLookup()));
    this.#values.set(file, values);
    return values;
  }

  textOf(file: string): string | undefined {
    try {
      return readTextFile(file, this.#files);
    } catch (error) {
      if (error instanceof FileError) return undefined;
      throw error;
    }
  }
}
