/** The faults of API clients in pods, which the API servers apply. */

import type { Message } from '../message.ts';
import type { Status } from '../objects.ts';

/** The clients see a resource as it was at a revision; by default, as it is now. */
export interface FrozenResource {
  readonly resource: string;
  readonly revision?: number;
  /** Afterwards they have to list again. */
  readonly isSkipped: boolean;
}

/** One write of the clients gets an error, or else no reply until the fault ends. */
export interface FaultyWrite {
  /** Selects it: `delete statefulsets/web #2`. */
  readonly write: string;
  readonly error?: Status;
  readonly isCarriedOut: boolean;
}

/**
 * A fault: the containers at these addresses see the past, or one of their writes fails. `servers` are the API servers that
 * count the writes together.
 *
 * @internal
 */
export type ClientFaultBegin = Message<
  'client-fault.begin',
  { id: string; clients: readonly string[]; servers: readonly string[]; effect: FrozenResource | FaultyWrite }
>;

/**
 * Tells the other API servers how many of the writes that a fault selects were done.
 *
 * @internal
 */
export type ClientFaultCounted = Message<'client-fault.counted', { id: string; count: number }>;

/**
 * Ends the fault `client-fault.begin`.
 *
 * @internal
 */
export type ClientFaultEnd = Message<'client-fault.end', { id: string }>;
