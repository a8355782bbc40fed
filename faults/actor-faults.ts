/** Faults of single actors that last: a message to the actor begins each fault, and another ends it. */

import type { Engine } from '../engine/engine.ts';
import type { Message } from '../protocol/message.ts';
import { repeatedFaultSender } from '../protocol/subjects.ts';

type MessageContent<M extends Message> = readonly [type: M['type'], body: M['body']];

/** A fault of one kind of actor, with the messages that begin and end it. */
export interface ActorFault {
  /** The kind of actor that can have this fault. */
  readonly kind: string;
  readonly begin: MessageContent<Message>;
  readonly end: MessageContent<Message>;
  /** Several such faults add up, and one end message ends all. */
  readonly isCumulative?: true;
  /** Of other faults only one is in force: the most severe, and of equal ones the latest. */
  readonly severity?: number;
  /** Each actor that starts at the address gets it, until it ends. Otherwise a restart ends it. */
  readonly outlastsRestarts?: true;
}

/** Returns the type and the body of a message, which the compiler checks. */
export function messageContent<M extends Message>(...content: MessageContent<M>): MessageContent<Message> {
  return content;
}

/** Injects a message now, and again after each start of an actor at the address, until one has got it. */
export function injectWhenAlive<M extends Message>(
  engine: Engine,
  address: string,
  type: M['type'],
  body: M['body'],
): void {
  const repeat = () => engine.inject<M>(address, type, body, { from: repeatedFaultSender });
  const stopSending = afterEachStart(engine, address, repeat);
  const stopWatching = engine.record({
    delivered(message) {
      if (message.body !== body) return;
      stopSending();
      stopWatching();
    },
  });
  engine.inject<M>(address, type, body);
}

/** Acts right after each start of an actor, before it gets any other message. Returns a function that ends this. */
function afterEachStart(engine: Engine, address: string, act: () => void): () => void {
  return engine.record({
    spawned(actor) {
      if (actor.address !== address) return;
      // What a hook does is recorded as an input, so a rerun does it at the same moment.
      const unhook = engine.beforeEachEvent(() => {
        unhook();
        act();
        return true;
      });
    },
  });
}

/** A fault and the incarnation of the actor that has it, which is 0 if the fault outlasts restarts. */
interface FaultRecord {
  readonly ailment: ActorFault;
  readonly incarnation: number;
}

/** The active faults of all actors. When one ends, the others of its kind stay in force. */
export class ActorFaults {
  private readonly engine: Engine;
  /** By address and end message. */
  private readonly records = new Map<string, FaultRecord[]>();

  constructor(engine: Engine) {
    this.engine = engine;
  }

  /**
   * Begins a fault of an actor. Returns a function that ends it. Where no actor is alive at the address, only a fault that
   * outlasts restarts does anything.
   */
  begin(address: string, ailment: ActorFault): () => void {
    const incarnationNow = () => (ailment.outlastsRestarts ? 0 : this.engine.summarizeActor(address)?.incarnation);
    const incarnation = incarnationNow();
    if (incarnation === undefined) return () => {};
    const key = `${JSON.stringify(ailment.end)} ${address}`;
    const record = { ailment, incarnation };
    const others = () =>
      (this.records.get(key) ?? []).filter((other) => other !== record && other.incarnation === incarnation);
    this.records.set(key, [...others(), record]);
    if (worstOf([...others(), record]).includes(record)) this.#send(address, ailment.begin);
    const repeat = () => {
      const all = this.records.get(key) ?? [];
      if ((ailment.isCumulative ? all : worstOf(all)).includes(record))
        this.engine.inject(address, ...ailment.begin, { from: repeatedFaultSender });
    };
    const stopRepeating = ailment.outlastsRestarts && afterEachStart(this.engine, address, repeat);
    return () => {
      stopRepeating?.();
      if (incarnationNow() !== incarnation) return;
      const remaining = others();
      if (remaining.length === 0) this.records.delete(key);
      else this.records.set(key, remaining);
      if (remaining.length === 0 || ailment.isCumulative) this.#send(address, ailment.end);
      for (const other of ailment.isCumulative ? remaining : worstOf(remaining))
        this.#send(address, other.ailment.begin);
    };
  }

  #send(address: string, [type, body]: MessageContent<Message>): void {
    this.engine.inject(address, type, body);
  }
}

/** Returns the one of some faults that is in force; none of none. */
function worstOf(records: readonly FaultRecord[]): FaultRecord[] {
  return records.toSorted((a, b) => (a.ailment.severity ?? 0) - (b.ailment.severity ?? 0)).slice(-1);
}
