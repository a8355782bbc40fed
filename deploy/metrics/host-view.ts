/** What the metrics of a host are read from. */

import type { RunStatistics } from '../../engine/core/engine-core.ts';
import type { Engine } from '../../engine/engine.ts';
import type { NatsTransportStatistics } from '../../engine/nats/transport-options.ts';
import type { Histogram } from './metric-family.ts';

/** A running cluster, or the part of it on one host. */
export interface HostView {
  readonly cluster: string;
  readonly host: string;
  readonly version: string;
  readonly engine: Pick<Engine, 'actorCount' | 'actors' | 'lagMs' | 'failures' | 'selfOf' | 'summarizeActor'> & {
    readonly statistics: Readonly<RunStatistics>;
  };
  /** Returns the folders that cannot be written now, such as on a full disk. */
  readonly unwritableFolders: () => readonly string[];
  /** Returns the number of nodes of the whole cluster by state; undefined where no API server tells it. */
  readonly nodesByState?: (() => ReadonlyMap<string, number> | undefined) | undefined;
  /** Absent for a cluster on one machine. */
  readonly network?: HostNetwork | undefined;
}

/** How a host is joined to the other hosts. */
export interface HostNetwork {
  /** The hosts that have joined and not left, this one included. */
  readonly hosts: () => number;
  readonly lease: { isCertainlyValid(): boolean; readonly ageMs: number };
  readonly pace: { readonly realSpeed: number; readonly slowdown: { readonly limitedBy: string } | undefined };
  readonly nats: { readonly isConnected: boolean };
  readonly transport: { readonly statistics: NatsTransportStatistics };
  /** The round trips to the NATS server, in seconds. */
  readonly roundTrips: Histogram;
  /** The offsets of the other hosts' clocks from this one's. */
  readonly clocks: ReadonlyMap<string, { readonly offsetMs: number }>;
}
