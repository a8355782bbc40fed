/** The writes that only a failing run has, or only the healthy ones: objects and fields that differ at one time. */

import { deepEqual } from '../../../protocol/deep-equal.ts';
import type { FieldDifference } from '../../../protocol/field-differences.ts';
import { isDeleting } from '../../../protocol/kubernetes/meta.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import type { Witness } from '../../../protocol/reasons/cause.ts';
import { differingFields, normalizeJson, normalizeText } from '../../diff/fields.ts';
import { showValue } from '../explain/changed-fields.ts';
import { editsOf, eventOf } from '../explain/edits.ts';
import { workloadKinds } from '../explain/services.ts';
import { objectAt, titleOf, type VersionList, versionAt } from '../facts/object-versions.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import { rootObjectOf, subjectOf, weights } from './observation.ts';
import type { ObservationTotal } from './run-observations.ts';

interface PresentObject {
  readonly list: VersionList;
  readonly object: KubernetesObject;
}

/** The fields that other observations cover, that only number the revisions, or that chance decides. */
const coveredFields =
  /conditions|ontainerStatuses|^spec.taints|phase|hash|[rR]evision|Time|IPs?\b|images|uid|nodeName|matchFields|template-generation|labels.topology|kube-api-access|^status.*[rR]eplicas$/;
const fieldsMax = 2;

/** Returns the differences that a run has from all healthy runs, and that the other failing ones have too. */
export function compareObjects(
  facts: RunFacts,
  healthy: readonly RunFacts[],
  failing: readonly RunFacts[],
  atMs: number,
): ObservationTotal[] {
  const own = objectsAt(facts, atMs);
  const ofHealthy = healthy.map((run) => objectsAt(run, atMs));
  const ofFailing = failing.map((run) => objectsAt(run, atMs));
  const keys = new Set([...own.keys(), ...(ofHealthy[0]?.keys() ?? [])]);
  return [...keys].flatMap((key) => {
    const mine = own.get(key)?.at(-1);
    const theirs = ofHealthy.flatMap((objects) => objects.get(key)?.at(-1)?.object ?? []);
    const alike = ofFailing.flatMap((objects) => objects.get(key)?.at(-1)?.object ?? []);
    const isInAllHealthy = theirs.length === healthy.length;
    if (mine === undefined)
      return isInAllHealthy && alike.length === 0 ? describeAbsence(facts, healthy[0]!, theirs[0]!, atMs) : [];
    if (theirs.length === 0) return alike.length === failing.length ? describePresence(facts, mine) : [];
    // Objects with generated names are only alike if they have one controller.
    const hasCounterpart =
      [own, ...ofHealthy].every((objects) => objects.get(key)?.length === 1) ||
      rootObjectOf(facts, mine.object) !== mine.object;
    return isInAllHealthy && hasCounterpart && mine.object.kind !== 'Secret'
      ? compareFields(facts, mine, theirs, alike, atMs)
      : [];
  });
}

/** Returns the objects by their names without generated parts, the newest last. */
function objectsAt(facts: RunFacts, atMs: number): ReadonlyMap<string, readonly PresentObject[]> {
  const present = facts.objects.versions.all.flatMap((list) => {
    const object = objectAt(list, atMs);
    const isRevision = object?.kind === 'ReplicaSet' || object?.kind === 'ControllerRevision';
    return object === undefined || isRevision || isDeleting(object) ? [] : { list, object };
  });
  return Map.groupBy(present, ({ object }) => `${subjectOf(facts, object)} ${normalizeText(titleOf(object))}`);
}

/** Describes an object that only the failing run has, unless a client has created it. */
function describePresence(facts: RunFacts, { list, object }: PresentObject): ObservationTotal[] {
  const created = editsOf(facts, list).findLast(({ verb }) => verb === 'created');
  if (created === undefined || rootObjectOf(facts, object) !== object) return [];
  if (facts.isClient(facts.origins.writeOf(created.revision)?.by ?? '')) return [];
  const text = `Only this run has ${titleOf(object)}`;
  return [once('field', subjectOf(facts, object), text, weights.notable, created)];
}

function describeAbsence(facts: RunFacts, fixed: RunFacts, object: KubernetesObject, atMs: number): ObservationTotal[] {
  const { kind, metadata } = object;
  const list = facts.objects.versions.find(kind, metadata.namespace, metadata.name);
  const deletion = list && editsOf(facts, list).findLast((edit) => edit.verb === 'deleted' && edit.atMs <= atMs);
  const subject = subjectOf(fixed, object);
  if (deletion !== undefined) {
    const by = facts.origins.writeOf(deletion.revision)?.by ?? '';
    if (facts.isClient(by)) return [];
    const text = `${titleOf(object)} was deleted${by && ` by ${facts.writerOf(by)}`}`;
    return [{ ...once('deleted', subject, text, weights.warning, deletion), origin: eventOf(facts, deletion) }];
  }
  const root = rootObjectOf(fixed, object);
  const isGenerated = root !== object && normalizeText(metadata.name) !== metadata.name;
  const isAlike = ({ last }: VersionList) => last.kind === kind && subjectOf(facts, last) === subject;
  // Generated names differ between runs, so one that only the healthy run has is no news while this run has others.
  if (isGenerated && facts.objects.versions.all.some((one) => isAlike(one) && objectAt(one, atMs))) return [];
  const what = isGenerated ? `a ${kind} of ${titleOf(root)}` : titleOf(object);
  return [once('missing', subject, `Only the healthy run has ${what}`, weights.notable, { atMs })];
}

function compareFields(
  facts: RunFacts,
  { list, object }: PresentObject,
  healthy: readonly KubernetesObject[],
  failing: readonly KubernetesObject[],
  atMs: number,
): ObservationTotal[] {
  const [first = [], ...others] = healthy.map((other) => fieldsBetween(object, other));
  if (first.length === 0) return [];
  const confirming = [...others, ...failing.map((one) => fieldsBetween(one, healthy[0]!))];
  const edited = editedPaths(facts, object);
  const fields = first.filter(
    (field) =>
      !coveredFields.test(field.path) &&
      !edited.some((path) => path.includes(field.path) || field.path.startsWith(path)) &&
      confirming.every((found) => found.some((one) => isSameDifference(field, one))),
  );
  return [...Map.groupBy(fields, ({ path }) => path.startsWith('status'))].map(([isStatus, some]) => {
    // The status of a workload or a pod mostly counts what other lines say.
    const told = some.slice(0, fieldsMax);
    const text = `${titleOf(object)} has ${told.map(describeField).join(', and ')}`;
    const weight = isStatus && workloadKinds.includes(object.kind) ? weights.minor + 0.5 : weights.problem;
    return once('field', subjectOf(facts, list.last), text, weight, { ...versionAt(list, atMs), atMs });
  });
}

function fieldsBetween(one: KubernetesObject, other: KubernetesObject): FieldDifference[] {
  const contentOf = ({ metadata: { labels }, ...rest }: KubernetesObject) => ({ ...rest, metadata: { labels } });
  return differingFields(contentOf(one), contentOf(other));
}

/** Returns the fields that clients have edited in an object, or in its template. They are causes, and no effects. */
function editedPaths(facts: RunFacts, object: KubernetesObject): string[] {
  const { kind, metadata } = rootObjectOf(facts, object);
  const list = facts.objects.versions.find(kind, metadata.namespace, metadata.name);
  const edits = list ? editsOf(facts, list).filter((edit) => eventOf(facts, edit)) : [];
  return edits.flatMap(({ fields }) =>
    fields.flatMap(({ path }) => [path, path.split(/[tT]emplate\./).at(-1) ?? path].map(normalizeText)),
  );
}

/** Numbers vary with the seed, so they need only differ in the same direction. */
function isSameDifference(a: FieldDifference, b: FieldDifference): boolean {
  if (a.path !== b.path) return false;
  const directionOf = ({ one = 0, other = 0 }: FieldDifference) =>
    typeof one === 'number' && typeof other === 'number' ? Math.sign(one - other) : normalizeJson([one, other]);
  return deepEqual(directionOf(a), directionOf(b));
}

export function describeField({ path, one, other }: FieldDifference): string {
  const name = path.replaceAll('[]', '');
  const healthy = `healthy run: ${other === undefined ? 'none' : showValue(other)}`;
  return one === undefined ? `no ${name} (${healthy})` : `${name} ${showValue(one)} (${healthy})`;
}

/** Returns an observation of one moment. */
export function once(
  code: ObservationTotal['code'],
  subject: string,
  text: string,
  weight: number,
  { atMs, witness }: { readonly atMs: number; readonly witness?: Witness | undefined },
): ObservationTotal {
  const observation = { code, subject, text, weight, fromMs: Math.max(0, atMs), witness };
  return { ...observation, repeats: [observation], lastMs: observation.fromMs, count: 1, lastedMs: 0 };
}
