/** The program of a container that is an ingress controller or a mesh proxy. */

import { istioRoleOf } from '../../../protocol/istio.ts';
import { countEndpoints, type KnownEndpoints } from '../../network/known-endpoints.ts';
import { defineBuiltIn } from '../built-in-program.ts';
import { variablesOf } from '../pod-access.ts';
import { respondAsDescribed } from '../workload/described-response.ts';
import { syncEndpoints, useEndpoints } from './endpoint-lag.ts';
import { gatewayResources } from './gateway-api.ts';
import { handleChanges, handleListed, handleRead, readRoutes } from './ingress-controller.ts';
import { configMaps, type IngressState, isSynced, makeIngressState, resources } from './ingress-state.ts';
import { startAgent, withProxyConfig } from './istio/agent.ts';
import { istioWatches } from './istio/config.ts';
import { redirectConnections } from './istio/sidecar.ts';
import { controllerOf, hasProxyMark, type KnownController } from './known-controllers.ts';
import { abandonRequests, passBack, passOn } from './pass-on.ts';
import { configMapOf, withFlags } from './proxy-flags.ts';
import type { PassedRequest, ProxyNote, ProxyProcess, ProxyTimer, Tunnel } from './proxy-process.ts';
import { beginShutdown, drain } from './shutdown.ts';
import { checkTunnel, closeTunnel, passBytes } from './tunnels.ts';

/** The program behind `workload.ingressController` and `workload.meshProxy`. */
export const proxy = defineBuiltIn<IngressState, ProxyNote>({
  name: 'proxy',
  runsIn: isProxy,
  initialState: (process) => {
    const variables = variablesOf(process);
    const known = withFlags(controllerOf(process.workload, process.input.config) as KnownController, variables);
    return makeIngressState(withProxyConfig(known, process), configMapOf(known, variables));
  },
  onLaunch(process) {
    if (istioRoleOf(process.input.config) === 'istio-iptables') redirectConnections(process);
  },
  onStart(process) {
    startAgent(process);
    readRoutes(process);
  },
  onTimer: (process, note) => handleTimer(process, note as ProxyTimer | Tunnel),
  onData: (process, socket, text, note) => passBytes(process, socket, text, note as Tunnel),
  onClose: (process, _socket, _error, note) => closeTunnel(process, note as Tunnel),
  onClientGone: abandonRequests,
  onSignal: beginShutdown,
  onHang(process) {
    process.state.isHung = true;
    // Its tries are dropped.
    for (const hosts of process.state.hosts?.values() ?? []) for (const host of hosts.values()) host.active = 0;
  },
  onResume(process) {
    process.state.isHung = false;
  },
  onApiReply: handleRead,
  onObjects: handleChanges,
  onListed: handleListed,
  onRequest(process, request) {
    if (!passOn(process, request)) respondAsDescribed(process, request);
  },
  onResponse: (process, result, note) => passBack(process, note as PassedRequest, result),
  onExit(process) {
    process.stopWatching([
      ...Object.values(resources),
      ...Object.values(gatewayResources),
      ...(process.state?.followed ?? []),
      configMaps,
      ...istioWatches,
    ]);
    process.state = undefined;
  },
});

/** Returns the endpoints by which a container routes, given the states of its programs; undefined if it is no proxy. */
export function readEndpoints(programs: Readonly<Record<string, unknown>> | undefined): KnownEndpoints | undefined {
  const ingress = programs?.[proxy.name] as IngressState | undefined;
  if (ingress === undefined) return undefined;
  return isSynced(ingress) ? countEndpoints(ingress.services.objects.keys(), ingress.slices) : 'unsynced';
}

function handleTimer(process: ProxyProcess, note: ProxyTimer | Tunnel): void {
  if (note === 'read') readRoutes(process);
  else if (note === 'sync') syncEndpoints(process);
  else if (note === 'drain') drain(process);
  else if (note === 'exit') process.exit(0);
  else if ('sockets' in note) checkTunnel(process, note);
  else useEndpoints(process, note.endpoints);
}

/** Returns whether a container routes requests, and does not only have the image of a proxy that could. */
function isProxy({ workload, input }: ProxyProcess): boolean {
  const known = controllerOf(workload, input.config);
  if (known === undefined) return false;
  if (known.istio === 'sidecar') return true;
  const { command = [], args = [], env } = input.config;
  const isSet = input.config.workload?.ingressController !== undefined;
  return isSet || hasProxyMark(known, [...command, ...args, ...Object.keys(env)]);
}
