/**
 * Clients are subjects too: many bugs of their libraries are in reconnecting. For each client and server, the server dies
 * at each step of a handshake, forgets a connection in silence, and stays away for longer than each of the client's timers.
 */

import { formatMs } from '../../../story/value-formats.ts';
import type { Activity } from '../coverage/activity.ts';
import type { ApiServer, Handshake } from '../coverage/handshakes.ts';
import type { UserProcess } from '../coverage/user-process.ts';
import { reaches } from './aim.ts';
import type { KnownPlace } from './moment-corpus.ts';
import type { DrawnAction, ScheduleCandidate } from './schedule.ts';
import { drawNamedFault, type FaultTargets, outlast } from './workload-faults.ts';

export interface ConnectionPoint extends KnownPlace {
  readonly client: UserProcess;
  readonly server: UserProcess | ApiServer;
  readonly fault: 'kill' | 'silent loss' | 'outage';
  readonly atMs: number;
  /** How many connections its client has opened just before. The points of the first come first. */
  readonly place: number;
  /** For an outage: the timer that it outlasts. */
  readonly timerMs?: number;
  isTried: boolean;
}

/** A connection at a time of a run. */
type Connection = Omit<ConnectionPoint, 'fault' | 'timerMs' | 'isTried'>;

/** A connection is established this long after its handshake, in ms. */
const settledMs = 3000;
/** The classic faults outlast shorter timers, and no fault a longer one. */
const timerRangeMs = { least: 10_000, most: 300_000 };
/** The most times at which faults begin before a handshake. */
const depthMax = 1;
/** The most connections that a client opens together, such as one for commands and one for subscriptions. */
const togetherMax = 3;
/** How long a server that is about to vanish takes data without answering, in ms. */
const stallMs = 2000;
/** A fault begins 1 µs after its point, so it comes before a packet that arrives this much later. */
const beforeMs = 0.002;

export class ConnectionSweep {
  readonly #points = new Map<string, ConnectionPoint>();
  /** By the workloads of client and server: an established connection, and the timers that its outages outlast. */
  readonly #links = new Map<string, { readonly connection: Connection; readonly timersMs: number[] }>();

  /** How many points are known, and how many of them no run has had. */
  get counts(): { all: number; untried: number } {
    const all = [...this.#points.values()];
    return { all: all.length, untried: all.filter(({ isTried }) => !isTried).length };
  }

  /** Learns from a run that has passed: the first handshakes between two workloads, the first after a fault, and timers. */
  add({ schedule, seed }: ScheduleCandidate, { handshakes = [], processes }: Activity): void {
    for (const handshake of handshakes) {
      const { client, server, stepsMs } = handshake;
      const [firstMs = 0] = stepsMs;
      const before = schedule.filter(({ atMs }) => atMs < firstMs);
      const depth = new Set(before.map(({ atMs }) => atMs)).size;
      if (server === undefined || depth > depthMax || (depth === 0 && schedule.length > 0)) continue;
      const link = `${client.workload} ${server.workload}`;
      const place = placeOf(handshake, handshakes);
      const at = (atMs: number): Connection => ({ client, server, atMs, place, before, seed, processes });
      const mayVanish = !('target' in server) || server.node !== client.node;
      if (depth === 0) {
        const connection = at(Math.ceil(firstMs) + settledMs);
        if (!this.#links.has(link)) this.#links.set(link, { connection, timersMs: [] });
        if (mayVanish) this.#add(`${link} established`, connection, 'silent loss');
      }
      if (!('target' in server) || place >= togetherMax) continue;
      // After the handshake come the requests, at the program's own pace.
      for (const [step, atMs] of stepsMs.entries())
        if (atMs < firstMs + settledMs) this.#add(`${link} ${depth} ${place} ${step}`, at(atMs), 'kill');
      if (mayVanish) this.#add(`${link} ${depth}`, at(firstMs - beforeMs), 'silent loss');
    }
    this.#addOutages(processes);
  }

  /** Returns the first point that no run has had and whose fault is allowed, with the actions of that fault. */
  draw(
    targetsAt: (point: ConnectionPoint) => FaultTargets,
  ): { point: ConnectionPoint; acts: DrawnAction[] } | undefined {
    for (const [key, point] of [...this.#points].sort(([, a], [, b]) => a.place - b.place)) {
      if (point.isTried) continue;
      const { server } = point;
      const targets = targetsAt(point);
      const acts = 'target' in server ? actionsOf(targets, point, server) : apiActionsOf(targets, point, server);
      point.isTried = true;
      if (acts !== undefined) return { point, acts };
      this.#points.delete(key);
    }
    return undefined;
  }

  #add(name: string, connection: Connection, fault: ConnectionPoint['fault'], timerMs?: number): void {
    const key = `${fault} ${name}`;
    if (!this.#points.has(key))
      this.#points.set(key, { ...connection, fault, ...(timerMs && { timerMs }), isTried: false });
  }

  /**
   * Many timers are only set during an outage, and a back-off has ever new lengths. So one outage stands for the timers
   * down to half its length. The longest is for the limits that no timer shows, such as a number of attempts.
   */
  #addOutages(processes: readonly UserProcess[]): void {
    for (const [link, { connection, timersMs: outlasted }] of this.#links) {
      const clients = processes.filter(({ workload }) => workload === connection.client.workload);
      const seen = clients.flatMap(({ timersMs = [] }) => timersMs).filter((ms) => ms <= timerRangeMs.most);
      const added: number[] = [];
      for (const ms of [timerRangeMs.most, ...seen.sort((a, b) => b - a)])
        if (ms > timerRangeMs.least && ![...outlasted, ...added].some((one) => ms <= one && one < 2 * ms))
          added.unshift(ms);
      outlasted.push(...added);
      for (const ms of added) this.#add(`${link} ${ms}`, connection, 'outage', ms);
    }
  }
}

/** Returns how many connections to the same workload its client has opened just before. */
function placeOf({ client, server, stepsMs: [firstMs = 0] }: Handshake, all: readonly Handshake[]): number {
  const isJustBefore = ({ stepsMs: [atMs = 0] }: Handshake) => atMs < firstMs && firstMs < atMs + 1000;
  return all.filter((one) => one.client === client && one.server?.workload === server?.workload && isJustBefore(one))
    .length;
}

function actionsOf(targets: FaultTargets, { client, fault, timerMs = 0 }: ConnectionPoint, server: UserProcess) {
  if (fault === 'kill') return drawNamedFault(targets, 'crash', server);
  if (fault === 'outage') {
    // Another replica would end the outage.
    const members = targets.processes.filter(({ workload }) => workload === server.workload);
    const lasting = { ...targets, members, lengthMs: outlast(timerMs) };
    return drawNamedFault(lasting, 'partition', client) ?? drawNamedFault(lasting, 'isolate', server);
  }
  // A machine that has booted again knows nothing of its connections, and tells nobody. Since its kernel has
  // acknowledged the last requests, they are not sent again either.
  const reboot = drawNamedFault(targets, 'reboot', server);
  const stall = drawNamedFault({ ...targets, lengthMs: stallMs + 1 }, 'pause', server);
  return reboot && stall ? [...stall, ...reboot.map((act) => ({ ...act, afterMs: stallMs }))] : reboot;
}

function apiActionsOf(
  { aim }: FaultTargets,
  point: ConnectionPoint,
  { replica }: ApiServer,
): DrawnAction[] | undefined {
  const { client, fault, timerMs = 0 } = point;
  if (!aim.kinds.has('api') || aim.reachOf(client) < reaches.disturbed) return undefined;
  const component = 'kube-apiserver';
  if (fault === 'silent loss') return [{ crash: { component, replica, silent: true }, for: '100ms' }];
  return [{ cut: { between: [client.target, { component, replica: 'all' }] }, for: formatMs(outlast(timerMs)) }];
}
