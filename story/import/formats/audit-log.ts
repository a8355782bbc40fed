/** Reads an audit log of kube-apiserver: audit.k8s.io Events in JSON. Only writes count. */

import { splitJsonObjects } from '../../../cluster/manifests/json-objects.ts';
import {
  apiVersionOf,
  findResource,
  groupResource,
  type ResourceKind,
  resourceKinds,
} from '../../../protocol/kubernetes/resources.ts';
import { isSelected, selectionOf } from '../../../protocol/kubernetes/storage/selection.ts';
import type { KubernetesObject, Pod } from '../../../protocol/objects.ts';
import { parseJson } from '../../../protocol/text/parse-json.ts';
import { fromRfc3339, isRfc3339 } from '../../../protocol/time.ts';
import type { ObjectName } from '../../value-formats.ts';
import { applyRecordedPatch } from '../apply-patch.ts';
import { withoutNulls } from '../record-form.ts';
import { hasRightTypes, ImportedRecording, keyOf } from '../recording.ts';
import { isOwnerKind } from '../select-objects.ts';
import { importError, linesOf, type RecordingFile } from '../source.ts';
import type { AuditEvent } from './audit-event.ts';
import { auditEventsIn, eventForm, parseOrNothing } from './audit-events.ts';
import { isExternalUser } from './control-plane-users.ts';

/** A request that changed something. */
interface AuditedWrite {
  readonly atMs: number;
  readonly verb: string;
  readonly identity: ObjectName;
  readonly subresource: string;
  readonly sent: unknown;
  readonly answered: unknown;
  readonly uri: string;
  /** Whether the request created the object. */
  readonly isNew: boolean;
}

const writeVerbs: ReadonlySet<string> = new Set(['create', 'update', 'patch', 'delete', 'deletecollection']);

/** Subresources that change no object. */
const unchangingSubresources: ReadonlySet<string> = new Set(['token', 'log', 'proxy', 'portforward', 'attach']);

/** Reads an audit log and takes over what users did. @throws InputError */
export async function readAuditLog(source: RecordingFile): Promise<ImportedRecording> {
  const recording = new ImportedRecording('audit log of kube-apiserver', { isDated: true });
  const reader = new AuditReader(recording);
  const otherStages = new Set<string>();
  for await (const event of eventsOf(source)) {
    if (event.stage !== 'ResponseComplete') otherStages.add(event.stage ?? 'none');
    recording.nameUnknownFields(eventForm, event);
    const write = writeOf(recording, event);
    if (write === undefined) continue;
    const user = event.impersonatedUser?.username ?? event.user?.username ?? '';
    if (isExternalUser(user, write.identity.kind.resource)) reader.handleUserWrite(write);
    else reader.handleControlPlaneWrite(write);
  }
  if (!Number.isFinite(recording.fromMs))
    for (const stage of otherStages)
      recording.skipped.add('because only the ResponseComplete stage shows what happened', `stage ${stage}`);
  return recording;
}

/** Returns the Events of a log: of its lines, or of the whole text where its first line is only the beginning of a value. */
async function* eventsOf(source: RecordingFile): AsyncGenerator<AuditEvent> {
  const wholeText: string[] = [];
  let isOfLines: boolean | undefined;
  for await (const { line, text } of linesOf(source)) {
    if (text.trim() === '') continue;
    isOfLines ??= parseOrNothing(text) !== undefined;
    if (isOfLines) yield* parseEvents(source.path, text, line);
    else wholeText.push(text);
  }
  const text = wholeText.join('\n');
  const events = splitJsonObjects(text).flatMap(({ part }) => (text === '' ? [] : parseEvents(source.path, part)));
  // Clouds may list the newest first.
  yield* events.sort((a, b) => timeOf(a) - timeOf(b));
}

function timeOf({ stageTimestamp = '' }: AuditEvent): number {
  return isRfc3339(stageTimestamp) ? fromRfc3339(stageTimestamp) : 0;
}

function parseEvents(path: string, text: string, line?: number): readonly AuditEvent[] {
  const place = line === undefined ? {} : { line };
  let value: unknown;
  try {
    value = parseJson(text);
  } catch {
    const what = line === undefined ? 'is not valid JSON' : 'the line is not valid JSON';
    throw importError(path, what, 'it may be truncated: remove it, or copy the log again', place);
  }
  const events = auditEventsIn(value);
  if (events !== undefined) return events;
  throw importError(path, 'is not a version of audit.k8s.io', 'remove the line', { ...place, field: 'apiVersion' });
}

/** Returns the write that an Event reports; undefined for one that changed nothing that Troupe has. */
function writeOf(recording: ImportedRecording, event: AuditEvent): AuditedWrite | undefined {
  const { stage, verb = '', objectRef = {}, requestURI = '', responseStatus, stageTimestamp = '' } = event;
  if (stage !== 'ResponseComplete') return undefined;
  if (!isRfc3339(stageTimestamp)) {
    recording.skipped.add('because their stageTimestamp is not a time such as 2026-05-01T08:00:00Z', `${verb} events`);
    return undefined;
  }
  const atMs = fromRfc3339(stageTimestamp);
  recording.extendTo(atMs);
  const { resource, apiGroup = '', namespace = '', name = '', subresource = '' } = objectRef;
  if (!writeVerbs.has(verb) || resource === undefined) return undefined;
  const isRefused = (responseStatus?.code ?? 200) >= 400 || responseStatus?.status === 'Failure';
  if (isRefused || isDryRun(event)) {
    const why = isRefused ? 'because the API server rejected them' : 'because dry runs change nothing';
    recording.skipped.add(why, `${verb} ${resource}`);
    return undefined;
  }
  const kind = findAuditedResource(resource, apiGroup);
  if (kind === undefined) recording.skipped.add('because Troupe does not support these kinds', resource);
  if (kind === undefined || kind.verbs !== undefined) return undefined;
  const identity = { kind, namespace: kind.namespaced ? namespace : '', name };
  const isNew = verb === 'create' || responseStatus?.code === 201;
  const { requestObject, responseObject } = event;
  return { atMs, verb, identity, subresource, sent: requestObject, answered: responseObject, uri: requestURI, isNew };
}

/** Returns whether a request changed nothing: its URI says so, or the options that were sent to delete an object. */
function isDryRun({ requestURI = '', requestObject }: AuditEvent): boolean {
  const { dryRun, deleteOptions } = (requestObject ?? {}) as { dryRun?: unknown; deleteOptions?: { dryRun?: unknown } };
  // Logs of older versions of Troupe have `true`.
  const isTried = (option: unknown) => option === true || (Array.isArray(option) && option.length > 0);
  return isTried(dryRun) || isTried(deleteOptions?.dryRun) || /[?&]dryRun=[^&]/.test(requestURI);
}

/** Returns whether a deletion leaves behind what belongs to the object, as `kubectl delete --cascade=orphan` does. */
function isOrphaning(options: unknown): boolean {
  const { propagationPolicy, orphanDependents } = (options ?? {}) as Readonly<Record<string, unknown>>;
  return propagationPolicy === 'Orphan' || orphanDependents === true;
}

/** Finds a resource. One of the group `extensions` counts as that of the group to which it moved. */
function findAuditedResource(resource: string, group: string): ResourceKind | undefined {
  if (group === 'extensions') return resourceKinds.find((kind) => kind.resource === resource);
  return findResource(group === '' ? resource : `${resource}.${group}`);
}

class AuditReader {
  readonly #recording: ImportedRecording;
  /** Names that we made for objects whose generated names the log does not have, by prefix. */
  readonly #generated = new Map<string, string[]>();

  constructor(recording: ImportedRecording) {
    this.#recording = recording;
  }

  /** Handles a write of a user. */
  handleUserWrite(write: AuditedWrite): void {
    const { identity, subresource, verb } = write;
    if (isOwnerKind(identity.kind.kind) && isOrphaning(write.sent))
      this.#recording.skipped.add(
        'because their pods would be deleted with them here',
        `${verb} ${identity.kind.resource} --cascade=orphan`,
      );
    else if (verb === 'deletecollection') this.#deleteAll(write);
    else if (verb === 'delete' || subresource === 'eviction') this.#delete(write);
    else if (subresource === 'scale') this.#scale(write);
    else if (subresource === '') this.#writeObject(write);
    else if (identity.kind.kind === 'Pod' && ['status', 'binding'].includes(subresource))
      this.handleControlPlaneWrite(write);
    else if (!unchangingSubresources.has(subresource))
      this.#recording.skipped.add(
        'because stories do not support these requests',
        `${verb} ${identity.kind.resource}/${subresource}`,
      );
  }

  /**
   * Handles a write of the control plane, which shows how pods run and when objects of users are deleted. The control
   * plane of the story might not delete them again, since the recorded one may have done so because of an owner.
   */
  handleControlPlaneWrite({ atMs, verb, identity, answered, sent }: AuditedWrite): void {
    const recording = this.#recording;
    const object = withoutNulls(isCompleteObject(answered) ? answered : sent);
    if (isCompleteObject(object))
      recording.recordController({ ...identity, name: identity.name || object.metadata.name }, object);
    if (verb === 'delete') recording.recordDeletion(atMs, identityOnly(identity));
    if (identity.kind.kind !== 'Pod') return;
    const { status } = (object ?? {}) as Partial<Pod>;
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: {}, status } as Pod;
    if (status?.phase === undefined || !hasRightTypes(pod)) return;
    // The log may not name the owner of a pod. Then the pod counts for no owner.
    recording.podLifetimes.recordedKinds.add('some');
    recording.podLifetimes.handlePod(keyOf(identity), atMs, pod);
  }

  #writeObject(write: AuditedWrite): void {
    const { verb, identity, atMs, answered, sent, isNew } = write;
    const recording = this.#recording;
    const before = recording.find(identity);
    // Server-side apply may be the first request that names an object.
    const change = verb === 'patch' && before !== undefined ? applyRecordedPatch(before, sent) : sent;
    const after = isCompleteObject(answered) ? answered : change;
    if (!isCompleteObject(after)) {
      const why =
        sent === undefined
          ? 'because the log does not show what was written'
          : 'because the log lacks their earlier state';
      recording.skipped.add(`${why} (the Request or RequestResponse level would)`, `${verb} ${identity.kind.resource}`);
      return;
    }
    const { name = '', generateName = '' } = after.metadata as Partial<KubernetesObject['metadata']>;
    const objectName = identity.name || name || this.#makeName(identity, generateName);
    const existedBefore = before === undefined && !isNew;
    recording.recordVersion(existedBefore ? recording.fromMs : atMs, {
      ...after,
      ...withIdentity({ ...identity, name: objectName }, after),
    });
  }

  /** Sets the replicas of a workload that the log has shown before. */
  #scale({ atMs, identity, sent, answered, verb }: AuditedWrite): void {
    const before = this.#recording.find(identity) as (KubernetesObject & { spec?: object }) | undefined;
    const scaled = isCompleteObject(answered) ? answered : sent;
    const { replicas } = (scaled as { spec?: { replicas?: number } } | undefined)?.spec ?? {};
    if (before === undefined || replicas === undefined) {
      this.#recording.skipped.add(
        'because the log lacks their earlier state',
        `${verb} ${identity.kind.resource}/scale`,
      );
    } else this.#recording.recordVersion(atMs, { ...before, spec: { ...before.spec, replicas } } as KubernetesObject);
  }

  #delete({ atMs, identity, verb }: AuditedWrite): void {
    const target = this.#recording.find(identity) === undefined ? this.#findGenerated(identity) : identity;
    if (target !== undefined) this.#recording.recordDeletion(atMs, identityOnly(target));
    else this.#recording.skipped.add('because the log lacks their earlier state', `${verb} ${identity.kind.resource}`);
  }

  /** Deletes all objects of a kind in a namespace that match the selectors in the request's URI. */
  #deleteAll({ atMs, identity: { kind, namespace }, uri }: AuditedWrite): void {
    const query = new URLSearchParams(uri.split('?')[1] ?? '');
    const selectors = {
      labelSelector: query.get('labelSelector') ?? '',
      fieldSelector: query.get('fieldSelector') ?? '',
    };
    const selection = selectionOf(kind, { namespace, ...selectors });
    if (uri === '' || !('labels' in selection)) {
      const why = uri === '' ? 'because the log does not show which objects' : 'because their selector is invalid';
      this.#recording.skipped.add(why, `deletecollection ${kind.resource}`);
      return;
    }
    for (const object of [...this.#recording.all(kind)]) {
      if (isSelected(selection, object)) this.#recording.recordDeletion(atMs, object);
    }
  }

  #makeName({ kind, namespace }: ObjectName, prefix: string): string {
    const key = `${groupResource(kind)} ${namespace}/${prefix}`;
    const names = this.#generated.get(key) ?? [];
    const name = `${prefix}${String(names.length + 1).padStart(5, '0')}`;
    this.#generated.set(key, [...names, name]);
    return name;
  }

  /** Finds an object with a name that we made, for a generated name: the prefix and five characters. */
  #findGenerated({ kind, namespace, name }: ObjectName): ObjectName | undefined {
    const names = this.#generated.get(`${groupResource(kind)} ${namespace}/${name.slice(0, -5)}`) ?? [];
    const found = names.find((one) => this.#recording.find({ kind, namespace, name: one }) !== undefined);
    return found === undefined ? undefined : { kind, namespace, name: found };
  }
}

function isCompleteObject(value: unknown): value is KubernetesObject {
  const { metadata, kind } = (value ?? {}) as Partial<KubernetesObject>;
  if (typeof kind !== 'string' || kind === 'Status' || kind === 'PartialObjectMetadata') return false;
  return typeof metadata === 'object' && metadata !== null && hasRightTypes(value as KubernetesObject);
}

/** Returns an object with its identity from the request's URI, as the object itself may lack it. */
function withIdentity(
  { kind, namespace, name }: ObjectName,
  { metadata }: Partial<KubernetesObject> = {},
): KubernetesObject {
  const scope = kind.namespaced ? { namespace: namespace || metadata?.namespace || 'default' } : {};
  return { apiVersion: apiVersionOf(kind), kind: kind.kind, metadata: { ...metadata, ...scope, name } };
}

function identityOnly(identity: ObjectName): KubernetesObject {
  return withIdentity(identity);
}
