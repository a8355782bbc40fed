/** Decides which records of the pod network a segment leaves out, and logs what takes their place. */

import { firstOpenSecond, type TrafficState } from '../../actors/outside/traffic/state.ts';
import { type Envelope, SYSTEM } from '../../engine/core/envelope.ts';
import type { Engine } from '../../engine/engine.ts';
import type { Message } from '../../protocol/message.ts';
import type { TrafficInput } from '../../protocol/messages/traffic.ts';
import { type LeftOutFields, leftOutLine, resultsLine } from '../left-out.ts';

/** A segment repeats the results of this many ms before it. */
const overlapMs = 120_000;

interface Generator {
  readonly state: TrafficState;
  /** By second: how many requests the trace has for it. */
  readonly logged: Map<number, number>;
  /** The first second whose results could still change when they were logged last. */
  openAt: number;
}

/** The actors of one segment that have sent or received a packet. */
export class PacketFilter {
  readonly #engine: Pick<Engine, 'summarizeActor' | 'inputOf' | 'selfOf'>;
  readonly #log: (address: string, line: string, fields: LeftOutFields) => void;
  readonly #leftOut = new Set<string>();
  readonly #generators = new Map<string, Generator>();

  constructor(
    engine: Pick<Engine, 'summarizeActor' | 'inputOf' | 'selfOf'>,
    log: (address: string, line: string, fields: LeftOutFields) => void,
  ) {
    this.#engine = engine;
    this.#log = log;
  }

  /** Returns whether to leave out a message that an actor sends or receives. */
  omitsMessage(address: string, message: Message): boolean {
    const { type, role } = message as Envelope;
    // What the host tells such an actor, such as that its work on a request is done, is as frequent as its packets.
    if (type !== 'packet.forward' && type !== 'packet.ack' && type !== 'connection.release')
      return role === SYSTEM && this.#leftOut.has(address);
    if (!this.#leftOut.has(address)) this.#add(address);
    return true;
  }

  omitsTimers(address: string): boolean {
    return this.#leftOut.has(address);
  }

  handleEnd(address: string): void {
    if (!this.#leftOut.delete(address)) return;
    this.#logResults(address);
    this.#generators.delete(address);
  }

  /** Logs the new results of all traffic generators. */
  logResults(): void {
    for (const address of this.#generators.keys()) this.#logResults(address);
  }

  #add(address: string): void {
    this.#leftOut.add(address);
    const isGenerator = this.#engine.summarizeActor(address)?.kind === 'traffic';
    this.#log(address, leftOutLine, isGenerator ? { input: this.#engine.inputOf(address) as TrafficInput } : {});
    if (!isGenerator) return;
    const state = this.#engine.selfOf(address).state as TrafficState;
    const openAt = firstOpenSecond(state, state.measurements.seconds.at(-1)?.at ?? 0) - overlapMs;
    this.#generators.set(address, { state, logged: new Map(), openAt });
  }

  #logResults(address: string): void {
    const generator = this.#generators.get(address);
    if (generator === undefined) return;
    const { state, logged } = generator;
    const all = state.measurements.seconds;
    const open = all.slice(all.findLastIndex(({ at }) => at < generator.openAt) + 1);
    generator.openAt = firstOpenSecond(state, all.at(-1)?.at ?? 0);
    const changed = open.filter(({ at, ok, failed }) => logged.get(at) !== ok + failed);
    for (const { at, ok, failed } of changed) logged.set(at, ok + failed);
    const seconds = changed.map(({ at, ok, failed, failures }) => ({ at, ok, failed, failures: { ...failures } }));
    if (seconds.length > 0) this.#log(address, resultsLine, { seconds });
  }
}
