/** `troupe cluster join`: joins a cluster on NATS, and runs nodes, replicas of its control plane, or both. */

import { readAddonModule } from '../../cluster/addons/load-addons.ts';
import type { NodeGroup } from '../../cluster/cluster-spec.ts';
import { parseRoles } from '../../deploy/hosts/role-claims.ts';
import { natsOptionsOf } from '../../deploy/join/machine-keys.ts';
import { inboxOf } from '../../deploy/nats/permissions.ts';
import { type AddonModule, linuxPrefix } from '../../runtimes/modules/addon-module.ts';
import { nodeGroupsOf } from '../../story/story-cluster.ts';
import {
  accessArgs,
  addonArg,
  hostsArg,
  nodeArgs,
  noWaitArg,
  openNatsArg,
  parseHostCount,
  quietArg,
  storageArgs,
} from '../hosts/host-options.ts';
import { HostSession } from '../hosts/host-session.ts';
import type { HostOptions } from '../hosts/host-settings.ts';
import { parseNodeGroup, parseNodeGroups } from '../hosts/node-group.ts';
import { partArg, partOfNodes } from '../hosts/node-part.ts';
import { parseServeNats } from '../hosts/serve-nats-option.ts';
import { parseClusterOptions } from '../live/cluster-options.ts';
import { explainErrors } from '../live/expected-errors.ts';
import { parseAdvertisedHost, parseListenHost } from '../live/listen-address.ts';
import { metricsArgs, parseMetricsAddress } from '../live/metrics-address.ts';
import { untilSignal } from '../live/until-signal.ts';
import { findCluster } from '../nats/find-cluster.ts';
import { defaultHostName } from '../nats/host-name.ts';
import { joinArgs, noRoleError, parseJoinLine, provideChild, provideMachine } from '../nats/join-line.ts';
import { printClientHint, printOperatorHint } from '../nats/key-hints.ts';
import { type NatsArgs, natsArgs, parseNatsOptions, secretsOf } from '../nats/options.ts';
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
    'Joins a cluster that troupe up started with --serve-nats or --nats, with nodes or a part of its control plane. Ctrl-C or troupe down stops the host. A host with data has a folder by default. Exit code: 0 stopped on request, 1 failed or bad input, 2 bad usage.',
  examples: `EXAMPLES

  troupe cluster join 10.0.0.1:4222 --token …  the line that troupe up --serve-nats prints
  troupe cluster join 10.0.0.1:4222            restarts that host

  export NATS_URL=nats://10.0.0.1:4222
  troupe cluster join --nodes 500 --zones a,b  500 more nodes in two zones
  troupe cluster join --nodes 8000 --hosts 4   on four cores of this machine
  troupe cluster join --role control-plane     one unclaimed replica of each component
  troupe cluster join --role etcd=2,apiserver  etcd member 2 and any API server
  troupe cluster join --addon my-operator.ts   adds your own actor to the running cluster
  troupe cluster join --name b                 restarts host b with its nodes and roles
  troupe cluster join --name c --take-over b   replaces host b, which is gone for good
`,
  args: {
    ...joinArgs,
    ...under('host', {
      cluster: option('NAME', 'The name of the cluster, if NATS has several'),
      name: option('NAME', 'The name of this host (default: that of its NATS key, or of the machine)'),
      hosts: hostsArg,
      role: option(
        'ROLES',
        'The control-plane components to run here: etcd, apiserver, scheduler, controller-manager, dns, metrics-server, the name of an add-on, or control-plane for one of each; =N selects a replica; may be repeated',
      ),
      addon: addonArg,
      'take-over': option('HOST', 'Takes over the nodes and roles of a host that is gone for good; may be repeated'),
      'release-on-exit': flag('Releases the nodes and roles of this host when it stops'),
    }),
    ...under('node', {
      config: input(option('FILE', 'Takes the nodes from the "cluster:" section of a story, in place of --nodes')),
      part: partArg,
      nodes: option('N', 'The number of nodes on this machine (default: none; 3 per host with a token and no --role)'),
      prefix: option('NAME', 'The prefix of node names (default: node-; NAME- with a token)'),
      zones: option('NAMES', 'The names of the zones to spread the nodes over, comma-separated'),
      labels: option('LABELS', 'Node labels, such as disk=ssd,tier=front'),
      ...nodeArgs,
      'no-wait': noWaitArg,
    }),
    ...under('storage', storageArgs),
    ...under('access', {
      port: option('PORT', 'The port of the API server (default: any free port)'),
      ...accessArgs,
      'serve-nats': option(
        'HOST[:PORT]',
        'With a control token: the address for the NATS server of this machine (default: the one from which it reaches the others)',
      ),
      reach: option('HOST', 'Another machine that webhooks and forwarded traffic may reach; may be repeated'),
    }),
    ...under('NATS', { ...natsArgs, 'allow-open-nats': openNatsArg }),
    ...under('output', { quiet: quietArg, ...recordingArgs, ...flightArgs, ...logArgs, ...metricsArgs }),
  },
  async run({ args, rawArgs }) {
    const line = parseJoinLine(args, ['nodes', 'control', 'operator', 'addon', 'actor', 'watcher']);
    const source = line ?? (await parseOwnNats(args));
    const modules = [...new Set(repeatedValues(rawArgs, 'addon').map(readHostModule))];
    const roles = explainErrors(() => parseRoles(repeatedValues(rawArgs, 'role').join(','), modules));
    const counted = (['nodes', 'hollow-nodes'] as const).find((name) => args[name] !== undefined);
    if (args.config !== undefined && counted !== undefined)
      throw new UsageError(`--config cannot be used with --${counted}`, 'choose some of its nodes with --part');
    const ofFile =
      args.config && nodeGroupsOf(parseClusterOptions({ config: args.config, set: [] }, undefined).requested);
    const nodes = partOfNodes(ofFile || parseNodeGroups(args), args.part);
    const takeOver = repeatedValues(rawArgs, 'take-over');
    const asksNothing = (counted ?? args.config) === undefined && roles.length + takeOver.length === 0;
    const hostCount = parseHostCount(args.hosts);
    const usualNodes = String(3 * (hostCount ?? 1));
    const firstNodes = line !== undefined && asksNothing ? [parseNodeGroup({ ...args, nodes: usualNodes })] : undefined;
    if (line?.token?.role === 'nodes' && roles.length > 0) throw noRoleError('this token');
    const checkAddonHost = () => {
      if (modules.length === 0) throw new UsageError('the host of an add-on needs its module', 'add --addon FILE');
      if (!asksNothing || hostCount !== undefined)
        throw new UsageError(
          'the host of an add-on may run nothing else',
          'omit the options for nodes, roles and hosts',
        );
    };
    if (line?.token?.role === 'addon') checkAddonHost();
    const serveNats = parseServeNats(args)?.listen;
    if (serveNats !== undefined && line === undefined) throw serverNeedsTokenError();
    const options = {
      roles,
      modules,
      takeOver,
      hostCount,
      logging: { log: args.log, 'log-level': args['log-level'], secrets: secretsOf(args) },
      allowsOpenNats: args['allow-open-nats'] === true,
      releasesAtEnd: args['release-on-exit'] === true,
      port: parsePort(args.port ?? '0'),
      listen: parseListenHost(args.listen, 'listen', 'port'),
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
    const logOptions = {
      fields: 'nats' in source ? { host: source.host } : {},
      secrets: secretsOf(args),
      isQuiet: args.quiet === true,
    };
    return runWithLog(args, logOptions, (output) =>
      untilSignal(
        async (signal) => {
          for (const option of counted === undefined && firstNodes === undefined ? nodeOptions : [])
            if (args[option] !== undefined) output.warn(`--${option} has no effect without --nodes`);
          const run = (host: Omit<HostOptions, keyof typeof options>) =>
            new HostSession({ ...options, ...host }, { ...output, ready: () => {} }, signal).run();
          if ('nats' in source) {
            const find = { inboxPrefix: inboxOf(source.host), warn: output.warn };
            const cluster = args.cluster ?? (await findCluster(source.nats, signal, find));
            return run({ ...source, cluster, nodes, isNameDefault: args.name === undefined });
          }
          const machine = await provideMachine(source, 'nodes', output, signal);
          const { role, cluster } = machine;
          const host = machine.name;
          if (role === 'operator') return printOperatorHint(machine, output);
          if (role === 'actor' || role === 'watcher') return printClientHint(machine, output);
          if (role === 'addon') checkAddonHost();
          if (role === 'nodes' && roles.length > 0) throw noRoleError(`the key of ${host}`);
          if (role !== 'control' && serveNats !== undefined) throw serverNeedsTokenError();
          if ((args.cluster ?? cluster) !== cluster)
            throw new UsageError(`the cluster at ${machine.server} is ${cluster}`, 'omit --cluster');
          output.log.bind({ host });
          // A story needs its nodes under the names that it gives them.
          const named = (groups: readonly NodeGroup[]) =>
            ofFile ? groups : groups.map((group) => ({ ...group, prefix: args.prefix ?? `${host}-` }));
          const nats = natsOptionsOf(machine, 'cluster', `troupe host ${host}`);
          return run({
            nats,
            host,
            cluster,
            admittedAs: role === 'control' || role === 'addon' ? role : 'nodes',
            joinedServer: machine.server,
            machine: role === 'control' ? machine : undefined,
            serveNats,
            admitChild: (name) => provideChild(source, machine, name, output, signal),
            nodes: named(nodes),
            firstNodes: role === 'addon' ? undefined : firstNodes && named(firstNodes),
          });
        },
        { log: output.log, deadline: output },
      ),
    );
  },
});

function readHostModule(path: string): AddonModule {
  if (!path.startsWith(linuxPrefix)) return readAddonModule(path);
  return { file: path, isImageSource: true, sources: [], hash: '', names: [], components: [] };
}

function serverNeedsTokenError(): UsageError {
  return new UsageError('--serve-nats needs a token for control hosts', 'use the line of troupe cluster token control');
}

async function parseOwnNats(args: NatsArgs & { name?: string | undefined }) {
  const host = args.name ?? (await defaultHostName(args));
  return { host, nats: parseNatsOptions(args, `troupe host ${host}`) };
}
