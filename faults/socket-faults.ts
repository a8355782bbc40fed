/** What faults do to the TCP connections of programs, which the engine does not know. */

import type { PathSelector } from '../engine/core/message-path.ts';
import type { Engine } from '../engine/engine.ts';
import type { ContainerInput } from '../protocol/messages/container.ts';
import type { ConnectionRelease, PortClose } from '../protocol/messages/network.ts';
import { podOf } from '../protocol/subjects.ts';
import { messageContent } from './actor-faults.ts';
import { containerInputOf } from './container-faults.ts';

/** Resets the connections on a link that programs have accepted. Returns how many. */
export function resetSockets(engine: Engine, between: PathSelector): number {
  let count = 0;
  for (const server of engine.actors().filter((address) => podOf(address) !== undefined)) {
    const clients = (engine.read(server, 'clientsByFlow') ?? []) as [flow: string, client: string][];
    for (const [flow, client] of clients) {
      if (!engine.isOnPath(between, server, client)) continue;
      engine.inject(server, ...messageContent<ConnectionRelease>('connection.release', { flow, isReset: true }));
      count++;
    }
  }
  return count;
}

/** Crashes a process. As on Linux, the connections of a container are reset if it has not read their data. */
export function crashProcess(engine: Engine, address: string, options: Parameters<Engine['crash']>[1]): boolean {
  const resets = (engine.read(address, 'unreadFlows') ?? []) as string[];
  const hasCrashed = engine.crash(address, options);
  if (resets.length === 0 || options?.silent) return hasCrashed;
  const { pause, config } = containerInputOf(engine, address) as ContainerInput;
  engine.inject(pause, ...messageContent<PortClose>('port.close', { container: config.name, resets }));
  return hasCrashed;
}
