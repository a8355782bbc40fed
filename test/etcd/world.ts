/** Sets up a run: members of etcd and their clients, each on its own machine. */

import { etcd } from '../../actors/control-plane/etcd/actor.ts';
import { flags } from '../../actors/control-plane/etcd/flags.ts';
import { Engine } from '../../engine/engine.ts';
import type { ActorDefinition } from '../../protocol/actor.ts';
import { parseFlags } from '../../protocol/flags.ts';
import { clientAddress, controlPlaneAddress } from '../../protocol/subjects.ts';
import { etcdLoad } from './clients/actor.ts';
import type { EtcdLoadInput, EtcdLoadState } from './clients/state.ts';

/** The size and settings of a run. */
export interface EtcdGroupOptions {
  readonly seed: number;
  readonly members: number;
  readonly clients: number;
  /** Virtual seconds of faults. */
  readonly seconds: number;
  /** How long a client waits for a reply; 4 s by default. */
  readonly timeoutMs?: number;
  /** The definition of etcd; the real one by default. Tests use mutants to prove that bugs are found. */
  readonly etcd?: ActorDefinition;
  /** Settings of etcd, by the names of its flags. */
  readonly config?: Readonly<Record<string, unknown>>;
}

const cluster = 'c';
const prefix = '/k/';
const keyCount = 6;

/** An engine with members and clients. */
export interface EtcdGroup {
  readonly engine: Engine;
  /** The addresses of the members; member i is on the machine `memberMachine(i)`. */
  readonly members: readonly string[];
  readonly clients: readonly string[];
  /** ms since the Unix epoch: when the run began, and when its faults end. */
  readonly epochMs: number;
  readonly healMs: number;
}

/** Returns the name of a member's machine. */
export function memberMachine(i: number): string {
  return `etcd-${i}`;
}

/** Returns the name of a client's machine. */
export function clientMachine(i: number): string {
  return `client-${i}`;
}

/** The prefix of all keys that clients use. */
export const keyPrefix = prefix;

/** Creates members and clients. Time has not passed yet. */
export function setUp(options: EtcdGroupOptions): EtcdGroup {
  const definition = options.etcd ?? etcd;
  const engine = new Engine({ seed: options.seed, definitions: [definition, etcdLoad] });
  const epochMs = engine.now();
  const healMs = epochMs + options.seconds * 1000;
  const members = range(options.members).map((i) => controlPlaneAddress(cluster, 'etcd', i));
  // Half of the runs tear unsynced writes at a power loss. In a quarter of them leaders read by their lease.
  const tearsWrites = options.seed % 2 === 0;
  const readsByLease = options.seed % 4 === 1;
  const config = parseFlags(flags, {
    'watch-progress-notify-interval': '2s',
    'snapshot-count': 200,
    'read-only-option': readsByLease ? 'lease-based' : 'safe',
    ...options.config,
  });
  members.forEach((address, i) => {
    engine.spawn(address, definition.kind, { members, config }, { machine: memberMachine(i) });
    engine.setDisk(memberMachine(i), { tearsWrites });
  });
  const clients = range(options.clients).map((i) => clientAddress(cluster, nameOf(i)));
  clients.forEach((address, i) => {
    engine.spawn(address, etcdLoad.kind, inputOf(i, members, healMs, options.timeoutMs), { machine: clientMachine(i) });
  });
  return { engine, members, clients, epochMs, healMs };
}

/** Returns the state of a client. */
export function clientStateOf({ engine }: EtcdGroup, client: string): EtcdLoadState {
  return engine.selfOf(client).state as EtcdLoadState;
}

function inputOf(i: number, members: readonly string[], healMs: number, timeoutMs = 4_000): EtcdLoadInput {
  return {
    name: nameOf(i),
    members,
    keys: range(keyCount).map((n) => `${prefix}${n}`),
    prefix,
    // One client in four watches a single key, the others watch all.
    watchPrefix: i % 4 === 3 ? `${prefix}0` : prefix,
    endAt: healMs + 2_000,
    thinkMs: 100,
    timeoutMs,
    leaseSeconds: 4,
    patienceMs: 5_000,
  };
}

function nameOf(i: number): string {
  return String.fromCharCode(97 + (i % 26)) + (i < 26 ? '' : Math.floor(i / 26));
}

function range(count: number): number[] {
  return Array.from({ length: count }, (_, i) => i);
}
