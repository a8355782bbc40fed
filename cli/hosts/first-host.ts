/** The host that `troupe up` starts on NATS: which cluster it creates or continues, and its run. */

import { hostname } from 'node:os';
import type { ControlPlane } from '../../cluster/cluster-spec.ts';
import type { SavedHosts } from '../../deploy/backup/saved-cluster.ts';
import { checkFoundersAddons } from '../../deploy/hosts/addon-versions.ts';
import { checkClusterSettings } from '../../deploy/hosts/claims.ts';
import type { ClusterDocument, InitialCluster } from '../../deploy/hosts/cluster-document.ts';
import { defaultHostFolder, peekDocument } from '../../deploy/hosts/host-folder.ts';
import { parseRoles, type RoleRequest } from '../../deploy/hosts/role-claims.ts';
import { natsOptionsOf } from '../../deploy/join/machine-keys.ts';
import { temporaryFolder } from '../../deploy/live/run-file.ts';
import type { NatsOptions } from '../../engine/nats/credentials.ts';
import type { StoryCluster } from '../../story/format/story.ts';
import { dnsManifestsOf, nodeGroupsOf, withLargePodNetwork } from '../../story/story-cluster.ts';
import { type ClusterOptions, parseClusterOptions, programsOf } from '../live/cluster-options.ts';
import { explainErrors } from '../live/expected-errors.ts';
import type { PageAccess } from '../live/page-access.ts';
import type { ReadyCluster, StartUpOutput } from '../live/start-up.ts';
import type { UpOptions } from '../live/up-session.ts';
import { defaultHostName } from '../nats/host-name.ts';
import { isOnNats, type NatsArgs, parseNatsOptions, secretsOf } from '../nats/options.ts';
import { UsageError } from '../shared/arguments.ts';
import type { LogArgs } from '../shared/command-log.ts';
import { servingHostName } from './earlier-name.ts';
import { parseHostCount } from './host-options.ts';
import type { HostOptions } from './host-settings.ts';
import { partOfNodes } from './node-part.ts';
import { parseServeNats, privateNats } from './serve-nats-option.ts';

/** Runs the first host of several. Once the cluster is ready it serves the page of all hosts, where one is wanted. */
export async function runFirstHost(
  host: HostOptions,
  { page }: UpOptions,
  output: StartUpOutput,
  signal: AbortSignal,
): Promise<void> {
  let close = async () => {};
  const show = async (access: PageAccess, kubeconfig: string) => {
    const { showHosts } = await import('../live/show-hosts.ts');
    const answer = async (request: unknown) => session.answer?.(request);
    const { operator } = session.server?.served ?? {};
    const nats = operator === undefined ? (host.nats as NatsOptions) : natsOptionsOf(operator, 'cluster', '');
    const served = await showHosts(access, { name: host.cluster, nats, kubeconfig, answer }, output.warn);
    output.print(`page  ${served.url}`);
    return served;
  };
  const describe = (cluster: ReadyCluster) => {
    const ready = { ...cluster, ...session.server?.tokens?.lines };
    if (page === undefined || cluster.kubeconfig === undefined) {
      output.describe?.(ready);
      return;
    }
    const shown = show(page, cluster.kubeconfig);
    shown.then(
      ({ url }) => output.describe?.({ ...ready, page: url }),
      (error: Error) => {
        output.warn(`the page cannot be served: ${error.message}`);
        output.describe?.(ready);
      },
    );
    close = () =>
      shown.then(
        (served) => served.close(),
        () => {},
      );
  };
  // What several hosts need takes a while to load.
  const { HostSession } = await import('./host-session.ts');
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

/** Returns the options of the first host. `restored` is the cluster of `--restore`. @throws UsageError for what hosts cannot do */
export async function firstHostOptions(
  options: UpOptions,
  args: NatsArgs &
    LogArgs & { readonly [Name in 'name' | 'part' | 'serve-nats' | 'hosts']?: string | undefined } & {
      readonly [Name in 'release-on-exit' | 'allow-open-nats']?: boolean | undefined;
    },
  roles: readonly string[],
  restored: SavedHosts | undefined,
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
  const asked = decideFirstHost(options, roles);
  const unnamed = { cluster: asked.cluster, host: hostname(), dataDir };
  const host =
    restored?.host ?? args.name ?? (toServe === undefined ? await defaultHostName(args) : servingHostName(unnamed));
  const saved = restored?.document ?? peekDocument(dataDir ?? defaultHostFolder(asked.cluster, host));
  const { requested, ...first } = saved === undefined ? asked : continueSaved(asked, saved, options, roles);
  const programs = programsOf(options, [...first.modules, ...(saved?.frame.addons ?? [])]);
  const modules = [...new Map([...programs, ...first.modules].map((module) => [module.hash, module])).values()];
  if (restored !== undefined)
    explainErrors(() => {
      checkClusterSettings(restored.document, first.newCluster.frame);
      checkFoundersAddons(restored.document, host, modules);
    });
  const nats = toServe ?? parseNatsOptions(args, `troupe up ${host}`);
  const manifests = [...dnsManifestsOf(requested), ...options.manifests];
  const isNodeCountDefault =
    (options.nodes ?? options.hollowNodes) === undefined &&
    (requested.nodes === undefined || !isCountedElsewhere(options));
  const newCluster = { ...first.newCluster, ...(speed === 'max' ? { isMax: true } : { speed }) };
  return {
    ...options,
    ...first,
    modules,
    newCluster,
    nodes: partOfNodes(first.nodes, args.part),
    isNodeCountDefault,
    manifests,
    nats,
    allowsOpenNats: args['allow-open-nats'] === true,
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

/** Returns the first host of a cluster that its folder has already. Without options for them, it keeps its settings. */
function continueSaved(
  asked: FirstHost,
  { frame }: ClusterDocument,
  options: ClusterOptions,
  roles: readonly string[],
): FirstHost {
  const { config, clusterName = frame.name, controlPlane, apiServers, etcd, dns, zones } = options;
  // The same images only say where this machine has their programs.
  const hasSameImages = JSON.stringify(asked.newCluster.frame.images) === JSON.stringify(frame.images);
  const lists = [options.set, options.nodeGroups, ...(hasSameImages ? [] : [options.images, options.missingImages])];
  const isGiven = [config, controlPlane, apiServers, etcd, dns, zones].some((one) => one !== undefined);
  if (isGiven || clusterName !== frame.name || lists.some((list = []) => list.length > 0)) return asked;
  return {
    ...asked,
    cluster: frame.name,
    newCluster: { ...asked.newCluster, frame },
    roles: roles.length > 0 ? asked.roles : ['control-plane'],
  };
}

/** Returns whether a file or `--set` may have given the number of nodes. */
function isCountedElsewhere({ config, set }: ClusterOptions): boolean {
  return config !== undefined || set.some((setting) => /^cluster\.nodes\b/.test(setting));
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
