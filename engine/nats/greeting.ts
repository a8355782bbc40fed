/** What a NATS server says to a new connection. The client library does not pass on all of it. */

import { once } from 'node:events';
import { createConnection, type Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';

/** How long to wait for a server's greeting. */
const greetingTimeoutMs = 1_000;
/** How long to wait for a refusal after it. */
const refusalTimeoutMs = 500;

/** The first words of a server. */
export interface Greeting {
  /** A server with `handshake_first` is silent until the client begins TLS. */
  readonly isSilent: boolean;
  readonly requiresCertificate: boolean;
  /** How many addresses of its cluster it announces: its own, and those of the servers that it has routes to. */
  readonly announced: number;
  /** Why the server ends the connection, in its own words. */
  readonly refusal?: string;
}

/** Returns the greeting of the first server that can be reached; undefined when there is none. */
export async function readGreeting(servers: readonly string[], waitsForRefusal = false): Promise<Greeting | undefined> {
  for (const server of servers) {
    const socket = await openSocket(server);
    if (socket === undefined) continue;
    try {
      const text = await readText(socket, waitsForRefusal);
      const [, refusal] = /-ERR '([^']*)'/.exec(text) ?? [];
      const [, urls] = /"connect_urls":\[([^[\]]*)\]/.exec(text) ?? [];
      return {
        announced: urls?.split(',').length ?? 0,
        isSilent: text === '',
        // With TLS 1.3 the server's refusal comes too late for the client library, which then waits in vain.
        requiresCertificate: /^INFO .*"tls_verify": ?true/.test(text),
        ...(refusal !== undefined && { refusal }),
      };
    } finally {
      socket.destroy();
    }
  }
  return undefined;
}

/** Returns whether anything accepts connections at `HOST:PORT`. */
export async function isListening(address: string): Promise<boolean> {
  return (await openSocket(address))?.destroy() !== undefined;
}

/** Splits `HOST:PORT`. */
export function hostAndPortOf(server: string): { host: string; port: number } {
  const colon = server.lastIndexOf(':');
  // Only beside a port is an IPv6 address written in brackets.
  return { host: server.slice(0, colon).replace(/^\[|\]$/g, ''), port: Number(server.slice(colon + 1)) };
}

async function openSocket(server: string): Promise<Socket | undefined> {
  const socket = createConnection(hostAndPortOf(server)).on('error', () => {});
  await nextEvent(socket, 'connect', greetingTimeoutMs);
  if (!socket.connecting && !socket.destroyed) return socket;
  socket.destroy();
  return undefined;
}

/** Returns what the server says first, and with `waitsForRefusal` also what it says next. */
async function readText(socket: Socket, waitsForRefusal: boolean): Promise<string> {
  let text = '';
  socket.setEncoding('utf8').on('data', (more: string) => {
    text += more;
  });
  await nextEvent(socket, 'data', greetingTimeoutMs);
  if (waitsForRefusal) await nextEvent(socket, 'close', refusalTimeoutMs);
  return text;
}

/** Waits for an event, or until the timeout. */
async function nextEvent(socket: Socket, event: 'connect' | 'data' | 'close', timeoutMs: number): Promise<void> {
  // If this process was busy, the timer comes before the event that has long been waiting.
  await once(socket, event, { signal: AbortSignal.timeout(timeoutMs) }).catch(() => nextTurn());
}
