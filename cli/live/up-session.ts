/** The run of `troupe up`: starts a cluster, waits for the signal to end, and stops everything. */

import { hostname } from 'node:os';
import { resolve } from 'node:path';
import type { Manifest } from '../../cluster/manifests/manifests.ts';
import { type BackupService, isBackupRequest } from '../../deploy/backup/backup-service.ts';
import { ClockPersistence } from '../../deploy/live/clock-persistence.ts';
import { DataFolder } from '../../deploy/live/data-folder.ts';
import { etcdAddresses, LiveCluster, numbersPerIncarnation } from '../../deploy/live/live-cluster.ts';
import { isTrafficCommand, LiveTraffic } from '../../deploy/live/live-traffic.ts';
import { newestRevision } from '../../deploy/live/newest-revision.ts';
import type { RunFile } from '../../deploy/live/run-file.ts';
import { controlTime, isTimeRequest } from '../../deploy/live/time-control.ts';
import type { Engine } from '../../engine/engine.ts';
import { systemClock } from '../../engine/event-loop/clock.ts';
import { currentCode } from '../../engine/process/code-version.ts';
import { version } from '../../engine/process/version.ts';
import { ClientFaults } from '../../faults/client-faults.ts';
import { HostFaults } from '../../faults/commands/host-faults.ts';
import { localHost, localInventory } from '../../faults/make-inventory.ts';
import type { ClusterClient } from '../../gateway/cluster/cluster-client.ts';
import { BalancerPorts } from '../../gateway/connect/balancer-ports.ts';
import { answerApply, isApplyRequest } from '../../gateway/live/answer-apply.ts';
import { makeCredentials } from '../../gateway/live/credentials.ts';
import { ownName, writeKubeconfig } from '../../gateway/live/kubeconfig.ts';
import { LiveGateway } from '../../gateway/live/live-gateway.ts';
import { apiFailureOf } from '../../gateway/live/readiness.ts';
import type { HttpRequest, HttpResponse } from '../../protocol/rest/http.ts';
import { controlPlaneAddress } from '../../protocol/subjects.ts';
import { describeModule } from '../../runtimes/modules/addon-module.ts';
import type { StoryCluster } from '../../story/format/story.ts';
import { isStoryRequest, StoryService } from '../../story/live/story-service.ts';
import { dnsManifestsOf } from '../../story/story-cluster.ts';
import { FlightRecorder } from '../../trace/flight/flight-recorder.ts';
import type { RecordingOptions } from '../../trace/run-recorder.ts';
import { watchHeap } from '../shared/larger-heap.ts';
import { logAssumptions } from './assumption-log.ts';
import { backupsOfProcess } from './backups.ts';
import type { ClusterOptions } from './cluster-options.ts';
import type { FlightLimits } from './flight-folders.ts';
import { readGatewayOptions } from './gateway-options.ts';
import type { InspectOptions } from './inspect-options.ts';
import { Inspector } from './inspector.ts';
import { kubeconfigPath } from './kubeconfig-path.ts';
import { describeApiReach, type ListenOptions, listenAddressOf } from './listen-address.ts';
import { LiveSession } from './live-session.ts';
import type { MetricsAddress } from './metrics-address.ts';
import type { PageAccess } from './page-access.ts';
import { type ClusterToStart, decideClusterToStart } from './saved-cluster.ts';
import { servePage } from './serve-page.ts';
import { describeSlowStart, startTimeMs } from './start-time.ts';
import { checkDisks, formatCount, measureSyncMs, openGateway } from './start-up.ts';

/** The parsed options of `troupe up`. */
export interface UpOptions extends ClusterOptions, ListenOptions {
  readonly metrics?: MetricsAddress | undefined;
  readonly speed: number | 'max';
  readonly seed?: string | undefined;
  readonly port: number;
  /** The port of the first API server by itself; the others have the next ones. */
  readonly serverPort?: number | undefined;
  readonly dataDir?: string | undefined;
  /** Whether to start with what is left when data are missing. */
  readonly acceptsLoss?: boolean;
  readonly kubeconfig?: string | undefined;
  readonly flight?: FlightLimits | undefined;
  readonly record?: RecordingOptions | undefined;
  readonly inspect?: InspectOptions | undefined;
  readonly tokenFile?: string | undefined;
  readonly auditLog?: string | undefined;
  readonly auditPolicy?: string | undefined;
  /** The hosts besides this machine that webhooks and forwarded traffic may reach. */
  readonly reachableHosts?: readonly string[];
  /** Whether ports of this machine lead to the load balancers. */
  readonly opensBalancers?: boolean;
  readonly manifests: readonly Manifest[];
  /** Whether a cluster that has fallen behind the clock simulates all that time, instead of skipping it. */
  readonly catchesUp?: boolean;
  /** Whether to wait until all nodes are Ready. */
  readonly waitsForNodes: boolean;
  /** Where the live page is served; absent for none. */
  readonly page?: PageAccess | undefined;
  /** Present where the cluster is that of a story, which the caller plays on it. */
  readonly drill?: {
    readonly cluster: ClusterToStart;
    attach(site: DrillSite): void;
    noteRequest(request: HttpRequest, response: HttpResponse): void;
  };
}

/** What a drill needs of its cluster. */
export interface DrillSite {
  readonly engine: Engine;
  readonly stories: StoryService;
}

/** Runs one cluster. */
export class UpSession extends LiveSession<UpOptions> {
  protected override async runUntilSignal(): Promise<void> {
    const { speed, record, flight, port, inspect, drill } = this.options;
    const inspector = inspect && (await Inspector.connect(inspect, this.output.warn));
    this.atEnd(() => inspector?.close());
    const { listen, kubeconfigHost, certificateNames } = listenAddressOf(this.options);
    const { state, folder } = this.#claimData();
    const cluster = drill?.cluster ?? decideClusterToStart(this.options, folder, version());
    this.output.log.bind({ cluster: cluster.spec.name });
    this.#printIntroduction(cluster);
    const reach = await describeApiReach(this.options);
    if (reach !== undefined) this.output.warn(reach);
    const monitor = await this.openMonitor();
    const { acceptsLoss = false } = this.options;
    const etcd = etcdAddresses(cluster.spec);
    const disks = folder && new Map(etcd.map((address, i) => [address, folder.etcd(i, { acceptsLoss })] as const));
    if (disks !== undefined) checkDisks(disks.values(), disks.size, this.output);
    const epochMs = this.#clockStart(cluster, folder);
    const credentials = await makeCredentials(Date.now(), {
      reachedBy: certificateNames,
      ...(folder !== undefined && { store: folder }),
    });
    // A flight recorder's trace spans several starts, whose messages need different numbers.
    const numbersFrom = flight === undefined ? 0 : cluster.starts * numbersPerIncarnation;
    const live = new LiveCluster({
      // Users of a live cluster expect `kubectl top`; experiments run without it.
      spec: { ...cluster.spec, metricsServer: true },
      seed: cluster.seed,
      epochMs,
      speed,
      boots: cluster.starts,
      numbersFrom,
      version: version(),
      warn: this.output.warn,
      log: this.output.log,
      recorder: inspector?.recorderFor(cluster.spec.name),
      ...(folder !== undefined && disks !== undefined && { disks, fsyncMs: measureSyncMs(folder) }),
      volumes: folder?.volumes({ acceptsLoss }),
      ...(record !== undefined && { record, keepsEarlierTrace: true }),
    });
    const keeper = folder && new ClockPersistence(live.engine, folder, (message) => this.output.warn(message));
    this.atEnd(async () => {
      await live.stop();
      keeper?.stop();
    });
    const { close, ...frontOptions } = readGatewayOptions(this.options);
    if (close !== undefined) this.atEnd(close);
    const { reachableHosts = [] } = this.options;
    const clientFaults = new ClientFaults(() => newestRevision(live.cluster));
    const tracer = await monitor.openTracer(live.cluster.hostActorAddress('gateway'));
    tracer?.attach(live.engine);
    const front = new LiveGateway(live.cluster, credentials, {
      ...frontOptions,
      clientFaults,
      reachableHosts,
      traceRequest: async (request, handle) => {
        const response = await (tracer ? tracer.traceRequest(request, handle) : handle());
        drill?.noteRequest(request, response);
        return response;
      },
    });
    const server = await openGateway(front, port, listen, kubeconfigHost);
    this.atEnd(() => front.close());
    const servers = await this.#openServerPorts(front, cluster);
    if (this.options.opensBalancers === true) this.#openBalancers(front);
    const kubeconfig = kubeconfigPath(this.options.kubeconfig, folder?.path);
    const { authority, admin } = credentials;
    writeKubeconfig(kubeconfig, {
      name: ownName,
      cluster: cluster.spec.name,
      server,
      authority: authority.certificate,
      user: admin,
    });
    const access = { server, kubeconfig, cluster: cluster.spec.name };
    for (const file of [state, folder?.lock]) file?.update(access);
    keeper?.start();
    this.#startFlightRecorder(state, live, cluster, numbersFrom);
    const running = live.start(live.behindWallClockMs());
    const backups = backupsOfProcess(cluster, live, front.client, credentials);
    await this.#serveControl(state.state.control, cluster, live, { clientFaults, client: front.client, backups });
    const view = { cluster: cluster.spec.name, host: hostname(), engine: live.engine };
    this.atEnd(monitor.observeHost({ ...view, unwritableFolders: () => live.unwritableFolders() }, front));
    this.atEnd(watchHeap(() => live.cluster.nodesByName.size, this.output.warn));
    // The verdict of a drill has the assumptions. Before it, they would give the story away.
    if (drill === undefined) this.atEnd(logAssumptions(live, this.output));
    monitor.setCheck('apiserver', async () => apiFailureOf(await front.checkHealth()));
    const slowStart = cluster.starts === 0 && describeSlowStart(cluster.spec);
    if (slowStart) this.output.warn(slowStart);
    const names = live.cluster.spec.nodes.map(({ name }) => name);
    const firstManifests = cluster.starts === 0 ? dnsManifestsOf(cluster.requested) : [];
    const to = { link: front.client, apiserver: live.cluster.apiserver, names, firstManifests };
    await this.serve(
      running,
      { ...to, dataVersion: cluster.dataVersion },
      { server, servers, kubeconfig },
      this.#ending(),
    );
    if (drill === undefined) this.output.print('ending: finishing requests and flushing writes');
  }

  #claimData(): { state: RunFile; folder: DataFolder<StoryCluster> | undefined } {
    if (this.options.dataDir === undefined) return this.claim<DataFolder<StoryCluster>>({}, () => undefined);
    const dataDir = resolve(this.options.dataDir);
    return this.claim({ dataDir }, (state) => new DataFolder<StoryCluster>(dataDir, state));
  }

  #startFlightRecorder(
    state: RunFile,
    { engine, cluster }: LiveCluster,
    { seed, firstSeed = seed }: ClusterToStart,
    numbersFrom: number,
  ): void {
    const options = this.claimFlightFolder(state, cluster.spec.name, localHost);
    if (options === undefined) return;
    // Without a data folder, every start creates another cluster.
    const foundedAt = this.options.dataDir === undefined ? engine.epochMs : 0;
    const recorder = new FlightRecorder(options, {
      engine,
      host: localHost,
      seed,
      version: version(),
      code: currentCode(version()).fingerprint,
      describe: () => ({
        cluster: cluster.spec,
        seed: firstSeed,
        foundedAt,
        hosts: [localHost],
      }),
      numbersFrom,
      clock: systemClock,
      warn: this.output.warn,
    });
    recorder.start();
    this.atEnd(() => recorder.close());
  }

  #printIntroduction({ spec, seed, starts, differences }: ClusterToStart): void {
    const { nodes, controlPlane } = spec;
    const { speed, dataDir } = this.options;
    const parts = [
      `seed ${seed}`,
      formatCount(nodes.length, 'node'),
      `etcd ${controlPlane.etcd}, kube-apiserver ${controlPlane.apiserver}`,
      `speed ${speed}`,
      ...(dataDir === undefined ? [] : [`data in ${dataDir}${starts > 0 ? `, start ${starts + 1}` : ''}`]),
    ];
    this.output.print(`troupe up  ${parts.join('  ')}`);
    for (const module of spec.addons ?? []) this.output.print(`add-on ${describeModule(module)}`);
    for (const difference of differences) this.output.warn(difference);
  }

  /**
   * Returns when the clock of the cluster begins.
   *
   * It begins early enough to reach real time when the start is complete, but never before the saved clock.
   */
  #clockStart({ spec }: ClusterToStart, folder: DataFolder<StoryCluster> | undefined): number {
    return Math.max(Date.now() - startTimeMs(spec), folder?.readClock() ?? 0);
  }

  /** Opens a port for each API server, so that a client can use one that a fault makes stale. Returns their URLs. */
  async #openServerPorts(front: LiveGateway, { spec }: ClusterToStart): Promise<string[]> {
    const { serverPort } = this.options;
    if (serverPort === undefined) return [];
    const { listen, kubeconfigHost } = listenAddressOf(this.options);
    const servers: string[] = [];
    for (let i = 0; i < spec.controlPlane.apiserver; i++) {
      const address = controlPlaneAddress(spec.name, 'apiserver', i);
      const open: LiveGateway['open'] = (...where) => front.openFor(address, ...where);
      servers.push(await openGateway({ open }, serverPort === 0 ? 0 : serverPort + i, listen, kubeconfigHost));
      this.output.print(`master.apiserver.${i} has its own port: ${servers[i]}`);
    }
    return servers;
  }

  #openBalancers({ client, apiserver, packets }: LiveGateway): void {
    const ports = new BalancerPorts({ client, apiserver, packets, print: (line) => this.output.print(line) });
    ports.start();
    this.atEnd(() => ports.close());
  }

  async #serveControl(
    path: string,
    { spec, seed }: ClusterToStart,
    live: LiveCluster,
    { clientFaults, client, backups }: { clientFaults: ClientFaults; client: ClusterClient; backups: BackupService },
  ): Promise<void> {
    const { engine, cluster } = live;
    const faults = new HostFaults({
      engine,
      host: localHost,
      clientFaults,
      inventory: () => localInventory(spec, cluster.nodes),
      log: (line) => this.output.print(`fault ${line}`),
    });
    this.atEnd(() => faults.stop());
    const status = () => {
      const unwritable = live.unwritableFolders();
      return {
        nodes: spec.nodes.length,
        ...engine.time.pace,
        ...(unwritable.length > 0 && { unwritable }),
        virtualNow: engine.now(),
        seed,
        version: version(),
      };
    };
    const traffic = new LiveTraffic(cluster, { clock: systemClock });
    this.atEnd(() => traffic.stop());
    const answer = (request: unknown) => {
      if (isTimeRequest(request)) return controlTime(engine, request);
      return isTrafficCommand(request) ? traffic.answer(request) : faults.answer(request);
    };
    const { drill } = this.options;
    const stories = new StoryService({ cluster, faults, print: drill ? () => {} : this.output.print });
    drill?.attach({ engine, stories });
    // A start makes up the time of its set-up. The course of a story must not depend on the speed of the machine.
    engine.time.lagSkips.isWanted = () =>
      this.isReady && !this.options.catchesUp && drill === undefined && !stories.isPlaying;
    this.atEnd(() => stories.stop());
    await this.serveControl(path, status, (request) => {
      if (isBackupRequest(request)) return backups.answer(request);
      return isStoryRequest(request) ? stories.answer(request) : answer(request);
    });
    if (this.options.page === undefined) return;
    const answerPage = (request: unknown) =>
      isApplyRequest(request) ? answerApply(client, cluster.apiserver, request) : answer(request);
    const page = await servePage(cluster, this.options.page, answerPage);
    this.atEnd(() => page.close());
    this.pageUrl = page.url;
    this.output.print(`page  ${page.url}`);
  }

  #ending(): string {
    if (this.options.drill !== undefined) return 'Ctrl-C ends it, with the verdict so far.';
    return this.options.dataDir === undefined
      ? 'Ctrl-C ends it.'
      : 'Ctrl-C ends it; the same --data-dir brings it back.';
  }
}
