/**
 * The faults of single outside clients. All clients of a gateway have one address in the cluster, so the gateway asks
 * here what each of their requests meets.
 */

import type { Engine } from '../engine/engine.ts';
import { unchangedProgramOf } from '../protocol/container-program.ts';
import {
  type ClientWrite,
  isResource,
  mayBeStale,
  type WriteSelector,
} from '../protocol/kubernetes/client-requests.ts';
import { failure } from '../protocol/kubernetes/status.ts';
import type { Message } from '../protocol/message.ts';
import type { ObjectGet } from '../protocol/messages/api.ts';
import type { ContainerInput } from '../protocol/messages/container.ts';
import { accountFolder } from '../protocol/messages/tokens.ts';
import { StarPattern } from '../protocol/star-pattern.ts';
import type { ApiError } from './api-errors.ts';
import { FaultError } from './fault-error.ts';

export { mayBeStale };

/** Who sends a request. */
export interface OutsideClient {
  /** The user's name: of a certificate its common name. */
  readonly user: string;
  readonly userAgent: string;
}

/**
 * Called with what a client learns and does about a frozen kind. `old`: it has listed objects of the past. `withheld`: it does
 * not get a change. `present`: it has read what is there now. `write`: it asks for a write, whatever comes of that.
 *
 * `includes` says whether this is about an object, by its `namespace/name`.
 */
export type FrozenKindObserver = (
  event: 'old' | 'withheld' | 'present' | 'write',
  includes: (key: string) => boolean,
) => void;

/** What a client sees of one kind while it is frozen. */
export interface FrozenKind {
  /** The client sees nothing later than this. */
  readonly revision: number;
  /** Resolves when the fault ends. */
  readonly ended: Promise<void>;
  /** Afterwards the client has to list again. */
  readonly isSkipped: boolean;
  readonly observe: FrozenKindObserver;
}

/** Selects a write whose answer is withheld. */
export interface WithheldWrite extends WriteSelector {
  readonly client: string;
  /** Called when the write was done. */
  readonly onDone: () => void;
  /** Called when the client is gone while its answer is withheld. */
  readonly onGone?: () => void;
  /** Counts the writes of several gateways together. */
  readonly counter?: { take(count: number): Promise<number | undefined> } | undefined;
}

/** Selects a write that is answered with an error. */
export interface FailedWrite extends WithheldWrite {
  /** Undefined where nothing happens to the write: if it is not carried out first, `onDone` is called right before it. */
  readonly error: ApiError | undefined;
  /** Whether it is carried out all the same. */
  readonly isCarriedOut: boolean;
}

/** What happens to the answer of a write that was carried out. */
export interface AnswerFault {
  /** Lasts as long as the answer is withheld. */
  readonly held?: Promise<void>;
  /** Is called when the client is gone before that. */
  readonly onGone?: (() => void) | undefined;
  /** Stands in place of the answer. */
  readonly error?: ApiError;
}

/** A client and a kind, by the names in a fault. */
interface ClientKind {
  readonly client: string;
  readonly resource: string;
}

/** Returns whether a name means this client: its user, or the program in its user agent; `*` stands for any text. */
export function isClient(name: string, { user, userAgent }: OutsideClient): boolean {
  const names = new StarPattern(name);
  return names.test(user) || names.test(userAgent.split('/')[0] ?? '');
}

/** How kube-apiserver refuses a streaming list without the feature `WatchList`. */
export const streamingListRefusal = {
  ...failure.badRequest('sendInitialEvents is forbidden for watch unless the WatchList feature gate is enabled'),
  code: 422,
  reason: 'Invalid',
};

/** Returns whether a request is about an object; without a name it is about all of its namespace, or of all namespaces. */
export function isAbout({ namespace = '', name = '' }: Partial<ObjectGet['body']>): (key: string) => boolean {
  const place = namespace === '' ? '' : `${namespace}/`;
  return name === '' ? (key) => key.startsWith(place) : (key) => key === `${place}${name}`;
}

/** The faults in force of the clients of one gateway. */
export class ClientFaults {
  /** Called with each request of a client about a kind of objects. */
  onRequest: ((client: OutsideClient, resource: string) => void) | undefined;
  /** Called with the reply to each write of a client, also to one that is refused. `body` is that of its message. */
  onReply: ((client: OutsideClient, write: ClientWrite, body: object, reply: Message) => void) | undefined;
  /** Called with each write that a client has done, except those that changed nothing. */
  onWrite: ((client: OutsideClient, write: ClientWrite) => void) | undefined;
  /** Called with each list and watch of a client. Only what may come from a cache can be stale. */
  onRead: ((client: OutsideClient, resource: string, mayBeStale: boolean) => void) | undefined;
  /** Called with what a watch brings to a client. */
  onEvents: ((client: OutsideClient, resource: string, messages: readonly Message[]) => void) | undefined;
  /**
   * A client that gets no streaming lists, as from an API server without the feature `WatchList`. It lists objects instead,
   * and only what a cache lists can be stale.
   */
  listingClient: string | undefined;
  /** Returns the newest revision of the cluster. */
  readonly revision: () => number;
  readonly #frozen = new Map<FrozenKind, ClientKind>();
  readonly #withheld = new Map<WithheldWrite, { readonly ended: Promise<void>; seen: number }>();
  readonly #failed = new Map<FailedWrite, { seen: number }>();
  /** Kinds whose past a client can no longer watch, as if etcd had compacted it. */
  #skipped: readonly (ClientKind & { readonly before: number })[] = [];

  constructor(revision: () => number) {
    this.revision = revision;
  }

  /** Refuses a name that means a program in a pod. Its requests pass no gateway. @throws FaultError */
  checkIsOutside(client: string, engine: Engine): void {
    for (const address of engine.actors()) {
      if (engine.summarizeActor(address)?.kind !== 'container') continue;
      const { config, workload, pod, namespace } = (engine.inspectActor(address) as { input: ContainerInput }).input;
      const user = config.files?.[`${accountFolder}/token`]?.split('\0')[0] ?? '';
      const userAgent = (config.command ?? workload.entrypoint)?.[0]?.split('/').at(-1) ?? '';
      if (unchangedProgramOf(workload) === undefined || !isClient(client, { user, userAgent })) continue;
      throw new FaultError(
        'fault.client',
        `"${client}" matches the program in the pod ${pod}, but such names select only clients outside the cluster`,
        `name the pod: ${namespace}/pod/${pod}`,
      );
    }
  }

  /** Shows a client a kind as it is now, or as it was at a revision. Returns a function that ends it. */
  freeze(client: string, resource: string, options: Partial<Omit<FrozenKind, 'ended'>> = {}): () => void {
    const { revision = this.revision(), isSkipped = false, observe = () => {} } = options;
    const { ended, end } = makeEnd();
    const kind = { revision, ended, isSkipped, observe };
    this.#frozen.set(kind, { client, resource });
    return () => {
      if (!this.#frozen.delete(kind)) return;
      if (isSkipped) this.#skipped = [...this.#skipped, { client, resource, before: this.revision() }];
      end();
    };
  }

  /** Withholds the answer of a write. Returns a function that ends it. */
  withhold(fault: WithheldWrite): () => void {
    const { ended, end } = makeEnd();
    this.#withheld.set(fault, { ended, seen: 0 });
    return () => {
      this.#withheld.delete(fault);
      end();
    };
  }

  /** Answers a write with an error. Returns a function that ends it. */
  failWrite(fault: FailedWrite): () => void {
    this.#failed.set(fault, { seen: 0 });
    return () => void this.#failed.delete(fault);
  }

  /** Returns whether a client gets no streaming lists. */
  hasToList(client: OutsideClient): boolean {
    return this.listingClient !== undefined && isClient(this.listingClient, client);
  }

  /** Returns what a client sees of a frozen kind; undefined where it sees all. */
  frozenKind(client: OutsideClient, resource: string): FrozenKind | undefined {
    for (const [kind, of] of this.#frozen) if (isOf(of, client, resource)) return kind;
    return undefined;
  }

  /** Returns the revision before which a client cannot watch a kind; 0 where it can watch from any. */
  skippedBefore(client: OutsideClient, resource: string): number {
    const past = this.#skipped.filter((one) => isOf(one, client, resource));
    return Math.max(0, ...past.map(({ before }) => before));
  }

  /**
   * Returns the error with which a write is refused; undefined where it is carried out.
   *
   * `wouldChange` is asked only about a write that may be the selected one. Those that change nothing do not count.
   */
  async refusalOf(
    client: OutsideClient,
    write: ClientWrite,
    wouldChange: () => Promise<boolean>,
  ): Promise<ApiError | undefined> {
    for (const [fault, count] of this.#failed) {
      const isNext = () => (fault.counter ? count.seen < fault.nth : count.seen + 1 === fault.nth);
      if (fault.isCarriedOut || !isNext() || !isClient(fault.client, client) || !fault.matches(write)) continue;
      // Meanwhile another request may have been the selected one.
      if (!(await wouldChange()) || !isNext() || !(await isNth(fault, count))) continue;
      fault.onDone();
      if (fault.error !== undefined) return fault.error;
    }
    return undefined;
  }

  /** Notes a write that has changed something, and returns what happens to its answer. */
  async noteWrite(client: OutsideClient, write: ClientWrite): Promise<AnswerFault> {
    this.onWrite?.(client, write);
    const isSelected = (fault: WithheldWrite, count: { seen: number }) =>
      isClient(fault.client, client) && fault.matches(write) && isNth(fault, count);
    let answer: AnswerFault = {};
    for (const [fault, withheld] of this.#withheld) {
      if (!(await isSelected(fault, withheld))) continue;
      answer = { ...answer, held: withheld.ended, onGone: fault.onGone };
      fault.onDone();
    }
    for (const [fault, count] of this.#failed) {
      // With a shared counter, a write that can be refused had its turn before it was sent.
      if ((fault.counter && !fault.isCarriedOut) || !(await isSelected(fault, count))) continue;
      if (fault.error !== undefined) answer = { ...answer, error: fault.error };
      fault.onDone();
    }
    return answer;
  }
}

/** Counts a write. Returns whether it is the selected one. */
function isNth({ counter, nth }: WithheldWrite, count: { seen: number }): boolean | Promise<boolean> {
  if (counter === undefined || count.seen >= nth) return ++count.seen === nth;
  return counter.take(1).then((first = Number.POSITIVE_INFINITY) => {
    count.seen = Math.max(count.seen, first + 1);
    return first + 1 === nth;
  });
}

function isOf(of: ClientKind, client: OutsideClient, resource: string): boolean {
  return isClient(of.client, client) && isResource(of.resource, resource);
}

/** Makes a promise for the end of a fault, and the function that ends it. */
function makeEnd(): { readonly ended: Promise<void>; readonly end: () => void } {
  let end = () => {};
  const ended = new Promise<void>((resolve) => {
    end = resolve;
  });
  return { ended, end };
}
