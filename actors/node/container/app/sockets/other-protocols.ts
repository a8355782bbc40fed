/**
 * Notices an unchanged program that expects another protocol than HTTP of a described server. Such a server sees only whole
 * lines, so it never hears of a client that waits for a greeting, as with MySQL, or has sent bytes without a line's end, as
 * with PostgreSQL.
 */

import { reportOmission } from '../../../../../protocol/assumptions.ts';
import { unescapeToken } from '../../../../../protocol/subjects.ts';
import { type AppContainerSelf, addTask } from '../state.ts';
import type { OpenSocket } from './socket-state.ts';

/** A check of a port closes its connection sooner, and a driver gives up later. */
const silenceMs = 500;

function serverOf({ client, peer }: OpenSocket): string {
  return `${client?.host}:${peer.port}`;
}

/** Notes that a process has sent HTTP to a server. Its other connections to that one may be idle in a pool. */
export function noteHttp({ state }: AppContainerSelf, socket: OpenSocket): void {
  if (!socket.wantsStream) return;
  state.httpServers ??= new Set();
  state.httpServers.add(serverOf(socket));
}

/** Returns whether a socket is open to a described server, and its process has not yet shown that it wants HTTP there. */
function isUndecided({ state }: AppContainerSelf, socket: OpenSocket): boolean {
  const { http, client } = socket;
  return http !== undefined && client !== undefined && !http.hasSent && !state.httpServers?.has(serverOf(socket));
}

/** Gives a socket that has connected some time for its first request. */
export function awaitHttp(self: AppContainerSelf, socket: OpenSocket): void {
  if (isUndecided(self, socket))
    addTask(self, { at: self.monotonic() + silenceMs, kind: 'socket', socket, event: { is: 'silence' } });
}

/** Names a socket among the run's assumptions if that time is over. */
export function reportSilence(self: AppContainerSelf, socket: OpenSocket): void {
  if (!isUndecided(self, socket)) return;
  const { http, packet, peer } = socket;
  const server = containerNameOf(packet?.connection?.server ?? '');
  const what =
    !http?.opening && !http?.reader?.partial ? 'waits for a greeting on' : 'has sent bytes that are not HTTP to';
  const whose = server === undefined ? 'a server outside of the cluster' : `the container ${server}`;
  const text = `the container ${self.state.input.config.name} ${what} port ${peer.port} of ${whose}, whose protocol is not simulated`;
  reportOmission(self, { name: 'protocols', subject: `${peer.port}`, text });
}

function containerNameOf(address: string): string | undefined {
  const [kind, name = ''] = address.split('.').slice(-2);
  return kind === 'container' ? unescapeToken(name) : undefined;
}
