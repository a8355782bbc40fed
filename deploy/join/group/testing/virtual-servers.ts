/**
 * Three machines whose servers run the real statechart and tasks in virtual time. NATS is a model: two servers of one
 * generation elect a leader some seconds after they have met, unless a store is damaged, and the leader fills an empty one.
 */

import { sleep } from '../../../../engine/event-loop/clock.ts';
import { ProcessClock, VirtualTime } from '../../../../engine/testing/virtual-time.ts';
import { type Admissions, laterOf, type MemberServer } from '../../admissions.ts';
import { findCutLink } from '../../link-watch.ts';
import type { Sighting, Successor } from '../../sightings.ts';
import type { StoreRecord } from '../../store-recovery.ts';
import { ServerLife } from '../server-life.ts';
import type { ServerSite } from '../tasks.ts';

const names = ['a', 'b', 'c'];
const electionMs = 4_000;
const spawnMs = 1_000;
const requestMs = 20;
const stepMs = 250;

const serverOf = (host: string) => ({ host, address: `${host}:4222` }) as MemberServer;

/** One machine. */
export class VirtualMachine {
  readonly name: string;
  // What is on its disk.
  admissions: Admissions;
  record: StoreRecord = { generation: 0 };
  store: 'sound' | 'empty' | 'damaged' = 'sound';
  successor: Successor | undefined;
  isDiskFull = false;
  /** Undefined while its host is down. */
  life: ServerLife | undefined;
  clock: ProcessClock | undefined;
  /** From when its process runs; undefined while it is stopped. */
  upFromMs: number | undefined;
  isSuspended = false;
  /** What its process reports until it is restarted. */
  problem: string | undefined;
  /** What else answers at its address. */
  impostor: Omit<Sighting, 'address'> | undefined;
  /** The calls of its site that throw. */
  readonly failing = new Set<string>();

  constructor(name: string, admissions: Admissions) {
    this.name = name;
    this.admissions = admissions;
  }
}

/** The machines `a`, `b` and `c`. */
export class VirtualServers {
  readonly time = new VirtualTime();
  readonly machines: readonly VirtualMachine[];
  /** What the machines say, and the states that they enter. */
  readonly lines: string[] = [];
  /** What must never happen, and has. */
  readonly violations: string[] = [];
  /** The links that are cut, as `ab`. */
  readonly cuts = new Set<string>();
  /** False for NATS 2.9. */
  syncsWrites = true;
  /** Since when two servers have had a route, as `ab`. */
  readonly #routes = new Map<string, number>();
  /** The generations that have had a leader, and those in which a majority has been unable to elect one. */
  readonly #used = new Set<number>();
  readonly #hopeless = new Set<number>();

  /** Without `isFormed`, `a` has the only server so far. */
  constructor(isFormed: boolean) {
    const group = isFormed && { servers: names.map(serverOf), isReplicated: true as const };
    this.machines = names.map((name) => new VirtualMachine(name, { tokens: [], machines: [], changes: 1, ...group }));
    if (isFormed) this.#used.add(0);
    this.#step();
  }

  machine(name: string): VirtualMachine {
    const machine = this.machines.find((one) => one.name === name);
    if (machine === undefined) throw new Error(`there is no machine ${name}`);
    return machine;
  }

  start(machine: VirtualMachine): void {
    if (machine.life !== undefined) return;
    const { name: host, admissions, successor } = machine;
    machine.clock = new ProcessClock(this.time);
    machine.isSuspended = false;
    const input = { host, isFirst: host === 'a', folder: `/${host}`, admissions, successor };
    const life = new ServerLife(this.#siteOf(machine, machine.clock), input);
    let state = '';
    life.subscribe(() => {
      if (life.state !== state) this.#say(machine, life.state);
      state = life.state;
    });
    machine.life = life;
    life.start(new AbortController().signal).catch((error: Error) => {
      if (machine.life === life) this.#say(machine, `does not start: ${error.message}`);
    });
  }

  /** Ends a host at once. Only one that shuts down syncs its store. */
  end(machine: VirtualMachine, isShutDown: boolean): void {
    const { life, record } = machine;
    Object.assign(machine, { life: undefined, upFromMs: undefined, problem: undefined });
    machine.clock?.stop();
    life?.stop();
    if (isShutDown) machine.record = { generation: record.generation, ...(record.isEmptied && { isEmptied: true }) };
  }

  /** Changes the servers in the admissions of some machines. */
  setServers(hosts: readonly string[], on: readonly VirtualMachine[]): void {
    const latest = this.machines.map(({ admissions }) => admissions).reduce(laterOf);
    for (const one of on) this.#apply(one, { ...latest, servers: hosts.map(serverOf), changes: this.time.wall() });
  }

  #siteOf(machine: VirtualMachine, clock: ProcessClock): ServerSite {
    const others = this.machines.filter((one) => one !== machine);
    const reached = () => others.filter((one) => this.#reaches(machine, one));
    const respawn = (change = () => {}) => {
      change();
      machine.problem = undefined;
      machine.upFromMs = machine.isSuspended ? undefined : this.time.now() + spawnMs;
    };
    const discard = (reason: string) => {
      this.#say(machine, `${reason}: starting with an empty store`);
      Object.assign(machine, { store: 'empty', record: { ...machine.record, isEmptied: true } });
    };
    const begin = (generation: number) => {
      if (!this.#hopeless.has(generation - 1)) this.violations.push(`${machine.name} gave up a store that could work`);
      const { isEmptied, ...record } = machine.record;
      Object.assign(machine, { store: 'empty', record: { ...record, generation } });
    };
    /** Each call takes a moment, so that a crash can come before it. */
    const later =
      <Args extends unknown[], Result>(name: string, call: (...args: Args) => Result | Promise<Result>) =>
      async (...args: Args): Promise<Result> => {
        await sleep(clock, requestMs);
        if (machine.failing.has(name)) throw new Error('input/output error');
        return call(...args);
      };
    return {
      clock,
      print: (line) => this.#say(machine, line),
      warn: (line) => this.#say(machine, `warning: ${line}`),
      admissions: () => machine.admissions,
      record: () => machine.record,
      exchange: later('exchange', (own: Admissions) => {
        const peers = reached();
        const admissions = peers.map((one) => one.admissions).reduce(laterOf, own);
        if (!admissions.servers?.some(({ host }) => host === machine.name)) return 'revoked' as const;
        for (const peer of peers) this.#apply(peer, admissions);
        const stores = peers.flatMap(({ life }) => life?.report ?? []);
        if (
          machine.record.isEmptied &&
          stores.some((one) => one.isEmptied && one.generation === machine.record.generation)
        )
          this.#hopeless.add(machine.record.generation);
        return { admissions, stores };
      }),
      sight: later('sight', (at: string, { servers = [] }: Admissions) =>
        others
          .filter(
            (one) => at === 'peers' && this.#isLinked(machine, one) && servers.some(({ host }) => host === one.name),
          )
          .flatMap(({ name, impostor }) =>
            impostor ? ({ ...impostor, address: `${name}:4222`, peer: name } as Sighting) : [],
          ),
      ),
      findCutLink: later('findCutLink', (known: string | undefined) => {
        const of = ({ host }: MemberServer) => this.machine(host);
        return findCutLink(machine.admissions.servers ?? [], machine.name, known, {
          answers: async (server) => this.#isUp(machine) && this.#reaches(machine, of(server)),
          reaches: async (server) => this.#reaches(machine, of(server)),
          isReachedBy: async (witness, server) =>
            this.#reaches(machine, of(witness)) && this.#reaches(of(witness), of(server)),
        });
      }),
      form: later('form', () => {
        const missing = others.find((one) => !this.#reaches(machine, one));
        if (missing !== undefined) throw new Error(`${missing.name} does not answer`);
        this.#apply(machine, { ...machine.admissions, isReplicated: true, changes: this.time.wall() });
        respawn();
      }),
      agreesWithFirst: later('agreesWithFirst', () =>
        reached().some(({ name, admissions }) => name === 'a' && admissions.changes === machine.admissions.changes),
      ),
      apply: later('apply', (admissions: Admissions) => this.#apply(machine, admissions)),
      followAdmissions: later('followAdmissions', () => {
        for (const peer of this.#works(machine) ? reached() : []) this.#apply(machine, peer.admissions);
      }),
      keepStreams: later('keepStreams', () => {}),
      checkStore: later('checkStore', () => ({
        atMs: clock.now(),
        hasMajority: others.some((one) => this.#routes.has(linkOf(machine, one))),
        works: this.#works(machine),
        isCurrent: this.#works(machine) && machine.store === 'sound',
      })),
      beginGeneration: later('beginGeneration', (generation: number) => respawn(() => begin(generation))),
      markRefilled: () => {
        const { isEmptied, ...record } = machine.record;
        if (machine.store !== 'sound') this.violations.push(`${machine.name} took an empty store for filled`);
        machine.record = record;
      },
      launch: later('launch', ({ admissions, generation, distrust }: Parameters<ServerSite['launch']>[0]) => {
        if (generation !== undefined) begin(generation);
        if (distrust !== undefined) discard(distrust);
        this.#apply(machine, admissions);
        if (!this.syncsWrites) machine.record = { ...machine.record, isUnsynced: true };
        Object.assign(machine, { isSuspended: false, upFromMs: this.time.now() });
      }),
      checkHealth: later('checkHealth', () => (this.#isUp(machine) ? { problem: machine.problem } : undefined)),
      isDiskFull: async () => this.#isUp(machine) && machine.isDiskFull,
      findDiskProblem: async () => (machine.isDiskFull ? 'the disk is full' : undefined),
      restart: later('restart', () => respawn()),
      replaceStore: later('replaceStore', (reason: string) => respawn(() => discard(reason))),
      suspend: async () => void Object.assign(machine, { isSuspended: true, upFromMs: undefined }),
      resume: () => {
        if (!machine.isSuspended) return;
        machine.isSuspended = false;
        respawn();
      },
      storeSuccessor: (successor) => void Object.assign(machine, { successor }),
      showCertificate: async () => {},
    };
  }

  /** Lets NATS do its part. */
  #step(): void {
    for (const [one, other] of this.#pairs()) {
      const hasRoute =
        this.#isUp(one) && this.#reaches(one, other) && one.record.generation === other.record.generation;
      if (!hasRoute) this.#routes.delete(linkOf(one, other));
      else if (!this.#routes.has(linkOf(one, other))) this.#routes.set(linkOf(one, other), this.time.now());
    }
    for (const [one, other] of this.#pairs().filter((pair) => this.#routes.has(linkOf(...pair)))) {
      const { generation } = one.record;
      if (!this.#works(one) && [one, other].some(({ store }) => store === 'damaged')) this.#hopeless.add(generation);
      if (!this.#haveLeader(one, other)) continue;
      if (one.store === 'empty' && other.store === 'empty' && this.#used.has(generation) && !this.#hasSoundPeer(one))
        this.violations.push(
          `${one.name} and ${other.name} elected a leader without the data of generation ${generation}`,
        );
      this.#used.add(generation);
      for (const machine of [one, other]) machine.store = 'sound';
    }
    this.time.wait(stepMs, () => this.#step());
  }

  #pairs(): [VirtualMachine, VirtualMachine][] {
    return this.machines.flatMap((one, i) =>
      this.machines.slice(i + 1).map((other) => [one, other] as [VirtualMachine, VirtualMachine]),
    );
  }

  #hasSoundPeer(machine: VirtualMachine): boolean {
    return this.machines.some((one) => one.store === 'sound' && this.#routes.has(linkOf(machine, one)));
  }

  #haveLeader(one: VirtualMachine, other: VirtualMachine): boolean {
    const sinceMs = this.#routes.get(linkOf(one, other)) ?? Number.POSITIVE_INFINITY;
    return this.time.now() - sinceMs >= electionMs && [one, other].every(({ store }) => store !== 'damaged');
  }

  /** Returns whether a server is one of two that have a leader, or has routes to both. */
  #works(machine: VirtualMachine): boolean {
    const isNear = (one: VirtualMachine) => one === machine || this.#routes.has(linkOf(machine, one));
    return this.#isUp(machine) && this.#pairs().some((pair) => pair.every(isNear) && this.#haveLeader(...pair));
  }

  #apply(machine: VirtualMachine, admissions: Admissions): void {
    if (laterOf(machine.admissions, admissions) === machine.admissions) return;
    machine.admissions = admissions;
    machine.life?.handleAdmissions(admissions);
  }

  #isUp({ upFromMs = Number.POSITIVE_INFINITY }: VirtualMachine): boolean {
    return upFromMs <= this.time.now();
  }

  #isLinked(one: VirtualMachine, other: VirtualMachine): boolean {
    return !this.cuts.has(linkOf(one, other));
  }

  #reaches(from: VirtualMachine, to: VirtualMachine): boolean {
    return this.#isUp(to) && this.#isLinked(from, to);
  }

  #say({ name }: VirtualMachine, line: string): void {
    this.lines.push(`${(this.time.now() / 1000).toFixed(1).padStart(5)} ${name}: ${line}`);
  }
}

/** Returns the name of the link between two machines. */
export function linkOf(...ends: readonly Pick<VirtualMachine, 'name'>[]): string {
  return ends
    .map(({ name }) => name)
    .sort()
    .join('');
}
