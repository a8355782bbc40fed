/**
 * Pods, Services and nodes by their own names. An address has the UID of its pod; people read and write the pod's name
 * in its place: `c.node.node-1.pod.web-a.container.web`.
 */

import type { EndpointSlice, Pod } from '../protocol/objects.ts';
import { closestWord } from '../protocol/spelling.ts';
import { escapeToken } from '../protocol/subjects.ts';
import type { TraceRecord } from '../protocol/trace/records.ts';
import type { TraceRecords } from '../trace/trace-range.ts';

/** A pod that a kubelet has worked on. */
export interface NamedPod {
  readonly uid: string;
  readonly namespace: string;
  readonly name: string;
  /** Its name in addresses. Later pods of the same name are numbered: `db-0~2`. */
  readonly token: string;
}

/** A name that selects no actor of a trace. */
export class UnknownNameError extends Error {
  override readonly name = 'UnknownNameError';
  readonly fix: string;

  constructor(message: string, fix: string) {
    super(message);
    this.fix = fix;
  }
}

/** The token of a pod in an address, in any text. */
const podToken = /(\.pod\.)([\w%~-]+)/g;
const podWorker = /^[^.]+\.node\.[^.]+\.pod\.[^.]+$/;
const objectName = /^(pods?|po|services?|svc|nodes?|no)\/(?:([^/]+)\/)?([^/]+)$/;

const namesOfTraces = new WeakMap<TraceRecords, ActorNames>();

/** The names in one trace. */
export class ActorNames {
  readonly #byUid = new Map<string, NamedPod>();
  readonly #byToken = new Map<string, NamedPod>();
  readonly #counts = new Map<string, number>();
  readonly #trace: TraceRecords | undefined;
  #isRead = false;

  /** Without a trace, as for one that is still written, it knows only the records that it is given. */
  constructor(trace?: TraceRecords) {
    this.#trace = trace;
  }

  /** Returns the names of a finished trace, which are read when the first is needed. */
  static of(trace: TraceRecords): ActorNames {
    const names = namesOfTraces.get(trace) ?? new ActorNames(trace);
    namesOfTraces.set(trace, names);
    return names;
  }

  /** Reads the next record. A pod's worker has the pod as its input, also in a trace that begins after its start. */
  addFrom(record: TraceRecord): void {
    if ((record.what !== 'actor.spawned' && record.what !== 'actor.saved') || !podWorker.test(record.address)) return;
    const { input } = record.what === 'actor.spawned' ? record : (record.state as { input?: unknown });
    const { uid, name, namespace = 'default' } = (input as { pod?: Pod } | undefined)?.pod?.metadata ?? {};
    if (uid === undefined || name === undefined || this.#byUid.has(uid)) return;
    const count = (this.#counts.get(name) ?? 0) + 1;
    this.#counts.set(name, count);
    const pod = { uid, namespace, name, token: `${escapeToken(name)}${count > 1 ? `~${count}` : ''}` };
    this.#byUid.set(uid, pod);
    this.#byToken.set(pod.token, pod);
  }

  /** Writes the names of pods in place of their UIDs, in all addresses of a text. */
  readonly withNames = (text: string): string =>
    text.replace(podToken, (_, head: string, uid: string) => head + (this.#read().#byUid.get(uid)?.token ?? uid));

  /** Turns an address with the name of a pod, or a part of one, into the recorded one. */
  withUids(text: string): string {
    const replace = (_: string, head: string, token: string) => head + (this.#read().#byToken.get(token)?.uid ?? token);
    return `.${text}`.replace(podToken, replace).slice(1);
  }

  /** Returns the pods that have had a name, the earliest first; for `db-0~2`, only that one. */
  podsNamed(name: string, namespace?: string): NamedPod[] {
    return [...this.#read().#byUid.values()].filter(
      (pod) => (pod.name === name || pod.token === name) && (namespace ?? pod.namespace) === pod.namespace,
    );
  }

  /**
   * Returns the subjects, without the cluster's name, that a text stands for: `node/NAME`, `pod/[NAMESPACE/]NAME`, all
   * pods that were endpoints of `service/[NAMESPACE/]NAME`, or itself. @throws UnknownNameError
   */
  subjectsOf(text: string): string[] {
    const [, kind, namespace, name = ''] = objectName.exec(text) ?? [];
    if (kind?.startsWith('n')) return [`node.${escapeToken(name)}`];
    if (this.#trace === undefined && (kind !== undefined || /(^|\.)pod\.(?![*>]|[\da-f]{8})/.test(text)))
      throw new UnknownNameError(`${text} can be looked up only in a finished trace`, 'omit --follow');
    if (kind === undefined) return [this.withUids(text)];
    const uids = kind.startsWith('p') ? this.#uidsOfPod(name, namespace) : this.#uidsOfService(name, namespace);
    return uids.flatMap((uid) => [`node.*.pod.${uid}`, `node.*.pod.${uid}.>`]);
  }

  /** Returns the error for a name that no pod has. */
  unknownPod(name: string, namespace?: string): UnknownNameError {
    const close = closestWord(name, this.#read().#counts.keys());
    const where = namespace === undefined ? '' : ` in namespace ${namespace}`;
    const fix =
      close === undefined || close === name
        ? "troupe trace walk lists them with 'get pods -A'"
        : `did you mean "${close}"?`;
    return new UnknownNameError(`no node has run a pod "${name}"${where} in this trace`, fix);
  }

  #uidsOfPod(name: string, namespace: string | undefined): string[] {
    const pods = this.podsNamed(name, namespace);
    if (pods.length === 0) throw this.unknownPod(name, namespace);
    return pods.map(({ uid }) => uid);
  }

  #uidsOfService(name: string, namespace: string | undefined): string[] {
    const services = new Map<string, Set<string>>();
    for (const record of this.#trace?.records({ kinds: ['message.sent'] }) ?? []) {
      const body = record.what === 'message.sent' ? record.message.body : undefined;
      const slice = (body as { object?: EndpointSlice } | undefined)?.object;
      if (slice?.kind !== 'EndpointSlice' || (namespace ?? slice.metadata.namespace) !== slice.metadata.namespace)
        continue;
      const uids = services.getOrInsertComputed(
        slice.metadata.labels?.['kubernetes.io/service-name'] ?? '',
        () => new Set(),
      );
      for (const { targetRef } of slice.endpoints ?? []) if (targetRef?.uid !== undefined) uids.add(targetRef.uid);
    }
    const found = services.get(name);
    if (found !== undefined && found.size > 0) return [...found];
    const close = found === undefined ? closestWord(name, services.keys()) : undefined;
    throw new UnknownNameError(
      `this trace has no EndpointSlice with pods of a Service "${name}"`,
      close === undefined ? 'name its pods, as pod/NAME' : `did you mean "${close}"?`,
    );
  }

  /** Reads only the blocks in which a pod's worker first occurs, or is first saved. */
  #read(): this {
    if (this.#isRead || this.#trace === undefined) return this;
    this.#isRead = true;
    const { actors, saved, blocks } = this.#trace.index;
    const firsts = new Set(
      [...actors, ...saved].flatMap(([address, [first]]) => (podWorker.test(address) ? [first] : [])),
    );
    for (const record of this.#trace.recordsIn(blocks.filter((_, place) => firsts.has(place)))) this.addFrom(record);
    return this;
  }
}
