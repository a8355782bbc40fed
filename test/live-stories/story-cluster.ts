/** Three hosts for a story, started from the built program as the guide on live stories says. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { RunOutcome } from '../../story/outcome.ts';
import { builtProgram } from '../built.ts';

/** In memory, where the system has that: at ten times real time, each sync of a disk takes ten times as long. */
const fastFolder = existsSync('/dev/shm') ? '/dev/shm' : tmpdir();

/** A command that was started. */
export class Command {
  readonly child: ChildProcess;
  readonly ended: Promise<number | null>;
  /** Standard output and standard error, as they came. */
  output = '';

  constructor(args: readonly string[], stateFolder: string) {
    const env = { ...process.env, XDG_STATE_HOME: stateFolder, NO_COLOR: '1' };
    this.child = spawn(process.execPath, [join(builtProgram(), 'cli', 'main.js'), ...args], { env });
    for (const stream of [this.child.stdout, this.child.stderr])
      stream?.setEncoding('utf8').on('data', (text) => {
        this.output += text;
      });
    this.ended = once(this.child, 'close').then(([code]) => code);
  }

  /** Waits until the output matches. @throws Error with the output if the command ends before */
  async until(pattern: RegExp): Promise<void> {
    while (!pattern.test(this.output)) {
      const isOver = await Promise.race([this.ended.then(() => true), new Promise((go) => setTimeout(go, 50, false))]);
      if (isOver && !pattern.test(this.output)) throw new Error(`ended before ${pattern}:\n${this.output}`);
    }
  }

  /** Returns the outcome that `troupe run --json` has printed; undefined if there is none. */
  async outcome(): Promise<RunOutcome | undefined> {
    await this.ended;
    const line = this.output.split('\n').find((one) => one.startsWith('{"type":"end"'));
    return line === undefined ? undefined : JSON.parse(line);
  }
}

/** The commands of one cluster, with a folder of their own. */
export class StoryCluster {
  readonly folder = mkdtempSync(join(fastFolder, 'troupe-story-hosts-'));
  readonly hosts: Command[] = [];
  /** The options that choose the cluster. */
  choice: string[] = [];
  readonly #commands: Command[] = [];

  troupe(...args: string[]): Command {
    const command = new Command(args, this.folder);
    this.#commands.push(command);
    return command;
  }

  /** Runs a command on the cluster. */
  on(...args: string[]): Command {
    return this.troupe(...args, ...this.choice);
  }

  /** Starts the hosts a, b and c for a story file, each on another server. `masters` of them have a control plane. */
  async startHosts(file: string, name: string, urls: readonly string[], masters = 1): Promise<void> {
    for (const [i, host] of ['a', 'b', 'c'].entries()) {
      const command = i === 0 ? ['up', '--port', '0'] : ['cluster', 'join'];
      const roles = i > 0 && i < masters ? ['--role', 'control-plane'] : [];
      const place = ['--nats', urls[i % urls.length] ?? '', '--cluster', name, '--name', host];
      const started = this.troupe(...command, '--config', file, '--part', `${i + 1}/3`, ...roles, ...place);
      this.hosts.push(started);
      await started.until(/joined {2}cluster/);
    }
    await Promise.all(this.hosts.map((host) => host.until(/Ctrl-C ends it/)));
    this.choice = ['--nats', urls.join(','), '--cluster', name];
  }

  async stop(): Promise<void> {
    for (const { child } of this.#commands) child.kill('SIGKILL');
    await Promise.all(this.#commands.map(({ ended }) => ended));
    rmSync(this.folder, { recursive: true, force: true });
  }
}
