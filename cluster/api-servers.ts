/** The API servers as their clients reach them: who keeps a connection, to which server, and when it gives up. */

import { pingTimeoutMs, readIdleTimeoutMs } from '../actors/client-go/connection.ts';
import { tcpTimeoutMs } from '../engine/bus/tcp.ts';
import type { ConnectionRules, ServerGroup } from '../engine/core/kept-connection.ts';
import { isKubeletKind } from '../protocol/hollow-nodes.ts';
import { controlPlaneAddress, controlPlaneGroup, nodeOf } from '../protocol/subjects.ts';
import type { ClusterSpec } from './cluster-spec.ts';

/** The settings of a component that concern its connection. */
interface ConnectionSettings {
  readonly 'api-server'?: string;
  readonly 'old-behaviours'?: readonly string[];
}

/** The API servers of a cluster. */
export class ApiServers implements ServerGroup {
  readonly subject: string;
  readonly hasSeveralServers: boolean;
  /** The API server on the machine of a scheduler or controller manager, by the address of that. */
  readonly #localServers = new Map<string, string>();
  readonly #serverOfHost: string | undefined;

  /** `replicas`: the indices of the API servers on this host. */
  constructor({ name, controlPlane }: ClusterSpec, replicas: readonly number[]) {
    this.subject = controlPlaneGroup(name, 'apiserver');
    this.hasSeveralServers = controlPlane.apiserver > 1;
    for (const i of replicas) {
      this.#serverOfHost ??= controlPlaneAddress(name, 'apiserver', i);
      for (const component of ['scheduler', 'controller-manager'])
        this.#localServers.set(controlPlaneAddress(name, component, i), controlPlaneAddress(name, 'apiserver', i));
    }
  }

  rulesOf({ address, kind, input }: Parameters<ServerGroup['rulesOf']>[0]): ConnectionRules | undefined {
    // Each run of kubectl opens a new connection.
    if (kind === 'user') return undefined;
    const settings = (input as { config?: ConnectionSettings } | undefined)?.config;
    const hasHealthCheck = !(isKubeletKind(kind) && settings?.['old-behaviours']?.includes('kubernetes#48638'));
    return {
      server: settings?.['api-server'] === 'local' ? this.#localServers.get(address) : undefined,
      nearServer: nodeOf(address) === undefined ? undefined : this.#serverOfHost,
      pingAfterMs: readIdleTimeoutMs,
      closeAfterMs: hasHealthCheck ? readIdleTimeoutMs + pingTimeoutMs : tcpTimeoutMs,
    };
  }
}
