/** Which of several NATS servers to connect to: one that answers, and if possible the one on this machine. */

import { randomInt } from 'node:crypto';
import { lookup } from 'node:dns/promises';
import { networkInterfaces } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Greeting, hostAndPortOf, readGreeting } from './greeting.ts';

/** How long the other servers have to answer after the first one, in ms. */
const graceMs = 250;

/** A server that has accepted a connection. */
export interface ReachedServer {
  readonly server: string;
  readonly greeting: Greeting;
}

/**
 * Asks all servers at once, and returns those that greet, the best first. A server that is frozen accepts a connection
 * too, so silent ones count only if none greets: they may be waiting for TLS.
 */
export async function reachServers(servers: readonly string[], own: readonly string[]): Promise<ReachedServer[]> {
  const reached: ReachedServer[] = [];
  await new Promise((resolve) => {
    const ask = async (server: string) => {
      const greeting = await readGreeting([server]);
      if (greeting === undefined) return;
      // A random order spreads the clients over the servers.
      reached.splice(randomInt(reached.length + 1), 0, { server, greeting });
      if (!greeting.isSilent) void sleep(graceMs, undefined, { ref: false }).then(resolve);
    };
    void Promise.all(servers.map(ask)).then(resolve);
  });
  const greeting = reached.filter((one) => !one.greeting.isSilent);
  // A server that has just started may not have found its peers yet.
  const rank = (one: ReachedServer) => 2 * one.greeting.announced + Number(own.includes(one.server));
  return (greeting.length > 0 ? greeting : reached).toSorted((a, b) => rank(b) - rank(a));
}

/** Returns the servers that have an address of this machine. */
export async function localServersAmong(servers: readonly string[]): Promise<string[]> {
  const isLocal = async (server: string) => {
    const own = Object.values(networkInterfaces()).flatMap((all = []) => all.map(({ address }) => address));
    const found = await lookup(hostAndPortOf(server).host, { all: true });
    return found.some(({ address }) => own.includes(address) || address.startsWith('127.'));
  };
  // The name of a machine that is down may take long to resolve, and one's own does not.
  const inTime = (server: string) =>
    Promise.race([isLocal(server).catch(() => false), sleep(graceMs, false, { ref: false })]);
  const answers = await Promise.all(servers.map(inTime));
  return servers.filter((_, i) => answers[i]);
}
