/** The first steps of the connections that users' programs open to servers of other workloads, or to the API. */

import type { UserProcess } from './user-process.ts';

export interface ApiServer {
  readonly workload: 'kube-apiserver';
  readonly replica: number;
}

export interface Handshake {
  readonly client: UserProcess;
  /** Unknown until a packet has reached a program. */
  server?: UserProcess | ApiServer;
  /** When each of its first packets arrived anywhere, in ms since the start. */
  readonly stepsMs: number[];
}

/** TCP's own handshake, and some round trips of the protocol, over the hops of each packet. */
const stepsMax = 10;
/** The most connections of one client that are followed. */
const connectionsMax = 50;

export class Handshakes {
  readonly #byFlow = new Map<string, Handshake>();
  readonly #counts = new Map<UserProcess, number>();

  get all(): Handshake[] {
    return [...this.#byFlow.values()].filter(({ client, server }) => server && server.workload !== client.workload);
  }

  /** Notes a packet of a client's connection that has arrived at a program, or on the way to one. */
  add(client: UserProcess, flow: string, isOpening: boolean, receiver: UserProcess | undefined, atMs: number): void {
    let handshake = this.#byFlow.get(flow);
    if (handshake === undefined) {
      const count = this.#counts.get(client) ?? 0;
      if (!isOpening || count >= connectionsMax) return;
      this.#counts.set(client, count + 1);
      handshake = { client, stepsMs: [] };
      this.#byFlow.set(flow, handshake);
    }
    if (receiver === undefined) return;
    if (receiver !== client) handshake.server ??= receiver;
    const { stepsMs } = handshake;
    if (stepsMs.length < stepsMax && stepsMs.at(-1) !== atMs) stepsMs.push(atMs);
  }

  /** Notes the address that has accepted a connection. That of an API server counts if no pings look after it. */
  addServer(flow: string, address: string): void {
    const handshake = this.#byFlow.get(flow);
    const [, place, component, replica] = address.split('.');
    if (handshake?.client.lacksPings && place === 'master' && component === 'apiserver')
      handshake.server = { workload: 'kube-apiserver', replica: Number(replica) };
  }
}
