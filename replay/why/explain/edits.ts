/** Finds who has set the fields that a reason rests on, as `git blame` does for lines, and names faults and changes. */

import { deepEqual } from '../../../protocol/deep-equal.ts';
import type { FieldDifference } from '../../../protocol/field-differences.ts';
import { isDeleting } from '../../../protocol/kubernetes/meta.ts';
import { messageId } from '../../../protocol/message.ts';
import type { Deployment, KubernetesObject, Pod } from '../../../protocol/objects.ts';
import { steadyTopic } from '../../../protocol/reasons/cause.ts';
import type { ReasonInput } from '../../../protocol/reasons/reason.ts';
import { formatElapsed } from '../../../protocol/text/text-output.ts';
import type { PodCourse } from '../facts/object-courses.ts';
import { objectAt, type Revision, titleOf, type VersionList } from '../facts/object-versions.ts';
import type { OutsideEvent } from '../facts/outside-events.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import { type ChangedField, changedFields, changedSpecFields, describeFields, isMeant } from './changed-fields.ts';
import { chain, type DiagramEvent, type Explanation, noExplanation, say } from './explanation.ts';
import { at } from './phrases.ts';

/** A write that has created or deleted an object, or changed some of its fields. */
export interface ObjectEdit extends Revision {
  readonly object: KubernetesObject;
  readonly verb: 'created' | 'changed' | 'deleted';
  readonly fields: readonly ChangedField[];
}

/** The lane of all writes to the API. */
export const apiLane = 'kube-apiserver';

/** Returns the edits of an object in their order, without those of its status. */
export function editsOf(facts: RunFacts, { last, versions }: VersionList): readonly ObjectEdit[] {
  return facts.remember(`edits ${last.metadata.uid}`, () =>
    versions.flatMap(({ value, ...when }, i): ObjectEdit[] => {
      const before = versions[i - 1]?.value;
      if (before === undefined) return [{ ...when, object: value ?? last, verb: 'created', fields: [] }];
      if (value === undefined || isDeleting(value))
        return isDeleting(before) ? [] : [{ ...when, object: before, verb: 'deleted', fields: [] }];
      const fields = changedFields(before, value);
      return fields.length === 0 ? [] : [{ ...when, object: value, verb: 'changed', fields }];
    }),
  );
}

/** Returns the edits that have made some fields of an object what they are at a time, each with only those fields. */
export function lastEdits(
  facts: RunFacts,
  list: VersionList | undefined,
  inputs: readonly ReasonInput[],
  atMs: number,
): ObjectEdit[] {
  const all = list === undefined ? [] : editsOf(facts, list).filter((edit) => edit.atMs <= atMs);
  const start = all.findLastIndex(({ verb }) => verb !== 'changed');
  const changes = all.slice(start + 1);
  const byPath = Map.groupBy(
    changes.flatMap(({ fields }) => fields),
    ({ path }) => path,
  );
  // A field that is back at its first value has not changed.
  const holds = (field: FieldDifference) => {
    const course = byPath.get(field.path) ?? [];
    // The items of a list without names share their path.
    if (field.path.includes('[]')) return !course.some(({ one, other }) => one === field.other && other === field.one);
    return course.at(-1) === field && !deepEqual(course[0]?.one, field.other);
  };
  const found = changes
    .map((edit) => ({
      ...edit,
      fields: edit.fields.filter((one) => inputs.some((input) => isMeant(input, one)) && holds(one)),
    }))
    .filter(({ fields }) => fields.length > 0);
  const isWhole = inputs.some(({ field }) => field === undefined);
  return found.length === 0 && isWhole && start >= 0 ? all.slice(start, start + 1) : found;
}

/** Returns the edits of the other objects that some inputs name, as far as clients have made them. */
export function editsOfObjects(
  facts: RunFacts,
  namespace: string | undefined,
  inputs: readonly ReasonInput[],
  atMs: number,
): ObjectEdit[] {
  const { versions } = facts.objects;
  return inputs.flatMap((input) => {
    const { kind = '', name } = input;
    const isNear = ({ last: { metadata } }: VersionList) => (metadata.namespace ?? namespace) === namespace;
    const lists = name === undefined ? versions.ofKind(kind).filter(isNear) : [versions.find(kind, namespace, name)];
    return lists.flatMap((list) => lastEdits(facts, list, [input], atMs)).filter((edit) => eventOf(facts, edit));
  });
}

/** Returns the edits of a pod's own fields: in its template before it was created, and in the pod since. */
export function editsOfPod(
  facts: RunFacts,
  { pod, workload, created }: PodCourse,
  inputs: readonly ReasonInput[],
  atMs: number,
): ObjectEdit[] {
  const own = inputs.filter(({ kind }) => kind === undefined);
  const itself = facts.objects.versions.find('Pod', pod.metadata.namespace, pod.metadata.name);
  const inPod = lastEdits(facts, itself, own, atMs).filter((edit) => eventOf(facts, edit));
  if (itself === workload) return inPod;
  // A LimitRange fills in the resources that the template lacks.
  const template = objectAt<Deployment>(workload, created.atMs)?.spec?.template;
  const defaults = pod.metadata.annotations?.['kubernetes.io/limit-ranger']
    ? changedSpecFields(template?.spec, pod.spec)
    : [];
  const isDefaulted = defaults.some(
    (field) => field.path.includes('.resources.') && own.some((one) => isMeant(one, field)),
  );
  const ranges = isDefaulted
    ? editsOfObjects(facts, pod.metadata.namespace, [{ kind: 'LimitRange' }], created.atMs)
    : [];
  return [...lastEdits(facts, workload, own, created.atMs), ...ranges, ...inPod];
}

/** Returns the change from outside that has made an edit. What a controller writes by itself has none. */
export function eventOf(facts: RunFacts, { revision, verb }: ObjectEdit): OutsideEvent | undefined {
  const { by = '', origin } = facts.origins.writeOf(revision) ?? {};
  if (origin === undefined || (verb === 'created' && facts.isSetUp(origin))) return undefined;
  return facts.isClient(by) || verb === 'deleted' ? origin : undefined;
}

/** Names edits. The first that a client has made is the cause. */
export function explainEdits(facts: RunFacts, edits: readonly ObjectEdit[]): Explanation {
  return chain(...edits.map((edit) => explainEdit(facts, edit)));
}

function explainEdit(facts: RunFacts, edit: ObjectEdit): Explanation {
  const { object, verb, fields, atMs, revision, witness } = edit;
  const event = eventOf(facts, edit);
  const by = facts.origins.writeOf(revision)?.by ?? '';
  if (verb === 'created' && event === undefined) return noExplanation;
  const isDirect = facts.isClient(by);
  const isCordon = fields.length === 1 && fields[0]?.path === 'spec.unschedulable' && fields[0].other === true;
  const named = isCordon ? '' : describeFields(object, fields);
  let how: string = isCordon ? 'cordoned' : verb;
  if (event?.write?.isEviction && object.kind === 'Pod') how = `evicted from ${(object as Pod).spec.nodeName}`;
  const writer = isDirect || by === '' ? '' : ` by ${facts.writerOf(by)}`;
  const text = `${titleOf(object)} was ${how}${writer} ${at(atMs)}${named && `: ${named}`}.`;
  const mark = markWrite(facts, `${verb.slice(0, -1)}s ${titleOf(object)}`, edit);
  const owner = object.kind === 'Pod' ? facts.objects.versions.workloadOf(object).last : object;
  const topic = [
    verb,
    object.kind === 'Node' ? 'node' : titleOf(owner),
    ...fields.slice(0, 1).map(({ path }) => path),
  ].join(' ');
  const witnesses = event ? [event.witness, witness] : [witness];
  if (isDirect) return { links: [{ code: 'change', topic, text, event, witnesses }], marks: [mark], cause: event };
  return chain(say([verb === 'deleted' ? 'deleted' : 'change', topic], text, edit, mark), explainEvent(facts, event));
}

/** Names a fault or change as a cause, unless it belongs to the set-up. */
export function explainEvent(facts: RunFacts, event: OutsideEvent | undefined): Explanation {
  if (event === undefined || event.what === '' || facts.isSetUp(event)) return noExplanation;
  const { kind, what, atMs, untilMs, write, command } = event;
  const list = write && facts.objects.versions.find(write.kind, write.namespace, write.name);
  const isOwn = (edit: ObjectEdit) =>
    eventOf(facts, edit) === event && facts.isClient(facts.origins.writeOf(edit.revision)?.by ?? '');
  const edit = list && editsOf(facts, list).find(isOwn);
  if (edit !== undefined) return explainEdit(facts, edit);
  const when =
    untilMs > atMs && untilMs < facts.endMs ? `from ${formatElapsed(atMs)} to ${formatElapsed(untilMs)}` : at(atMs);
  const code = kind === 'host' ? 'fault' : kind;
  const isSteady = kind === 'traffic' && facts.events.isSteady(event);
  const text = {
    fault: `A fault ${when}: ${what}.`,
    change: `A change ${when}: ${what}.`,
    traffic: `${isSteady ? 'Steady load' : 'More load'} ${when}: ${what}.`,
  }[code];
  const topic = command?.do === 'inject' ? command.args[1] : (command?.do ?? write?.kind ?? kind);
  const link = { code, topic: isSteady ? steadyTopic : topic, text, event, witnesses: [event.witness] };
  return { links: [link], cause: event };
}

/** Returns the arrow of a write. */
export function markWrite(facts: RunFacts, text: string, { revision, atMs }: Revision): DiagramEvent {
  const { by = '', seq = 0 } = facts.origins.writeOf(revision) ?? {};
  if (by === '') return { atMs, lane: apiLane, text };
  return { atMs, lane: facts.nameOf(by), to: apiLane, text, id: messageId({ from: by, seq }) };
}
