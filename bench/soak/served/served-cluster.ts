/** Machines that make a cluster with nothing but the lines that the first one prints, and an operator beside them. */

import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { HostHealth } from '../../../deploy/hosts/health.ts';
import { type JoinedMachine, joinedFolder, joinedMachines, natsOptionsOf } from '../../../deploy/join/machine-keys.ts';
import { connectNats, type NatsClient } from '../../../engine/nats/nats-client.ts';
import { ApiClient } from '../api-client.ts';
import { names, troupeProgram } from '../hosts.ts';
import { SoakMachine } from '../machine.ts';
import { Program } from '../program.ts';
import type { Mishap } from './mishap-plan.ts';

/** A machine with its host. */
export interface ServedMachine {
  readonly machine: SoakMachine;
  readonly host: Program;
}

/** A line of `troupe cluster hosts --json`. */
interface ListedHost {
  readonly name: string;
  readonly status: string;
  readonly neededFor: readonly string[];
  readonly health?: HostHealth;
}

/** Waits until the output of a program matches, and returns the match. */
export async function untilPrinted({ output }: Program, pattern: RegExp): Promise<string> {
  for (;;) {
    const [found] = pattern.exec(readFileSync(output, 'utf8')) ?? [];
    if (found !== undefined) return found;
    await pause(250);
  }
}

function signalServer({ disk }: SoakMachine, signal: NodeJS.Signals): void {
  try {
    process.kill(JSON.parse(readFileSync(join(disk.path, 'data', 'nats', 'process.json'), 'utf8')).pid, signal);
  } catch {
    // Its host is just replacing a server that has hung.
  }
}

/** The cluster, from `start` to `stop`. */
export class ServedCluster {
  readonly machines = new Map<string, ServedMachine>();
  /** The environment of the operator's commands. */
  readonly operator: { readonly XDG_STATE_HOME: string; NATS_URL?: string };
  readonly #folder: string;
  readonly #onEnd: (problem: string, name: string) => void;
  #added = 0;

  /** `onEnd` is told of a host that has ended by itself. */
  constructor(folder: string, onEnd: (problem: string, name: string) => void) {
    this.operator = { XDG_STATE_HOME: join(folder, 'operator') };
    this.#folder = folder;
    this.#onEnd = onEnd;
  }

  /** Starts the first machine, and then all others at once. `whileJoining` runs as soon as they have been started. */
  async start(workers: readonly string[], whileJoining?: () => Promise<void>): Promise<void> {
    const [firstName = '', ...control] = names.control;
    const first = await this.add(firstName, (address) => `up --serve-nats ${address} --control-plane 3`);
    const lineFor = (role: string) => untilPrinted(first.host, new RegExp(`cluster join \\S+ --token ${role}.*`));
    const lines = { control: await lineFor('control'), nodes: await lineFor('nodes') };
    for (const name of control) await this.add(name, () => lines.control);
    for (const name of workers) await this.add(name, () => lines.nodes);
    await whileJoining?.();
    for (const { host } of this.machines.values()) await untilPrinted(host, /Ctrl-C/);
    let line = '';
    while (line === '') line = await this.runToken(['operator']);
    await this.run(line.trim().split(' ').slice(1));
    this.operator.NATS_URL = `${first.machine.address}:4222`;
  }

  async stop(): Promise<void> {
    await Promise.all([...this.machines.values()].map(({ host }) => host.end('SIGTERM')));
  }

  get(name: string): ServedMachine {
    return this.machines.get(name) as ServedMachine;
  }

  /** Returns a client of each API server. */
  clients(): ApiClient[] {
    return names.control.map((name) => new ApiClient(join(this.get(name).machine.disk.path, 'kubeconfig')));
  }

  /** Connects to NATS as the operator. */
  connect(): Promise<NatsClient> {
    const [operator] = joinedMachines(joinedFolder(this.operator));
    return connectNats(natsOptionsOf(operator as JoinedMachine, 'cluster', 'soak'));
  }

  /** Runs a command of the operator, and returns its standard output. */
  run(args: readonly string[]): Promise<string> {
    const env = { ...process.env, ...this.operator };
    return new Promise((resolve) =>
      execFile(process.execPath, [troupeProgram, ...args], { env }, (_, text) => resolve(text)),
    );
  }

  /** Runs `troupe cluster token` on a control machine, by default the first. */
  runToken(args: readonly string[], name = names.control[0] as string): Promise<string> {
    return this.run(['cluster', 'token', ...args, '--data-dir', join(this.get(name).machine.disk.path, 'data')]);
  }

  /** Starts a command of the operator that runs until it is ended. */
  startCommand(name: string, args: readonly string[]): Program {
    const options = {
      name,
      command: process.execPath,
      args: [troupeProgram, ...args],
      env: this.operator,
      onEnd: () => {},
    };
    const program = new Program(`/proc/${process.pid}/ns/net`, this.#folder, options);
    program.start();
    return program;
  }

  /** Waits until `troupe cluster hosts` says that the cluster survives any loss. Returns the server of each host. */
  async untilWhole(): Promise<Map<string, string>> {
    for (;;) {
      const lines = (await this.run(['cluster', 'hosts', '--json'])).split('\n').filter((line) => line !== '');
      const hosts = lines.map((line) => JSON.parse(line) as ListedHost);
      const isWell = ({ status, neededFor, health }: ListedHost) =>
        status === 'joined' && neededFor.length === 0 && health?.lease.isValid;
      const serverOf = ({ health }: ListedHost) =>
        names.control.find((name) => health?.nats.server.startsWith(`${this.get(name).machine.address}:`));
      if (hosts.filter(isWell).length === this.machines.size)
        return new Map(hosts.map((one) => [one.name, serverOf(one) ?? '']));
      await pause(2_000);
    }
  }

  /** Begins a mishap. Returns the function that ends it. */
  async begin({ kind, machine: name, other }: Mishap): Promise<() => Promise<unknown>> {
    const { machine, host } = this.get(name);
    if (kind === 'freeze-nats') {
      signalServer(machine, 'SIGSTOP');
      return async () => signalServer(machine, 'SIGCONT');
    }
    if (kind === 'power') return machine.losePower().then(() => () => this.powerOn(name));
    const mend = kind === 'kill' ? undefined : await machine.silence(other && this.get(other).machine.address);
    if (kind === 'kill') await host.end('SIGKILL');
    return async () => {
      await mend?.();
      host.start();
    };
  }

  /** Starts a machine after a power cut, with the same command. */
  async powerOn(name: string): Promise<void> {
    await this.get(name).machine.join();
    this.get(name).host.start();
  }

  /** Creates a machine, and starts its host. */
  async add(name: string, commandAt: (address: string) => string, nodes = 1): Promise<ServedMachine> {
    const machine = await SoakMachine.create(name, ++this.#added, this.#folder);
    const path = (file: string) => join(machine.disk.path, file);
    const ofControl = [
      '--listen',
      '0.0.0.0',
      '--port',
      '6443',
      '--kubeconfig',
      path('kubeconfig'),
      '--data-dir',
      path('data'),
    ];
    const options = [
      '--nodes',
      String(nodes),
      '--log',
      join(machine.folder, 'host.log'),
      ...(names.control.includes(name) ? ofControl : []),
    ];
    const troupe = [process.execPath, troupeProgram, ...commandAt(machine.address).split(' '), ...options];
    const host: Program = machine.program({
      name: 'host',
      command: 'unshare',
      args: ['--uts', 'sh', '-c', 'hostname "$0" && exec "$@"', name, ...troupe],
      env: { XDG_STATE_HOME: path('state') },
      onEnd: (how) => this.#onEnd(`the host of ${name} has ended by itself (${how}): ${host.tail(2)}`, name),
    });
    host.start();
    this.machines.set(name, { machine, host });
    return { machine, host };
  }
}
