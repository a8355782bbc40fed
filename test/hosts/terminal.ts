/** A terminal of a machine, which types commands and reads their output. */

import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { setTimeout as pause } from 'node:timers/promises';
import { type DocExampleStep, matchesOutput } from './doc-examples.ts';
import { eventually } from './eventually.ts';

/** Matches commands that people repeat until they show the expected output. */
const repeatableCommand = /^troupe (cluster )?hosts|^kubectl get/;
/** ms until a command is repeated: each start takes the processor from the cluster. */
const repeatPauseMs = 2_000;

/** A shell that runs one command after the other. */
export class Terminal {
  readonly #shell: ChildProcessWithoutNullStreams;
  /** Replaces addresses and paths in the output by those on the page. */
  readonly #asWritten: (said: string) => string;
  #output = '';
  /** Where the output of the last command begins. */
  #from = 0;
  #typed = 0;

  /** `words` are the command line of a shell that reads its commands from standard input. */
  constructor(command: readonly string[], asWritten: (said: string) => string) {
    const [program = 'bash', ...rest] = command;
    this.#shell = spawn(program, rest);
    this.#asWritten = asWritten;
    this.#shell.stdout.setEncoding('utf8').on('data', (text: string) => {
      this.#output += text;
    });
    // With one stream for both, output and errors stay in order.
    this.#shell.stdin.write('exec 2>&1\n');
  }

  /** All output so far. */
  get said(): string {
    return this.#output;
  }

  /** The exit code of the last command, or undefined while it runs. */
  get #exitCode(): number | undefined {
    const [, code] = new RegExp(`^${this.#prompt}(\\d+)$`, 'm').exec(this.#output.slice(this.#from)) ?? [];
    return code === undefined ? undefined : Number(code);
  }

  /**
   * Types a command and waits until it has printed the expected output, or has ended when no output is expected.
   *
   * @throws Error with its output when it ends with something else, or does not print it in time
   */
  async runStep({ command, output }: DocExampleStep): Promise<void> {
    if (command !== undefined) this.#type(command);
    const isDone = async () => {
      const isSilent = output.length === 0 && this.#exitCode !== 0;
      if (!isSilent && matchesOutput(this.#asWritten(this.#output.slice(this.#from)), output)) return 'shown';
      if (this.#exitCode === undefined) return undefined;
      if (command === undefined || !repeatableCommand.test(command)) return 'failed';
      await pause(repeatPauseMs);
      this.#type(command);
      return undefined;
    };
    const end = await eventually(`${command} says what it should`, isDone).catch(() => 'silent');
    if (end === 'shown') return;
    const expected = output.join('\n');
    throw new Error(`$ ${command}\n${this.#output.slice(this.#from)}\nThe page says:\n${expected}`);
  }

  /** Ends the shell. */
  close(): void {
    this.#shell.kill();
  }

  /** The line that the shell prints after a command has ended, up to the exit code. */
  get #prompt(): string {
    return `command ${this.#typed} ended with exit code `;
  }

  #type(command: string): void {
    this.#from = this.#output.length;
    this.#typed += 1;
    this.#shell.stdin.write(`${command}\necho "${this.#prompt}$?"\n`);
  }
}
