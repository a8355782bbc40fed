/** The one connection that a process keeps to one server of a group, as data. All times are in µs. */

import type { ActorInstance, ActorSlot } from './actor-slot.ts';

/** How a process connects to the servers of a group. */
export interface ConnectionRules {
  /** The only server that it connects to; by default a load balancer chooses one for each connection. */
  readonly server?: string | undefined;
  /** A server that starts on this host together with the process, which waits for it and not for one elsewhere. */
  readonly nearServer?: string | undefined;
  /** ms without anything from the server after which it sends a ping, and after which it closes the connection. */
  readonly pingAfterMs: number;
  readonly closeAfterMs: number;
}

/** A queue group whose clients keep one connection each, for all requests and streams of their process. */
export interface ServerGroup {
  readonly subject: string;
  readonly hasSeveralServers: boolean;
  /** Returns the rules of a process; undefined if each of its requests opens a new connection. */
  rulesOf(process: Pick<ActorSlot, 'address' | 'kind' | 'input'>): ConnectionRules | undefined;
}

/** The connection of a process. After it has been closed, the same object stands for the next one. */
export class KeptConnection {
  readonly root: ActorInstance;
  readonly group: ServerGroup;
  readonly rules: ConnectionRules;
  /** The server's address; empty until one is chosen here, or until one on another host answers. */
  server = '';
  /** Whether the server has answered on it. */
  isEstablished = false;
  openedUs: number;
  /** When the last reply, message of a stream or answer to a ping arrived. */
  lastReadUs = 0;
  /** The same, but including the keep-alives of streams, which real connections do not have. */
  lastSignUs = 0;
  /** Whether its health check is running. */
  isChecked = false;

  constructor(root: ActorInstance, group: ServerGroup, rules: ConnectionRules, openedUs: number) {
    this.root = root;
    this.group = group;
    this.rules = rules;
    this.openedUs = openedUs;
  }
}
