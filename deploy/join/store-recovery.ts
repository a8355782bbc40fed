/**
 * When the store of three NATS servers is given up. A server whose store cannot be trusted gets an empty one, which the
 * other two fill. If two have lost theirs, or no leader is ever elected, all three start again with empty stores, as a
 * new generation: the hosts' folders have all that a cluster needs. Servers of different generations refuse each other's
 * routes. All functions are pure.
 */

/** What one look at the store has found, through one's own server. */
export interface StoreCheck {
  readonly atMs: number;
  /** Whether the server has a route to another one, so that the two are a majority. */
  readonly hasMajority: boolean;
  /** Whether every stream has a leader, and enough replicas to take a write. */
  readonly works: boolean;
  /** Whether the replicas on this server are among those. */
  readonly isCurrent: boolean;
}

/** How the replicas of one server keep up with a store that works. */
export interface StoreLag {
  /** Since when it has worked without them. */
  readonly behindSinceMs?: number;
  /** Whether that has lasted so long that they will not catch up. */
  readonly isLeftOut?: boolean;
}

/** What a server keeps on disk about its store. */
export interface StoreRecord {
  readonly generation: number;
  /** Set while the store may have writes that are not synced. After a power cut, NATS takes its remains for current. */
  readonly isUnsynced?: true;
  /** Set from when the store has been emptied until a peer has filled it. */
  readonly isEmptied?: true;
}

/** What a server tells the others about its store. */
export interface StoreReport extends Omit<StoreRecord, 'isUnsynced'> {
  /** It is `stuck` when a majority has run for too long without making it work. */
  readonly state: 'works' | 'waits' | 'stuck';
}

/** Three elections of NATS fit into this many ms. */
export const stuckAfterMs = 30_000;
/** The buckets are small, so a sound replica catches up well within this many ms. */
export const leftOutAfterMs = 20_000;

/** Returns the lag after another check. A restart of the server must not look like a repair. */
export function lagAfter(before: StoreLag, { atMs, works, isCurrent }: StoreCheck): StoreLag {
  const { behindSinceMs = atMs, isLeftOut = false } = before;
  if (isCurrent) return {};
  return works ? { behindSinceMs, isLeftOut: isLeftOut || atMs - behindSinceMs >= leftOutAfterMs } : { isLeftOut };
}

/**
 * Returns the generation that a server's store must have, given the reports of the peers that answer. It follows a later
 * one. It begins the next one if a peer has lost its store too, or if a peer is stuck too and the store works for none.
 */
export function generationFor(own: StoreReport, peers: readonly StoreReport[]): number {
  const latest = Math.max(...[own, ...peers].map(({ generation }) => generation));
  if (latest > own.generation) return latest;
  const equals = peers.filter(({ generation }) => generation === latest);
  const states = equals.map(({ state }) => state);
  const isStuck = own.state === 'stuck' && states.includes('stuck') && !states.includes('works');
  // Two empty stores would elect a leader that knows nothing of the third's.
  const isLost = own.isEmptied && equals.some(({ isEmptied }) => isEmptied);
  return isStuck || isLost ? latest + 1 : latest;
}

/** Returns whether a store that was emptied has been filled: it is current, beside a peer's that was not emptied. */
export function isRefilled({ generation }: StoreRecord, check: StoreCheck, peers: readonly StoreReport[]): boolean {
  return check.isCurrent && peers.some((one) => one.generation === generation && !one.isEmptied);
}

/** Returns the name of the NATS cluster in a generation. */
export function clusterNameOf(generation: number): string {
  return generation === 0 ? 'troupe' : `troupe-${generation}`;
}
