/** The client of the cluster as one outside client has it: with the faults of this client alone. */

import { isDeepStrictEqual } from 'node:util';
import { type ApiError, type ErrorSubject, statusOf } from '../../faults/api-errors.ts';
import {
  type ClientFaults,
  type FrozenKind,
  isAbout,
  mayBeStale,
  type OutsideClient,
  streamingListRefusal,
} from '../../faults/client-faults.ts';
import { type ClientWrite, hasChanged, writeOf } from '../../faults/client-write.ts';
import { objectKey } from '../../protocol/kubernetes/meta.ts';
import { failure } from '../../protocol/kubernetes/status.ts';
import type { Message } from '../../protocol/message.ts';
import type {
  KubernetesList,
  ObjectGet,
  ObjectList,
  ObjectWatch,
  Requester,
  RequestSucceeded,
} from '../../protocol/messages/api.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import type { HttpRequest } from '../../protocol/rest/http.ts';
import type { ClusterClient, IncomingStream } from './cluster-client.ts';

/** What requests about objects need of the cluster's client. */
export type ObjectClient = Pick<ClusterClient, 'now' | 'request' | 'openStream'>;

/** Makes the client for one request. */
export function faultyClient(
  cluster: ObjectClient,
  faults: ClientFaults,
  { user }: Requester,
  { headers, signal }: HttpRequest,
): ObjectClient {
  const client = { user: user?.name ?? '', userAgent: headers['user-agent'] ?? '' };
  return {
    now: () => cluster.now(),
    request: async (to, type, body, options) => {
      faults.onRequest?.(client, (body as ObjectGet['body']).resource);
      const before = faults.revision();
      const asked = type === 'object.list' ? await listAsShown(faults, client, body as ObjectList['body']) : body;
      const frozen = faults.frozenKind(client, (body as ObjectGet['body']).resource);
      const write = writeOf(type, body as object);
      if (write !== undefined) frozen?.observe('write', isAbout(write));
      const refusal =
        write && (await faults.refusalOf(client, write, () => wouldChange(cluster, to, type, body as object, write)));
      if (refusal !== undefined) return refused(refusal, write);
      const reply = await cluster.request<Message>(to, type, asked, options);
      if (write === undefined) {
        if (frozen !== undefined) observeRead(frozen, type, body as ObjectList['body'], reply, asked !== body);
        return reply;
      }
      faults.onReply?.(client, write, body as object, reply);
      if (!hasChanged(write, reply, before)) return reply;
      const { held, error, onGone } = await faults.noteWrite(client, write);
      if (held !== undefined) await Promise.race([held, whenGone(signal).then(onGone)]);
      return error === undefined ? reply : refused(error, write);
    },
    openStream: (to, type, body) => {
      const { sendInitialEvents } = body as ObjectWatch['body'];
      if (type === 'object.watch' && sendInitialEvents === true && faults.hasToList(client)) return refusedWatch();
      const stream = cluster.openStream<Message>(to, type, body);
      return type === 'object.watch' ? new ShownWatch(stream, faults, client, body as ObjectWatch['body']) : stream;
    },
  };
}

/** Tells a fault what its client has read of a frozen kind. */
function observeRead(
  { observe }: FrozenKind,
  type: string,
  body: ObjectList['body'],
  reply: Message,
  isOld: boolean,
): void {
  if (type !== 'object.get' && type !== 'object.list') return;
  // All pages of a list show the same moment.
  if (!isOld && !body.continue) {
    observe('present', isAbout(body));
    return;
  }
  if (reply.type !== 'request.succeeded') return;
  const { items } = (reply as RequestSucceeded).body.object as unknown as KubernetesList;
  const keys = new Set(items.map(objectKey));
  observe('old', (key) => keys.has(key));
}

/** Asks the API server by a dry run whether a write would change something. */
async function wouldChange(
  cluster: ObjectClient,
  to: string,
  type: string,
  body: object,
  write: ClientWrite,
): Promise<boolean> {
  const { options, ...target } = body as { readonly options?: object };
  const isDeletion = type.startsWith('object.delete');
  const dryRun = isDeletion ? { ...target, options: { ...options, dryRun: true } } : { ...body, dryRun: true };
  const result = await cluster.request<Message>(to, type, dryRun);
  if (result.type !== 'request.succeeded') return false;
  if (type === 'object.create') return true;
  if (type === 'object.delete-collection') return hasChanged(write, result, 0);
  const present = await cluster.request<Message>(to, 'object.get', presentOf(target));
  if (present.type !== 'request.succeeded') return false;
  const { object } = (present as RequestSucceeded).body;
  if (isDeletion) return object.metadata.deletionTimestamp === undefined;
  return !isDeepStrictEqual(object, (result as RequestSucceeded).body.object);
}

/** Returns the request for the object that a write is about. */
function presentOf(write: object): object {
  const { resource, version, namespace, name, subresource, user, impersonated } = write as Partial<ObjectGet['body']>;
  const fields = { resource, version, namespace, name, subresource, user, impersonated };
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
}

function refused(error: ApiError, subject: ErrorSubject | undefined): Message {
  return { type: 'request.refused', body: { status: statusOf(error, undefined, subject) } } as unknown as Message;
}

/** Returns a watch that is refused, as kube-apiserver refuses a streaming list without the feature `WatchList`. */
function refusedWatch(): IncomingStream {
  const refusal = {
    type: 'object.changed',
    body: { type: 'ERROR', object: streamingListRefusal },
  } as unknown as Message;
  return {
    endReason: undefined,
    close: () => {},
    next: async () => [refusal],
    async *[Symbol.asyncIterator]() {
      yield refusal;
    },
  };
}

/** Returns the request for a list with what its client may see: of a frozen kind the objects of that revision. */
async function listAsShown(faults: ClientFaults, client: OutsideClient, body: ObjectList['body']): Promise<object> {
  const { resource, resourceVersion } = body;
  faults.onRead?.(client, resource, mayBeStale(body));
  const frozen = mayBeStale(body) ? faults.frozenKind(client, resource) : undefined;
  if (frozen === undefined) return body;
  if (Number(resourceVersion) <= frozen.revision)
    return { ...body, resourceVersion: String(frozen.revision), resourceVersionMatch: 'Exact' };
  await frozen.ended;
  return body;
}

function whenGone(signal: AbortSignal | undefined): Promise<void> {
  return new Promise((resolve) => {
    if (signal?.aborted === true) resolve();
    else signal?.addEventListener('abort', () => resolve(), { once: true });
  });
}

/** A watch that shows its client nothing later than the revision at which the kind is frozen. */
class ShownWatch implements IncomingStream {
  readonly #stream: IncomingStream;
  readonly #faults: ClientFaults;
  readonly #client: OutsideClient;
  readonly #resource: string;
  /** Changes up to this revision belong to the beginning of the watch. */
  readonly #begun: number;
  /** Whether it begins at a revision that a fault has skipped. */
  readonly #isExpired: boolean;
  #hidden: readonly Message[] = [];
  #isOver = false;
  readonly #closed: Promise<void>;
  #noteClosed = () => {};

  constructor(stream: IncomingStream, faults: ClientFaults, client: OutsideClient, body: ObjectWatch['body']) {
    this.#stream = stream;
    this.#faults = faults;
    this.#client = client;
    this.#resource = body.resource;
    const from = Number(body.resourceVersion ?? 0);
    this.#begun = from > 0 ? from : faults.revision();
    this.#isExpired = from > 0 && from < faults.skippedBefore(client, body.resource);
    // Such a watch begins with all present objects.
    if (from === 0) faults.frozenKind(client, body.resource)?.observe('present', isAbout(body));
    this.#closed = new Promise((resolve) => {
      this.#noteClosed = resolve;
    });
    faults.onRead?.(client, body.resource, false);
  }

  get endReason(): string | undefined {
    return this.#stream.endReason;
  }

  close(): void {
    this.#isOver = true;
    this.#noteClosed();
    this.#stream.close();
  }

  async next(): Promise<readonly Message[]> {
    const messages = await this.#nextShown();
    this.#faults.onEvents?.(this.#client, this.#resource, messages);
    return messages;
  }

  async #nextShown(): Promise<readonly Message[]> {
    while (!this.#isOver) {
      if (this.#isExpired) return this.#expire();
      const messages = this.#hidden.length > 0 ? this.#hidden : await this.#stream.next();
      this.#hidden = [];
      const frozen = this.#faults.frozenKind(this.#client, this.#resource);
      if (frozen === undefined) return messages;
      const until = Math.max(frozen.revision, this.#begun);
      const hidden = messages.findIndex((message) => revisionOf(message) > until);
      if (hidden < 0) return messages;
      this.#hidden = messages.slice(hidden);
      const keys = new Set(this.#hidden.map(eventKey));
      frozen.observe('withheld', (key) => keys.has(key));
      if (hidden > 0) return messages.slice(0, hidden);
      await Promise.race([frozen.ended, this.#closed]);
      if (frozen.isSkipped && !this.#isOver) return this.#expire();
    }
    return [];
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Message> {
    try {
      for (let messages = await this.next(); messages.length > 0; messages = await this.next()) yield* messages;
    } finally {
      this.close();
    }
  }

  /** Ends the watch as one from a compacted revision ends. */
  #expire(): readonly Message[] {
    this.close();
    const object = failure.expired('too old resource version: the fault "freeze" has skipped it');
    return [{ type: 'object.changed', body: { type: 'ERROR', object } } as unknown as Message];
  }
}

/** Returns the key of the object in an event; undefined for another message. */
function eventKey({ body }: Message): string | undefined {
  const { object } = (body ?? {}) as { readonly object?: KubernetesObject };
  return object?.metadata?.name === undefined ? undefined : objectKey(object);
}

/** Returns the revision of the object in an event; 0 for another message. */
function revisionOf({ type, body }: Message): number {
  if (type !== 'object.changed') return 0;
  return Number((body as { object?: KubernetesObject }).object?.metadata?.resourceVersion ?? 0);
}
