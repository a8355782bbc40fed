/**
 * Moves a connection away from a NATS server that has fallen silent, and back to the server on its own machine.
 *
 * Time is counted in checks, between which the process reads its sockets. So a process that is busy does not take its
 * own pause for the server's.
 */

import type { ReachedServer } from './server-choice.ts';
import type { ServerPool } from './server-pool.ts';

/** The interval between two checks, in ms. */
export const failoverCheckMs = 500;
/** After so many checks without a message or a pong, the other servers are asked. */
const silentChecksMax = 4;
/** The checks between two looks at the server on this machine, and before the first one after it was of no use. */
const returnChecks = { usual: 4, afterLeaving: 40, most: 1_200 };

/** Why this side has ended a connection. */
export type MoveReason = 'silent' | 'no JetStream' | 'own server';

/** What a failover needs of its connection. */
export interface FailoverOptions {
  readonly pool: ServerPool;
  /** Returns how many messages have arrived so far. */
  received(): number;
  ping(): Promise<void>;
  /** Returns the servers on this machine. */
  findOwn(servers: readonly string[]): Promise<readonly string[]>;
  reach(servers: readonly string[], own: readonly string[]): Promise<readonly ReachedServer[]>;
  onMove(reason: MoveReason): void;
}

/** Decides on the server of one connection. */
export class Failover {
  readonly #options: FailoverOptions;
  #received = 0;
  #silentChecks = 0;
  #checksUntilReturn = returnChecks.usual;
  /** The server for which the connection was ended. */
  #next: string | undefined;
  #losses = 0;
  #leaves = 0;
  #isLooking = false;

  constructor(options: FailoverOptions) {
    this.#options = options;
    options.pool.chooseBy(() => this.#choose());
  }

  /** Call this every `failoverCheckMs` while there is a connection. */
  async check(): Promise<void> {
    const { pool, received, ping } = this.#options;
    if (pool.all().length < 2) return;
    this.#silentChecks = received() === this.#received ? this.#silentChecks + 1 : 0;
    this.#received = received();
    const handlePong = () => {
      this.#silentChecks = 0;
    };
    if (this.#silentChecks === 1) ping().then(handlePong, () => {});
    if (this.#silentChecks >= silentChecksMax) await this.#move('silent', () => this.#findReplacement());
    else if (--this.#checksUntilReturn <= 0) await this.#move('own server', () => this.#findOwn());
  }

  /** Leaves a server that answers, but may be cut off from its peers. It stays if it reaches no other. */
  leave(): Promise<void> {
    const { pool, findOwn } = this.#options;
    return this.#move('no JetStream', async () => {
      // The server on this machine may have several addresses.
      const own = await findOwn(pool.all());
      const others = await this.#reach(pool.all().filter((server) => server !== pool.current()));
      const other = others.find(({ server }) => !own.includes(server)) ?? others[0];
      if (other === undefined) return undefined;
      // A server announces a peer for minutes after their link is cut, so each return in vain doubles the wait.
      this.#checksUntilReturn = Math.min(returnChecks.afterLeaving * 2 ** this.#leaves++, returnChecks.most);
      return other;
    });
  }

  async #move(reason: MoveReason, find: () => Promise<ReachedServer | undefined>): Promise<void> {
    if (this.#isLooking && reason !== 'no JetStream') return;
    const losses = this.#losses;
    this.#isLooking = true;
    const next = await find();
    this.#isLooking = false;
    if (next === undefined || losses !== this.#losses) return;
    this.#next = next.server;
    this.#options.onMove(reason);
    this.#options.pool.disconnect();
  }

  /** Returns another server, unless the current one is only slow: then it still greets, or has answered by now. */
  async #findReplacement(): Promise<ReachedServer | undefined> {
    const { pool, received } = this.#options;
    const reached = await this.#reach(pool.all());
    const isGreeting = reached.some(({ server, greeting }) => server === pool.current() && !greeting.isSilent);
    if (isGreeting || this.#silentChecks < silentChecksMax || received() !== this.#received) return undefined;
    return reached.find(({ server }) => server !== pool.current());
  }

  /** Returns the server on this machine, once it has routes to all servers that the current one has. */
  async #findOwn(): Promise<ReachedServer | undefined> {
    const { pool, findOwn, reach } = this.#options;
    this.#checksUntilReturn = returnChecks.usual;
    const own = await findOwn(pool.all());
    if (own.length === 0 || own.includes(pool.current())) return undefined;
    const needed = Math.max(2, pool.announced().length);
    return (await reach(own, own)).find(({ greeting }) => greeting.announced >= needed);
  }

  async #choose(): Promise<string | undefined> {
    const servers = this.#options.pool.all();
    const next = this.#next;
    this.#next = undefined;
    this.#losses++;
    this.#silentChecks = 0;
    return next !== undefined || servers.length < 2 ? next : (await this.#reach(servers))[0]?.server;
  }

  async #reach(servers: readonly string[]): Promise<readonly ReachedServer[]> {
    return this.#options.reach(servers, await this.#options.findOwn(servers));
  }
}
