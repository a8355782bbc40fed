/** A folder in which a test runs the built program, as users do on one machine or on several. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { builtProgram } from '../../built.ts';

export class UserFolder {
  readonly path = realpathSync(mkdtempSync(join(tmpdir(), 'troupe-linux-')));

  constructor() {
    onTestFinished(() => rmSync(this.path, { recursive: true }));
  }

  /** Writes a file. An object becomes JSON, which is YAML too. */
  write(name: string, content: string | object): void {
    const isText = typeof content === 'string' || content instanceof Uint8Array;
    writeFileSync(join(this.path, name), isText ? content : JSON.stringify(content), { mode: 0o755 });
  }

  /** Starts a command on a machine, which has a cache of its own, and finds programs only in this folder. */
  start(line: string, machine = 'a'): { child: ChildProcess; output: string } {
    const env = { XDG_STATE_HOME: this.path, XDG_CACHE_HOME: join(this.path, machine), NO_COLOR: '1', PATH: this.path };
    const args = [join(builtProgram(), 'cli', 'main.js'), ...line.split(' ')];
    const child = spawn(process.execPath, args, { cwd: this.path, env });
    const closed = once(child, 'close');
    onTestFinished(async () => {
      child.kill('SIGKILL');
      await closed;
    });
    const started = { child, output: '' };
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding('utf8').on('data', (text) => {
        started.output += text;
      });
    return started;
  }

  /** Runs a command to its end, and returns its output. */
  async run(line: string, machine?: string): Promise<string> {
    const started = this.start(line, machine);
    await once(started.child, 'close');
    return started.output;
  }

  /** Installs a `docker` that has these archives by the names of their images. It notes its calls in `docker-calls`. */
  installDocker(archives: Readonly<Record<string, string>>): void {
    const ids = Object.entries(archives).map(([name, archive]) => `'image ${name}') echo '${archive}' ;;`);
    const script = [
      'echo "$@" >>docker-calls',
      'case "$1 $5" in',
      ...ids,
      `'save ') /bin/ln -s "$4" "$3" ;;`,
      '*) exit 1',
    ];
    this.write('docker', ['#!/bin/sh', ...script, 'esac\n'].join('\n'));
  }
}
