/**
 * Decides when the whole state of an actor is written into its trace, as a keyframe. From there on the actor can be
 * replayed without its earlier inputs. For an actor that is older than the trace, this is the only way to know its
 * state.
 */

/** Messages between two keyframes of an actor. Their replay takes about half a second. */
const messagesMax = 25_000;
/** Blocks between two keyframes of an actor with few messages. To read them takes about as long. */
const blocksMax = 32;
/** The states of one actor may fill a tenth of the trace. That of a large cluster's API server fills many blocks. */
const shareOfTrace = 10;
/**
 * The states of all actors with few messages may fill a quarter of it. Otherwise those of a large cluster would fill
 * `blocksMax` blocks by themselves, and each round of keyframes would make the next one due.
 */
const commonShareOfTrace = 4;
/** The members of etcd have a quarter and rounds of their own: every look at the API objects replays them. */
const etcdShareOfTrace = 4;
// How many bytes of first keyframes are written per ms, and how many ms of that may be written at once. A host that
// begins to record has thousands of actors; to write all their states at their next message would block it for seconds.
// This rate takes a fifth of a core.
const firstBytesPerMs = 2_000;
const firstBurstMs = 500;

/** Actors that share a part of the trace, and take turns in it. */
interface Round {
  readonly shareOfTrace: number;
  /** The size of the last keyframes of those that live. */
  bytes: number;
}

interface LastKeyframe {
  /** The number of the block with the keyframe, and the messages since. */
  readonly block: number;
  messages: number;
  /** How many blocks there must be before the next keyframe. */
  readonly blocksMin: number;
  /** Its size while its actor lives. */
  bytes: number;
  readonly round: Round | undefined;
}

/** The last keyframe of each actor. */
export class Keyframes {
  readonly #last = new Map<string, LastKeyframe>();
  readonly #blockBytes: number;
  readonly #hasRounds: boolean;
  readonly #commonRound: Round = { shareOfTrace: commonShareOfTrace, bytes: 0 };
  readonly #etcdRound: Round = { shareOfTrace: etcdShareOfTrace, bytes: 0 };
  /** When the first keyframes until now are done at their limited rate: ms since the Unix epoch. */
  #firstsUntilMs = 0;

  /** Creates an empty list. `blockBytes` is the size of a full block. Releases up to 0.5 had no rounds. */
  constructor(blockBytes: number, hasRounds = true) {
    this.#blockBytes = blockBytes;
    this.#hasRounds = hasRounds;
  }

  /** Handles the spawning of an actor. The trace has everything since then, so it needs no first keyframe. */
  begin(address: string, block: number): void {
    if (!this.#last.has(address)) this.#setLast(address, block, 0);
  }

  /** Handles the end of an actor, whose state takes no more room. */
  end(address: string): void {
    const last = this.#last.get(address);
    if (last?.round === undefined) return;
    last.round.bytes -= last.bytes;
    last.bytes = 0;
  }

  /** Counts a message that an actor is about to handle. Returns whether a keyframe is due before it. */
  isDue(address: string, block: number, atMs: number): boolean {
    const last = this.#last.get(address);
    // An actor that has to wait is checked again at its next message.
    if (last === undefined) return this.#firstsUntilMs - atMs < firstBurstMs;
    last.messages++;
    const blocks = block - last.block;
    if (blocks < last.blocksMin) return false;
    return last.messages >= messagesMax || (blocks >= blocksMax && blocks >= this.#blocksOfRound(last.round));
  }

  /** Records that a keyframe was written, and its size in bytes. */
  recordKeyframe(address: string, block: number, atMs: number, bytes: number): void {
    if (!this.#last.has(address)) {
      this.#firstsUntilMs = Math.max(this.#firstsUntilMs, atMs) + bytes / firstBytesPerMs;
    }
    this.#setLast(address, block, bytes);
  }

  #setLast(address: string, block: number, bytes: number): void {
    const round = this.#roundOf(address);
    if (round !== undefined) round.bytes += bytes - (this.#last.get(address)?.bytes ?? 0);
    const blocksMin =
      round === this.#etcdRound ? this.#blocksOfRound(round) : (bytes / this.#blockBytes) * shareOfTrace;
    this.#last.set(address, { block, messages: 0, blocksMin, bytes, round });
  }

  #roundOf(address: string): Round | undefined {
    if (!this.#hasRounds) return undefined;
    return address.includes('.master.etcd.') ? this.#etcdRound : this.#commonRound;
  }

  /** Returns how many blocks a round must last to keep to its share. */
  #blocksOfRound(round: Round | undefined): number {
    return round === undefined ? 0 : (round.bytes / this.#blockBytes) * round.shareOfTrace;
  }
}
