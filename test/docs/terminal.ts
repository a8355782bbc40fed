/** A terminal, which types the commands of a transcript and reads their output. */

import { type ChildProcessWithoutNullStreams, type SpawnOptionsWithoutStdio, spawn } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import { isExcerpt, isLiveExcerpt, linesOf, renewExcerpt, renewLiveExcerpt } from './excerpts.ts';
import type { TranscriptStep } from './transcripts.ts';

/** Matches commands that people repeat until they show the expected output. */
const repeatableCommand = /^(troupe (cluster )?hosts|troupe fault list|kubectl get|curl|jq)\b/;
/** ms until a command is repeated: each start takes the processor from the cluster. */
const repeatPauseMs = 1_000;
/** ms until a live command counts as having printed something else. This only ends a test that fails. */
const giveUpMs = Number(process.env.TROUPE_TEST_GIVE_UP_MS ?? 600_000);

/** A shell that runs one command after the other. */
export class Terminal {
  readonly #shell: ChildProcessWithoutNullStreams;
  /** Replaces addresses and paths in the output by those on the page. */
  readonly #asWritten: (output: string) => string;
  readonly #changes = new EventEmitter();
  readonly #closed: Promise<unknown>;
  readonly #isDetached: boolean;
  #output = '';
  /** Where the output of the last command begins. */
  #from = 0;
  #typed = 0;

  /** `command` starts a shell that reads its commands from standard input. */
  constructor(command: readonly string[], asWritten: (output: string) => string, options?: SpawnOptionsWithoutStdio) {
    const [program = 'bash', ...args] = command;
    this.#shell = spawn(program, args, options);
    this.#closed = once(this.#shell, 'close');
    this.#isDetached = options?.detached === true;
    this.#asWritten = asWritten;
    this.#shell.stdout.setEncoding('utf8').on('data', (text: string) => {
      this.#output += text;
      this.#changes.emit('output');
    });
    // With one stream for both, output and errors stay in order.
    this.#shell.stdin.write('exec 2>&1\n');
  }

  /** All output so far. */
  get output(): string {
    return this.#output;
  }

  /**
   * Runs a command whose output is always the same, and returns what the page should show of it.
   *
   * @throws Error when it fails where the page shows no output, or prints nothing like the page
   */
  async run({ command = '', output }: TranscriptStep): Promise<readonly string[]> {
    this.#type(command);
    while (this.#exitCode === undefined) await once(this.#changes, 'output');
    const isAsShown = output.length === 0 ? this.#exitCode === 0 : isExcerpt(output, this.#printed);
    return isAsShown ? output : this.#renew(command, output, renewExcerpt);
  }

  /** Like `run`, for a command in real time: it may go on running once it has printed what the page shows. */
  async runLive({ command, output }: TranscriptStep): Promise<readonly string[]> {
    if (command !== undefined) this.#type(command);
    const signal = AbortSignal.timeout(giveUpMs);
    while (!signal.aborted) {
      if (output.length === 0 ? this.#exitCode === 0 : isLiveExcerpt(output, this.#printed)) return output;
      if (this.#exitCode === undefined) await once(this.#changes, 'output', { signal }).catch(() => {});
      else if (command !== undefined && repeatableCommand.test(command)) {
        await pause(repeatPauseMs);
        if (!signal.aborted) this.#type(command);
      } else break;
    }
    const renewed = this.#renew(command, output, renewLiveExcerpt);
    if (renewed.join() !== output.join()) return renewed;
    throw new Error(`$ ${command}\nprinted these lines in another order:\n${this.#printed.join('\n')}`);
  }

  /** Kills the shell. A detached one takes along all that it has started. */
  async close(): Promise<void> {
    const { pid = 0, exitCode } = this.#shell;
    if (exitCode === null) process.kill(this.#isDetached ? -pid : pid, 'SIGKILL');
    this.#shell.stdout.destroy();
    await this.#closed;
  }

  #renew(command: string | undefined, output: readonly string[], renew: typeof renewExcerpt): string[] {
    try {
      return renew(output, this.#printed);
    } catch (error) {
      throw new Error(`$ ${command}\n${(error as Error).message}`);
    }
  }

  /** The exit code of the last command, or undefined while it runs. */
  get #exitCode(): number | undefined {
    const [, code] =
      new RegExp(`\\[command ${this.#typed} exited with (\\d+)]`).exec(this.#output.slice(this.#from)) ?? [];
    return code === undefined ? undefined : Number(code);
  }

  /** The output of the last command. */
  get #printed(): string[] {
    return linesOf(this.#asWritten(this.#output.slice(this.#from).replaceAll(/\[command \d+ exited with \d+]\n/g, '')));
  }

  #type(command: string): void {
    this.#from = this.#output.length;
    this.#typed += 1;
    this.#shell.stdin.write(`${command}\necho "[command ${this.#typed} exited with $?]"\n`);
  }
}
