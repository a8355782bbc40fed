/** The process of a proxy: what it waits for, and with whose rights it reads the API. */

import { systemMasters } from '../../../protocol/kubernetes/authorization/users.ts';
import type { UserInfo } from '../../../protocol/messages/api.ts';
import type { ObjectDelta } from '../../../protocol/messages/informer.ts';
import type { SocketAddress } from '../../../protocol/messages/network.ts';
import type { BuiltInProcess, ServedRequest } from '../built-in-program.ts';
import { userOf } from '../pod-access.ts';
import type { Socket } from '../program.ts';
import { configMaps, type IngressState } from './ingress-state.ts';
import type { RoutePolicy } from './route-policy.ts';
import type { ProxyRoute, RouteBackend } from './routes.ts';

/** A request that is passed on, during one of its tries. */
export interface PassedRequest {
  readonly asked: ServedRequest;
  readonly route: ProxyRoute;
  readonly backend: RouteBackend;
  readonly policy: RoutePolicy;
  /** When its first try began, on the monotonic clock. */
  readonly sinceMs: number;
  /** The number of this try, from 1, and the pod that it goes to. */
  readonly tries: number;
  readonly endpoint: SocketAddress;
  /** The addresses of the earlier tries. */
  readonly tried?: readonly string[];
}

/** Two connections that are joined. Times are on the monotonic clock. */
export interface Tunnel {
  /** Empty once it is closed. */
  readonly sockets: Socket[];
  /** It is closed after so long without bytes, and at `endsAtMs`. */
  readonly idleMs: number;
  readonly endsAtMs: number;
  usedMs: number;
}

/** The write of a status: the resource and key of the object, and the version that it replaces. */
export interface StatusUpdate {
  readonly updated: string;
  readonly key: string;
  readonly version: string;
}

/** What a timer is for: to read the API, to sync endpoints or to use them, to close the ports, or to exit. */
export type ProxyTimer = 'read' | 'sync' | { readonly endpoints: readonly ObjectDelta[] } | 'drain' | 'exit';
/** `read` is also the request that asks whether the proxy may read. */
export type ProxyNote =
  | ProxyTimer
  | 'read-node'
  | { readonly polled: string }
  | { readonly followed: string }
  | StatusUpdate
  | PassedRequest
  | Tunnel;
export type ProxyProcess = BuiltInProcess<IngressState, ProxyNote>;

/** Returns where a proxy reads a resource, and with whose rights. A mesh proxy reads only its own namespace. */
export function selectionOf(
  process: ProxyProcess,
  resource: string,
): { resource: string; namespace?: string; fieldSelector?: string; user?: UserInfo } {
  if (resource === configMaps) {
    const [namespace = '', name] = process.state.configMap?.split('/') ?? [];
    return { resource, namespace, fieldSelector: `metadata.name=${name}`, ...readerOf(process) };
  }
  return { resource, ...(process.state.known.isMesh && { namespace: process.namespace }), ...readerOf(process) };
}

/** Returns the user with whose rights a controller uses the API: its pod's, or those of its control plane. */
export function readerOf(process: ProxyProcess): { user?: UserInfo } {
  if (process.state.known.proxyMark === undefined) return userOf(process);
  return { user: { name: 'ingress-control-plane', groups: [systemMasters] } };
}
