/** `troupe up`: starts a live cluster with an API server for kubectl, and runs it until the process is asked to end. */

import { hostname } from 'node:os';
import type { ControlPlane, NodeGroup } from '../deploy/cluster/cluster-spec.ts';
import type { InitialCluster } from '../deploy/hosts/cluster-document.ts';
import type { parseRoles, RoleRequest } from '../deploy/hosts/role-claims.ts';
import { loadManifests, ManifestError } from '../deploy/manifests/manifests.ts';
import type { StoryCluster } from '../lab/story/format/story.ts';
import { dnsManifestsOf, nodeGroupsOf, withLargePodNetwork } from '../lab/story/story-cluster.ts';
import type { ControlPlaneComponent } from '../protocol/subjects.ts';
import type { HostOptions } from './hosts/host-session.ts';
import { type ClusterOptions, parseClusterOptions } from './live/cluster-options.ts';
import { explainError } from './live/expected-errors.ts';
import { parseAdvertisedHost } from './live/listen-address.ts';
import { metricsArgs, parseMetricsAddress } from './live/metrics-address.ts';
import { type PageAccess, pageArgs, parsePageAccess } from './live/page-access.ts';
import type { ReadyCluster, StartUpOutput } from './live/start-up.ts';
import { untilSignal } from './live/until-signal.ts';
import { type UpOptions, UpSession } from './live/up-session.ts';
import { isOnNats, type NatsArgs, natsArgs, parseNatsOptions, secretsOf } from './nats/options.ts';
import { isTurnedOff, UsageError } from './shared/arguments.ts';
import { defineCommand } from './shared/cli-command.ts';
import { logArgs, runWithLog } from './shared/command-log.ts';
import { parsePort } from './shared/ports.ts';
import { parseRecordingOptions, recordingArgs } from './shared/recording.ts';
import { repeatedValues } from './shared/repeated-options.ts';
import { printJson } from './shared/terminal.ts';

/** The same as the default of kube-apiserver's `--secure-port`. */
const defaultPort = '6443';

/** The command. */
export const command = defineCommand({
  description:
    'Starts a live cluster and writes a kubeconfig; Ctrl-C or `troupe down` stops it. Exit code: 0 stopped on request, 1 failed or bad input, 2 bad usage.',
  examples: `EXAMPLES

  troupe up                                     three nodes, until Ctrl-C
  troupe up --nodes 1000 --zones 3              a thousand, dealt out to three zones
  troupe up --data-dir ~/my-cluster             there again tomorrow
  troupe up --control-plane 3 --speed 10        three masters, ten times as fast as the clock
  troupe up --apply manifests/ --port 0         with something on it, on any port that is free
  troupe up --set kubelet.register-node=false   flags of components by their own names
  troupe up --missing-image nginx:nope          a tag that does not exist: ImagePullBackOff
  troupe up --nats nats://127.0.0.1:4222        more hosts may join: troupe host --nats nats://127.0.0.1:4222 --nodes 500
  troupe up --json --port 0                     for a program that starts it: one line when the cluster is ready
  troupe up --page-read-only                    a page for a class, which may only watch
  troupe up --record run.troupe                 everything that comes from outside is recorded: troupe rerun run.troupe
`,
  args: {
    nodes: { type: 'string', description: 'The number of nodes; by default 3', valueHint: 'N' },
    zones: {
      type: 'string',
      description: 'The number of zones that the nodes are spread over, or their names',
      valueHint: 'Z',
    },
    'control-plane': {
      type: 'string',
      description: 'The number of control-plane machines; by default one, and one with standby controllers',
      valueHint: 'N',
    },
    etcd: {
      type: 'string',
      description: 'The number of etcd members; by default one on each control-plane machine',
      valueHint: 'N',
    },
    dns: {
      type: 'string',
      description: 'What resolves names: built-in, which is the default, or pods of CoreDNS in kube-system',
      valueHint: 'pods',
    },
    cpu: { type: 'string', description: 'The CPUs of each node; by default 4', valueHint: 'QUANTITY' },
    memory: { type: 'string', description: 'The memory of each node; by default 8Gi', valueHint: 'QUANTITY' },
    gpus: { type: 'string', description: 'The GPUs of each node, such as 8xh100; none by default', valueHint: 'GPUS' },
    pods: { type: 'string', description: 'The number of pods that fit on each node; by default 110', valueHint: 'N' },
    'node-group': {
      type: 'string',
      description:
        'Machines that come and go as pods need them, such as name=small,max=10,cpu=2,memory=8Gi,price=0.1; may be repeated',
      valueHint: 'GROUP',
    },
    set: {
      type: 'string',
      description: 'Sets a flag of a component, such as kubelet.register-node=false; may be repeated',
      valueHint: 'COMPONENT.FLAG=VALUE',
    },
    cluster: {
      type: 'string',
      description: 'A file with a `cluster:` section, as in a story',
      valueHint: 'FILE',
    },
    images: {
      type: 'string',
      description: 'A file or folder that says what images do; may be repeated (docs/reference/images.md)',
      valueHint: 'PATH',
    },
    'missing-image': {
      type: 'string',
      description: 'An image that cannot be pulled, such as nginx:nope; may be repeated',
      valueHint: 'IMAGE',
    },
    speed: { type: 'string', description: 'The speed: 1 (real time) to 1000, or max', valueHint: 'N' },
    seed: { type: 'string', description: 'The seed of all random choices; by default a random one', valueHint: 'N' },
    port: {
      type: 'string',
      description: `The port of the API server; by default ${defaultPort}, 0 for any free port`,
      valueHint: 'P',
    },
    'data-dir': { type: 'string', description: 'Keeps the cluster in this folder', valueHint: 'DIR' },
    'accept-data-loss': {
      type: 'boolean',
      description: 'With --data-dir: starts even if data are missing, with the rest',
    },
    kubeconfig: {
      type: 'string',
      description: 'The kubeconfig file to write; by default a separate file',
      valueHint: 'FILE',
    },
    ...recordingArgs,
    'token-file': {
      type: 'string',
      description: 'Accepted bearer tokens: lines of token,user,uid,"groups"',
      valueHint: 'FILE',
    },
    'audit-log': { type: 'string', description: 'Writes an audit log, one JSON line per event', valueHint: 'FILE' },
    'audit-policy': {
      type: 'string',
      description: 'An audit.k8s.io/v1 Policy that selects what is logged',
      valueHint: 'FILE',
    },
    apply: {
      type: 'string',
      description: 'Manifests (a file or folder) to apply at the start; may be repeated',
      valueHint: 'PATH',
    },
    reach: {
      type: 'string',
      description: 'Another machine that webhooks and forwarded traffic may reach; may be repeated',
      valueHint: 'HOST',
    },
    ...natsArgs,
    name: {
      type: 'string',
      description: "With --nats: the name of this host; by default the machine's name",
      valueHint: 'NAME',
    },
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
    ...pageArgs,
    'no-page': {
      type: 'boolean',
      description: 'Serves no page. At a terminal there is one by default; it costs nothing until it is opened',
    },
    'server-port': {
      type: 'string',
      description: 'Gives each API server a port of its own, too: this one and the next ones; 0 for any that are free',
      valueHint: 'PORT',
    },
    'load-balancers': {
      type: 'boolean',
      description: 'Opens a port on loopback for each Service of type LoadBalancer, and prints it',
    },
    'no-wait': { type: 'boolean', description: 'Does not wait until all nodes are Ready' },
    ...metricsArgs,
    ...logArgs,
    quiet: { type: 'boolean', description: 'Prints only warnings and errors' },
    json: {
      type: 'boolean',
      description: 'Prints a line of JSON when the cluster is ready, for programs: url, kubeconfig, seed and more',
    },
    'end-with-stdin': {
      type: 'boolean',
      description: 'Ends when standard input is closed. So it never outlives a program that gives it a pipe',
    },
  },
  async run({ args, rawArgs }) {
    const options: UpOptions = {
      cluster: args.cluster,
      nodes: args.nodes,
      zones: args.zones,
      controlPlane: args['control-plane'],
      etcd: args.etcd,
      dns: args.dns,
      cpu: args.cpu,
      memory: args.memory,
      pods: args.pods,
      gpus: args.gpus,
      nodeGroups: repeatedValues(rawArgs, 'node-group'),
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
      record: parseRecordingOptions(args),
      tokenFile: args['token-file'],
      auditLog: args['audit-log'],
      auditPolicy: args['audit-policy'],
      reachableHosts: repeatedValues(rawArgs, 'reach'),
      manifests: readManifests(repeatedValues(rawArgs, 'apply')),
      opensBalancers: args['load-balancers'] === true,
      waitsForNodes: !isTurnedOff(args, 'wait'),
      metrics: parseMetricsAddress(args.metrics),
      listen: args.listen,
      advertise: parseAdvertisedHost(args.advertise),
      page: parsePageAccess(args, isAtTerminal(args) && !isOnNats(args)),
    };
    const describe = (cluster: ReadyCluster) => {
      if (args.json === true) printJson(JSON.stringify(cluster));
    };
    const first = isOnNats(args) ? firstHostOptions(options, args) : undefined;
    const logOptions = {
      fields: { host: first?.host ?? hostname() },
      secrets: secretsOf(args),
      isQuiet: args.quiet === true || args.json === true,
    };
    return runWithLog(args, logOptions, (commandOutput) => {
      const output = { ...commandOutput, ready: () => {}, describe };
      if (first === undefined && args.name !== undefined) output.warn('--name has no effect without --nats');
      return untilSignal(
        (signal) =>
          first === undefined
            ? new UpSession(options, output, signal).run()
            : runFirstHost(first, options, output, signal),
        { endsWithInput: args['end-with-stdin'] === true, log: output.log },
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
    const served = await showHosts(access, { name: host.cluster, nats: host.nats, kubeconfig }, output.warn);
    output.print(`page  ${served.url}`);
    return served;
  };
  const describe = (cluster: ReadyCluster) => {
    output.describe?.(cluster);
    if (page === undefined || cluster.kubeconfig === undefined) return;
    const shown = show(page, cluster.kubeconfig);
    shown.catch((error: Error) => output.warn(`there is no page: ${error.message}`));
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
  try {
    await new HostSession(host, { ...output, describe }, ending.signal).run();
  } finally {
    if (!signal.aborted) await close();
  }
}

/** Returns the options of the first host of a cluster on NATS. @throws UsageError for `--speed`: hosts use real time */
function firstHostOptions(options: UpOptions, args: NatsArgs & { name?: string | undefined }): HostOptions {
  if (options.speed !== 1) {
    throw new UsageError(
      `--speed ${options.speed} is not for several hosts`,
      'leave it away: their clock is the real one',
    );
  }
  if (options.opensBalancers === true) {
    const fix = 'leave it away, and use kubectl port-forward';
    throw new UsageError('--load-balancers is not for several hosts', fix);
  }
  if (options.serverPort !== undefined) {
    const fix = 'leave it out: each host with an API server has its own --port';
    throw new UsageError('--server-port is not for several hosts', fix);
  }
  const host = args.name ?? hostname();
  const nats = parseNatsOptions(args, `troupe up ${host}`);
  const { requested, ...first } = decideFirstHost(options);
  const manifests = [...dnsManifestsOf(requested), ...options.manifests];
  const isNodeCountDefault =
    options.nodes === undefined && (requested.nodes === undefined || !isCountedElsewhere(options));
  return { ...options, ...first, isNodeCountDefault, manifests, nats, host, takeOver: [], releasesAtEnd: false };
}

/** Returns whether a file or `--set` may have given the number of nodes. */
function isCountedElsewhere({ cluster, set }: ClusterOptions): boolean {
  return cluster !== undefined || set.some((setting) => /^cluster\.nodes\b/.test(setting));
}

function parseSpeed(text: string | undefined): number | 'max' {
  if (text === undefined) return 1;
  if (text === 'max') return 'max';
  const speed = Number(text);
  if (speed >= 1 && speed <= 1000) return speed;
  throw new UsageError(`--speed ${text} is no speed`, 'write a number from 1 to 1000, or max');
}

function readManifests(paths: readonly string[]): UpOptions['manifests'] {
  try {
    return loadManifests(paths);
  } catch (error) {
    throw error instanceof ManifestError ? explainError(error) : error;
  }
}

/** A cluster to create, and the part of it that the first host runs. */
interface FirstHost {
  readonly requested: StoryCluster;
  readonly cluster: string;
  readonly newCluster: InitialCluster;
  readonly roles: ReturnType<typeof parseRoles>;
  readonly nodes: readonly NodeGroup[];
}

/** Decides which cluster to create, and what its first host runs. @throws InputError, UsageError */
function decideFirstHost(options: ClusterOptions & { seed?: string | undefined }): FirstHost {
  const { requested, spec } = parseClusterOptions(options, undefined);
  const { nodes, ...rest } = spec;
  // Any number of nodes may join.
  const settings = withLargePodNetwork(rest.settings);
  const { seed = String(Math.floor(Math.random() * 2 ** 32)) } = options;
  return {
    requested,
    cluster: spec.name,
    newCluster: { frame: { ...rest, settings, metricsServer: true }, seed, foundedAt: Date.now() },
    roles: initialRoles(spec.controlPlane),
    nodes: nodeGroupsOf(requested).filter(({ count }) => count > 0),
  };
}

/** The first host runs all of a control plane without replicas; of a larger one, a replica of each component. */
function initialRoles(controlPlane: ControlPlane): FirstHost['roles'] {
  const masters = Math.max(...Object.entries(controlPlane).map(([name, count]) => (name === 'dns' ? 1 : count)));
  if (masters > 1) return ['control-plane'];
  const all = Object.entries(controlPlane).flatMap(([component, count]) =>
    Array.from(
      { length: count },
      (_, index): RoleRequest => ({ component: component as ControlPlaneComponent, index }),
    ),
  );
  return [...all, 'control-plane'];
}
