/** How to use the keys that a join line has stored for something other than a host. */

import { join } from 'node:path';
import { type JoinedMachine, keyFileOf } from '../../deploy/join/machine-keys.ts';
import { inboxOf } from '../../deploy/nats/permissions.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import type { CommandOutput } from '../shared/command-log.ts';

/** Prints how an operator reaches the cluster. */
export function printOperatorHint({ server, cluster }: JoinedMachine, { advise }: CommandOutput): void {
  advise(`This machine is an operator of cluster ${cluster}. To use it:`);
  advise('');
  advise(`  export NATS_URL=${shellQuote(server)}`);
  advise('  troupe cluster hosts');
}

/** Prints what a stock client needs, in the variables that the `nats` tool reads. */
export function printClientHint(
  { server, cluster, name, role, folder }: JoinedMachine,
  { advise }: CommandOutput,
): void {
  const right =
    role === 'actor' ? `act in cluster ${cluster} as ${name}, the user nats:${name}` : `watch cluster ${cluster}`;
  const variables = {
    NATS_URL: `tls://${server}`,
    NATS_CA: join(folder, 'ca.pem'),
    NATS_NKEY: keyFileOf(folder, 'cluster'),
  };
  advise(`This key may ${right}. Connect with the inbox prefix ${inboxOf(name)}, and:`);
  advise('');
  for (const [variable, value] of Object.entries(variables)) advise(`  export ${variable}=${shellQuote(value)}`);
}
