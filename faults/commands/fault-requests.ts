/** The requests to a host about its faults, and its answers: JSON, on the host's own socket and over NATS. */

import type { FaultCommand, FaultSpec, FoundPods } from './fault-command.ts';

/** A request. `fault` is also sent again to keep a fault without an end in force. */
export type FaultRequest =
  | { readonly do: 'fault'; readonly command: Partial<FaultCommand> & Pick<FaultCommand, 'fault'> }
  | { readonly do: 'heal'; readonly ids: readonly string[] }
  | { readonly do: 'heal'; readonly all: true }
  | { readonly do: 'faults' }
  | { readonly do: 'find'; readonly pods: readonly string[] }
  /** With several hosts: creates a counter if the fault needs one, and takes turns from a counter. */
  | { readonly do: 'prepare'; readonly fault: FaultSpec }
  | { readonly do: 'count'; readonly counter: string; readonly count: number };

/** A fault that is in force on a host. */
export interface FaultReport extends FaultCommand {
  readonly words: string;
  /** Messages, processes or machines that the fault has affected on this host. */
  readonly touched: number;
  /** The first few processes or machines of this host that the fault is in force on. */
  readonly met: readonly string[];
  /** ms of the cluster's time until the fault ends; absent where that is not known. */
  readonly leftMs?: number;
  /** ms of real time until the fault ends, unless its commander repeats the command. */
  readonly leaseLeftMs?: number;
}

/** The outcome of a command: it has begun, was done, was known already, was healed before, or had expired. */
export type FaultCommandOutcome = 'begun' | 'done' | 'known' | 'healed' | 'over';

/** The answer of a host to a request. */
export type FaultAnswer = { readonly host: string } & (
  | ({
      readonly did: FaultCommandOutcome;
      readonly id: string;
      readonly words: string;
      readonly touched: number;
    } & AffectedTargets)
  | { readonly did: 'heal'; readonly healed: readonly FaultReport[]; readonly unknown: readonly string[] }
  | { readonly did: 'faults'; readonly faults: readonly FaultReport[]; readonly past: readonly string[] }
  | { readonly did: 'find'; readonly found: FoundPods }
  | { readonly did: 'prepare'; readonly counter?: string }
  | { readonly did: 'count'; readonly first?: number }
  | { readonly did: 'refused'; readonly field: string; readonly what: string; readonly fix: string }
);

/** The targets that a command affected on a host. */
export interface AffectedTargets {
  /** The first few processes or machines. */
  readonly met: readonly string[];
  /** Where no target was found: an existing address close to the one in the command. */
  readonly near?: string;
  /** The names at the ends of a link that no process of this host has. */
  readonly missingEnds?: readonly string[];
  /** What the fault does differently because the cluster has several hosts. */
  readonly caveat?: string;
}
