/** The programs that every container can run. */

import type { BuiltInProgram } from './built-in-program.ts';
import { checkingClients } from './clients/clients.ts';
import { coreDns } from './coredns/dns-server.ts';
import { nodeCache } from './coredns/node-cache.ts';
import { proxy } from './ingress/proxy.ts';
import { shell } from './shell/sessions/shell-program.ts';
import { applier } from './workload/applied-objects.ts';
import { describedWorkload } from './workload/described-workload.ts';
import { socketForwarder } from './workload/forwarded-sockets.ts';
import { lister } from './workload/listed-objects.ts';
import { forwarder } from './workload/streamed-content.ts';

/** Returns the built-in programs with those of add-ons, in the order in which they get an event. */
export function programsWith(added: readonly BuiltInProgram[]): readonly BuiltInProgram[] {
  return [
    shell,
    describedWorkload,
    forwarder,
    socketForwarder,
    applier,
    proxy,
    coreDns,
    nodeCache,
    ...added,
    lister,
    checkingClients,
  ];
}
