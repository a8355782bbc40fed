/** The machines of the soak: network namespaces on one bridge, whose links can be cut and made bad. */

import { execFile } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Program, type ProgramOptions } from './program.ts';

const run = promisify(execFile);
const bridge = 'switch';
const subnet = '10.0.0';
/** The soak's own address. Its clients speak from there. */
const ownAddress = `${subnet}.254`;

/** Creates the bridge, in the network namespace of this process. */
export async function createNetwork(): Promise<void> {
  // The names of namespaces are files there; those of the real machine are not touched.
  await run('mount', ['-t', 'tmpfs', 'tmpfs', '/run']);
  await run('ip', ['link', 'set', 'lo', 'up']);
  await run('ip', ['link', 'add', bridge, 'type', 'bridge']);
  await run('ip', ['addr', 'add', `${ownAddress}/24`, 'dev', bridge]);
  await run('ip', ['link', 'set', bridge, 'up']);
}

/** A machine with an address of its own and a folder for its files. */
export class SoakMachine {
  readonly name: string;
  readonly address: string;
  readonly folder: string;
  /** The end of its cable at the bridge. */
  readonly #port: string;

  /** Creates the machine with this number, from 1 on, and plugs it in. */
  static async create(name: string, number: number, folder: string): Promise<SoakMachine> {
    const machine = new SoakMachine(name, `${subnet}.${number}`, join(folder, name), `port${number}`);
    mkdirSync(machine.folder, { recursive: true });
    await run('ip', ['netns', 'add', name]);
    await run('ip', ['link', 'add', machine.#port, 'type', 'veth', 'peer', 'name', 'eth0', 'netns', name]);
    await run('ip', ['link', 'set', machine.#port, 'master', bridge, 'up']);
    await run('ip', ['-n', name, 'addr', 'add', `${machine.address}/24`, 'dev', 'eth0']);
    await run('ip', ['-n', name, 'link', 'set', 'lo', 'up']);
    await run('ip', ['-n', name, 'link', 'set', 'eth0', 'up']);
    return machine;
  }

  private constructor(name: string, address: string, folder: string, port: string) {
    this.name = name;
    this.address = address;
    this.folder = folder;
    this.#port = port;
  }

  /** Prepares a program that runs on this machine; nothing runs yet. */
  program(options: ProgramOptions): Program {
    return new Program(`/run/netns/${this.name}`, this.folder, options);
  }

  /** Pulls the cable. */
  async cut(): Promise<void> {
    await run('ip', ['link', 'set', this.#port, 'down']);
  }

  /** Plugs the cable in again. */
  async join(): Promise<void> {
    await run('ip', ['link', 'set', this.#port, 'up']);
  }

  /** Drops all packets from and to an address, or any, and tells no sender. Returns the function that ends it. */
  async silence(address = '0.0.0.0/0'): Promise<() => Promise<void>> {
    const change = async (operation: '-A' | '-D') => {
      await this.#exec('iptables', ['-w', operation, 'OUTPUT', '-o', 'eth0', '-d', address, '-j', 'DROP']);
      await this.#exec('iptables', ['-w', operation, 'INPUT', '-i', 'eth0', '-s', address, '-j', 'DROP']);
    };
    await change('-A');
    return () => change('-D');
  }

  /** Drops a share of the packets that arrive; all of them for a machine that can only speak. */
  async lose(share: number): Promise<void> {
    await this.#dropArriving('-A', share);
  }

  /** Ends `lose`, which was called with the same share. */
  async loseNothing(share: number): Promise<void> {
    await this.#dropArriving('-D', share);
  }

  /** Limits what it can send to this many kbit a second. */
  async slow(kbit: number): Promise<void> {
    const bucket = ['rate', `${kbit}kbit`, 'burst', '16kb', 'latency', '400ms'];
    await this.#exec('tc', ['qdisc', 'replace', 'dev', 'eth0', 'root', 'tbf', ...bucket]);
  }

  /** Ends `slow`. */
  async speedUp(): Promise<void> {
    await this.#exec('tc', ['qdisc', 'del', 'dev', 'eth0', 'root']);
  }

  async #dropArriving(operation: '-A' | '-D', share: number): Promise<void> {
    const some = ['-m', 'statistic', '--mode', 'random', '--probability', String(share)];
    const which = share < 1 ? some : [];
    await this.#exec('iptables', ['-w', operation, 'INPUT', '-i', 'eth0', ...which, '-j', 'DROP']);
  }

  async #exec(command: string, args: readonly string[]): Promise<void> {
    await run('nsenter', [`--net=/run/netns/${this.name}`, command, ...args]);
  }
}
