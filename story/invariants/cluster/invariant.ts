/** The interfaces of an invariant and of what it can use during a run. */

import type { EndedActor, SpawnedActor } from '../../../engine/core/recorder.ts';
import type { ClientEvent } from '../../../protocol/client-events.ts';
import type { Evidence } from '../../../protocol/evidence.ts';
import type { Message } from '../../../protocol/message.ts';
import type { ClientRuns } from '../clients/client-runs.ts';
import type { CommittedLog } from './committed-log.ts';
import type { FaultFreePeriods } from './fault-free-periods.ts';
import type { ForbiddenWrites } from './forbidden-writes.ts';
import type { LeaderLeases } from './leader-leases.ts';
import type { ObjectWrite, StoredObjects } from './stored-objects.ts';
import type { Violation } from './violation.ts';

/** What all invariants can read during a run. */
export interface InvariantContext {
  readonly objects: StoredObjects;
  readonly log: CommittedLog;
  readonly leaderLeases: LeaderLeases;
  readonly faultFreePeriods: FaultFreePeriods;
  readonly forbiddenWrites: ForbiddenWrites;
  readonly clients: ClientRuns;
  /** Returns ms since the Unix epoch, independent of the machines' clocks. */
  now(): number;
  /** Returns ms since the start. */
  elapsed(): number;
  /** Returns the state of a living actor. It is read-only. */
  stateOf(address: string): unknown;
  /** Returns an object, which a checkpoint then includes. All that an invariant remembers must be in such objects. */
  keep<State extends object>(state: State): State;
}

/** Receives the results of an invariant. */
export interface ViolationReporter {
  /** Counts a test of the invariant. One that was never tested has proved nothing. */
  checked(): void;
  /** Reports a violation, with the actors and what they did. The times of `calls` count back from now. */
  violated(what: string, calls?: Violation['calls']): void;
}

/**
 * The callbacks of one invariant. All are optional.
 *
 * Starts and ends of actors and messages are reported as they happen. Writes are reported after time has passed, in the
 * order of their revisions.
 */
export interface InvariantHooks {
  /** Called for a write that a majority of etcd has. `objects` includes it already. */
  wrote?(write: ObjectWrite): void;
  spawned?(birth: SpawnedActor): void;
  ended?(death: EndedActor): void;
  /** Called for each line in the log of an actor. */
  logged?(address: string, message: string, fields: Readonly<Record<string, unknown>> | undefined): void;
  /** Called for the evidence that actors report. */
  reported?(address: string, evidence: Evidence): void;
  /** Called for each event of the clients of an adapter. `clients` includes it already. */
  clientEvent?(address: string, event: ClientEvent): void;
  /** Handlers for delivered messages, by message type. */
  readonly delivered?: Readonly<Record<string, (message: Message, receiver: string) => void>>;
  /** Called after time has passed, at least every 100 ms in which an actor has run, and after the writes until then. */
  passed?(): void;
  /** Returns what a cluster whose faults have healed has yet to reach. The run goes on for that, as for liveness. */
  missing?(): string | undefined;
}

/** A rule that holds in every run, whatever faults there are. */
export interface Invariant {
  /** The rule as text, as reports show it. */
  readonly name: string;
  /** What is checked of it, for docs/reference/invariants.md. */
  readonly checks: string;
  watch(sight: InvariantContext, ruling: ViolationReporter): InvariantHooks;
}
