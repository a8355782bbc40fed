/** The machines of the soak: network namespaces on one bridge, whose links can be cut and made bad. */

import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { SoakDisk } from './disk.ts';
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

/** A machine with an address and a disk of its own. */
export class SoakMachine {
  readonly name: string;
  readonly address: string;
  /** For the output of its programs, which no power cut touches. */
  readonly folder: string;
  readonly disk: SoakDisk;
  readonly #programs: Program[] = [];
  /** The end of its cable at the bridge. */
  readonly #port: string;

  /** Creates the machine with this number, from 1 on, and plugs it in. */
  static async create(name: string, number: number, folder: string): Promise<SoakMachine> {
    const disk = await SoakDisk.create(join(folder, name, 'disk'), join(folder, `${name}.ext4`));
    const machine = new SoakMachine(name, number, join(folder, name), disk);
    await run('ip', ['netns', 'add', name]);
    await run('ip', ['link', 'add', machine.#port, 'type', 'veth', 'peer', 'name', 'eth0', 'netns', name]);
    await run('ip', ['link', 'set', machine.#port, 'master', bridge, 'up']);
    await run('ip', ['-n', name, 'addr', 'add', `${machine.address}/24`, 'dev', 'eth0']);
    await run('ip', ['-n', name, 'link', 'set', 'lo', 'up']);
    await run('ip', ['-n', name, 'link', 'set', 'eth0', 'up']);
    return machine;
  }

  private constructor(name: string, number: number, folder: string, disk: SoakDisk) {
    this.name = name;
    this.address = `${subnet}.${number}`;
    this.folder = folder;
    this.disk = disk;
    this.#port = `port${number}`;
  }

  /** Prepares a program that runs on this machine; nothing runs yet. */
  program(options: ProgramOptions): Program {
    const program = new Program(`/run/netns/${this.name}`, this.folder, options);
    this.#programs.push(program);
    return program;
  }

  /** Freezes all its processes, so that several machines can lose their power at the same moment. */
  async freeze(): Promise<void> {
    await this.#signalAll('SIGSTOP');
  }

  /**
   * Ends all its processes without a word to their peers, and drops unsynced data. About `writtenBackShare` of the files
   * are whole all the same. The cable stays pulled until `join`.
   */
  async losePower(writtenBackShare = 0.25): Promise<void> {
    await this.freeze();
    await this.cut();
    await this.disk.losePower(
      () => Math.random() < writtenBackShare,
      async () => {
        await Promise.all(this.#programs.map((program) => program.end('SIGKILL')));
        while ((await this.#signalAll('SIGKILL')) > 0) await pause(20);
      },
    );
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

  /** Returns how many processes there were. */
  async #signalAll(signal: NodeJS.Signals): Promise<number> {
    const pids = (await run('ip', ['netns', 'pids', this.name])).stdout.match(/\d+/g) ?? [];
    for (const pid of pids) {
      try {
        process.kill(Number(pid), signal);
      } catch {
        // It has just ended.
      }
    }
    return pids.length;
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
