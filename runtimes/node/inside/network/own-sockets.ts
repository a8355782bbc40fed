/** The sockets with which Troupe itself takes part in a connection of the program. They never keep the process alive. */

import type { Socket } from 'node:net';
import { builtin } from '../internals.ts';
import { TCP } from './tcp.ts';
import type { Wire } from './wires.ts';

export function socketOn(wire: Wire): Socket {
  const handle = new TCP();
  handle.attach(wire);
  handle.unref();
  return new (builtin('net').Socket)({ handle, readable: true, writable: true, allowHalfOpen: true });
}
