/** `troupe forward`: puts a process on this machine behind a Service of a live cluster, until the command ends. */

import { InputError } from '../deploy/input-error.ts';
import { isThisMachine, parseAddress } from '../gateway/egress/reachable-hosts.ts';
import { RestClient } from '../harness/cluster/rest-client.ts';
import { endForward, keepForward, startForward } from './forward/forward-service.ts';
import { provideCertificate } from './forward/serving-certificate.ts';
import { findRun, noRunMessage, runArgs } from './live/find-runs.ts';
import { contextFor } from './live/kubeconfig-contexts.ts';
import { untilSignal } from './live/until-signal.ts';
import { UsageError } from './shared/arguments.ts';
import { defineCommand } from './shared/cli-command.ts';
import { printLine } from './shared/terminal.ts';

/** The command. */
export const command = defineCommand({
  description:
    'Puts a process on this machine behind a Service. Its own pods get no traffic until Ctrl-C. Exit code: 0 ended on request, 1 failed or bad input, 2 bad usage.',
  examples: `EXAMPLES

  troupe forward webhook -n my-system --to 127.0.0.1:9443 --certs certs    a webhook that runs in your editor
  troupe forward metrics:8443 --to 8443                                    one port of several; a port of this machine
  troupe forward postgres --to localhost:5432                              a database for what runs in the cluster
  troupe forward webhook -n my-system --end                                ends it after the command was killed
`,
  args: {
    service: { type: 'positional', description: 'The Service, and the port if it has several: web:80' },
    to: {
      type: 'string',
      description: 'The address of the process: 127.0.0.1:9443, or only its port',
      valueHint: 'ADDRESS',
    },
    namespace: { type: 'string', alias: 'n', description: 'The namespace; by default `default`', valueHint: 'NAME' },
    certs: {
      type: 'string',
      description: 'Writes a certificate for the Service to this folder, and lets its webhooks trust it',
      valueHint: 'DIR',
    },
    end: { type: 'boolean', description: 'Gives the Service back to its own pods' },
    ...runArgs,
  },
  async run({ args }) {
    const { namespace = 'default' } = args;
    const [name = '', port] = (args.service ?? '').split(':');
    const run = findRun(args, 'troupe forward');
    if (run === undefined)
      throw new InputError([{ file: 'troupe forward', what: noRunMessage(args), fix: 'start one with troupe up' }]);
    const { tls = {} } = contextFor(run.kubeconfig ?? '', run.server) ?? {};
    const [ca, cert, key] = [tls.ca, tls.cert, tls.key].map((pem) => pem?.toString() ?? '') as [string, string, string];
    const client = new RestClient({ url: run.server, ca, cert, key });
    const target = { namespace, name, port };
    try {
      if (args.end === true) {
        const wasForwarded = await endForward(client, target);
        printLine(wasForwarded ? `${name} has its own pods again` : `${name} is not forwarded`);
        return 0;
      }
      const address = parseTarget(args.to);
      if (args.certs !== undefined) await provideCertificate(client, target, args.certs, printLine);
      return await untilSignal(async (signal) => {
        await startForward(client, target, address, signal, printLine);
        await keepForward(client, target, signal);
        await endForward(client, target);
      });
    } finally {
      client.close();
    }
  },
});

/** Returns the address of the process. @throws UsageError */
function parseTarget(to: string | undefined): string {
  if (to === undefined)
    throw new UsageError('--to is missing', 'name the address of your process, such as --to 127.0.0.1:9443');
  const address = /^\d+$/.test(to) ? `127.0.0.1:${to}` : to;
  const server = parseAddress(address);
  if (server === undefined)
    throw new UsageError(`--to ${to} is no address`, 'write host and port, such as 127.0.0.1:9443');
  if (!isThisMachine(server.host))
    printLine(`${server.host} is another machine: the cluster reaches it only if troupe up has --reach ${server.host}`);
  return address;
}
