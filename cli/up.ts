/** `troupe up`: starts a live cluster with an API server for kubectl, and runs it until the process is asked to end. */

import { hostname } from 'node:os';
import { loadManifests, ManifestError } from '../cluster/manifests/manifests.ts';
import { defaultHostFolder } from '../deploy/hosts/host-folder.ts';
import { outputKinds } from '../engine/disk/output-kinds.ts';
import { checkDrillOptions, defaultTraceOf, drillArgs } from './drill/drill-options.ts';
import { firstHostOptions, runFirstHost } from './hosts/first-host.ts';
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
} from './hosts/host-options.ts';
import { partArg } from './hosts/node-part.ts';
import { serveNatsArg } from './hosts/serve-nats-option.ts';
import { parseConfigAndName } from './live/cluster-options.ts';
import { explainError, explainErrors } from './live/expected-errors.ts';
import { inspectArgs, parseInspectOptions } from './live/inspect-options.ts';
import { parseAdvertisedHost, parseListenHost } from './live/listen-address.ts';
import { metricsArgs, parseMetricsAddress } from './live/metrics-address.ts';
import { pageArgs, parsePageAccess } from './live/page-access.ts';
import type { RestoreOptions } from './live/restore.ts';
import { forgetRestore } from './live/restored-mark.ts';
import type { ReadyCluster } from './live/start-up.ts';
import { untilSignal } from './live/until-signal.ts';
import { type UpOptions, UpSession } from './live/up-session.ts';
import { isOnNats, natsArgs, secretsOf } from './nats/options.ts';
import { badValue, isTurnedOff } from './shared/arguments.ts';
import { defineCommand, flag, input, option, outputFile, under } from './shared/cli-command.ts';
import { logArgs, runWithLog } from './shared/command-log.ts';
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
    'Starts a live cluster and writes a kubeconfig. Ctrl-C or troupe down stops it. Exit code: 0 stopped on request, 1 failed or bad input, 2 bad usage. With --story: 0 passed, 1 failed, 3 incomplete, 130 ended before a verdict.',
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
      'catch-up': flag('Under overload, lets timestamps fall behind the clock instead of skipping time'),
      seed: option('N', 'The random seed (default: a random one, or that of --story)'),
      'no-wait': noWaitArg,
      'end-with-stdin': flag('Stops when standard input closes, so it cannot outlive its parent'),
    }),
    ...drillArgs,
    ...under('storage', {
      ...storageArgs,
      restore: option(
        'PATH',
        'Goes on from a file of troupe cluster backup, or from the data folder of the last control machine, as a new cluster',
      ),
    }),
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
      'allow-open-nats': openNatsArg,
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
      'audit-log': outputFile(option('FILE', 'Writes an audit log, one JSON line per event'), outputKinds.auditLog),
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
    const acceptsLoss = args['accept-data-loss'] === true;
    const restore =
      args.restore === undefined
        ? undefined
        : await prepareRestore({
            source: args.restore,
            dataDir: args['data-dir'],
            name: args.name,
            isHost,
            servesNats: (isHost && !isOnNats(args)) || args['serve-nats'] !== undefined,
            acceptsLoss,
          });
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
      catchesUp: args['catch-up'] === true,
      seed: args.seed,
      port: parsePort(args.port ?? defaultPort),
      serverPort: args['server-port'] === undefined ? undefined : parsePort(args['server-port'], 'server-port'),
      dataDir: restore?.dataDir ?? args['data-dir'],
      acceptsLoss,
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
    restore?.checkAddons(options);
    const first = isHost
      ? await firstHostOptions(options, args, repeatedValues(rawArgs, 'role'), restore?.hosts)
      : undefined;
    const logOptions = {
      fields: { host: first?.host ?? hostname() },
      secrets: secretsOf(args),
      isQuiet: args.quiet === true || args.json === true,
    };
    return runWithLog(args, logOptions, async (commandOutput) => {
      const output = { ...commandOutput, ready: () => {}, describe };
      for (const name of first === undefined ? (['name', 'role', 'part'] as const) : [])
        if (args[name] !== undefined) output.warn(`--${name} has no effect without --nats or --serve-nats`);
      const folder = options.dataDir ?? (first && defaultHostFolder(first.cluster, first.host));
      if (restore !== undefined) explainErrors(() => restore.run(output));
      else if (folder !== undefined) forgetRestore(folder);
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

async function prepareRestore(options: RestoreOptions) {
  const { Restore } = await import('./live/restore.ts');
  return explainErrors(() => new Restore(options));
}

/** Returns whether a person reads the output: a program must find in it what it always found. */
function isAtTerminal({ json, quiet }: { json?: boolean | undefined; quiet?: boolean | undefined }): boolean {
  return process.stdout.isTTY && process.stdin.isTTY && json !== true && quiet !== true;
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
