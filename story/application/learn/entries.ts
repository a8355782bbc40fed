/** Finds where visitors enter an application. */

import { type Clue, type FactOrigin, seenIn } from './clue.ts';
import type { Measurements } from './other-clues.ts';
import { type ApplicationIndex, hasTcp, type IndexedService, type IndexedWorkload, isOnlyMonitored } from './parts.ts';
import type { Roles } from './roles.ts';
import type { RouteBackend } from './routes.ts';
import { isFrontEnd, isGateway, isStandby, isWorker } from './vocabulary.ts';

/** A sign that visitors reach a Service. */
export interface EntryClue extends FactOrigin {
  readonly to: IndexedService;
  readonly port?: number | string | undefined;
}

/** Returns lists of possible entries, the most reliable first. The first list that is not empty counts. */
export function entryCandidates(
  parts: ApplicationIndex,
  roles: Roles,
  clues: readonly Clue[],
  routes: readonly RouteBackend[],
  { visits }: Pick<Measurements, 'visits'>,
): EntryClue[][] {
  const roleOf = (part: IndexedWorkload | undefined) => part && roles.get(part)?.role;
  const isServer = (to: IndexedService) => roleOf(to.parts[0]) === 'server' && hasTcp(to) && !isOnlyMonitored(to);
  const routed = routes.map(({ to, port, manifest, title }) => ({ to, port, ...seenIn(manifest, title) }));
  const ofType = (type: string) =>
    parts.services
      .filter(({ service }) => service.spec.type === type)
      // An ingress controller only leads to the Services that its routes name.
      .filter(({ parts: [part] }) => routed.length === 0 || !isRouter(part))
      .map((to) => ({ to, ...seenIn(to.manifest, `type ${type}`, 'spec.type') }));
  const guess = (found: readonly IndexedService[], rule: string) =>
    found.map((to): EntryClue => ({ to, source: 'guess', rule }));
  const byLoad = clues.filter(({ from }) => roleOf(from) === 'load-generator').map(({ to }) => to);
  const called = new Set(clues.flatMap(({ from, to }) => (roleOf(from) === 'server' ? to.parts : [])));
  const callers = new Set(clues.flatMap(({ from, to }) => (roleOf(to.parts[0]) === 'telemetry' ? [] : from)));
  const tops = parts.workloads.filter((part) => !called.has(part) && !isWorker(part.words));
  const servicesOf = (some: readonly IndexedWorkload[]) => some.flatMap(({ services }) => services.slice(0, 1));
  const visited = visits.filter(({ call }) => /^user$|ingress|gateway|traefik/.test(call.from.name));
  const isTop = ({ parts: [part] }: IndexedService) => !called.has(part as IndexedWorkload);
  const lists: EntryClue[][] = [
    [...routed, ...ofType('LoadBalancer')],
    ofType('NodePort'),
    visited
      .map(({ to, call }): EntryClue => ({ to, source: 'telemetry', rule: call.format }))
      .filter(({ to }) => isTop(to)),
    guess(byLoad.filter(isTop), 'a load generator calls it'),
    ...[isGateway, isFrontEnd].map((isFront) =>
      guess(servicesOf(tops.filter(({ words }) => isFront(words))), 'its name; nothing calls it'),
    ),
    guess(servicesOf(tops.filter((part) => callers.has(part))), 'it calls others; nothing calls it'),
    guess(servicesOf(tops), 'a server that nothing calls'),
    guess(servicesOf(parts.workloads.filter(({ words }) => isFrontEnd(words))), 'its name'),
  ];
  const toServers = lists.map((list) => list.filter(({ to }) => isServer(to)));
  const stores = parts.mainServices.filter(({ parts: [part] }) => roleOf(part) === 'store');
  const isAll = parts.workloads.every((part) => roleOf(part) !== 'worker');
  return [
    ...toServers.map((list) => list.filter((clue) => !isAside(clue))),
    ...toServers,
    guess(isAll ? stores : [], 'a store without a client in the files'),
  ];
}

/** Returns whether a way in is for error pages, maintenance or metrics. It counts only where there is no other. */
function isAside({ to, port }: EntryClue): boolean {
  const { name = '' } = to.ports.find((one) => port !== undefined && [one.port, one.name].includes(port)) ?? {};
  return isStandby(to.words) || /metrics|prometheus/.test(name);
}

/** Returns whether a workload is an ingress controller, or the gateway of a mesh. */
function isRouter(part: IndexedWorkload | undefined): boolean {
  return part?.main.program.ingressController !== undefined || /\/proxyv2\b/.test(part?.main.container.image ?? '');
}
