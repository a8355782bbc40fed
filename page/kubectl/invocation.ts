/** One call of a verb: its arguments, where it prints, and what it reaches. */

import {
  booleanFlag,
  type FlagTable,
  type FlagValues,
  numberFlag,
  type ParsedArguments,
  repeatedFlag,
  textFlag,
} from '../../protocol/kubernetes/kubectl/flags.ts';
import { CommandError, throwErrors } from '../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import type { Discovery } from './api/discovery.ts';
import type { RestClient } from './api/rest-client.ts';
import type { CommandTerminal, KubectlContext } from './kubectl-context.ts';
import type { KubectlFiles } from './kubectl-files.ts';

/** The flags that all commands have. */
export const globalFlags = {
  namespace: textFlag('n'),
  help: booleanFlag('h'),
  context: textFlag(),
  cluster: textFlag(),
  user: textFlag(),
  kubeconfig: textFlag(),
  server: textFlag('s'),
  as: textFlag(),
  'as-group': repeatedFlag(),
  'request-timeout': textFlag('', '0'),
  'warnings-as-errors': booleanFlag(),
  v: numberFlag(0, 'v'),
} satisfies FlagTable;

/** What stays between two command lines: the namespace, the files and the known kinds. */
export interface KubectlSession {
  /** The namespace of the current context. */
  namespace: string;
  readonly files: KubectlFiles;
  readonly context: KubectlContext;
  readonly discovery: Discovery;
}

/** One call of a verb. */
export class Invocation<F extends FlagTable = FlagTable> {
  /** The command as kubectl names it in its messages: `kubectl rollout status`. */
  readonly path: string;
  readonly args: readonly string[];
  readonly flags: FlagValues<F>;
  /** The names of the flags that were written. */
  readonly given: ReadonlySet<string>;
  /** How many arguments stand before `--`; undefined without it. */
  readonly dashAt: number | undefined;
  readonly session: KubectlSession;
  readonly client: RestClient;
  readonly terminal: CommandTerminal;
  /** The text that was piped into the command, or written as its here-document. */
  readonly stdin: string | undefined;
  readonly #namespace: string;

  constructor(
    path: string,
    parsed: ParsedArguments<F & typeof globalFlags>,
    surroundings: Pick<Invocation, 'session' | 'client' | 'terminal' | 'stdin'>,
  ) {
    this.path = path;
    this.args = parsed.args;
    this.flags = parsed.flags as FlagValues<F>;
    this.given = parsed.given;
    this.dashAt = parsed.dashAt;
    this.session = surroundings.session;
    this.client = surroundings.client;
    this.terminal = surroundings.terminal;
    this.stdin = surroundings.stdin;
    this.#namespace = (parsed.flags as FlagValues<typeof globalFlags>).namespace;
  }

  /** The namespace of `-n`, or else the session's. */
  get namespace(): string {
    return this.#namespace || this.session.namespace;
  }

  /** Whether the user wrote `-n`. */
  get hasNamespaceFlag(): boolean {
    return this.#namespace !== '';
  }

  get discovery(): Discovery {
    return this.session.discovery;
  }

  /** Aborted by Ctrl-C. */
  get signal(): AbortSignal {
    return this.terminal.signal;
  }

  /** Writes a text to the standard output. */
  write(text: string): void {
    this.terminal.write(text, 'stdout');
  }

  /** Writes a text to the error output. */
  writeError(text: string): void {
    this.terminal.write(text, 'stderr');
  }

  /** Writes a line to the standard output. */
  print(line: string): void {
    this.write(`${line}\n`);
  }

  /** Writes a line to the error output. */
  warn(line: string): void {
    this.writeError(`${line}\n`);
  }

  /** Returns the cluster's time, in ms since 1970. */
  now(): number {
    return this.session.context.now();
  }

  /** Waits for a time of the cluster. @throws CommandError when the user presses Ctrl-C */
  async sleep(ms: number): Promise<void> {
    await this.session.context.sleep(ms, this.signal);
    this.throwIfInterrupted();
  }

  /** @throws CommandError with the exit code of an interrupted program */
  throwIfInterrupted(): void {
    if (this.signal.aborted) throw interrupted();
  }

  /** Does something with each item, also after one has failed. @throws SeveralErrors at the end */
  async forEach<T>(items: Iterable<T>, act: (item: T) => Promise<void>, errors: Error[] = []): Promise<void> {
    for (const item of items) {
      this.throwIfInterrupted();
      try {
        await act(item);
      } catch (error) {
        if (this.signal.aborted) throw interrupted();
        errors.push(error as Error);
      }
    }
    throwErrors(errors);
  }
}

/** Returns the error of a command that Ctrl-C ended: nothing to print, and the exit code of SIGINT. */
function interrupted(): CommandError {
  return new CommandError('', 130);
}
