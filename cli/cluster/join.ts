/** `troupe cluster join`: joins a cluster on NATS, and runs nodes, replicas of its control plane, or both. */

import { readAddonModule } from '../../cluster/extensions/typescript/load-addons.ts';
import { parseRoles } from '../../deploy/hosts/role-claims.ts';
import { inboxOf } from '../../deploy/nats/permissions.ts';
import { nodeGroupsOf } from '../../lab/story/story-cluster.ts';
import { findCluster } from '../hosts/find-cluster.ts';
import { accessArgs, addonArg, nodeArgs, noWaitArg, quietArg, storageArgs } from '../hosts/host-options.ts';
import { HostSession } from '../hosts/host-session.ts';
import { parseNodeGroup } from '../hosts/node-group.ts';
import { partArg, partOfNodes } from '../hosts/node-part.ts';
import { parseClusterOptions } from '../live/cluster-options.ts';
import { explainErrors } from '../live/expected-errors.ts';
import { parseAdvertisedHost } from '../live/listen-address.ts';
import { metricsArgs, parseMetricsAddress } from '../live/metrics-address.ts';
import { untilSignal } from '../live/until-signal.ts';
import { defaultHostName } from '../nats/host-name.ts';
import { natsArgs, parseNatsOptions, secretsOf } from '../nats/options.ts';
import { isTurnedOff, UsageError } from '../shared/arguments.ts';
import { defineCommand, flag, input, option, under } from '../shared/cli-command.ts';
import { logArgs, runWithLog } from '../shared/command-log.ts';
import { parsePort } from '../shared/ports.ts';
import { parseRecordingOptions, recordingArgs } from '../shared/recording.ts';
import { repeatedValues } from '../shared/repeated-options.ts';
import { flightArgs, parseFlightLimits } from '../trace/record/flight-options.ts';

/** The options that describe the nodes of `--nodes`. */
const nodeOptions = ['prefix', 'zones', 'labels', 'cpu', 'memory', 'gpus', 'pods'] as const;

/** The command. */
export const command = defineCommand({
  description:
    'Joins a cluster that troupe up --nats started, with nodes or a part of its control plane. Ctrl-C or troupe down stops the host. A control-plane host has a data folder by default. Exit code: 0 stopped on request, 1 failed or bad input, 2 bad usage.',
  examples: `EXAMPLES

  export NATS_URL=nats://10.0.0.1:4222
  troupe cluster join --nodes 500 --zones a,b  500 more nodes in two zones
  troupe cluster join --role control-plane     one unclaimed replica of each component
  troupe cluster join --role etcd=2,apiserver  etcd member 2 and any API server
  troupe cluster join --name b                 restarts host b with its nodes and roles
  troupe cluster join --name c --take-over b   replaces host b, which is gone for good
`,
  args: {
    ...under('host', {
      cluster: option('NAME', 'The name of the cluster, if NATS has several'),
      name: option('NAME', 'The name of this host (default: that of its NATS key, or of the machine)'),
      role: option(
        'ROLES',
        'The control-plane components to run here: etcd, apiserver, scheduler, controller-manager, dns, metrics-server, the name of an add-on, or control-plane for one of each; =N selects a replica; may be repeated',
      ),
      addon: addonArg,
      'take-over': option('HOST', 'Takes over the nodes and roles of a host that is gone for good; may be repeated'),
      'release-on-exit': flag('Releases the nodes and roles of this host when it stops', { formerly: 'release' }),
    }),
    ...under('node', {
      config: input(option('FILE', 'Takes the nodes from the "cluster:" section of a story, in place of --nodes')),
      part: partArg,
      nodes: option('N', 'The number of nodes on this host'),
      prefix: option('NAME', 'The prefix of node names (default: node-)'),
      zones: option('NAMES', 'The names of the zones to spread the nodes over, comma-separated'),
      labels: option('LABELS', 'Node labels, such as disk=ssd,tier=front'),
      ...nodeArgs,
      'no-wait': noWaitArg,
    }),
    ...under('storage', storageArgs),
    ...under('access', {
      port: option('PORT', 'The port of the API server (default: any free port)'),
      ...accessArgs,
      reach: option('HOST', 'Another machine that webhooks and forwarded traffic may reach; may be repeated'),
    }),
    ...natsArgs,
    ...under('output', { quiet: quietArg, ...recordingArgs, ...flightArgs, ...logArgs, ...metricsArgs }),
  },
  async run({ args, rawArgs }) {
    const name = args.name ?? (await defaultHostName(args));
    const nats = parseNatsOptions(args, `troupe host ${name}`);
    const modules = [...new Set(repeatedValues(rawArgs, 'addon').map((path) => readAddonModule(path)))];
    const roles = explainErrors(() => parseRoles(repeatedValues(rawArgs, 'role').join(','), modules));
    if (args.config !== undefined && args.nodes !== undefined)
      throw new UsageError('--config cannot be used with --nodes', 'choose some of its nodes with --part');
    const ofFile =
      args.config && nodeGroupsOf(parseClusterOptions({ config: args.config, set: [] }, undefined).requested);
    const nodes = partOfNodes(ofFile || (args.nodes === undefined ? [] : [parseNodeGroup(args)]), args.part);
    const options = {
      nats,
      host: name,
      roles,
      modules,
      nodes,
      takeOver: repeatedValues(rawArgs, 'take-over'),
      releasesAtEnd: args['release-on-exit'] === true,
      port: parsePort(args.port ?? '0'),
      listen: args.listen,
      advertise: parseAdvertisedHost(args.advertise),
      reachableHosts: repeatedValues(rawArgs, 'reach'),
      dataDir: args['data-dir'],
      acceptsLoss: args['accept-data-loss'] === true,
      kubeconfig: args.kubeconfig,
      record: parseRecordingOptions(args),
      flight: parseFlightLimits(args),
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
