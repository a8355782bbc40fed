/** What faults read of the sockets of a process. */

import type { AppContainerSelf } from '../state.ts';
import type { OpenSocket } from './socket-state.ts';

export const socketReadings = {
  /** The flows of the streams with data that the program has not read. */
  unreadFlows: (self: AppContainerSelf) =>
    connectedSockets(self)
      .filter(hasUnread)
      .map(({ packet }) => packet?.flow),
  /** The flow of each connection that it has accepted, and the address of its client. */
  clientsByFlow: (self: AppContainerSelf) =>
    connectedSockets(self)
      .filter(({ isServer, simulated }) => isServer && !simulated?.isApart)
      .map(({ packet }) => [packet?.flow, packet?.origin]),
};

function connectedSockets({ state }: AppContainerSelf): OpenSocket[] {
  return [...(state.sockets?.values() ?? [])].filter(({ packet }) => packet?.connection !== undefined);
}

function hasUnread({ stream, receivedBytes = 0 }: OpenSocket): boolean {
  return stream !== undefined && stream.readBytes < receivedBytes;
}
