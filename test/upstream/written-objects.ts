/** What becomes of an object that a client writes: its defaults, errors and warnings, beside those of Kubernetes. */

import { isDeepStrictEqual } from 'node:util';
import type * as fc from 'fast-check';
import { randomObjectsOf, randomUpdatesOf } from '../../gateway/testing/random-objects.ts';
import { conversionOf, errorsAsServed } from '../../protocol/kubernetes/conversion.ts';
import { decodeObject } from '../../protocol/kubernetes/decoding/decode.ts';
import { errorBody, type FieldError } from '../../protocol/kubernetes/field-errors.ts';
import {
  type CertificateSigningRequest as Request,
  withConditionTimes,
} from '../../protocol/kubernetes/kinds/certificates/certificate-signing-request.ts';
import { withPhaseTime } from '../../protocol/kubernetes/kinds/core/persistent-volume.ts';
import { strategyOf } from '../../protocol/kubernetes/kinds/registry.ts';
import { type ResourceSlice, withTaintTimes } from '../../protocol/kubernetes/kinds/resource/resource-slice.ts';
import type { Strategy } from '../../protocol/kubernetes/kinds/strategy.ts';
import { withMeta } from '../../protocol/kubernetes/meta.ts';
import {
  apiVersionOf,
  findKind,
  groupResource,
  type ResourceKind,
  storedForm,
} from '../../protocol/kubernetes/resources.ts';
import { fieldOf, type SchemaNode, schemaOf } from '../../protocol/kubernetes/schema/schema.ts';
import type { KubernetesObject, PersistentVolume, Service } from '../../protocol/objects.ts';
import { asJson } from './comparison.ts';
import { type Decision, decision } from './decision.ts';

/** A creation, or an update of `old`. */
interface WrittenObject {
  readonly object: KubernetesObject;
  readonly old?: KubernetesObject;
}

/** Why the object cannot be read or is refused, or what is stored. */
type WriteResult =
  | { readonly unreadable: string }
  | { readonly errors: readonly string[] }
  | { readonly object: KubernetesObject; readonly warnings?: readonly string[] };

/** Returns the decisions about the writes of each kind: creations, updates, and updates of the status. */
export function decisionsAbout(apiVersion: string, ...kinds: readonly string[]): Decision[] {
  return kinds.flatMap((name) => {
    const kind = findKind(apiVersion, name) as ResourceKind;
    const upstream = `the registry strategy of ${name}`;
    const creation = decision({
      name: `create ${apiVersion} ${name}`,
      upstream,
      kept: 8,
      explained,
      input: randomObjectsOf(kind).map(
        (object): WrittenObject => withWholeSeconds({ object: withHealthCheckPort(object) }),
      ),
      decide: (written) => createdObject(kind, written),
    });
    const update = (words: string, change: (strategy: Strategy) => UpdateRules) =>
      decision({
        name: `${words} ${apiVersion} ${name}`,
        upstream,
        kept: 8,
        explained,
        input: (randomUpdatesOf(kind) as fc.Arbitrary<WrittenObject>).map(withWholeSeconds),
        decide: (written) => updatedObject(kind, written, change(strategyOf(groupResource(storedForm(kind))))),
      });
    const ofObject = (rules: Strategy) => ({
      isStatus: false,
      prepare: rules.prepareForUpdate,
      validate: rules.validateUpdate,
    });
    const ofStatus = (rules: Strategy) => ({
      isStatus: true,
      prepare: rules.prepareForStatusUpdate,
      validate: rules.validateStatusUpdate,
    });
    const status = kind.subresources.includes('status') ? [update('update the status of', ofStatus)] : [];
    return [creation, update('update', ofObject), ...status];
  });
}

/**
 * Leaves out fractions of seconds in metadata. Nobody writes times there, but a template could have some, and the fraction
 * would count as a change.
 */
function withWholeSeconds(written: WrittenObject): WrittenObject {
  return JSON.parse(JSON.stringify(written), (key, value) =>
    /^(creation|deletion)Timestamp$/.test(key) && typeof value === 'string' ? value.replace(/\.\d+Z$/, 'Z') : value,
  );
}

/** Gives a Service the port that the API server would allocate before it validates. Here neither side allocates. */
function withHealthCheckPort(object: KubernetesObject): KubernetesObject {
  const { kind, spec } = object as Service;
  if (kind !== 'Service' || spec?.type !== 'LoadBalancer' || spec.externalTrafficPolicy !== 'Local') return object;
  return { ...object, spec: { ...spec, healthCheckNodePort: spec.healthCheckNodePort || 30_000 } } as Service;
}

const explained = {
  'An empty list or map counts as a missing one.': (
    { object }: WrittenObject,
    ours: WriteResult,
    theirs: WriteResult,
  ) =>
    /\[\]|\{\}|"caBundle":""/.test(JSON.stringify(object)) && isDeepStrictEqual(ours, withoutEmptyValues(theirs, ours)),
  'Where kube-apiserver panics on an invalid object, Troupe names the invalid fields.': (
    _input: WrittenObject,
    ours: WriteResult,
    theirs: WriteResult,
  ) => 'panic' in theirs && 'errors' in ours,
  // Troupe says which objects have no effect yet.
  'Each write of one returns a warning.': (_input: WrittenObject, ours: WriteResult, theirs: WriteResult) =>
    'warnings' in ours &&
    isDeepStrictEqual(asJson({ ...ours, warnings: undefined }), asJson({ ...theirs, warnings: undefined })),
  'The API server writes the result of the type check together with the policy.': (
    _input: WrittenObject,
    ours: WriteResult,
    theirs: WriteResult,
  ) => isDeepStrictEqual(asJson(withoutTypeCheck(ours)), asJson(withoutTypeCheck(theirs))),
};

/** Leaves out what a controller writes in Kubernetes. */
function withoutTypeCheck(result: WriteResult): WriteResult {
  if (!('object' in result) || result.object.kind !== 'ValidatingAdmissionPolicy') return result;
  const { status, ...object } = result.object as KubernetesObject & { status?: Record<string, unknown> };
  const { observedGeneration, typeChecking, ...rest } = status ?? {};
  return {
    ...result,
    object: Object.keys(rest).length === 0 ? object : ({ ...object, status: rest } as typeof object),
  };
}

/** What Kubernetes says only because a list or a map is there, although it is empty. */
const aboutEmptyValues =
  /^(binaryData|data|(.*\.)?spec\.(resources\.claims|ephemeralContainers\[\d+\]\.\w+)): Forbidden: /;

/** The kinds whose generation counts an empty value that was missing before as a change. */
const countsEmptyValues = ['MutatingWebhookConfiguration', 'NetworkPolicy', 'ValidatingWebhookConfiguration'];

/** Returns Kubernetes's answer as it would be without empty lists and maps. `ours` tells what is stored then. */
function withoutEmptyValues(theirs: WriteResult, ours: WriteResult): unknown {
  if ('errors' in theirs) {
    const known = 'errors' in ours ? ours.errors : [];
    const errors = theirs.errors.filter((error) => known.includes(error) || !aboutEmptyValues.test(error));
    return errors.length === 0 && 'object' in ours ? ours : { errors };
  }
  if (!('object' in theirs && 'object' in ours) || !countsEmptyValues.includes(theirs.object.kind)) return theirs;
  return asJson({ ...theirs, object: withMeta(theirs.object, { generation: ours.object.metadata.generation }) });
}

interface UpdateRules {
  readonly isStatus: boolean;
  readonly prepare: Strategy['prepareForUpdate'];
  readonly validate: Strategy['validateUpdate'];
}

/** Returns an object as the API server has it after decoding, or why it cannot be read. */
function readObject(kind: ResourceKind, sent: KubernetesObject): KubernetesObject | string {
  const { object, typeError } = decodeObject({ ...sent, metadata: sent.metadata ?? {} });
  if (typeError !== undefined) return typeError;
  const stored = kind.storedAs === undefined ? object : conversionOf(kind).toStorage(object);
  const filled = strategyOf(groupResource(storedForm(kind))).applyDefaults(stored);
  return kind.kind === 'ResourceSlice' ? withTaintTimes(filled as ResourceSlice, creationTime) : filled;
}

/** Returns a kind if it is stored in another version. */
function formOf(kind: ResourceKind): ResourceKind | undefined {
  return kind.storedAs === undefined ? undefined : kind;
}

const creationTime = '2026-01-01T00:00:00Z';

/** An object as it is stored, or why it is not. */
interface NewObject {
  readonly stored: KubernetesObject;
  readonly errors: readonly FieldError[];
}

function newObject(kind: ResourceKind, sent: KubernetesObject): NewObject | string {
  const read = readObject(kind, sent);
  if (typeof read === 'string') return read;
  const strategy = strategyOf(groupResource(storedForm(kind)));
  const { resourceVersion, deletionTimestamp, deletionGracePeriodSeconds, ...metadata } = read.metadata;
  const identity = { uid: 'u', creationTimestamp: creationTime };
  const stored = strategy.prepareForCreate({ ...read, metadata: { ...metadata, ...identity } });
  const formErrors = kind.storedAs === undefined ? [] : (conversionOf(kind).validateCreate?.(stored) ?? []);
  return { stored, errors: [...errorsAsServed(formOf(kind), strategy.validateCreate(stored)), ...formErrors] };
}

function createdObject(kind: ResourceKind, { object }: WrittenObject): WriteResult {
  const created = newObject(kind, object);
  if (typeof created === 'string') return { unreadable: created };
  const { stored, errors } = created;
  return resultOf(kind, stored, errors, strategyOf(groupResource(storedForm(kind))).warnings?.(stored));
}

function updatedObject(kind: ResourceKind, { object, old }: WrittenObject, rules: UpdateRules): WriteResult {
  const read = readObject(kind, object);
  if (typeof read === 'string') return { unreadable: read };
  const created = newObject(kind, old as KubernetesObject);
  if (typeof created === 'string' || created.errors.length > 0) return { unreadable: 'the old object' };
  const before = { ...created.stored, metadata: { ...created.stored.metadata, resourceVersion: '1' } };
  const { creationTimestamp } = before.metadata;
  const now = { ...read, metadata: { ...read.metadata, uid: 'u', creationTimestamp, resourceVersion: '1' } };
  const prepared = withTimes(rules.prepare(now, before), before, rules);
  const errors = [...errorsAsServed(formOf(kind), rules.validate(prepared, before))];
  if (kind.storedAs !== undefined) errors.push(...(conversionOf(kind).validateUpdate?.(prepared, before) ?? []));
  // An update of the status returns no warnings.
  const warnings = rules.isStatus ? [] : strategyOf(groupResource(storedForm(kind))).warnings?.(prepared, before);
  return resultOf(kind, prepared, errors, warnings);
}

/** Sets the times that the API server sets after the rules of the kind, which know no clock. */
function withTimes(object: KubernetesObject, old: KubernetesObject, { isStatus }: UpdateRules): KubernetesObject {
  if (isStatus && object.kind === 'PersistentVolume')
    return withPhaseTime(object as PersistentVolume, old as PersistentVolume, Date.parse(creationTime));
  if (!isStatus || object.kind !== 'CertificateSigningRequest') return object;
  return withConditionTimes(object as Request, old as Request, Date.parse(creationTime));
}

function resultOf(
  kind: ResourceKind,
  stored: KubernetesObject,
  errors: readonly FieldError[],
  warnings: readonly string[] = [],
): WriteResult {
  if (errors.length > 0) {
    const texts = errors.map((error) => `${error.field}: ${errorBody(withoutStructure(error))}`);
    return { errors: [...new Set(texts)].sort() };
  }
  const object = kind.storedAs === undefined ? stored : conversionOf(kind).toServed(stored);
  const apiVersion = apiVersionOf(kind);
  const served = comparable({ ...object, apiVersion }, schemaOf(apiVersion, kind.kind)) as KubernetesObject;
  return warnings.length === 0 ? { object: served } : { warnings, object: served };
}

/**
 * Leaves out a value that is no text and no number, and the difference of two pods: Kubernetes shows the fields of its
 * own Go types there.
 */
function withoutStructure(shown: FieldError): FieldError {
  const isDifference = shown.detail.startsWith('pod updates may not change fields');
  const error = isDifference ? { ...shown, detail: shown.detail.split('\n', 1)[0] as string } : shown;
  const { value } = error;
  const isPlain = value !== null && ['string', 'number', 'boolean'].includes(typeof value);
  return isPlain || !('value' in error) ? error : { ...error, value: '…' };
}

/** Fields that Go always writes, although they are not required. */
const alwaysWritten: Readonly<Record<string, readonly string[]>> = {
  Event: ['reportingComponent', 'reportingInstance'],
  FlowSchemaSpec: ['matchingPrecedence'],
  NodeRuntimeHandler: ['name'],
  PodFailurePolicyOnPodConditionsPattern: ['status'],
  PodDisruptionBudgetStatus: ['disruptionsAllowed', 'currentHealthy', 'desiredHealthy', 'expectedPods'],
  PriorityClass: ['value'],
  QueuingConfiguration: ['queues', 'handSize', 'queueLengthLimit'],
  RoleRef: ['apiGroup'],
  StatefulSetOrdinals: ['start'],
  StatefulSetSpec: ['serviceName'],
  StatefulSetStatus: ['availableReplicas'],
};

/**
 * Returns a value without nulls, without structs and lists that are empty, and without texts, numbers and booleans that
 * are the same set and unset. Go writes some of them although nobody has set them; Troupe leaves them out.
 */
function comparable(value: unknown, schema: SchemaNode | undefined): unknown {
  if (Array.isArray(value))
    return value.length === 0 ? undefined : value.map((item) => comparable(item, schema?.items) ?? null);
  if (typeof value !== 'object' || value === null) return value ?? undefined;
  const fields: Record<string, unknown> = {};
  for (const [name, inner] of Object.entries(value)) {
    const kept = isUnset(inner, name, schema) ? undefined : comparable(inner, fieldOf(schema, name));
    if (kept !== undefined) fields[name] = kept;
  }
  return Object.keys(fields).length === 0 ? undefined : fields;
}

function isUnset(value: unknown, name: string, schema: SchemaNode | undefined): boolean {
  if (value !== '' && value !== 0 && value !== false) return false;
  const isRequired = schema?.required?.includes(name) || alwaysWritten[schema?.name ?? '']?.includes(name);
  return isRequired || fieldOf(schema, name)?.isUnsetByZero === true;
}
