/** `troupe up`: starts a live cluster with an API server for kubectl, and runs it until the process is asked to end. */

import { hostname } from 'node:os';
import type { ControlPlane } from '../cluster/cluster-spec.ts';
import { loadManifests, ManifestError } from '../cluster/manifests/manifests.ts';
import type { InitialCluster } from '../deploy/hosts/cluster-document.ts';
import { parseRoles, type RoleRequest } from '../deploy/hosts/role-claims.ts';
import { natsOptionsOf } from '../deploy/join/machine-keys.ts';
import { temporaryFolder } from '../deploy/live/run-file.ts';
import type { NatsOptions } from '../engine/nats/credentials.ts';
import type { StoryCluster } from '../story/format/story.ts';
import { dnsManifestsOf, nodeGroupsOf, withLargePodNetwork } from '../story/story-cluster.ts';
import { checkDrillOptions, defaultTraceOf, drillArgs } from './drill/drill-options.ts';
import { servingHostName } from './hosts/earlier-name.ts';
import {
  accessArgs,
  addonArg,
  hostsArg,
  nodeArgs,
  noWaitArg,
  parseHostCount,
  quietArg,
  storageArgs,
} from './hosts/host-options.ts';
import type { HostOptions } from './hosts/host-settings.ts';
import { partArg, partOfNodes } from './hosts/node-part.ts';
import { parseServeNats, privateNats, serveNatsArg } from './hosts/serve-nats-option.ts';
import { type ClusterOptions, parseClusterOptions, parseConfigAndName } from './live/cluster-options.ts';
import { explainError, explainErrors } from './live/expected-errors.ts';
import { inspectArgs, parseInspectOptions } from './live/inspect-options.ts';
import { parseAdvertisedHost, parseListenHost } from './live/listen-address.ts';
import { metricsArgs, parseMetricsAddress } from './live/metrics-address.ts';
import { type PageAccess, pageArgs, parsePageAccess } from './live/page-access.ts';
import type { ReadyCluster, StartUpOutput } from './live/start-up.ts';
import { untilSignal } from './live/until-signal.ts';
import { type UpOptions, UpSession } from './live/up-session.ts';
import { defaultHostName } from './nats/host-name.ts';
import { isOnNats, type NatsArgs, natsArgs, parseNatsOptions, secretsOf } from './nats/options.ts';
import { badValue, isTurnedOff, UsageError } from './shared/arguments.ts';
import { defineCommand, flag, input, option, under } from './shared/cli-command.ts';
import { type LogArgs, logArgs, runWithLog } from './shared/command-log.ts';
import { parsePort } from './shared/ports.ts';
import { parseRecordingOptions, recordingArgs } from './shared/recording.ts';
import { repeatedValues } from './shared/repeated-options.ts';
import { changesOf } from './shared/story-changes.ts';
import { printJson } from './shared/terminal.ts';
import { flightArgs, parseFlightLimits } from './trace/record/flight-options.ts';

/** The same as the default of kube-apiserver's `--secure-port`. */
const defaultPort = '6443';

/** The command. */
export const command = defineCommand({
  description:
    'Starts a live cluster and writes a kubeconfig. Ctrl-C or troupe down stops it. Exit code: 0 stopped on request, 1 failed or bad input, 2 bad usage. With --story: 0 passed, 1 failed, 130 ended before a verdict.',
  examples: `EXAMPLES

  troupe up                               three nodes, until Ctrl-C
  troupe up --nodes 1000 --zones 3        a thousand nodes in three zones
  troupe up --nodes 9000 --hosts 4        on four cores; needs nats-server
  troupe up --data-dir ~/my-cluster       keeps the cluster across restarts
  troupe up --control-plane 3 --speed 10  highly available, at ten times real time
  troupe up --apply manifests/ --port 0   with your manifests, on any free port
  troupe up --story priorities --hide     a drill: find and fix an outage with kubectl
  troupe up --serve-nats 10.0.0.1         prints the line with which other machines join
  troupe up --nats nats://10.0.0.1:4222   on several machines, with your own NATS
`,
  commonOptions: ['nodes', 'apply', 'speed', 'page', 'port', 'kubeconfig', 'data-dir'],
  args: {
    ...under('cluster', {
      config: input(option('FILE', 'A file with a "cluster:" section, as in a story')),
      cluster: option('NAME', 'The name of the cluster'),
      nodes: option('N', 'The number of nodes (default: 3)'),
      zones: option('N|NAMES', 'The number of zones to spread the nodes over, or their names'),
      ...nodeArgs,
      'node-group': option(
        'GROUP',
        'An autoscaled node group, such as name=small,max=10,cpu=2,memory=8Gi,price=0.1; may be repeated',
      ),
      'control-plane': option(
        'N',
        'The number of control-plane machines (default: one, plus one with standby controllers)',
      ),
      'api-servers': option('N', 'The number of API servers (default: one per control-plane machine)'),
      etcd: option('N', 'The number of etcd members (default: one per control-plane machine)'),
      dns: option('KIND', 'built-in (default), or pods for CoreDNS in kube-system'),
      addon: addonArg,
      set: option(
        'PATH=VALUE',
        'Sets a component flag, such as kubelet.register-node=false, or a field of --story; may be repeated',
      ),
      images: input(
        option('PATH', 'A file or folder that describes how images behave; may be repeated (docs/reference/images.md)'),
      ),
      'missing-image': option('IMAGE', 'An image that cannot be pulled, such as nginx:nope; may be repeated'),
      apply: input(option('PATH', 'Manifests to apply at startup; may be repeated')),
      speed: option('N', 'The speed: 1 (real time) to 1000, or max'),
      seed: option('N', 'The random seed (default: a random one, or that of --story)'),
      'no-wait': noWaitArg,
      'end-with-stdin': flag('Stops when standard input closes, so it cannot outlive its parent'),
    }),
    ...drillArgs,
    ...under('storage', storageArgs),
    ...under('access', {
      port: option('PORT', `The port of the API server; 0 for any free port (default: ${defaultPort})`),
      'server-port': option(
        'PORT',
        'Also gives each API server its own port, starting at this one; 0 for any free ports',
      ),
      ...accessArgs,
      'token-file': option('FILE', 'Accepted bearer tokens: lines of token,user,uid,"groups"'),
      'load-balancers': flag('Opens and prints a loopback port for each LoadBalancer Service'),
      reach: option('HOST', 'Another machine that webhooks and forwarded traffic may reach; may be repeated'),
    }),
    ...under('NATS', {
      'serve-nats': serveNatsArg,
      ...natsArgs,
      name: option('NAME', 'The name of this host (default: that of its NATS key, or of the machine)'),
      hosts: hostsArg,
      'release-on-exit': flag('Releases the nodes of the further hosts of --hosts when they stop'),
      part: partArg,
      role: option(
        'ROLES',
        'The control-plane components to run here, as for troupe cluster join (default: one of each)',
      ),
    }),
    ...under('page', { ...pageArgs, 'no-page': flag('Serves no page; in a terminal, one is served by default') }),
    ...under('output', {
      json: flag('Prints one line of JSON when the cluster is ready: url, kubeconfig, seed and more'),
      quiet: quietArg,
      ...recordingArgs,
      ...flightArgs,
      ...inspectArgs,
      ...logArgs,
      'audit-log': option('FILE', 'Writes an audit log, one JSON line per event'),
      'audit-policy': option('FILE', 'An audit.k8s.io/v1 Policy that selects what is logged'),
      ...metricsArgs,
    }),
  },
  async run({ args, rawArgs }) {
    checkDrillOptions(args);
    const { story } = args;
    const hasChildren = (parseHostCount(args.hosts) ?? 1) > 1;
    const isHost = (hasChildren || isOnNats(args) || args['serve-nats'] !== undefined) && story === undefined;
    // A drill is always recorded, by default with just enough for a rerun.
    const isRecordedByDefault = story !== undefined && args.record === undefined;
    const recorded = isRecordedByDefault ? { record: defaultTraceOf(story), level: args.level ?? 'inputs' } : args;
    const options: UpOptions = {
      ...parseConfigAndName(args),
      nodes: args.nodes,
      hollowNodes: args['hollow-nodes'],
      zones: args.zones,
      controlPlane: args['control-plane'],
      etcd: args.etcd,
      apiServers: args['api-servers'],
      dns: args.dns,
      cpu: args.cpu,
      memory: args.memory,
      pods: args.pods,
      gpus: args.gpus,
      nodeGroups: repeatedValues(rawArgs, 'node-group'),
      addons: repeatedValues(rawArgs, 'addon'),
      set: repeatedValues(rawArgs, 'set'),
      images: repeatedValues(rawArgs, 'images'),
      missingImages: repeatedValues(rawArgs, 'missing-image'),
      speed: parseSpeed(args.speed),
      seed: args.seed,
      port: parsePort(args.port ?? defaultPort),
      serverPort: args['server-port'] === undefined ? undefined : parsePort(args['server-port'], 'server-port'),
      dataDir: args['data-dir'],
      acceptsLoss: args['accept-data-loss'] === true,
      kubeconfig: args.kubeconfig,
      record: parseRecordingOptions(recorded),
      flight: parseFlightLimits(args),
      inspect: parseInspectOptions(args.inspect, rawArgs),
      tokenFile: args['token-file'],
      auditLog: args['audit-log'],
      auditPolicy: args['audit-policy'],
      reachableHosts: repeatedValues(rawArgs, 'reach'),
      manifests: readManifests(repeatedValues(rawArgs, 'apply')),
      opensBalancers: args['load-balancers'] === true,
      waitsForNodes: !isTurnedOff(args, 'wait'),
      metrics: parseMetricsAddress(args.metrics),
      listen: parseListenHost(args.listen, 'listen', 'port'),
      advertise: parseAdvertisedHost(args.advertise),
      page: parsePageAccess(args, isAtTerminal(args) && !isHost && story === undefined),
    };
    const describe = (cluster: ReadyCluster) => {
      if (args.json === true) printJson(JSON.stringify(cluster));
    };
    const first = isHost ? await firstHostOptions(options, args, repeatedValues(rawArgs, 'role')) : undefined;
    const logOptions = {
      fields: { host: first?.host ?? hostname() },
      secrets: secretsOf(args),
      isQuiet: args.quiet === true || args.json === true,
    };
    return runWithLog(args, logOptions, async (commandOutput) => {
      const output = { ...commandOutput, ready: () => {}, describe };
      for (const name of first === undefined ? (['name', 'role', 'part'] as const) : [])
        if (args[name] !== undefined) output.warn(`--${name} has no effect without --nats or --serve-nats`);
      const endsWithInput = args['end-with-stdin'] === true;
      if (story !== undefined) {
        const { runDrill } = await import('./drill/run-drill.ts');
        const changes = { set: changesOf(args, rawArgs), ...(args.seed !== undefined && { seed: args.seed }) };
        const shown = { isHidden: args.hide === true, asJson: args.json === true, isQuiet: args.quiet === true };
        const waitsForEnter = isAtTerminal(args) && args.log !== '-' && !isTurnedOff(args, 'wait');
        return runDrill({ story, ...changes, ...shown, waitsForEnter, endsWithInput }, options, output);
      }
      return untilSignal(
        (signal) =>
          first === undefined
            ? new UpSession(options, output, signal).run()
            : runFirstHost(first, options, output, signal),
        { endsWithInput, log: output.log, deadline: first && output },
      );
    });
  },
});

/** Returns whether a person reads the output: a program must find in it what it always found. */
function isAtTerminal({ json, quiet }: { json?: boolean | undefined; quiet?: boolean | undefined }): boolean {
  return process.stdout.isTTY && process.stdin.isTTY && json !== true && quiet !== true;
}

/** Runs the first host of several. Once the cluster is ready it serves the page of all hosts, where one is wanted. */
async function runFirstHost(
  host: HostOptions,
  { page }: UpOptions,
  output: StartUpOutput,
  signal: AbortSignal,
): Promise<void> {
  let close = async () => {};
  const show = async (access: PageAccess, kubeconfig: string) => {
    const { showHosts } = await import('./live/show-hosts.ts');
    const answer = async (request: unknown) => session.answer?.(request);
    const { operator } = session.server?.served ?? {};
    const nats = operator === undefined ? (host.nats as NatsOptions) : natsOptionsOf(operator, 'cluster', '');
    const served = await showHosts(access, { name: host.cluster, nats, kubeconfig, answer }, output.warn);
    output.print(`page  ${served.url}`);
    return served;
  };
  const describe = (cluster: ReadyCluster) => {
    output.describe?.({ ...cluster, ...session.server?.tokens?.lines });
    if (page === undefined || cluster.kubeconfig === undefined) return;
    const shown = show(page, cluster.kubeconfig);
    shown.catch((error: Error) => output.warn(`the page cannot be served: ${error.message}`));
    close = () =>
      shown.then(
        (served) => served.close(),
        () => {},
      );
  };
  // What several hosts need takes a while to load.
  const { HostSession } = await import('./hosts/host-session.ts');
  // The page ends first: its hosts still answer then.
  const ending = new AbortController();
  signal.addEventListener('abort', () => close().finally(() => ending.abort(signal.reason)), { once: true });
  const session: InstanceType<typeof HostSession> = new HostSession(host, { ...output, describe }, ending.signal);
  try {
    await session.run();
  } finally {
    if (!signal.aborted) await close();
  }
}

/** Returns the options of the first host of a cluster on NATS. @throws UsageError for what hosts cannot do */
async function firstHostOptions(
  options: UpOptions,
  args: NatsArgs &
    LogArgs & { readonly [Name in 'name' | 'part' | 'serve-nats' | 'hosts']?: string | undefined } & {
      readonly 'release-on-exit'?: boolean | undefined;
    },
  roles: readonly string[],
): Promise<HostOptions> {
  const { speed } = options;
  if (options.opensBalancers === true)
    throw new UsageError('--load-balancers cannot be used with NATS', 'omit it, and use kubectl port-forward');
  if (options.serverPort !== undefined)
    throw new UsageError('--server-port cannot be used with NATS', 'omit it: each host has its own --port');
  if (options.inspect !== undefined) {
    const fix = 'record the hosts with troupe trace record --level full, then use troupe trace export --format xstate';
    throw new UsageError('--inspect cannot be used with NATS: it would show only the actors of this host', fix);
  }
  const toServe = parseServeNats(args) ?? (isOnNats(args) ? undefined : await privateNats());
  // As in one process, only --data-dir keeps a cluster that no other machine can join.
  const isDataTemporary = toServe?.isPrivate === true && options.dataDir === undefined;
  const dataDir = isDataTemporary ? temporaryFolder() : options.dataDir;
  const { requested, ...first } = decideFirstHost(options, roles);
  const unnamed = { cluster: first.cluster, host: hostname(), dataDir };
  const host = args.name ?? (toServe === undefined ? await defaultHostName(args) : servingHostName(unnamed));
  const nats = toServe ?? parseNatsOptions(args, `troupe up ${host}`);
  const manifests = [...dnsManifestsOf(requested), ...options.manifests];
  const isNodeCountDefault =
    (options.nodes ?? options.hollowNodes) === undefined &&
    (requested.nodes === undefined || !isCountedElsewhere(options));
  const newCluster = { ...first.newCluster, ...(speed === 'max' ? { isMax: true } : { speed }) };
  return {
    ...options,
    ...first,
    newCluster,
    nodes: partOfNodes(first.nodes, args.part),
    isNodeCountDefault,
    manifests,
    nats,
    host,
    isNameDefault: args.name === undefined,
    takeOver: [],
    releasesAtEnd: args['release-on-exit'] === true,
    hostCount: parseHostCount(args.hosts),
    logging: { log: args.log, 'log-level': args['log-level'], secrets: secretsOf(args) },
    dataDir,
    isDataTemporary,
  };
}

/** Returns whether a file or `--set` may have given the number of nodes. */
function isCountedElsewhere({ config, set }: ClusterOptions): boolean {
  return config !== undefined || set.some((setting) => /^cluster\.nodes\b/.test(setting));
}

function parseSpeed(text: string | undefined): number | 'max' {
  if (text === undefined) return 1;
  if (text === 'max') return 'max';
  const speed = Number(text);
  if (speed >= 1 && speed <= 1000) return speed;
  throw badValue('speed', 'a number from 1 to 1000 or max', text, 'write, for example, --speed 10');
}

function readManifests(paths: readonly string[]): UpOptions['manifests'] {
  try {
    return loadManifests(paths);
  } catch (error) {
    throw error instanceof ManifestError ? explainError(error) : error;
  }
}

/** A cluster to create, and the part of it that the first host runs. */
interface FirstHost extends Pick<HostOptions, 'cluster' | 'modules' | 'roles' | 'nodes'> {
  readonly requested: StoryCluster;
  readonly newCluster: InitialCluster;
}

/** Decides which cluster to create, and what its first host runs. @throws InputError, UsageError */
function decideFirstHost(options: ClusterOptions & { seed?: string | undefined }, roles: readonly string[]): FirstHost {
  const { requested, spec } = parseClusterOptions(options, undefined);
  const { nodes, ...rest } = spec;
  // Any number of nodes may join.
  const settings = withLargePodNetwork(rest.settings);
  const { seed = String(Math.floor(Math.random() * 2 ** 32)) } = options;
  return {
    requested,
    cluster: spec.name,
    newCluster: { frame: { ...rest, settings, metricsServer: true }, seed, foundedAt: Date.now() },
    modules: spec.addons ?? [],
    roles:
      roles.length === 0
        ? initialRoles({ ...spec.controlPlane, ...(options.apiServers !== undefined && { apiserver: 1 }) })
        : explainErrors(() => parseRoles(roles.join(','), spec.addons)),
    nodes: nodeGroupsOf(requested).filter(({ count }) => count > 0),
  };
}

/** The first host runs all of a control plane without replicas; of a larger one, a replica of each component. */
function initialRoles(controlPlane: ControlPlane): FirstHost['roles'] {
  const masters = Math.max(...Object.entries(controlPlane).map(([name, count]) => (name === 'dns' ? 1 : count)));
  if (masters > 1) return ['control-plane'];
  const all = Object.entries(controlPlane).flatMap(([component, count]) =>
    Array.from({ length: count }, (_, index): RoleRequest => ({ component, index })),
  );
  return [...all, 'control-plane'];
}
