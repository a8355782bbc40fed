/** A host without a cluster: a bare engine in virtual time, whose stand-ins for components only hear their faults. */

import { noLatency } from '../../engine/core/latency.ts';
import { Engine } from '../../engine/engine.ts';
import { doer } from '../../engine/testing/actors.ts';
import type { ActorDefinition } from '../../protocol/actor.ts';
import { containerAddress, pauseAddress, podAddress } from '../../protocol/subjects.ts';
import type { ClusterInventory } from '../cluster-inventory.ts';
import { type AimedFault, applyFault, readFault } from '../commands/apply-fault.ts';
import { readFaultWords } from '../commands/fault-arguments.ts';
import type { FaultSpec } from '../commands/fault-command.ts';
import { componentTableOf } from '../component-table.ts';
import { type ActiveFault, EngineFaults, type FaultContext } from '../fault-context.ts';
import { FaultError } from '../fault-error.ts';
import type { ImpactCounter } from '../impact-counter.ts';
import { faultCatalog } from '../kinds/fault-catalog.ts';

export const inventory: ClusterInventory = {
  cluster: 'c',
  components: componentTableOf(),
  machines: new Map([
    ['master-0', { zone: '', hosts: ['local'] }],
    ['n1', { zone: 'east', hosts: ['local'] }],
    ['n2', { zone: 'west', hosts: ['local'] }],
  ]),
  hosts: ['local'],
  groups: new Map([['workers', ['north']]]),
};

const readings = Object.fromEntries(
  ['devices', 'refusals', 'shutdown'].map((name) => [name, ({ state }: { state: object }) => Reflect.get(state, name)]),
);
const kinds = [
  'agent',
  'cloud',
  'container',
  'container-runtime',
  'device-driver',
  'etcd',
  'kube-apiserver',
  'kubelet',
  'network',
  'pause',
  'pod',
  'registry',
];
const definitions = kinds.map((kind) => ({ ...doer, kind, readings }) as unknown as ActorDefinition);

/** Reads a line as it is written after `troupe fault`. Single quotes keep words together. */
export function readLine(line: string): ReturnType<typeof readFaultWords> {
  return readFaultWords((line.match(/'[^']*'|\S+/g) ?? []).map((word) => word.replaceAll("'", '')));
}

export function specOf(line: string): FaultSpec {
  return readLine(line).fault;
}

export function aimedFaultOf(line: string, names = inventory): AimedFault {
  return readFault(names, specOf(line));
}

/** Returns the message of the FaultError with which something is refused; undefined if it is accepted. */
export function refusalOf(attempt: () => unknown): string | undefined {
  try {
    attempt();
    return undefined;
  } catch (error) {
    if (error instanceof FaultError) return error.message;
    throw error;
  }
}

/** The addresses of a pod with two containers. */
export interface SmallPod {
  readonly pause: string;
  readonly main: string;
  readonly proxy: string;
}

export class SmallHost {
  readonly engine = new Engine({ seed: 1, definitions, latency: noLatency });
  /** The next random numbers; 0 after the last. */
  readonly draws: number[] = [];
  readonly context: FaultContext;
  #heard: { receiver: string; type: string; body: unknown }[] = [];
  #faultCount = 0;

  constructor(fields: Partial<FaultContext> = {}) {
    const { engine } = this;
    const random = () => this.draws.shift() ?? 0;
    this.context = { engine, host: 'local', inventory, inForce: new EngineFaults(engine), random, ...fields };
    for (const [name, { zone }] of inventory.machines) engine.placeMachine(name, { zone });
    engine.record({ delivered: ({ type, body }, receiver) => this.#heard.push({ receiver, type, body }) });
  }

  /** Starts a stand-in on the machine that its address names, and returns the address. */
  start(kind: string, address: string, input: object = {}): string {
    const [, role, node = ''] = address.split('.');
    this.engine.spawn(address, kind, input, { machine: role === 'node' ? node : 'master-0' });
    return address;
  }

  /** Starts a pod whose uid is its name, with the label `app=NAME`. `main` adds to the input of that container. */
  startPod(
    node: string,
    name: string,
    main: { config?: object; workload?: object } = {},
    namespace = 'default',
  ): SmallPod {
    const spec = { initContainers: [{ name: 'proxy' }], containers: [{ name: 'main' }] };
    const metadata = { name, namespace, labels: { app: name } };
    this.start('pod', podAddress('c', node, name), { pod: { metadata, spec } });
    const pause = this.start('pause', pauseAddress('c', node, name));
    const common = { pod: name, namespace, pause, runtime: `c.node.${node}.runtime`, workload: {} };
    const start = (container: string, own: typeof main) =>
      this.start('container', containerAddress('c', node, name, container), {
        ...common,
        ...own,
        config: { name: container, ...own.config },
      });
    return { pause, main: start('main', main), proxy: start('proxy', {}) };
  }

  /** Sets fields of a stand-in's state, which are also its readings. */
  setState(address: string, fields: object): void {
    Object.assign(this.engine.selfOf(address).state as object, fields);
  }

  /** Writes records to a stand-in's disk. */
  store(address: string, file: string, ...records: readonly unknown[]): void {
    for (const record of records) this.engine.inject(address, 'do', { do: 'append', file, record });
    this.engine.inject(address, 'do', { do: 'sync' });
    this.engine.runFor(10);
    this.#heard = [];
  }

  apply(line: string, forMs?: number): ActiveFault {
    const id = `f${++this.#faultCount}`;
    return applyFault(this.context, aimedFaultOf(line, this.context.inventory), { id, forMs });
  }

  /** Begins to count the impact of a fault, without applying it. */
  measure(line: string): ImpactCounter | undefined {
    const { kind, aimedAt, parameters } = aimedFaultOf(line);
    return faultCatalog[kind].measure?.(this.context, aimedAt as never, parameters as never);
  }

  /** Returns the messages that an actor has got since the last call, each as its type and its body. */
  takeHeard(address: string): [type: string, body?: unknown][] {
    this.engine.runFor(1);
    const own = this.#heard.filter(({ receiver }) => receiver === address);
    this.#heard = this.#heard.filter(({ receiver }) => receiver !== address);
    return own.map(({ type, body }) => (body === undefined ? [type] : [type, body]));
  }

  isAlive(address: string): boolean {
    return this.engine.summarizeActor(address) !== undefined;
  }
}
