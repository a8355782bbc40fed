/** The workload of a controller's test: what users do, in the words of a story. */

import { dirname } from 'node:path';
import { stringify } from 'yaml';
import type { ClusterSpec } from '../../cluster/cluster-spec.ts';
import { disk } from '../../cluster/files/disk.ts';
import { filesOf } from '../../cluster/manifests/files.ts';
import { readManifests, readTextFile, readYaml } from '../../cluster/manifests/manifests.ts';
import { problemOfFile, readManifestFile } from '../../cluster/manifests/render/read-manifest-file.ts';
import { parseSmallYaml } from '../../cluster/manifests/yaml-parser.ts';
import { keyOf } from '../../protocol/kubernetes/meta.ts';
import { findResource, groupResource, type ResourceKind } from '../../protocol/kubernetes/resources.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { FileError } from '../../protocol/text/file-error.ts';
import { InputError, type Mistake } from '../../protocol/text/input-error.ts';
import { yamlOptions } from '../../protocol/yaml.ts';
import { subresourceIfAny } from '../../story/actions/patch.ts';
import { objectConditions } from '../../story/conditions/clients-see.ts';
import { refuseFastForward } from '../../story/fast-forward.ts';
import type { YamlPath } from '../../story/field-path.ts';
import type { Claim, Condition, Expectation } from '../../story/format/condition.ts';
import type { Step } from '../../story/format/step.ts';
import type { Story } from '../../story/format/story.ts';
import { type CelEnvironment, celEnvironmentOf } from '../../story/invariants/custom/environment.ts';
import { compile } from '../../story/invariants/custom/expression.ts';
import { parseStory } from '../../story/parse-story.ts';
import { checkSchema } from '../../story/schema-check.ts';
import { namesDeletedBy } from '../../story/story-actions.ts';
import { clusterSpecOf } from '../../story/story-cluster.ts';
import { kindsOf } from '../../story/story-kinds.ts';
import { mistakeOfProblem } from '../../story/story-manifests.ts';
import { findExcesses } from '../../story/validation/limits.ts';
import { type ObjectName, parseMs } from '../../story/value-formats.ts';
import { YamlSource } from '../../story/yaml-source.ts';
import { KindTable } from './kind-table.ts';

/** A write of a user. */
export type UserWrite = ObjectName &
  (
    | { readonly verb: 'apply'; readonly object: KubernetesObject }
    | { readonly verb: 'patch'; readonly patch: object; readonly subresource?: string }
    | { readonly verb: 'delete' }
  );

/** A write that applies an object. */
export type AppliedObject = Extract<UserWrite, { readonly verb: 'apply' }>;

/** The manifests that start a controller, without their namespaces and definitions, which are there before. */
export interface OwnManifests {
  readonly paths: readonly string[];
  readonly objects: readonly AppliedObject[];
  /** The objects of kinds that nothing defines. */
  readonly leftOut: readonly KubernetesObject[];
}

/** A step: first it waits, then it writes. */
export interface WorkloadStep {
  /** ms of the cluster's time since the step before. */
  readonly afterMs: number;
  readonly when?: Condition;
  /** ms of the cluster's time that the condition may take. */
  readonly withinMs: number;
  readonly writes: readonly UserWrite[];
}

/** A workload, as plain data. */
export interface Workload {
  readonly file: string;
  readonly cluster: ClusterSpec;
  /** The objects that are there before the controller starts. */
  readonly first: readonly UserWrite[];
  readonly manifests?: OwnManifests;
  readonly steps: readonly WorkloadStep[];
  /** What holds at the end. */
  readonly expect: readonly Expectation[];
  /** What holds at all times, once it has held. */
  readonly always: readonly Claim[];
  /** The names of the warnings that it accepts. */
  readonly assume?: readonly string[];
}

/** An object that a step writes. */
interface WrittenObject {
  readonly step: number;
  readonly verb: UserWrite['verb'];
  /** With its group: `boxes.example.com`. */
  readonly resource: string;
  /** `namespace/name`, or `name`. */
  readonly name: string;
}

/** Returns what the steps of a workload write. */
export function writtenObjects({ steps }: Workload): WrittenObject[] {
  return steps.flatMap(({ writes }, step) =>
    writes.map(({ verb, kind, namespace, name }) => ({
      step,
      verb,
      resource: groupResource(kind),
      name: keyOf(namespace, name),
    })),
  );
}

/** Returns what a workload applies, before the controller starts and in its steps. */
export function appliedObjects({ first, steps }: Workload): AppliedObject[] {
  return [...first, ...steps.flatMap(({ writes }) => writes)].filter((write) => write.verb === 'apply');
}

/** The conditions that need nothing but objects. */
const conditions: readonly string[] = [...Object.keys(objectConditions), 'cel'];
const fields: readonly string[] = ['apply', 'patch', 'status', 'scale', 'delete', 'when', 'within', 'after', 'say'];

/**
 * Loads a workload. `paths` has the manifests that are applied before the controller starts, `expected` more conditions
 * for the end, in YAML or as CEL expressions, and `ownPaths` the manifests that start the controller.
 *
 * @throws InputError
 */
export function loadWorkload(
  file: string,
  paths: readonly string[],
  expected: readonly string[] = [],
  ownPaths: readonly string[] = [],
): Workload {
  const mistakes: Mistake[] = [];
  const given = paths.flatMap((path) => readObjects(path, '', mistakes));
  const { first, manifests } = ownPaths.length === 0 ? { first: given } : readOwnManifests(ownPaths, given, mistakes);
  const source = new YamlSource(file, readWorkloadText(file));
  throwAll([...mistakes, ...source.mistakes]);
  source.document.set('name', (source.value as Story | null)?.name ?? 'workload');
  for (const text of expected) {
    const condition = parseExpected(text);
    source.setField(['expect', source.countAt(['expect']) ?? 0], condition, { file: `--expect ${text}` });
  }
  throwAll(checkSchema(source));
  throwAll(findExcesses(source, source.value as Story));
  return { ...new WorkloadReader(source, first).read(), ...(manifests !== undefined && { manifests }) };
}

/** Reads the manifests of a controller. `first` has their namespaces and definitions, and then the rest of `given`. */
function readOwnManifests(
  paths: readonly string[],
  given: readonly KubernetesObject[],
  mistakes: Mistake[],
): { readonly first: readonly KubernetesObject[]; readonly manifests?: OwnManifests } {
  const { manifests, problems } = readManifests(paths, { kinds: kindsOf(given) });
  mistakes.push(...problems.filter(({ ofUnknownGroup }) => ofUnknownGroup === undefined).map(mistakeOfProblem));
  const isNeededFirst = ({ kind }: KubernetesObject) => kind === 'Namespace' || kind === 'CustomResourceDefinition';
  const needed = manifests.map(({ object }) => object).filter(isNeededFirst);
  const objects = manifests.flatMap(({ object, kind }): AppliedObject[] => {
    const { name, namespace = '' } = object.metadata;
    return isNeededFirst(object)
      ? []
      : [{ verb: 'apply', object, kind, name, namespace: kind.namespaced ? namespace : '' }];
  });
  const others = given.filter(
    (object) => !needed.some((one) => one.kind === object.kind && one.metadata.name === object.metadata?.name),
  );
  const leftOut = problems.flatMap(({ written }) => (written as KubernetesObject | undefined) ?? []);
  return { first: [...needed, ...others], manifests: { paths, objects, leftOut } };
}

/** Parses a condition in YAML, such as `pods: { count: 3 }`. Everything else is a CEL expression. @throws InputError */
function parseExpected(text: string): unknown {
  if (!/^\s*(?:\{|\w+:(?:\s|$))/.test(text)) return { cel: text };
  try {
    return parseSmallYaml(text);
  } catch (error) {
    const what = (error as Error).message.split('\n')[0] ?? '';
    throw new InputError([{ file: `--expect ${text}`, what, fix: "write it as 'pods: { count: 3 }'" }]);
  }
}

function readWorkloadText(file: string): string {
  try {
    return readTextFile(file);
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    throw new InputError([
      { file, what: error.what, fix: 'give a file with steps, as in docs/reference/controller-tests.md' },
    ]);
  }
}

function readObjects(path: string, from: string, mistakes: Mistake[]): KubernetesObject[] {
  const { files, problems } = filesOf(path, from);
  const read = files.map((file) => {
    try {
      return readYaml(readManifestFile(file), { file });
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      return { values: [], problems: [problemOfFile(error, disk)] };
    }
  });
  mistakes.push(...[...problems, ...read.flatMap((one) => one.problems)].map(mistakeOfProblem));
  return read.flatMap(({ values }) => values.flatMap(({ value }) => itemsOf(value as KubernetesObject)));
}

/** Returns the objects of a `List`, or the object itself. */
function itemsOf(object: KubernetesObject & { readonly items?: readonly KubernetesObject[] }): KubernetesObject[] {
  return object.kind === 'List' ? (object.items ?? []).flatMap(itemsOf) : [object];
}

/**
 * Returns a patch in which an empty list removes its field. In a strategic merge patch it would change nothing, and
 * workloads write `finalizers: []`.
 */
function withListsCleared(patch: object): object {
  const cleared = (value: unknown) => {
    if (Array.isArray(value)) return value.length === 0 ? null : value;
    return typeof value === 'object' && value !== null ? withListsCleared(value) : value;
  };
  return Object.fromEntries(Object.entries(patch).map(([field, value]) => [field, cleared(value)]));
}

function throwAll(mistakes: readonly Mistake[]): void {
  if (mistakes.length > 0) throw new InputError(mistakes);
}

/** Reads the steps of one workload, and collects all mistakes. */
class WorkloadReader {
  readonly #source: YamlSource;
  readonly #story: Story;
  readonly #first: readonly KubernetesObject[];
  readonly #kinds: KindTable;
  readonly #environment: CelEnvironment;
  readonly #mistakes: Mistake[] = [];

  constructor(source: YamlSource, first: readonly KubernetesObject[]) {
    this.#source = source;
    this.#story = source.value as Story;
    this.#first = first;
    this.#kinds = new KindTable(first);
    this.#environment = celEnvironmentOf([], first);
  }

  read(): Workload {
    const { file } = this.#source;
    const { name, cluster, story = [], expect = [], always = [], assume } = this.#story;
    const parsed = parseStory(stringify({ name, cluster: cluster ?? {} }, yamlOptions), {
      file,
      folder: dirname(file),
    });
    const first = this.#first.flatMap((object) => this.#applied(object, []));
    const steps = story.map((step, i) => this.#readStep(step, ['story', i]));
    if (this.#mistakes.length === 0 && steps.every(({ writes }) => writes.length === 0))
      this.#refuse([], 'does nothing', 'write steps such as - apply: my-resource.yaml under "story:"');
    for (const [i, claim] of expect.entries()) this.#checkCondition(claim, ['expect', i]);
    for (const [i, claim] of always.entries()) this.#checkCondition(claim, ['always', i]);
    throwAll(this.#mistakes);
    refuseFastForward(file, cluster);
    return { file, cluster: clusterSpecOf(parsed.story), first, steps, expect, always, ...(assume && { assume }) };
  }

  #readStep(step: Step, path: YamlPath): WorkloadStep {
    const { when, within = '10m', after = '0' } = step;
    for (const name of Object.keys(step))
      if (!fields.includes(name))
        this.#refuse(
          [...path, name],
          `"${name}" is not supported in a workload`,
          `steps can have ${fields.join(', ')}`,
        );
    if (when !== undefined) this.#checkCondition(when, [...path, 'when']);
    const writes = this.#writesOf(step, path);
    return { afterMs: parseMs(after), withinMs: parseMs(within), writes, ...(when !== undefined && { when }) };
  }

  #writesOf(step: Step, path: YamlPath): UserWrite[] {
    const applied = [step.apply ?? []].flat().flatMap((one) => {
      const objects = typeof one === 'string' ? this.#readFile(one) : itemsOf(one as KubernetesObject);
      return objects.flatMap((object) => this.#applied(object, [...path, 'apply']));
    });
    const patchesOf = (field: string, patches: readonly (readonly [string, object])[]) =>
      patches.flatMap(([text, patch]) =>
        this.#referenced(text, path).map((reference): UserWrite => {
          const part = subresourceIfAny(reference.kind, field);
          const isCustom = findResource(groupResource(reference.kind)) === undefined;
          return { verb: 'patch', patch: isCustom ? patch : withListsCleared(patch), ...part, ...reference };
        }),
      );
    const patched = [
      ...patchesOf('patch', Object.entries(step.patch ?? {})),
      ...patchesOf(
        'scale',
        Object.entries(step.scale ?? {}).map(([text, replicas]) => [text, { spec: { replicas } }]),
      ),
      ...patchesOf(
        'status',
        Object.entries(step.status ?? {}).map(([text, status]) => [text, { status }]),
      ),
    ];
    const deleted = namesDeletedBy(step).flatMap((text) => this.#referenced(text, path));
    return [...applied, ...patched, ...deleted.map((reference) => ({ verb: 'delete', ...reference }) as const)];
  }

  #readFile(path: string): KubernetesObject[] {
    return readObjects(path, dirname(this.#source.file), this.#mistakes);
  }

  #applied(object: KubernetesObject, path: YamlPath): UserWrite[] {
    const kind: ResourceKind | undefined = this.#kinds.kindOf(object);
    const { name = '', namespace } = object.metadata ?? {};
    if (kind !== undefined && name !== '')
      return [{ verb: 'apply', object, kind, name, namespace: kind.namespaced ? (namespace ?? 'default') : '' }];
    if (kind !== undefined) this.#refuse(path, 'has no name', 'write it under "metadata:"');
    else
      this.#refuse(
        path,
        `no matches for kind "${object.kind}" in "${object.apiVersion}"`,
        this.#kinds.fixForObject(object),
      );
    return [];
  }

  #referenced(text: string, path: YamlPath): ObjectName[] {
    const reference = this.#kinds.parseReference(text);
    if (reference === undefined) this.#refuse(path, `unknown kind in "${text}"`, this.#kinds.fixForReference(text));
    return reference === undefined ? [] : [reference];
  }

  #checkCondition({ cel, ...condition }: Condition, path: YamlPath): void {
    for (const name of Object.keys(condition)) {
      if (conditions.includes(name) || name === 'say') continue;
      this.#refuse(
        [...path, name],
        `the condition "${name}" is not supported in a workload`,
        `use one of ${conditions.join(', ')}`,
      );
    }
    if (cel === undefined) return;
    const result = compile(cel, this.#environment, 'truth');
    if (!('program' in result)) this.#refuse([...path, 'cel'], result.what, result.fix);
  }

  #refuse(path: YamlPath, what: string, fix: string): void {
    this.#mistakes.push(this.#source.mistake(path, what, fix));
  }
}
