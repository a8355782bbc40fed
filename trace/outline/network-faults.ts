/**
 * Works out from the hosts' notes what has failed: a machine, a NATS server, a link or a host. Each step takes the lost
 * connections that it explains, from the most certain cause to the least, so that one mishap is one fault.
 */

import { joinNames } from '../../protocol/text/lists.ts';
import type { ConnectedNote } from '../hosts/host-notes.ts';
import type { LostConnection, NetworkLog, NotedPeriod } from './network-log.ts';
import { contactRestored, faultOfHost, type HostAbsence, type HostFault } from './outage.ts';

/** How far apart the hosts' times for one mishap can be, in ms. */
const togetherMs = 2_000;
/** The records of a dead host can end this long before it does. */
const unrecordedMs = 6_000;
/** A shorter silence is taken for load. */
const silenceMinMs = 1_500;
/** A host whose network works has found another server by then. */
const failoverMaxMs = 4_000;
/** For so long after a fault, hosts change servers for it, and routes may still be missing. */
const aftermathMs = { moves: 40_000, routes: 10_000 };

const machineWords: Partial<Record<HostAbsence['how'], string>> = {
  died: 'went down',
  silent: 'went down or lost its network',
  stalled: 'stood still',
  unreachable: 'stood still or lost its network',
};

type Period = Pick<HostAbsence, 'fromMs' | 'toMs'>;
type GrowingFault = HostFault & { absences: HostAbsence[] };

/** What else the trace says of its hosts. */
export interface HostFacts {
  /** Those in which hosts died, were stopped or stalled. */
  readonly absences: readonly HostAbsence[];
  /** Returns whether a host has replicas. Only these exchange reports with all others. */
  isControl(host: string): boolean;
  isRecorded(host: string, atMs: number): boolean;
}

/** Returns all faults that the hosts' notes and their own absences show. */
export function findFaults(log: NetworkLog, facts: HostFacts): HostFault[] {
  return new Diagnosis(log, facts).run();
}

class Diagnosis {
  readonly #log: NetworkLog;
  readonly #facts: HostFacts;
  readonly #faults: GrowingFault[] = [];
  /** The lost connections that nothing explains yet, the earliest first. */
  #open: LostConnection[];

  constructor(log: NetworkLog, facts: HostFacts) {
    this.#log = log;
    this.#facts = facts;
    // A server drops a host that stalls.
    const isOwnFault = ({ host, fromMs }: LostConnection) =>
      facts.absences.some((one) => one.host === host && one.how === 'stalled' && includes(one, fromMs, togetherMs));
    this.#open = log.losses.filter((loss) => !isOwnFault(loss)).sort((a, b) => a.fromMs - b.fromMs);
  }

  run(): HostFault[] {
    this.#findAbsentHosts();
    this.#findIsolatedMachines();
    this.#findNotedCuts();
    this.#findLostServers();
    this.#findCutRoutes();
    this.#findFences();
    for (const loss of this.#open) this.#lastFaultAt(loss.fromMs, aftermathMs.moves)?.absences.push(absenceOf(loss));
    return [...this.#faults, ...this.#log.unwritable.map((period) => faultOfHost(absenceOf(period, 'unwritable')))];
  }

  /** A host takes the server with it that it runs, and a machine all that runs on it. */
  #findAbsentHosts(): void {
    const left = new Set(this.#facts.absences);
    for (const absence of left) {
      const { host, how, fromMs } = absence;
      const neighbours = this.#neighboursOf(host, fromMs);
      const together = [...left].filter(
        (one) => neighbours.includes(one.host) && one.how === how && Math.abs(one.fromMs - fromMs) < togetherMs,
      );
      const isAll = together.length === neighbours.length && neighbours.length < this.#log.hosts.length;
      const servers = isAll ? this.#serversOf(neighbours, fromMs) : [this.#log.connectionOf(host, fromMs)?.ownServer];
      // A server that has only stood still takes its hosts back at once.
      const outlasts = ({ toMs }: LostConnection) => how === 'stalled' && !includes(absence, toMs, 2 * failoverMaxMs);
      const losses = this.#take(
        (loss) =>
          servers.includes(loss.lost.server) &&
          !outlasts(loss) &&
          loss.how !== 'moved' &&
          includes({ fromMs, toMs: fromMs + unrecordedMs }, loss.fromMs, togetherMs),
      );
      const others = losses.map((loss) => absenceOf(loss));
      const fault = faultOfHost(absence);
      // A machine that runs closes the connections of a process that has ended.
      if (isAll && machineWords[how] !== undefined && losses.some((loss) => loss.how === 'silent')) {
        for (const one of together) left.delete(one);
        const what = `machine ${this.#machineOf(host, fromMs)} ${machineWords[how]}, with ${nameHosts(neighbours)} and a NATS server`;
        this.#faults.push({ ...fault, what, of: 'machine', absences: [...together, ...others] });
      } else {
        const what = losses.length > 0 ? `${fault.what}, along with its NATS server` : fault.what;
        this.#faults.push({ ...fault, what, absences: [absence, ...others] });
      }
    }
  }

  /** A host that still reaches the server on its own machine, but nobody on two or more others, has no network. */
  #findIsolatedMachines(): void {
    for (const { host, fromMs } of this.#log.silences) {
      const atMs = fromMs + silenceMinMs;
      if (!this.#log.connectionOf(host, atMs)?.isLocal || !this.#isWell(host, atMs)) continue;
      const neighbours = this.#neighboursOf(host, atMs);
      const servers = this.#serversOf(neighbours, atMs);
      const isPeer = (other: string) => !neighbours.includes(other) && [host, other].some(this.#facts.isControl);
      const peers = this.#log.hosts.filter((other) => isPeer(other) && this.#isWell(other, atMs, servers));
      const silences = peers.flatMap((other) => this.#silenceOf(host, other, atMs) ?? []);
      if (silences.length < peers.length || this.#countMachines(peers, atMs) < 2) continue;
      const period = spanOf(silences);
      const losses = this.#take(
        (loss) =>
          includes(period, loss.fromMs, togetherMs) &&
          (servers.includes(loss.lost.server) || neighbours.includes(loss.host)),
      );
      const machine = `machine ${this.#machineOf(host, atMs)}`;
      const own = neighbours.map((one): HostAbsence => ({ host: one, how: 'cut off', ...period }));
      this.#faults.push({
        ...faultOfHost({ host, how: 'cut off', ...period }),
        what: `${machine} lost its network, with ${nameHosts(neighbours)} and a NATS server`,
        of: 'machine',
        ending: `${machine} is back`,
        absences: [...own, ...losses.map((loss) => absenceOf(loss))],
      });
    }
  }

  /** The host of a served NATS has tested the link, and then stopped its server. */
  #findNotedCuts(): void {
    for (const cut of this.#log.cuts) {
      const { host, other } = cut;
      const [server, otherServer] = [host, other].map((one) => this.#log.connectionOf(one, cut.fromMs)?.ownServer);
      const fromMs = this.#silenceOf(host, other, cut.fromMs, silenceMinMs)?.fromMs ?? cut.fromMs;
      const period = spanOf([{ ...cut, fromMs }]);
      const isAcross = (loss: LostConnection) =>
        loss.lost.server === server || (loss.host === host && loss.lost.server === otherServer);
      const losses = this.#take((loss) => isAcross(loss) && includes(period, loss.fromMs, togetherMs));
      const others = this.#clientsOf(otherServer, fromMs);
      const before = losses.map((loss) => ({ ...absenceOf({ ...loss, fromMs }), others }));
      const link = `the link between the hosts ${[host, other].sort().join(' and ')}`;
      const absences = [...before, ...losses.map((loss) => absenceOf(loss))];
      this.#faults.push({
        what: `${link} was cut`,
        of: 'link',
        how: 'no contact',
        ending: `${link} is back`,
        ...period,
        absences,
      });
    }
  }

  /** A server has failed if all its hosts have lost it. If some have not, the others have lost their way to it. */
  #findLostServers(): void {
    const isFailure = ({ how }: LostConnection) => how !== 'moved';
    for (let first = this.#open.find(isFailure); first !== undefined; first = this.#open.find(isFailure)) {
      const { lost, fromMs, how } = first;
      const losses = this.#take(
        (loss) => loss.lost.server === lost.server && Math.abs(loss.fromMs - fromMs) < togetherMs,
      );
      const hosts = [...new Set(losses.map(({ host }) => host))].sort();
      const server = this.#nameServer(lost, fromMs);
      const isSpared = (host: string) => !hosts.includes(host) && this.#isWell(host, fromMs + silenceMinMs);
      if (this.#clientsOf(lost.server, fromMs).some(isSpared)) {
        for (const group of Map.groupBy(losses, (loss) => loss.lost.machine).values())
          this.#addLostWay(group, server, this.#log.hosts.filter(isSpared));
      } else if (losses.some((loss) => loss.lost.isLocal))
        this.#addLoss(
          'server',
          `${server} ${how === 'closed' ? 'closed its connections' : 'stopped answering'}`,
          losses,
        );
      else if (this.#countMachines(hosts, fromMs) > 1)
        this.#addLoss('unknown', `${server} failed, or the network to it`, losses);
      else this.#addLoss('unknown', `${server} failed, or the link between it and ${nameHosts(hosts)}`, losses);
    }
  }

  /** The hosts of one machine have lost a server that works. */
  #addLostWay(losses: readonly LostConnection[], server: string, spared: readonly string[]): void {
    const first = losses[0] as LostConnection;
    const { host, fromMs, toMs, lost } = first;
    const hosts = nameHosts([...new Set(losses.map((one) => one.host))]);
    const hasMoved = toMs - fromMs < failoverMaxMs && this.#log.connectionOf(host, toMs)?.server !== lost.server;
    // Only a third machine shows that the network of the server's own is in order.
    const hasWitness = spared.some((other) => !this.#serversOf([other], fromMs).includes(lost.server));
    if (first.how === 'closed' && toMs - fromMs < silenceMinMs)
      this.#addLoss('link', `the connection between ${hosts} and ${server} was closed`, losses);
    else if (hasMoved || !hasWitness) this.#addLoss('link', `the link between ${hosts} and ${server} was cut`, losses);
    else {
      const absences = losses.map((loss) => absenceOf(loss, 'cut off'));
      const ofMachine =
        losses.some((one) => one.host !== host) &&
        ({ what: `machine ${lost.machine} lost its link, with ${hosts}`, of: 'machine' } as const);
      this.#faults.push({ ...faultOfHost(absenceOf(first, 'cut off')), ...ofMachine, absences });
    }
  }

  /** Two hosts that each reach their server, but not each other, lack the route between those. */
  #findCutRoutes(): void {
    for (const silence of this.#log.silences) {
      const { host, other, fromMs } = silence;
      const atMs = fromMs + silenceMinMs;
      const [own, far] = [host, other].map((one) => this.#log.connectionOf(one, atMs));
      const isMutual = includes(silence, atMs) && this.#silenceOf(other, host, atMs) !== undefined;
      if (
        !own ||
        !far ||
        own.server === far.server ||
        !isMutual ||
        ![host, other].every((one) => this.#isWell(one, atMs))
      )
        continue;
      const others = this.#clientsOf(far.server, atMs);
      const absences = this.#clientsOf(own.server, atMs).map((one) => ({
        ...absenceOf({ ...silence, host: one }),
        others,
      }));
      const what = `the link between ${[own, far]
        .map((one) => this.#nameServer(one, atMs))
        .sort()
        .join(' and ')} was cut`;
      // A server that returns needs a while for its routes, and hosts that change servers meet the same cut again.
      const earlier = this.#lastFaultAt(fromMs, aftermathMs.routes);
      const isAftermath = earlier?.absences.some((one) =>
        this.#serversOf([one.host], atMs).some((at) => at === own.server || at === far.server),
      );
      // A silence that began at other servers says nothing about these.
      const hasMoved = [host, other].some(
        (one) => this.#log.connectionOf(one, fromMs)?.server !== this.#log.connectionOf(one, atMs)?.server,
      );
      if (hasMoved || isAftermath || earlier?.what === what) earlier?.absences.push(...absences);
      else
        this.#faults.push({
          what,
          of: 'link',
          how: 'no contact',
          ending: contactRestored,
          ...spanOf([silence]),
          absences,
        });
    }
  }

  /** A lease runs out during a long fault of a host's network, or because JetStream stores nothing. */
  #findFences(): void {
    for (const fence of this.#log.fences.toSorted((a, b) => a.fromMs - b.fromMs)) {
      const earlier = this.#lastFaultAt(fence.fromMs, aftermathMs.routes);
      const isRelated = earlier?.of !== 'host' || earlier.absences.some(({ host }) => host === fence.host);
      if (earlier !== undefined && isRelated) earlier.absences.push(absenceOf(fence));
      else this.#addLoss('server', "NATS did not store the hosts' leases", [fence]);
    }
  }

  #addLoss(of: HostFault['of'], what: string, losses: readonly NotedPeriod[]): void {
    const absences = losses.map((loss) => absenceOf(loss));
    this.#faults.push({ what, of, how: 'no contact', ending: contactRestored, ...spanOf(losses), absences });
  }

  #take(isExplained: (loss: LostConnection) => boolean): LostConnection[] {
    const taken = this.#open.filter(isExplained);
    this.#open = this.#open.filter((loss) => !isExplained(loss));
    return taken;
  }

  #lastFaultAt(atMs: number, afterMs: number): GrowingFault | undefined {
    const near = this.#faults.filter((fault) => fault.fromMs - togetherMs <= atMs && includes(fault, atMs, afterMs));
    return near.sort((a, b) => a.fromMs - b.fromMs).at(-1);
  }

  /** Returns whether nothing is known that keeps a host from the others, apart from the loss of these servers. */
  #isWell(host: string, atMs: number, servers: readonly (string | undefined)[] = []): boolean {
    const losses = this.#log.losses.filter(({ lost }) => !servers.includes(lost.server));
    const troubles = [...losses, ...this.#log.fences, ...this.#faults.flatMap(({ absences }) => absences)];
    return (
      this.#facts.isRecorded(host, atMs) &&
      !troubles.some((one) => one.host === host && includes(one, atMs, silenceMinMs / 2))
    );
  }

  #silenceOf(host: string, other: string, atMs: number, marginMs = 0): NotedPeriod | undefined {
    return this.#log.silences.find((one) => one.host === host && one.other === other && includes(one, atMs, marginMs));
  }

  #machineOf(host: string, atMs: number): string | undefined {
    return this.#log.connectionOf(host, atMs)?.machine;
  }

  #countMachines(hosts: readonly string[], atMs: number): number {
    return new Set(hosts.map((host) => this.#machineOf(host, atMs))).size;
  }

  /** Returns the hosts on the machine of one, including itself. */
  #neighboursOf(host: string, atMs: number): string[] {
    return this.#log.hosts.filter((other) => this.#machineOf(other, atMs) === this.#machineOf(host, atMs));
  }

  /** Returns the servers that are known to run on the machines of some hosts. */
  #serversOf(hosts: readonly string[], atMs: number): (string | undefined)[] {
    const connections = hosts.flatMap((host) => this.#log.connectionOf(host, atMs) ?? []);
    return connections.flatMap(({ ownServer, isLocal, server }) => ownServer ?? (isLocal ? server : []));
  }

  #clientsOf(server: string | undefined, atMs: number): string[] {
    return this.#log.hosts.filter((host) => this.#log.connectionOf(host, atMs)?.server === server);
  }

  #nameServer({ server, address }: ConnectedNote, atMs: number): string {
    const owner = this.#log.hosts.find((host) => this.#log.connectionOf(host, atMs)?.ownServer === server);
    return `the NATS server ${owner === undefined ? `at ${address}` : `of ${owner}`}`;
  }
}

/** Returns whether a time is within a period, or at most `marginMs` from it. */
export function includes({ fromMs, toMs = Number.POSITIVE_INFINITY }: Period, atMs: number, marginMs = 0): boolean {
  return fromMs - marginMs <= atMs && atMs <= toMs + marginMs;
}

function spanOf(periods: readonly NotedPeriod[]): Period {
  const toMs = Math.max(...periods.map((one) => one.toMs));
  return { fromMs: Math.min(...periods.map((one) => one.fromMs)), toMs: Number.isFinite(toMs) ? toMs : undefined };
}

function absenceOf(period: NotedPeriod, how: HostAbsence['how'] = 'no contact'): HostAbsence {
  return { host: period.host, how, ...spanOf([period]) };
}

function nameHosts(hosts: readonly string[]): string {
  return `${hosts.length === 1 ? 'host' : 'the hosts'} ${joinNames(hosts)}`;
}
