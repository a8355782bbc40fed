/**
 * The control socket of a running cluster. Each request and each answer is one line of JSON, except for the long answers
 * of `control-stream.ts`.
 *
 *   {"do":"status"}   the status of the cluster (`LiveStatus`)
 *   any other `do`    the requests of the serving session, such as faults: see faults/commands/fault-requests.ts
 */

import { rmSync } from 'node:fs';
import { createConnection, createServer, type Server, type Socket } from 'node:net';
import { isItemStream, writeItems } from './control-stream.ts';

/** The status of a cluster. */
export interface LiveStatus {
  readonly nodes: number;
  readonly readyNodes: number;
  readonly isReady: boolean;
  readonly speed: number | 'max';
  /** Whether its time stands still. */
  readonly isPaused?: boolean;
  /** The folders of its data that cannot be written now: the cluster refuses changes. Absent if there are none. */
  readonly unwritable?: readonly string[];
  /** ms since the Unix epoch on the cluster's clock. */
  readonly virtualNow: number;
  readonly seed: number | string;
  readonly version: string;
}

/** Timeout for the answer of a process, in ms. One step of a very large cluster can take seconds. */
const answerTimeoutMs = 30_000;
/** The same for its status, which tells whether it is responsive. */
const statusTimeoutMs = 2_000;
/** The longest request, in characters; a longer one ends the connection. */
const requestLengthMax = 1_000_000;

/** The functions that answer requests to a running cluster. */
export interface ControlHandler {
  readonly status: () => LiveStatus;
  /** Answers every request but the one for the status. */
  readonly answer?: (request: unknown) => unknown;
}

/** Answers each line of every connection with a line. @throws Error of the system when the socket cannot be opened */
export async function serveControl(path: string, control: ControlHandler): Promise<Server> {
  rmSync(path, { force: true });
  const server = createServer((socket) => {
    let text = '';
    let written = Promise.resolve();
    // An open connection does not keep the process alive.
    socket.unref();
    socket.setEncoding('utf8');
    socket.on('error', () => socket.destroy());
    socket.on('data', (part) => {
      const lines = (text + String(part)).split('\n');
      text = lines.pop() ?? '';
      if (text.length > requestLengthMax) socket.destroy();
      for (const line of lines) {
        if (socket.destroyed) return;
        const answer = answerTo(line, control);
        // Answers leave in the order of their requests.
        written = written.then(async () => writeAnswer(socket, await answer));
      }
    });
  });
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(path, resolve);
  });
  // The server does not keep the process alive either.
  server.unref();
  return server;
}

async function answerTo(line: string, { status, answer }: ControlHandler): Promise<unknown> {
  let request: unknown;
  try {
    request = JSON.parse(line);
  } catch {
    return { error: 'invalid JSON' };
  }
  const isStatus = (request as { do?: unknown } | null)?.do === 'status';
  if (!isStatus && answer === undefined) return { error: 'only {"do":"status"} is allowed here' };
  try {
    return isStatus ? status() : await answer?.(request);
  } catch (error) {
    return refusalOf(error);
  }
}

async function writeAnswer(socket: Socket, answer: unknown): Promise<void> {
  try {
    if (isItemStream(answer)) await writeItems(socket, answer);
    else socket.write(`${JSON.stringify(answer)}\n`);
  } catch (error) {
    socket.write(`${JSON.stringify(refusalOf(error))}\n`);
  }
}

function refusalOf(error: unknown): object {
  const { message, fix } = error as Error & { readonly fix?: string };
  return { error: message, fix };
}

/**
 * Sends a request to a process. Returns its answer, or undefined where none comes in time. With a timeout of 0 this waits
 * until the process ends.
 */
export function requestControl(path: string, request: unknown, timeoutMs = answerTimeoutMs): Promise<unknown> {
  return new Promise((resolve) => {
    const parts: string[] = [];
    const socket = createConnection(path);
    socket.setEncoding('utf8');
    socket.setTimeout(timeoutMs, () => socket.destroy());
    socket.on('connect', () => socket.write(`${JSON.stringify(request)}\n`));
    socket.on('data', (part) => {
      parts.push(String(part));
      if (parts.at(-1)?.endsWith('\n')) socket.end();
    });
    socket.on('error', () => resolve(undefined));
    socket.on('close', () => {
      try {
        resolve(JSON.parse(parts.join('')));
      } catch {
        resolve(undefined);
      }
    });
  });
}

/** Returns the status of a process's cluster; undefined where it does not answer. */
export async function requestStatus(path: string): Promise<LiveStatus | undefined> {
  const answer = (await requestControl(path, { do: 'status' }, statusTimeoutMs)) as
    | LiveStatus
    | { error: string }
    | undefined;
  return answer === undefined || 'error' in answer ? undefined : answer;
}
