/**
 * One call of kubectl in a pod: its flags, its requests as the pod's service account, its files and its output.
 *
 * A program of the shell cannot wait in the middle. So a verb runs again from its start after each wait, and all that it
 * has done before is read from a log instead of being done again.
 */

import {
  booleanFlag,
  durationFlag,
  type FlagValues,
  listFlag,
  numberFlag,
  parseArguments,
  repeatedFlag,
  textFlag,
} from '../../../../protocol/kubernetes/kubectl/flags.ts';
import { dataFlags } from '../../../../protocol/kubernetes/kubectl/key-sources.ts';
import {
  CommandError,
  ConnectionError,
  ServerError,
  throwErrors,
} from '../../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import { outputFlags } from '../../../../protocol/kubernetes/kubectl/printing/object-printer.ts';
import {
  formatQuery,
  type JsonFields,
  type Query,
  statusOf,
  userAgent,
  warningsIn,
} from '../../../../protocol/kubernetes/kubectl/requests.ts';
import { accountFolder } from '../../../../protocol/messages/tokens.ts';
import { blocked, type CommandRun, memoOf, queryCluster, sleepFor, spend } from '../command-run.ts';
import { listFiles, readFile } from '../file-access.ts';
import { writeOutput } from '../standard-streams.ts';

/** The flags of all verbs. A command line with any other is not simulated. */
const flags = {
  ...outputFlags,
  ...dataFlags,
  all: booleanFlag(),
  'all-namespaces': booleanFlag('A'),
  cascade: textFlag(undefined, 'background', { bare: 'background' }),
  client: booleanFlag(),
  'dry-run': textFlag(undefined, 'none', { bare: 'client' }),
  'field-manager': textFlag(),
  'field-selector': textFlag(),
  filename: listFlag('f'),
  for: repeatedFlag(),
  force: booleanFlag(),
  'force-conflicts': booleanFlag(),
  'grace-period': numberFlag(-1),
  'ignore-not-found': booleanFlag(),
  namespace: textFlag('n'),
  'no-headers': booleanFlag(),
  overwrite: booleanFlag(),
  patch: textFlag('p'),
  quiet: booleanFlag('q'),
  raw: textFlag(),
  replicas: numberFlag(-1),
  'request-timeout': textFlag(),
  selector: textFlag('l'),
  'server-side': booleanFlag(),
  'show-labels': booleanFlag(),
  'sort-by': textFlag(),
  subresource: textFlag(),
  timeout: durationFlag(),
  type: textFlag(),
  wait: booleanFlag(undefined, true),
  watch: booleanFlag('w'),
};

/** Thrown for what kubectl can do, but not in a pod. Its message names that. */
export class UnsimulatedUse extends Error {}

/** What a request has beside its method and path. */
interface PodRequest {
  readonly query?: Query;
  readonly accept?: string;
  readonly body?: unknown;
  readonly contentType?: string;
}

const pollMs = 1000;
/** As long as the API server lets a request take. */
const requestTimeoutMs = 60_000;

export class PodCall {
  readonly run: CommandRun;
  readonly flags: FlagValues<typeof flags>;
  readonly given: ReadonlySet<string>;
  /** The arguments after the verb. */
  args: readonly string[];
  readonly session = {
    files: {
      read: (path: string) => this.once(() => readFile(this.run, path)),
      paths: () => this.once(() => [...listFiles(this.run)]),
    },
  };
  readonly #memo: { log: unknown[]; progress?: string };
  #at = 0;

  constructor(run: CommandRun, words: readonly string[]) {
    this.run = run;
    this.#memo = memoOf(run, () => ({ log: [] }));
    spend(run, this.#memo.log.length, 0);
    ({ flags: this.flags, given: this.given, args: this.args } = parseArguments(words, flags, 'kubectl'));
  }

  /** Does something that has an effect, unless an earlier run has done it. The result must be plain data. */
  once<Result>(act: () => Result): Result {
    const { log } = this.#memo;
    if (this.#at === log.length) log.push(act());
    return log[this.#at++] as Result;
  }

  /** The namespace of `-n`, or else the pod's. */
  get namespace(): string {
    const own = () => this.run.proc.variables.get('POD_NAMESPACE') || readFile(this.run, `${accountFolder}/namespace`);
    return this.flags.namespace || (this.once(own) ?? 'default');
  }

  write(text: string, stream?: 'stderr'): void {
    this.once(() => writeOutput(this.run, text, stream));
  }

  /** Prints a line, unless it is the last one that was printed in this way. */
  printProgress(line: string): void {
    this.once(() => {
      if (line !== this.#memo.progress) writeOutput(this.run, `${line}\n`);
      this.#memo.progress = line;
    });
  }

  /** Sends a request and returns the text of the answer. @throws ServerError, ConnectionError */
  text(method: string, path: string, request: PodRequest = {}): string {
    const { status, text = '', failure, headers } = this.once(() => this.#send(method, path, request));
    if (status === undefined)
      throw new ConnectionError(`dial tcp: ${failure === 'timeout' ? 'i/o timeout' : 'connect: connection refused'}`);
    for (const warning of warningsIn(headers?.warning ?? '')) this.write(`Warning: ${warning}\n`, 'stderr');
    if (status >= 400) throw new ServerError(statusOf(status, text));
    spend(this.run, text.length / 2000, 0);
    return text;
  }

  request(method: string, path: string, request?: PodRequest): JsonFields {
    return JSON.parse(this.text(method, path, request)) as JsonFields;
  }

  #send(
    method: string,
    path: string,
    { query, accept = 'application/json', body, contentType = 'application/json' }: PodRequest,
  ) {
    const { run } = this;
    const token = readFile(run, `${accountFolder}/token`);
    const host = run.proc.variables.get('KUBERNETES_SERVICE_HOST');
    if (token === undefined || !host) throw new ConnectionError('dial tcp 127.0.0.1:8080: connect: connection refused');
    const headers = { accept, authorization: `Bearer ${token}`, 'content-type': contentType, 'user-agent': userAgent };
    const request = { method, headers, body: typeof body === 'string' ? body : (JSON.stringify(body) ?? '') };
    const port = Number(run.proc.variables.get('KUBERNETES_SERVICE_PORT'));
    const answer = queryCluster(run, {
      method: 'GET',
      host,
      port,
      path: path + formatQuery(query),
      request,
      timeoutMs: requestTimeoutMs,
      connectTimeoutMs: requestTimeoutMs / 2,
    });
    run.call.answer = undefined;
    return answer;
  }

  /** Looks every second until something holds. Returns false after the timeout; 0 is none. */
  poll(holds: () => boolean, timeoutMs: number): boolean {
    const { run } = this;
    const startMs = this.once(() => run.environment.nowMs);
    const start = this.#at;
    if (holds()) return true;
    if (this.once(() => timeoutMs > 0 && run.environment.nowMs >= startMs + timeoutMs)) return false;
    this.#memo.log.length = start;
    sleepFor(run, pollMs);
    throw blocked;
  }

  /** Does something with each item, also after one has failed. @throws the errors at the end */
  forEach<Item>(items: readonly Item[], act: (item: Item) => void): void {
    const errors: Error[] = [];
    for (const item of items) {
      try {
        act(item);
      } catch (error) {
        if (!(error instanceof CommandError)) throw error;
        errors.push(error);
      }
    }
    throwErrors(errors);
  }
}
