/** A Go program under test, and what its containers log in a run. */

import { readableLine } from '../../../actors/node/container/app/request-line.ts';
import type { AppContainerState } from '../../../actors/node/container/app/state.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import type { AddonModule } from '../../../runtimes/modules/addon-module.ts';
import type { ControllerCommand } from '../controller-command.ts';
import { ControllerOutput } from '../controller-output.ts';
import { connectionError, errorRestMs, loggedError } from '../logged-error.ts';
import type { LoggedOutput } from './launcher.ts';
import type { Installation } from './operator-manifests.ts';

/** A controller that is the only program of a module. It is plain data. */
export interface ControllerProgram extends ControllerCommand {
  readonly module: AddonModule;
  /** Absent if it runs outside the cluster. */
  readonly installation?: Installation;
  /** What is known beforehand not to be simulated, one thing a line. */
  readonly notes: readonly string[];
}

interface LoggedLine {
  readonly at: number;
  readonly text: string;
}

// How much of the log a finding shows.
const shownLines = 5;
const shownLength = 200;

/** The part of a launcher that reads the logs of containers. */
export class ProgramLog {
  /** What any run has met that is not simulated. */
  readonly #omissions: Set<string>;
  /** The addresses of the containers that have not ended. */
  protected readonly running = new Set<string>();
  /** The lines of containers that have ended, and the marks of what happened to them. */
  private earlierLines: readonly LoggedLine[] = [];
  private lastLines: readonly string[] = [];

  constructor({ notes }: ControllerProgram) {
    this.#omissions = new Set(notes);
  }

  /** Begins to collect what the program meets that is not simulated. */
  protected followOmissions({ engine }: Cluster): void {
    engine.record({
      reported: (address, evidence) => {
        if (evidence.type !== 'omission.found' || !this.running.has(address)) return;
        // One without a text says only that this is a Go program.
        const { text } = evidence.omission;
        if (text !== undefined) this.#omissions.add(text);
      },
    });
  }

  note(cluster: Cluster, address: string, event: string, reason?: string): void {
    const hasEnded = (event === 'killed' || event === 'exited') && this.running.delete(address);
    const lines = hasEnded ? linesOf(cluster, address) : [];
    this.earlierLines = [...this.earlierLines, ...lines, { at: cluster.engine.now(), text: `--- ${event}` }];
    if (event !== 'exited') return;
    const output = new ControllerOutput();
    for (const { text } of lines) output.add('log', `${text}\n`);
    this.lastLines = reason === 'OOMKilled' ? [...output.lines, '--- OOMKilled'] : output.lines;
  }

  canBeSaved(): boolean {
    return true;
  }

  read(cluster: Cluster, lastWriteMs: number, faultMs: number | undefined): LoggedOutput {
    const present = [...this.running].flatMap((address) => linesOf(cluster, address));
    const lines = [...this.earlierLines, ...present].sort((a, b) => a.at - b.at);
    const since = (ms: number) => lines.filter(({ at }) => at >= ms).map(({ text }) => text);
    const output = since(0);
    const firstError = findIn(output, loggedError);
    const lastError = findIn(since(lastWriteMs + errorRestMs).reverse(), connectionError);
    return {
      output,
      lastLines: this.lastLines,
      omissions: [...this.#omissions],
      ...(firstError !== undefined && { firstError }),
      ...(lastError !== undefined && { connectionError: lastError }),
      ...(faultMs !== undefined && { log: since(faultMs).slice(-shownLines).map(shorten) }),
    };
  }
}

function linesOf({ engine }: Cluster, address: string): LoggedLine[] {
  return ((engine.selfOf(address).state as AppContainerState).log ?? []).map(readableLine);
}

function findIn(lines: readonly string[], errorOf: (line: string) => string | undefined): string | undefined {
  const line = lines.find((one) => errorOf(one) !== undefined);
  return line && errorOf(line);
}

function shorten(line: string): string {
  return line.length > shownLength ? `${line.slice(0, shownLength)}…` : line;
}
