/** What the statechart of a server is told, and what it remembers. */

import type { Admissions } from '../admissions.ts';
import type { Sighting, Successor } from '../sightings.ts';
import type { StoreCheck, StoreLag, StoreRecord, StoreReport } from '../store-recovery.ts';

/** What the tasks of a server have found or done, and what its host tells it. */
export type ServerEvent =
  | { readonly type: 'admissions.changed'; readonly admissions: Admissions }
  | {
      readonly type: 'peers.met';
      /** The latest that any server has. */
      readonly admissions: Admissions;
      readonly stores: readonly StoreReport[];
      readonly record: StoreRecord;
    }
  | { readonly type: 'servers.sighted'; readonly at: SightedPlace; readonly sightings: readonly Sighting[] }
  | { readonly type: 'store.checked'; readonly check: StoreCheck; readonly record: StoreRecord }
  | { readonly type: 'links.checked'; readonly cutFrom: string | undefined }
  | { readonly type: 'health.checked' | 'disk.probed'; readonly problem: string | undefined }
  | { readonly type: 'forming.delayed'; readonly reason: string; readonly atMs: number }
  | { readonly type: 'task.failed'; readonly error: unknown }
  | { readonly type: 'task.done' | 'generation.begun' | 'server.restarted' | 'disk.filled' | 'disk.freed' }
  | { readonly type: 'machine.revoked' | 'cluster.kept' };

/** At the addresses of its peers, or at those of the cluster from which its own was restored. */
export type SightedPlace = 'peers' | 'predecessor';

/** What a server has before it starts. */
export interface ServerInput {
  readonly host: string;
  readonly isFirst: boolean;
  /** Its folder, for people. */
  readonly folder: string;
  readonly admissions: Admissions;
  readonly successor: Successor | undefined;
}

/** How a server starts. */
export interface LaunchPlan {
  readonly admissions: Admissions;
  /** Present if it needs an empty store of a later generation. */
  readonly generation?: number;
  /** Present if its store cannot be trusted, with the reason. */
  readonly distrust?: string;
}

/** The problem of a server's process, and what has been tried against it. */
export interface Repairs {
  readonly problem?: string | undefined;
  /** How many checks in a row have found it. */
  readonly failures: number;
  readonly restarts: number;
  /** How many checks pass before the next restart. */
  readonly checksToSkip: number;
  /** The last thing that was said of it. */
  readonly warning?: string | undefined;
}

/** What a server remembers beside its state. */
export interface ServerContext extends ServerInput {
  readonly launch: LaunchPlan;
  readonly hasLaunched: boolean;
  readonly error?: unknown;
  /** The stores of the peers that have answered; undefined until they have been asked. */
  readonly peers?: readonly StoreReport[] | undefined;
  /** The generation that its store must have. */
  readonly generation: number;
  readonly electingSinceMs: number;
  readonly lag: StoreLag;
  readonly repairs: Repairs;
  readonly cutFrom?: string | undefined;
  /** Since when the three servers have failed to form a cluster, and what was said of it. */
  readonly delay?: { readonly sinceMs: number; readonly warning?: string };
  /** The warnings about other servers that still hold. */
  readonly notices: Readonly<Record<SightedPlace, readonly string[]>>;
}
