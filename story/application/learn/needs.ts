/** Decides what calls mean for visitors: which are needed, which are assumed, and where a cycle is cut. */

import type { ServiceCall } from '../application.ts';
import type { Clue } from './clue.ts';
import { type ApplicationIndex, type IndexedService, type IndexedWorkload, isOnlyMonitored } from './parts.ts';
import type { Roles } from './roles.ts';
import { isCommonlyOptional, isFrontEnd, isGateway, isNeededAtStart, isStandby, isWorker } from './vocabulary.ts';

/** Returns the roles that only the calls show: servers that work in the background, and the stores of telemetry. */
export function refineRoles(
  roles: Roles,
  clues: readonly Clue[],
  entries: readonly IndexedService[],
  consumers: ReadonlySet<IndexedWorkload>,
): Roles {
  const incoming = Map.groupBy(
    clues.flatMap(({ from, to }) => to.parts.map((part) => ({ from, part }))),
    ({ part }) => part,
  );
  const visited = new Set(entries.flatMap(({ parts }) => parts));
  const refined: Roles = new Map(roles);
  for (const [part, { role, product }] of roles) {
    const callers = (incoming.get(part) ?? []).map(({ from }) => roles.get(from)?.role);
    if (visited.has(part)) {
      if (role !== 'server' && role !== 'store')
        refined.set(part, { role: 'server', reason: 'clients enter there', isTelemetry: role === 'telemetry' });
    } else if (product?.kind === 'index' && callers.length > 0 && callers.every((one) => one === 'telemetry')) {
      refined.set(part, { role: 'telemetry', reason: 'only telemetry uses it' });
    } else if (role === 'server' && !callers.includes('server') && (consumers.has(part) || isWorker(part.words))) {
      refined.set(part, {
        role: 'worker',
        reason: consumers.has(part) ? 'it consumes messages' : 'its name; no server calls it',
      });
    }
  }
  return refined;
}

/** Returns what a failure of a call means. */
export function needOf({ from, to, need }: Clue, roles: Roles): ServiceCall['need'] {
  const caller = roles.get(from);
  const callee = roles.get(to.parts[0] as IndexedWorkload);
  if (caller?.role === 'telemetry' || callee?.role === 'telemetry' || isOnlyMonitored(to)) return 'telemetry';
  // A setting such as METRICS_DB may name a database of the application.
  if (need === 'telemetry' && callee?.role !== 'store') return need;
  if (need === 'at-start' || callee?.product?.kind === 'registry' || isNeededAtStart(to.words)) return 'at-start';
  if (caller?.role !== 'server' || callee?.role === 'load-generator' || callee?.role === 'worker') return 'background';
  if (need === 'unsure' || need === 'optional') return need;
  // Some publishers wait for the broker, and others keep their messages for later.
  if (callee?.role === 'store') return callee.product?.kind === 'queue' ? 'unsure' : 'required';
  // A back end often has the address of its front end only to write it into links.
  const isLink = isFrontEnd(to.words) && !isGateway(from.words) && !isFrontEnd(from.words);
  return isCommonlyOptional(to.words) || isWorker(to.words) || isLink ? 'unsure' : 'required';
}

/** Returns the protocol that a port of a Service speaks, as far as its manifests show it. */
export function protocolAt(to: IndexedService, port: number, roles: Roles): ServiceCall['protocol'] | undefined {
  const part = to.parts[0] as IndexedWorkload;
  const { role, product } = roles.get(part) ?? {};
  if (role === 'store' || product !== undefined) return 'tcp';
  const { name, appProtocol, targetPort = port } = to.ports.find((one) => one.port === port) ?? {};
  const { ports = [], readinessProbe, livenessProbe } = part.main.container;
  const target = ports.find((one) => one.name === targetPort || one.containerPort === targetPort);
  const number = target?.containerPort ?? targetPort;
  const isProbed = [readinessProbe, livenessProbe].some(
    (probe) => probe?.grpc?.port === number || probe?.exec?.command?.some((word) => word.includes('grpc_health_probe')),
  );
  return isProbed || number === 50_051 || /grpc/.test(`${name} ${appProtocol} ${target?.name}`) ? 'grpc' : undefined;
}

/** The rule of calls that are assumed. */
export const assumedRule = 'nothing is known to call it';

/** Returns calls from an entry to the Services that nothing leads to, so that their failures are not overlooked. */
export function assumedClues(
  parts: ApplicationIndex,
  roles: Roles,
  clues: readonly Clue[],
  entries: readonly IndexedService[],
): Clue[] {
  const roleOf = (part: IndexedWorkload) => roles.get(part)?.role;
  const byCaller = Map.groupBy(clues, ({ from }) => from);
  const reach = (starts: readonly IndexedWorkload[], reached = new Set<IndexedWorkload>()) => {
    const queue = starts.filter((part) => !reached.has(part));
    for (const part of queue) {
      if (reached.has(part) || roleOf(part) === 'telemetry') continue;
      reached.add(part);
      for (const { to } of byCaller.get(part) ?? []) queue.push(...to.parts);
    }
    return reached;
  };
  const sizes = new Map(entries.map((entry) => [entry, reach(entry.parts).size]));
  const sorted = entries.toSorted((a, b) => (sizes.get(b) ?? 0) - (sizes.get(a) ?? 0));
  const [main] = sorted;
  if (main === undefined) return [];
  const reached = reach([
    ...entries.flatMap((entry) => entry.parts),
    ...parts.workloads.filter((part) => roleOf(part) === 'worker'),
  ]);
  const called = new Set(clues.flatMap(({ from, to }) => (roleOf(from) === 'server' ? to.parts : [])));
  // Those that nothing calls come first, and lead to the others.
  const rankOf = (part: IndexedWorkload) => Number(called.has(part)) + (roleOf(part) === 'store' ? 2 : 0);
  return parts.workloads
    .toSorted((a, b) => rankOf(a) - rankOf(b))
    .flatMap((part) => {
      const [to] = part.services;
      if (to === undefined || reached.has(part) || !['server', 'store'].includes(roleOf(part) ?? '')) return [];
      if (isStandby(to.words)) return [];
      reach(to.parts, reached);
      const near = sorted.find(({ service }) => service.metadata.namespace === to.service.metadata.namespace);
      return (near ?? main).parts.map((from): Clue => ({ from, to, source: 'guess', rule: assumedRule }));
    });
}

const isOnWay = ({ need }: ServiceCall) => need === 'required' || need === 'unsure' || need === 'optional';

/** Returns the calls that lead back to a workload that waits for them. Calls nearer to an entry are kept. */
export function callsClosingCycles(
  calls: readonly ServiceCall[],
  starts: readonly string[],
  workloadsOf: (service: string) => readonly string[],
): Set<ServiceCall> {
  // Surer calls are followed first, so that a cycle is more likely cut at an uncertain one.
  const sorted = calls.filter(isOnWay).sort((a, b) => Number(a.need !== 'required') - Number(b.need !== 'required'));
  const byCaller = Map.groupBy(sorted, ({ from }) => from);
  const closing = new Set<ServiceCall>();
  const waiting = new Set<string>();
  const done = new Set<string>();
  const visit = (workload: string) => {
    if (done.has(workload)) return;
    waiting.add(workload);
    for (const call of byCaller.get(workload) ?? []) {
      const callees = workloadsOf(call.to);
      if (callees.some((callee) => waiting.has(callee))) closing.add(call);
      else callees.forEach(visit);
    }
    waiting.delete(workload);
    done.add(workload);
  };
  [...starts, ...byCaller.keys()].forEach(visit);
  return closing;
}
