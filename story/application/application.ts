/** What is known about an application: its workloads, the calls between them, and where visitors enter. Plain data. */

import type { FilePosition } from '../../cluster/manifests/problem.ts';
import type { ClientSettings } from '../../protocol/client-settings.ts';
import type { SigtermBehaviour } from '../../protocol/container-program.ts';

/** An application. Each name of a workload or Service is `NAME`, or `NAMESPACE/NAME` if several namespaces have it. */
export interface Application {
  readonly entries: readonly Entry[];
  readonly workloads: readonly AppWorkload[];
  readonly services: readonly AppService[];
  readonly calls: readonly ServiceCall[];
  /** Absent where there are none. */
  readonly wrongAddresses?: readonly WrongAddress[];
  readonly wrongRoutes?: readonly WrongRoute[];
  /** Whether the files have network policies of a kind that is not played, such as Cilium's. They may allow more. */
  readonly hasOtherPolicies?: boolean;
}

/** An Ingress or a route that cannot bring requests to its Service. */
export interface WrongRoute {
  /** `Ingress shop` */
  readonly route: string;
  /** The Service that seems to be meant. */
  readonly to: string;
  /** The mistyped name, or else the port. */
  readonly host?: string;
  readonly port?: number | string;
  /** Whether that name is no typo of the Service's, so that it may be a Service of other files. */
  readonly isGuess?: boolean;
  /** Whether that is the port of the pods, and its ingress controller may accept it. */
  readonly isTargetPort?: boolean;
  /** For a Route of OpenShift: the ports that it could name. */
  readonly endpointPorts?: readonly string[];
  /** What the Gateway API requires: a port number, or a ReferenceGrant. */
  readonly lacks?: 'port' | 'grant';
  readonly listener?: ListenerMismatch;
  readonly position: FilePosition;
}

/** Why no listener of a Gateway accepts a route. */
export interface ListenerMismatch {
  readonly gateway: string;
  readonly field: 'name' | 'port' | 'kind' | 'namespace' | 'hostname';
  readonly wanted: readonly string[];
  readonly offered: readonly string[];
}

/** A load balancer of a cloud whose targets are pods. */
export type PodBalancer = 'aws-alb' | 'aws-nlb' | 'google-alb' | 'azure-gateway';

/** An address that a workload is given, and that nearly names a Service: with a typo, or with another port. */
export interface WrongAddress {
  readonly from: string;
  /** The Service that seems to be meant. */
  readonly to: string;
  readonly address: string;
  /** Where it is set: `env CART_ADDR`. */
  readonly setting: string;
}

/** Where a fact comes from. An earlier source wins over a later one. */
export const factSources = ['team', 'telemetry', 'cluster', 'manifests', 'compose', 'guess'] as const;

/** The origin of a fact. */
export interface Origin {
  readonly source: (typeof factSources)[number];
  /** The place or the rule, for a reader: `env CART_ADDR, manifests/ui.yaml:31`. It never has the value of a Secret. */
  readonly detail: string;
}

/** A Service that visitors reach. */
export interface Entry {
  readonly service: string;
  readonly port: number;
  /** The requests per second at busy times, if known. */
  readonly rate?: number;
  readonly balancer?: PodBalancer;
  readonly origin: Origin;
}

/** A Deployment, StatefulSet, DaemonSet, ReplicaSet, ReplicationController or bare Pod. */
export interface AppWorkload {
  readonly name: string;
  /** Its object in the manifests. */
  readonly object: ManifestName;
  /** The object that has its pod template, if that is another one: the `workloadRef` of an Argo Rollout. */
  readonly templateObject?: ManifestName;
  /** The container that serves its Services and makes its calls. */
  readonly container: string;
  /** The image of that container, without its version. */
  readonly image?: string;
  /** `store` is a database, cache or queue, to which no replica is ever added. */
  readonly role: 'server' | 'store' | 'worker' | 'telemetry' | 'load-generator';
  /** Whether it is a tool of telemetry that is simulated as a server, since clients enter there. */
  readonly isTelemetry?: boolean;
  /** The ScaledObject of KEDA that owns its replicas. */
  readonly scaledObject?: {
    readonly name: string;
    readonly minReplicaCount: number;
    readonly maxReplicaCount?: number;
  };
  /** The variable or argument that names a database in a file of its own. */
  readonly localDatabase?: string;
  /** Whether it runs on a JVM, which starts slowly. */
  readonly isJava?: boolean;
  /** The time from the creation of a pod until its container starts. Absent where that has to be guessed. */
  readonly launchMs?: number;
  /** The time from the start of its container until it listens. Absent where that has to be guessed. */
  readonly startupMs?: number;
  /** A limit for that guess: in a real cluster, the first probe after this time succeeded. */
  readonly startupMsMax?: number;
  /** Absent where it has to be guessed. */
  readonly onSigterm?: SigtermBehaviour;
  /** The time from SIGTERM to its exit, and whether it serves open connections until then. Absent for a guess. */
  readonly shutdown?: { readonly ms: number; readonly keepsConnections: boolean };
  readonly cpuMsPerRequest?: number;
  readonly latencyMs?: number;
  /** Where its role and its start time come from. */
  readonly origin?: Origin;
}

/** An object of the manifests. */
export interface ManifestName {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
}

/** A Service with pods of the application. */
export interface AppService {
  readonly name: string;
  readonly object: ManifestName;
  /** The workloads that it sends requests to. */
  readonly workloads: readonly string[];
  /** Set where it selects only a single pod of each of these StatefulSets: their names. */
  readonly pods?: readonly string[];
  /** For each port whose named target only some of them have: those. */
  readonly workloadsByPort?: Readonly<Record<number, readonly string[]>>;
  /** The workloads that it also selects, but that lack its named target ports. */
  readonly bystanders?: readonly string[];
  /** Set where its selector matches no pod, so that this workload only seems to be meant: by a name, or by its port. */
  readonly meantBy?: 'name' | 'port';
}

/**
 * What a failed call means. `required`: the caller's request fails. `optional`: the caller does without. `unsure`: one
 * of these two. The others are not on a visitor's way.
 */
export const callNeeds = ['required', 'unsure', 'optional', 'background', 'at-start', 'telemetry'] as const;

/** The calls of a workload to a port of a Service. */
export interface ServiceCall {
  /** A workload. */
  readonly from: string;
  /** A Service. */
  readonly to: string;
  readonly port: number;
  /** `tcp` stands for the protocols of databases and queues. */
  readonly protocol: 'http' | 'grpc' | 'tcp';
  readonly need: (typeof callNeeds)[number];
  /** What is known about its timeouts, retries and connections. The rest is guessed. */
  readonly client?: ClientSettings;
  /** The requests per second, if measured. */
  readonly rate?: number;
  /** Whether nobody is known to call the Service, so that an entry is assumed to. */
  readonly isAssumed?: boolean;
  readonly origin: Origin;
}

/** The two ways to play what is not known: with quick starts and clients that retry, or without. */
export const guessNames = ['kind', 'harsh'] as const;
export type Guesses = (typeof guessNames)[number];
