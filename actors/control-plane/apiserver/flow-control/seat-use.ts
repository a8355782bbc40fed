/** The seats of an API server that are taken, and the requests that wait for one. */

/** The requests of one priority level. */
export interface LevelUse {
  inUse: number;
  /** The numbers of the waiting requests, by queue. Queues without requests are absent, and the first one is next. */
  readonly queues: Map<number, number[]>;
}

/** The seats of an API server. */
export interface SeatUse {
  /** The key of the last deadline at which waiting requests get the free seats. */
  freeKey?: string;
  /** The number of seats that are taken. */
  inUse: number;
  /** The numbers of the requests that began while every level had a free seat. Their levels are found when needed. */
  readonly unassigned: Set<number>;
  /** By the name of the priority level. */
  readonly levels: Map<string, LevelUse>;
  /** The levels that requests hold a seat of, or wait for, by the number of the request. */
  readonly levelOf: Map<number, string>;
  /** How many seats a request takes, for those that take several. */
  widths?: Map<number, number>;
  /** The queues in which requests wait, by the number of the request. */
  readonly queueOf: Map<number, number>;
}

/** Returns the seats of a server without requests. */
export function makeSeatUse(): SeatUse {
  return { inUse: 0, unassigned: new Set(), levels: new Map(), levelOf: new Map(), queueOf: new Map() };
}
