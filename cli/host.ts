/** `troupe host`: joins a cluster on NATS, and runs nodes, replicas of its control plane, or both. */

import { hostname } from 'node:os';
import type { NodeGroup } from '../deploy/cluster/cluster-spec.ts';
import { parseRoles } from '../deploy/hosts/role-claims.ts';
import { inboxOf } from '../deploy/nats/permissions.ts';
import { findCluster } from './hosts/find-cluster.ts';
import { HostSession } from './hosts/host-session.ts';
import { parseNodeGroup } from './hosts/node-group.ts';
import { explainError } from './live/expected-errors.ts';
import { parseAdvertisedHost } from './live/listen-address.ts';
import { metricsArgs, parseMetricsAddress } from './live/metrics-address.ts';
import { untilSignal } from './live/until-signal.ts';
import { natsArgs, parseNatsOptions, secretsOf } from './nats/options.ts';
import { isTurnedOff } from './shared/arguments.ts';
import { defineCommand } from './shared/cli-command.ts';
import { logArgs, runWithLog } from './shared/command-log.ts';
import { parsePort } from './shared/ports.ts';
import { parseRecordingOptions, recordingArgs } from './shared/recording.ts';
import { repeatedValues } from './shared/repeated-options.ts';

/** The options that describe the nodes of `--nodes`. */
const nodeOptions = ['prefix', 'zones', 'labels', 'cpu', 'memory', 'gpus', 'pods'] as const;

/** The command. */
export const command = defineCommand({
  description:
    'Joins a cluster that troupe up --nats started, with nodes or a part of its control plane; Ctrl-C or `troupe down` stops it. Exit code: 0 stopped on request, 1 failed or bad input, 2 bad usage.',
  examples: `EXAMPLES

  troupe host --nats nats://10.0.0.1:4222 --nodes 500               five hundred more nodes
  troupe host --nats nats://10.0.0.1:4222 --nodes 20 --zones a,b    dealt out to two zones
  troupe host --nats nats://10.0.0.1:4222 --role control-plane      one replica of each component that has any left
  troupe host --nats nats://10.0.0.1:4222 --role etcd=2,apiserver   member 2 of etcd and any API server
  troupe host --nats nats://10.0.0.1:4222 --name b                  host b again, with all it had
  troupe host --nats nats://10.0.0.1:4222 --name c --take-over b    host b is gone for good: c has what it had
`,
  args: {
    ...natsArgs,
    cluster: { type: 'string', description: 'The name of the cluster, if NATS has several', valueHint: 'NAME' },
    name: {
      type: 'string',
      description: "The name of this host in the cluster; by default the machine's name",
      valueHint: 'NAME',
    },
    role: {
      type: 'string',
      description:
        'The control-plane components that run here: etcd, apiserver, scheduler, controller-manager, dns, metrics-server, or control-plane for one of each; =N selects a replica; may be repeated',
      valueHint: 'ROLES',
    },
    nodes: { type: 'string', description: 'The number of nodes on this host', valueHint: 'N' },
    prefix: { type: 'string', description: 'The prefix of node names; by default node-', valueHint: 'NAME' },
    zones: {
      type: 'string',
      description: 'The zones of the nodes, separated by commas; the nodes are spread over them',
      valueHint: 'NAMES',
    },
    labels: {
      type: 'string',
      description: 'The labels of the nodes, such as disk=ssd,tier=front',
      valueHint: 'LABELS',
    },
    cpu: { type: 'string', description: 'The CPUs of each node; by default 4', valueHint: 'QUANTITY' },
    memory: { type: 'string', description: 'The memory of each node; by default 8Gi', valueHint: 'QUANTITY' },
    gpus: { type: 'string', description: 'The GPUs of each node, such as 8xh100; none by default', valueHint: 'GPUS' },
    pods: { type: 'string', description: 'The number of pods that fit on each node; by default 110', valueHint: 'N' },
    'take-over': {
      type: 'string',
      description: 'Takes over the part of a host that is gone for good; may be repeated',
      valueHint: 'HOST',
    },
    release: { type: 'boolean', description: 'Releases the nodes and roles of this host when it stops' },
    'data-dir': {
      type: 'string',
      description:
        'The folder for the data of etcd and the files of volumes; a host of the control plane has one by default',
      valueHint: 'DIR',
    },
    'accept-data-loss': {
      type: 'boolean',
      description: 'With --data-dir: starts even if data are missing, with the rest',
    },
    port: { type: 'string', description: 'The port of the API server; by default any free port', valueHint: 'P' },
    listen: {
      type: 'string',
      description: 'The address that the API server listens on; by default loopback',
      valueHint: 'ADDRESS',
    },
    advertise: {
      type: 'string',
      description: 'The name or address of the API server in the kubeconfig; by default the one it listens on',
      valueHint: 'HOST',
    },
    kubeconfig: {
      type: 'string',
      description: 'The kubeconfig file to write; by default a separate file',
      valueHint: 'FILE',
    },
    ...recordingArgs,
    'no-wait': { type: 'boolean', description: 'Does not wait until the nodes are Ready' },
    ...metricsArgs,
    ...logArgs,
    quiet: { type: 'boolean', description: 'Prints only warnings and errors' },
  },
  async run({ args, rawArgs }) {
    const name = args.name ?? hostname();
    const nats = parseNatsOptions(args, `troupe host ${name}`);
    const roles = explainErrors(() => parseRoles(repeatedValues(rawArgs, 'role').join(',')));
    const nodes: NodeGroup[] = args.nodes === undefined ? [] : [parseNodeGroup(args)];
    const options = {
      nats,
      host: name,
      roles,
      nodes,
      takeOver: repeatedValues(rawArgs, 'take-over'),
      releasesAtEnd: args.release === true,
      port: parsePort(args.port ?? '0'),
      listen: args.listen,
      advertise: parseAdvertisedHost(args.advertise),
      dataDir: args['data-dir'],
      acceptsLoss: args['accept-data-loss'] === true,
      kubeconfig: args.kubeconfig,
      record: parseRecordingOptions(args),
      manifests: [],
      waitsForNodes: !isTurnedOff(args, 'wait'),
      metrics: parseMetricsAddress(args.metrics),
    };
    const logOptions = { fields: { host: name }, secrets: secretsOf(args), isQuiet: args.quiet === true };
    return runWithLog(args, logOptions, (output) =>
      untilSignal(
        async (signal) => {
          for (const option of args.nodes === undefined ? nodeOptions : [])
            if (args[option] !== undefined) output.warn(`--${option} has no effect without --nodes`);
          const find = { inboxPrefix: inboxOf(name), warn: output.warn };
          const cluster = args.cluster ?? (await findCluster(nats, signal, find));
          await new HostSession({ ...options, cluster }, { ...output, ready: () => {} }, signal).run();
        },
        { log: output.log },
      ),
    );
  },
});

function explainErrors<Result>(read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    throw explainError(error);
  }
}
