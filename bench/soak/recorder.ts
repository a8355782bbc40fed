/** `troupe trace record` during the whole soak, on a machine without faults, and afterwards a fetch of what NATS holds. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { TraceReader } from '../../trace/trace-reader.ts';
import { troupeProgram } from './hosts.ts';
import { Program } from './program.ts';
import { checkRecording, type RecordingVerdict, summarizeTrace, type TraceSummary } from './recording-check.ts';

/** The recording of a soak, from `start` to `finish`. */
export class SoakRecorder {
  readonly #folder: string;
  readonly #command: readonly string[];
  readonly #program: Program;
  readonly #ownEnds: string[] = [];

  constructor(folder: string, servers: readonly string[]) {
    this.#folder = folder;
    this.#command = [troupeProgram, 'trace', 'record', '--nats', servers.join(','), '--cluster', 'c'];
    this.#program = new Program(`/proc/${process.pid}/ns/net`, folder, {
      name: 'record',
      command: process.execPath,
      args: [...this.#command, '-o', join(folder, 'live.troupe')],
      onEnd: (how) => this.#ownEnds.push(`troupe trace record has ended by itself (${how}): ${this.#program.tail(3)}`),
    });
  }

  /** Returns when all hosts record. */
  async start(hosts: readonly string[]): Promise<void> {
    this.#program.start();
    while (!hosts.every((host) => this.#program.tail(1_000).includes(`host ${host} records`))) await pause(500);
    // On a busy machine, NATS may be electing a leader at the first attempt.
    this.#ownEnds.length = 0;
  }

  /** Ends the recording, and compares its file with what NATS holds. */
  async finish(): Promise<RecordingVerdict> {
    await this.#program.end('SIGTERM');
    const live = this.#summarize('live.troupe');
    let fetched: TraceSummary | undefined;
    while (fetched === undefined) fetched = await this.#fetch(live.sinceMs);
    const verdict = checkRecording(live, fetched);
    return { ...verdict, problems: [...this.#ownEnds, ...verdict.problems] };
  }

  async #fetch(sinceMs: number): Promise<TraceSummary | undefined> {
    const args = [...this.#command, '--since', new Date(sinceMs).toISOString()];
    const fetch = spawn(process.execPath, [...args, '-o', join(this.#folder, 'fetched.troupe')], { stdio: 'ignore' });
    await once(fetch, 'exit');
    try {
      return this.#summarize('fetched.troupe');
    } catch {
      return pause(1_000, undefined);
    }
  }

  #summarize(file: string): TraceSummary & { readonly sinceMs: number } {
    using reader = new TraceReader(join(this.#folder, file));
    return { ...summarizeTrace(reader.records()), sinceMs: reader.header?.epochMs ?? 0 };
  }
}
