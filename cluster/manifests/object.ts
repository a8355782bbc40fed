/** The API objects of a manifest: taken out of lists, and checked for a served kind and a name. */

import { textBefore } from '../../protocol/cut-text.ts';
import { isJsonObject, type JsonObject } from '../../protocol/json-object.ts';
import { conversionOf } from '../../protocol/kubernetes/conversion.ts';
import type { KindLookup } from '../../protocol/kubernetes/custom-resources/kind-lookup.ts';
import { decodeObject } from '../../protocol/kubernetes/decoding/decode.ts';
import { withMeta } from '../../protocol/kubernetes/meta.ts';
import {
  apiVersionOf,
  findKind,
  groupResource,
  type ResourceKind,
  resourceKinds,
} from '../../protocol/kubernetes/resources.ts';
import { fieldsOf, textOf } from '../../protocol/kubernetes/tables/fields.ts';
import { titleOf } from '../../protocol/model-scope.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { closestWord, editsBetween } from '../../protocol/spelling.ts';
import type { FilePosition, ManifestProblem } from './problem.ts';
import type { LocatedValue } from './yaml-text.ts';

/** An API object as its author wrote it; one without a namespace is in `default`. */
export interface Manifest {
  readonly object: KubernetesObject;
  readonly kind: ResourceKind;
  /** The kind as group-resource. */
  readonly resource: string;
  readonly position: FilePosition;
  /** Returns the position of a field by its path, or of the innermost field on the way to it. */
  readonly locate: (field: string) => FilePosition;
}

/** Splits a list of objects: `kind: List`, or the list of one kind, whose items need not name their kind. */
export function flattenList(located: LocatedValue, kinds: KindLookup): LocatedValue[] {
  const { value } = located;
  if (!isJsonObject(value) || typeof value.kind !== 'string' || !Array.isArray(value.items)) return [located];
  const itemKind = value.kind.endsWith('List') ? value.kind.slice(0, -'List'.length) : undefined;
  if (itemKind === undefined || (itemKind !== '' && kinds.find(String(value.apiVersion), itemKind) === undefined)) {
    return [located];
  }
  const inheritedType = itemKind === '' ? {} : { apiVersion: value.apiVersion, kind: itemKind };
  return value.items.flatMap((item, i) =>
    flattenList(
      {
        value: isJsonObject(item) ? { ...inheritedType, ...item } : item,
        position: located.locate(`items[${i}]`),
        locate: (field) => located.locate(`items[${i}].${field}`),
      },
      kinds,
    ),
  );
}

/** Reads one object, or returns everything that is wrong with it. */
export function readObject(
  located: LocatedValue,
  kinds: KindLookup,
): { manifests: Manifest[]; problems: ManifestProblem[] } {
  const { position, locate } = located;
  const value = inStoredVersion(located.value);
  if (!isJsonObject(value)) {
    const what = `an object must be a map, not ${kindOfValue(value)}`;
    const problem = { ...position, object: '', field: '', what, fix: 'add apiVersion, kind and metadata' };
    return { manifests: [], problems: [problem] };
  }
  if (isStory(value)) {
    const fix = `run it with "troupe run ${position.file}", and keep it separate from the manifests`;
    return {
      manifests: [],
      problems: [{ ...position, object: '', field: '', what: 'is a story, not a manifest', fix }],
    };
  }
  const kind = kinds.find(textOf(value.apiVersion), textOf(value.kind));
  const complaints = [...kindProblems(value, kinds), ...nameProblems(value)];
  if (kind === undefined || complaints.length > 0) {
    const object = shortName(value);
    const isOfAddOn = complaints.length === 1 && complaints[0]?.fix === addDefinition;
    const mark = isOfAddOn
      ? {
          ofUnknownGroup: titleOf(value as unknown as KubernetesObject),
          written: withoutOrigin(value as unknown as KubernetesObject),
        }
      : {};
    return {
      manifests: [],
      problems: complaints.map(({ field, at = field, ...words }) => ({
        ...locate(at),
        object,
        field,
        ...words,
        ...mark,
      })),
    };
  }
  const written = withoutOrigin(value as unknown as KubernetesObject);
  const hasNamespace = !kind.namespaced || Boolean(written.metadata.namespace);
  const object = hasNamespace ? written : withMeta(written, { namespace: 'default' });
  return { manifests: [{ object, kind, resource: groupResource(kind), position: position, locate }], problems: [] };
}

/** Converts an object in an older version that is still served, such as `autoscaling/v1`. */
function inStoredVersion(value: unknown): unknown {
  if (!isJsonObject(value) || !isJsonObject(value.metadata)) return value;
  const kind = findKind(textOf(value.apiVersion), textOf(value.kind));
  if (kind?.storedAs === undefined) return value;
  const { object, typeError, unknownFields } = decodeObject(value as unknown as KubernetesObject);
  if (typeError === undefined && unknownFields.length === 0) return conversionOf(kind).toStorage(object);
  // The dry run then names the field.
  const { targetCPUUtilizationPercentage, ...spec } = fieldsOf(value.spec);
  return { ...value, apiVersion: kind.storedAs, ...(value.spec !== undefined && { spec }) };
}

/** Returns whether a file is a story of Troupe, which may be in the folder of its manifests. */
function isStory(value: JsonObject): boolean {
  return (
    value.apiVersion === undefined &&
    value.kind === undefined &&
    typeof value.name === 'string' &&
    ['cluster', 'manifests', 'story', 'expect'].some((field) => field in value)
  );
}

/** Removes what a dump says of the cluster that it was taken from. Here, no object has its uid, version and age. */
function withoutOrigin(object: KubernetesObject): KubernetesObject {
  const { uid, resourceVersion, creationTimestamp } = object.metadata;
  if ((uid ?? resourceVersion ?? creationTimestamp) === undefined) return object;
  const origin = { uid: undefined, resourceVersion: undefined, creationTimestamp: undefined };
  // The owners of a dumped object are named by their uids there. Here, its controller adopts it by its labels.
  return withMeta(object, uid === undefined ? origin : { ...origin, ownerReferences: undefined });
}

interface FieldProblem {
  field: string;
  /** The field to point at, where it is another one. */
  at?: string;
  what: string;
  fix: string;
}

function kindProblems(value: JsonObject, kinds: KindLookup): FieldProblem[] {
  const { apiVersion, kind } = value;
  const complaints: FieldProblem[] = [];
  if (typeof apiVersion !== 'string' || apiVersion === '') {
    const sameKind = resourceKinds.find((one) => one.kind === kind);
    const line = sameKind === undefined ? 'apiVersion: v1' : `apiVersion: ${apiVersionOf(sameKind)}`;
    complaints.push(missingField(value, 'apiVersion', line));
  }
  if (typeof kind !== 'string' || kind === '') complaints.push(missingField(value, 'kind', 'kind: Pod'));
  if (complaints.length > 0 || kinds.find(textOf(apiVersion), textOf(kind)) !== undefined) return complaints;
  const what = `no matches for kind "${kind}" in version "${apiVersion}"`;
  return [{ ...nearestKind(textOf(apiVersion), textOf(kind), kinds.custom), what }];
}

/** Reports a missing field of the top level as kubectl does: `apiVersion not set`. */
function missingField(value: JsonObject, field: string, line: string): FieldProblem {
  const current = value[field];
  if (current !== undefined && current !== null && current !== '') {
    return { field, what: `must be a string, not ${kindOfValue(current)}`, fix: `write it as in "${line}"` };
  }
  const others = Object.keys(value).filter((key) => !['apiVersion', 'kind', 'metadata', 'spec'].includes(key));
  const close = field in value ? undefined : closestWord(field, others);
  return {
    field,
    ...(close !== undefined && { at: close }),
    what: `${field} not set`,
    fix: close === undefined ? `add a line such as "${line}"` : `write "${field}" instead of "${close}"`,
  };
}

/** Experiments and recordings, which are no manifests: `apiVersion kind`. */
const importedKinds = /^(chaos-mesh\.org|litmuschaos\.io|action\.kwok\.x-k8s\.io)\/|^audit\.k8s\.io\/\S+ Event/;

const addDefinition = 'add the CustomResourceDefinition for this kind before it';

function nearestKind(
  apiVersion: string,
  kind: string,
  custom: readonly ResourceKind[],
): { field: string; fix: string } {
  if (importedKinds.test(`${apiVersion} ${kind}`))
    return { field: 'kind', fix: 'convert the file to a story with "troupe import"' };
  const group = apiVersion.includes('/') ? textBefore(apiVersion, '/') : '';
  // The group of an add-on has a dot. It may have kinds with the names of built-in ones, as Knative's `Service`.
  const isMeant = (other: string) => group.length < 254 && editsBetween(other, group) <= 2;
  const known = [...resourceKinds, ...custom].filter((one) => !group.includes('.') || isMeant(one.group));
  const sameKind = known.find((one) => one.kind === kind);
  if (sameKind !== undefined) return { field: 'apiVersion', fix: `write "apiVersion: ${apiVersionOf(sameKind)}"` };
  const close = closestWord(
    kind,
    known.map((one) => one.kind),
  );
  const intended = known.find((one) => one.kind === close);
  if (intended === undefined) {
    const isBuiltIn = !group.includes('.') || resourceKinds.some((one) => one.group === group);
    return {
      field: 'kind',
      fix: isBuiltIn ? 'check its kind and apiVersion: Kubernetes has no such kind' : addDefinition,
    };
  }
  const version = apiVersionOf(intended);
  return {
    field: 'kind',
    fix: version === apiVersion ? `did you mean "${close}"?` : `did you mean "${close}" in "apiVersion: ${version}"?`,
  };
}

function nameProblems({ metadata }: JsonObject): FieldProblem[] {
  if (!isJsonObject(metadata)) {
    if (metadata === undefined || metadata === null) return [missingName];
    return [{ field: 'metadata', what: `must be a map, not ${kindOfValue(metadata)}`, fix: missingName.fix }];
  }
  const { name, generateName } = metadata;
  if (typeof name === 'string' && name !== '') return [];
  if (name !== undefined && name !== null && name !== '') {
    const what = `must be a string, not ${kindOfValue(name)}`;
    const fix = typeof name === 'object' ? missingName.fix : `quote it: name: '${name}'`;
    return [{ field: 'metadata.name', what, fix }];
  }
  if (!generateName) return [missingName];
  const what = `from ${generateName}: cannot use generate name with apply`;
  return [{ field: 'metadata.generateName', what, fix: 'give it a metadata.name instead' }];
}

const missingName: FieldProblem = {
  field: 'metadata.name',
  what: 'Required value: name or generateName is required',
  fix: 'give it a name under "metadata:"',
};

/** Names an object that may lack any of its fields. */
function shortName({ kind, metadata }: JsonObject): string {
  const name = isJsonObject(metadata) && typeof metadata.name === 'string' ? metadata.name : '';
  if (typeof kind !== 'string' || kind === '') return name;
  return name === '' ? kind : `${kind} "${name}"`;
}

function kindOfValue(value: unknown): string {
  if (value === null || value === undefined) return 'nothing';
  if (Array.isArray(value)) return 'a list';
  return (
    { object: 'a map', string: 'a string', number: 'a number', boolean: 'true or false' }[typeof value as string] ??
    'this'
  );
}
