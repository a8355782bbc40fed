/** What a host is told to run, and how. */

import type { NodeGroup } from '../../cluster/cluster-spec.ts';
import type { Manifest } from '../../cluster/manifests/manifests.ts';
import type { InitialCluster } from '../../deploy/hosts/cluster-document.ts';
import type { parseRoles } from '../../deploy/hosts/role-claims.ts';
import type { ServerAddress } from '../../deploy/join/join-token.ts';
import type { JoinedMachine } from '../../deploy/join/machine-keys.ts';
import type { NatsOptions } from '../../engine/nats/credentials.ts';
import type { AddonModule } from '../../runtimes/modules/addon-module.ts';
import type { RecordingOptions } from '../../trace/run-recorder.ts';
import type { FlightLimits } from '../live/flight-folders.ts';
import type { GatewayFiles } from '../live/gateway-options.ts';
import type { ListenOptions } from '../live/listen-address.ts';
import type { MetricsAddress } from '../live/metrics-address.ts';
import type { LogArgs } from '../shared/command-log.ts';
import type { NatsToServe } from './serve-nats-option.ts';

/** The parsed options of a host. */
export interface HostOptions extends GatewayFiles, ListenOptions {
  readonly metrics?: MetricsAddress | undefined;
  readonly nats: NatsOptions | NatsToServe;
  /** Whether that may be a server which anybody on the network can use. */
  readonly allowsOpenNats?: boolean | undefined;
  /** The role with which a token has admitted it to a served NATS. */
  readonly admittedAs?: 'nodes' | 'control' | 'addon';
  /** The `HOST:PORT` under which this machine keeps its keys for that server. */
  readonly joinedServer?: string;
  /** What the command's own host has joined as, if it is a control host. It may then run a NATS server. */
  readonly machine?: JoinedMachine | undefined;
  /** The address for that server. With it, the host runs one even without a member of etcd. */
  readonly serveNats?: ServerAddress | undefined;
  readonly cluster: string;
  readonly host: string;
  /** Neither the user nor a token has named the host. */
  readonly isNameDefault?: boolean;
  /** The cluster to create if it does not exist yet. */
  readonly newCluster?: InitialCluster | undefined;
  readonly roles: ReturnType<typeof parseRoles>;
  /** The modules that the options name. */
  readonly modules: readonly AddonModule[];
  readonly nodes: readonly NodeGroup[];
  /** The nodes of a host that is new to the cluster, in place of `nodes`. */
  readonly firstNodes?: readonly NodeGroup[] | undefined;
  /** The user gave no number of nodes. */
  readonly isNodeCountDefault?: boolean;
  /** The seed that the user gave. */
  readonly seed?: string | undefined;
  readonly reachableHosts?: readonly string[];
  readonly takeOver: readonly string[];
  /** Releases the roles and nodes of the host at the end, so that other hosts can have them. */
  readonly releasesAtEnd: boolean;
  readonly port: number;
  readonly dataDir?: string | undefined;
  /** Whether to start with what is left when data are missing. */
  readonly acceptsLoss?: boolean;
  readonly kubeconfig?: string | undefined;
  readonly flight?: FlightLimits | undefined;
  readonly record?: RecordingOptions | undefined;
  readonly manifests: readonly Manifest[];
  /** Whether to wait until the nodes of this host are Ready. */
  readonly waitsForNodes: boolean;
  /** `--hosts`: how many hosts share the nodes, this one included. */
  readonly hostCount?: number | undefined;
  /** Of each of the further hosts: the one that starts it. */
  readonly parent?: string;
  /** With a token: returns the keys of a further host. */
  readonly admitChild?: (name: string) => Promise<JoinedMachine>;
  /** Further hosts write to the same log. */
  readonly logging?: (LogArgs & { readonly secrets?: readonly string[] }) | undefined;
  /** The data folder is removed at the end. */
  readonly isDataTemporary?: boolean;
}
