/** `troupe cluster forward`: puts a process on this machine behind a Service of a live cluster, until the command ends. */

import { isThisMachine, parseAddress } from '../../gateway/egress/reachable-hosts.ts';
import { RestClient } from '../../gateway/live/rest-client.ts';
import { untilSignal } from '../live/until-signal.ts';
import { clusterArgs } from '../nats/reach-cluster.ts';
import { badValue, UsageError } from '../shared/arguments.ts';
import { defineCommand, flag, option, outputFolder, positional } from '../shared/cli-command.ts';
import { printLine } from '../shared/terminal.ts';
import { endForward, keepForward, startForward } from './forward/forward-service.ts';
import { findForwardedCluster, nodesFor } from './forward/forwarded-cluster.ts';
import { missingCertificateFiles, provideCertificate } from './forward/serving-certificate.ts';

/** The command. */
export const command = defineCommand({
  description:
    'Routes a Service to a process on this machine. Its pods get no traffic until Ctrl-C. Exit code: 0 stopped on request, 1 failed or bad input, 2 bad usage.',
  examples: `EXAMPLES

  troupe cluster forward webhook --to 9443 --certs certs   a webhook that runs in your debugger
  troupe cluster forward metrics:8443 --to localhost:8443  one port of several
  troupe cluster forward webhook --end                     cleans up after a killed forward
`,
  args: {
    service: positional('The Service, with the port if it has several: web:80'),
    to: option('ADDRESS', 'The address of the process: 127.0.0.1:9443, or just its port'),
    namespace: option('NAME', 'The namespace of the Service (default: default)', { alias: 'n' }),
    certs: outputFolder(
      option('DIR', 'Writes a serving certificate to this folder, and makes the webhooks of the Service trust it'),
      missingCertificateFiles,
    ),
    end: flag('Routes the Service back to its pods'),
    ...clusterArgs,
  },
  async run({ args }) {
    const { namespace = 'default' } = args;
    const [name = '', port] = args.service.split(':');
    const { server, tls, document } = await findForwardedCluster(args);
    const [ca, cert, key] = [tls.ca, tls.cert, tls.key].map((pem) => pem?.toString() ?? '') as [string, string, string];
    const client = new RestClient({ url: server, ca, cert, key });
    const target = { namespace, name, port };
    try {
      if (args.end === true) {
        const wasForwarded = await endForward(client, target);
        printLine(wasForwarded ? `${name} is routed to its pods again` : `${name} is not forwarded`);
        return 0;
      }
      const address = parseTarget(args.to);
      const nodes = document && nodesFor(document, address);
      if (args.certs !== undefined) await provideCertificate(client, target, args.certs, printLine);
      return await untilSignal(async (signal) => {
        await startForward(client, target, { address, nodes }, signal, printLine);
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
  if (server === undefined) throw badValue('to', 'HOST:PORT or a port', to, 'write, for example, 127.0.0.1:9443');
  if (!isThisMachine(server.host))
    printLine(
      `${server.host} is another machine: the cluster reaches it only if troupe up, and each host that joins it, has --reach ${server.host}`,
    );
  return address;
}
