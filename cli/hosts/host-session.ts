/** The run of one host of a cluster: it joins, runs its part, and leaves at the end. */

import { existsSync } from 'node:fs';
import { hostname } from 'node:os';
import { resolve } from 'node:path';
import { externalMachine } from '../../cluster/cluster-part.ts';
import { groupMachinesMax } from '../../cluster/cluster-spec.ts';
import { type BackupService, isBackupRequest } from '../../deploy/backup/backup-service.ts';
import { nodesOfHost } from '../../deploy/hosts/cluster-document.ts';
import { defaultHostFolder, HostFolder } from '../../deploy/hosts/host-folder.ts';
import { checkKeyRights } from '../../deploy/hosts/key-rights.ts';
import { LiveHost } from '../../deploy/hosts/live-host.ts';
import { Membership } from '../../deploy/hosts/membership.ts';
import { checkNoNodes, totalNodes } from '../../deploy/hosts/node-claims.ts';
import { requestNodes, whenRevoked } from '../../deploy/join/join-server.ts';
import { type JoinedMachine, natsOptionsOf } from '../../deploy/join/machine-keys.ts';
import type { RunFile } from '../../deploy/live/run-file.ts';
import { publishCopies } from '../../deploy/nats/cluster-keys.ts';
import { HostsError } from '../../deploy/nats/hosts-error.ts';
import { natsStore } from '../../deploy/nats/nats-store.ts';
import type { DiskFolder } from '../../engine/disk/folder.ts';
import { NatsConnectionError } from '../../engine/nats/connection-error.ts';
import type { NatsOptions } from '../../engine/nats/credentials.ts';
import type { NatsClient } from '../../engine/nats/nats-client.ts';
import { currentCode } from '../../engine/process/code-version.ts';
import { version } from '../../engine/process/version.ts';
import { ClusterClient } from '../../gateway/cluster/cluster-client.ts';
import { apiFailureOf, healthCheckOf, serversReady } from '../../gateway/live/readiness.ts';
import { controlPlaneAddress, hostAddress } from '../../protocol/subjects.ts';
import { logAssumptions } from '../live/assumption-log.ts';
import { LiveSession } from '../live/live-session.ts';
import type { ProcessMonitor } from '../live/serve-metrics.ts';
import { describeSlowStart } from '../live/start-time.ts';
import { checkDisks, measureSyncMs } from '../live/start-up.ts';
import { checkServerIsClosed } from '../nats/open-server.ts';
import { prepareHeapFor, watchHeap } from '../shared/larger-heap.ts';
import { answerForCluster } from './answer-for-cluster.ts';
import { ChildHosts } from './child-hosts.ts';
import { describeEarlierHosts } from './earlier-name.ts';
import { joinGroup, openDisks } from './etcd-members.ts';
import { handOver } from './hand-over.ts';
import { openAccess } from './host-access.ts';
import { HostVolumes } from './host-backups.ts';
import { openHostBridge } from './host-bridge.ts';
import { connectHost, leaveInTime } from './host-connection.ts';
import type { OpenGateway } from './host-gateway.ts';
import type { HostServer, HostServerOptions } from './host-server.ts';
import type { HostOptions } from './host-settings.ts';
import { serveStories } from './host-stories.ts';
import { reportJoin } from './join-report.ts';

/** What a host has before it joins. */
interface HostBase {
  readonly nats: NatsOptions;
  readonly link: NatsClient;
  readonly state: RunFile;
  readonly folder: HostFolder | undefined;
}

/** Runs one host. */
export class HostSession extends LiveSession<HostOptions> {
  /** Answers a request about the whole cluster, as on the control socket, once the host runs. */
  answer: ((request: unknown) => unknown) | undefined;
  /** Of a control host on a served NATS. */
  server: HostServer | undefined;
  /** Another process has taken over the part of this host, or its key is revoked, so it does not leave the cluster at the end. */
  #isLost = false;
  /** Called with the line that says what this host has claimed. */
  onJoined: ((line: string) => void) | undefined;

  protected override async runUntilSignal(): Promise<void> {
    this.output.log.bind({ cluster: this.options.cluster });
    prepareHeapFor(this.#nodesMax());
    const monitor = await this.openMonitor();
    if (this.options.isNameDefault) this.#reportEarlierName();
    const base = await this.#openNats();
    const isServed = this.options.admittedAs !== undefined || this.server !== undefined;
    // The machines of a cluster start in any order, and any of them may fail while this one starts.
    const mayPass = (error: unknown): error is HostsError =>
      isServed && error instanceof HostsError && (error.code === 'nats' || error.code === 'no-cluster');
    const revoked = isServed ? [whenRevoked(base.link, base.nats)] : [];
    for (const one of revoked) one.catch(() => (this.#isLost = true));
    await this.retryStart(async () => {
      if (this.#isLost) await Promise.all(revoked);
      await this.server?.waitForStore(this.signal);
      await this.#runPart(base, monitor, revoked);
    }, mayPass);
    this.output.print('ending: flushing writes and notifying the other hosts');
  }

  /** Joins, and runs the part of this host until the signal. */
  async #runPart({ nats, link, state, folder }: HostBase, monitor: ProcessMonitor, revoked: Promise<never>[]) {
    const { print, warn, log } = this.output;
    const { options, server } = this;
    const served = server?.served;
    const atEnd = (end: () => void | Promise<void>) => this.atEnd(end);
    const admit = options.admitChild ?? (served && ((name: string) => served.admitChild(name)));
    const children = new ChildHosts({ options, nats, connection: link.nats, folder: folder?.path, admit }, this.output);
    const volumes = new HostVolumes(link.nats, folder, this.output, atEnd);
    const membership = await this.#join(link, folder, children, volumes);
    const joined = {
      foundedAt: membership.document.foundedAt,
      natsServer: this.options.joinedServer ?? served?.host.server ?? link.nats.getServer(),
    };
    for (const file of [state, folder?.lock]) file?.update(joined);
    const disks = folder
      ? await openDisks(membership, folder, options.acceptsLoss === true)
      : new Map<string, DiskFolder>();
    checkDisks(disks.values(), membership.document.frame.controlPlane.etcd, this.output);
    const tracer = await monitor.openTracer(hostAddress(membership.cluster, membership.host, 'gateway'));
    const host = await LiveHost.begin({
      natsClient: link,
      membership,
      addons: this.options.modules,
      version: version(),
      print,
      warn,
      log,
      ownServer: () => server?.health,
      tracePropagation: tracer,
      flight: this.claimFlightFolder(state, membership.cluster, membership.host),
      ...(disks.size > 0 && folder !== undefined && { disks, fsyncMs: measureSyncMs(folder) }),
      openVolumes: (lost) => volumes.open(membership, options, AbortSignal.any([lost, this.signal])),
      createVolumes: () => volumes.create(membership, options),
      ...(this.options.record !== undefined && { record: this.options.record }),
    });
    this.atEnd(() => host.stop());
    this.atEnd(() => handOver(host, membership));
    tracer?.attach(host.liveCluster.engine);
    const refusal = () => server?.refusal;
    const gateway = await openAccess(options, { link, host, folder, tracer, refusal, warn, atEnd });
    if (gateway !== undefined)
      for (const file of [state, folder?.lock])
        file?.update({ server: gateway.server, kubeconfig: gateway.kubeconfig });
    const running = Promise.race([host.start(), ...revoked]).catch((error) => {
      this.#isLost = (error instanceof HostsError && error.code === 'lost') || error instanceof NatsConnectionError;
      throw error;
    });
    this.atEnd(openHostBridge({ client: link, nats, host, membership, warn }));
    this.atEnd(serveStories(link, host, print, (options.admittedAs ?? 'control') !== 'control'));
    const access = this.#accessTo(host, gateway);
    this.answer = (request) => answerForCluster({ nats: link.nats, membership, host, client: access.link }, request);
    const { engine } = host.liveCluster;
    this.atEnd(joinGroup(membership, engine, access.link, this.output));
    const backups = volumes.serve(membership, host.liveCluster, access.link, () => server?.served?.servers);
    await this.#serveControl(state, membership, host, children, backups);
    this.#observe(monitor, membership, host, gateway, access.link);
    if ('listen' in options.nats && !options.nats.isPrivate)
      await server?.tokens?.printJoinLines(membership.document, this.output);
    this.atEnd(() => children.stop());
    const wantsServer = served !== undefined || options.serveNats !== undefined || disks.size > 0;
    const startRest = async () => {
      const names = await this.#startRest(membership, children, access.link);
      if (wantsServer) await server?.joinServers(link.nats);
      return names;
    };
    const { etcd = [], apiserver = [] } = membership.entry.roles;
    const needsOtherHosts = apiserver.length === 0 || 2 * etcd.length <= membership.document.frame.controlPlane.etcd;
    await this.serve(
      running,
      { ...access, startRest, needsOtherHosts, dataVersion: disks.size > 0 ? folder?.version : undefined },
      gateway,
      this.#ending(),
    );
  }

  /** Starts the children, and returns the names of their nodes. A child waits for its API server instead. */
  async #startRest(membership: Membership, children: ChildHosts, client: ClusterClient): Promise<string[]> {
    for (const index of this.options.parent === undefined ? [] : (membership.entry.roles.apiserver ?? []))
      await serversReady(client, controlPlaneAddress(membership.cluster, 'apiserver', index), this.signal);
    if (children.names.length === 0 || this.signal.aborted) return [];
    await children.start();
    await membership.refresh();
    return nodesOfChildren(membership, children);
  }

  #reportEarlierName(): void {
    const { nats, host, cluster } = this.options;
    const warning = 'servers' in nats ? describeEarlierHosts(this.options) : undefined;
    if (warning !== undefined) this.output.warn(warning);
    if ('listen' in nats && host !== hostname())
      this.output.print(`continuing cluster ${cluster} as host ${host}, although this machine is named ${hostname()}`);
  }

  /** Returns how many nodes may run here: a host that founds the cluster may get the machines of its groups, too. */
  #nodesMax(): number {
    const { nodes, newCluster, hostCount = 1 } = this.options;
    // The control plane keeps the pods of all nodes.
    return totalNodes(nodes) / (newCluster ? 1 : hostCount) + groupMachinesMax(newCluster?.frame ?? {});
  }

  #observe(
    monitor: ProcessMonitor,
    { cluster, host, lease }: Membership,
    { liveCluster, network }: LiveHost,
    gateway: OpenGateway | undefined,
    client: ClusterClient,
  ): void {
    const unwritableFolders = () => liveCluster.unwritableFolders();
    const view = { cluster, host, engine: liveCluster.engine, unwritableFolders, network };
    this.atEnd(monitor.observeHost(view, gateway?.gateway));
    this.atEnd(watchHeap(() => liveCluster.cluster.nodesByName.size, this.output.warn));
    const slowStart = describeSlowStart({ ...liveCluster.cluster.spec, nodes: liveCluster.cluster.nodes });
    if (slowStart !== undefined) this.output.warn(slowStart);
    this.atEnd(logAssumptions(liveCluster, this.output));
    monitor.setCheck('lease', () => (lease.isCertainlyValid() ? undefined : 'cut off from the other hosts'));
    monitor.setCheck('disk', () => unwritableFolders().map((path) => `${path} cannot be written`)[0]);
    const checkHealth = gateway?.gateway.checkHealth ?? healthCheckOf(client, liveCluster.cluster.apiserver);
    monitor.setCheck('apiserver', async () => apiFailureOf(await checkHealth()));
  }

  /** Connects to NATS and locks the data folder. A server of this host keeps its data there, so it starts in between. */
  async #openNats(): Promise<HostBase> {
    const { nats: given, host, machine } = this.options;
    if ('servers' in given && machine === undefined)
      return { nats: given, link: await this.#connect(given), ...this.#claimData() };
    const { state, folder } = this.#claimData();
    const server = folder && (await this.#startServer(state, folder));
    const nats =
      'servers' in given ? given : natsOptionsOf(server?.served?.host as JoinedMachine, 'cluster', `troupe up ${host}`);
    return { nats, link: await this.#connect(nats), state, folder };
  }

  async #startServer(state: RunFile, folder: HostFolder): Promise<HostServer> {
    const { nats, cluster, newCluster } = this.options;
    const { HostServer } = await import('./host-server.ts');
    const onOpen: HostServerOptions['onOpen'] = (servedNats) => {
      for (const file of [state, folder.lock]) file.update({ servedNats });
    };
    const serveNats = 'listen' in nats ? nats.listen : this.options.serveNats;
    const isFounding = 'listen' in nats && !nats.isPrivate && folder.readDocument() === undefined;
    if (isFounding) this.output.print(`creating cluster ${cluster}, since ${folder.path} has none`);
    const foundsGroup = isFounding && (newCluster?.frame.controlPlane.etcd ?? 1) > 1;
    const options = { ...this.options, serveNats, foundsGroup, dataFolder: folder.path, onOpen };
    const server = new HostServer(options, this.output);
    this.atEnd(() => server.stop());
    this.server = server;
    await this.openControl(state.state.control, (request) => {
      const answer = server.answer(request);
      if (answer === undefined && server.refusal !== undefined) throw server.refusal;
      return answer;
    });
    await server.start(this.signal);
    return server;
  }

  async #connect(nats: NatsOptions): Promise<NatsClient> {
    const patience = this.options.admittedAs !== undefined && { connectTimeoutMs: Number.POSITIVE_INFINITY };
    const options = { ...nats, ...patience, signal: this.signal, ownServer: () => this.server?.served?.addresses };
    const link = await connectHost(this.options.host, options, this.output, () => this.isEnding);
    this.atEnd(() => link.close());
    if (!this.options.allowsOpenNats) checkServerIsClosed(link.nats, 'host');
    return link;
  }

  /** Locks the data folder for this process, and writes the file by which other commands find it. */
  #claimData(): { state: RunFile; folder: HostFolder | undefined } {
    const { cluster, host, roles, dataDir, nats, parent, isDataTemporary } = this.options;
    const path = resolve(dataDir ?? defaultHostFolder(cluster, host));
    // A host that comes back gets the roles it had, whatever it asks for. So an existing folder is always used.
    // What a host of the control plane keeps there outlives a loss of the data of NATS.
    const keeps = ['etcd', 'apiserver'];
    const hasData = roles.some((role) => role === 'control-plane' || keeps.includes(role.component));
    const isKept = existsSync(path) || hasData || 'listen' in nats || this.options.serveNats !== undefined;
    const shown = { cluster, ...(isKept && !isDataTemporary && { dataDir: path }), ...(parent && { parent }) };
    return this.claim(shown, (state) =>
      dataDir !== undefined || isKept ? new HostFolder(path, { cluster, host }, version(), state) : undefined,
    );
  }

  async #join(
    client: NatsClient,
    folder: HostFolder | undefined,
    children: ChildHosts,
    volumes: HostVolumes,
  ): Promise<Membership> {
    const { cluster, host, newCluster, roles, nodes, isNodeCountDefault, takeOver, releasesAtEnd } = this.options;
    const { firstNodes, admittedAs, hostCount, parent, acceptsLoss } = this.options;
    const data = folder?.memberData() ?? {};
    const saved = folder?.readDocument();
    const lacksFolder = !folder?.wasUsed && !releasesAtEnd;
    const files = { data, heldVolumes: volumes.heldAddresses(), lacksFolder, acceptsLoss };
    const asksForNodes = this.server !== undefined || (admittedAs !== undefined && admittedAs !== 'addon');
    const wantsNoNodes = nodes.length === 0 && isNodeCountDefault === false;
    // The NATS of a restored cluster is empty at its first start, which is no loss.
    let isRestoreNew = saved?.predecessors !== undefined && (saved.hosts[host]?.joinedAt ?? 0) < saved.foundedAt;
    const membership = await Membership.join(natsStore(client.nats, client.clock), {
      cluster,
      host,
      code: currentCode(version()),
      addons: this.options.modules,
      request: { roles, nodes, firstNodes, isNodeCountDefault, takeOver, hostCount, parent, ...files },
      warn: this.output.warn,
      ...(newCluster !== undefined && { initialCluster: newCluster }),
      ...(folder !== undefined && { copy: folder }),
      checkClaim: async (entry, shares) => {
        if (wantsNoNodes) checkNoNodes(host, entry.nodes);
        await children.prepare(shares);
        if (asksForNodes) await requestNodes(client.nats, host, entry.nodes);
        await checkKeyRights(client.nats, cluster, host, entry);
      },
      onLoss: async () => {
        if (!isRestoreNew)
          this.output.warn(`NATS has lost the state of cluster ${cluster}: its hosts are restoring it`);
        if (folder !== undefined) await publishCopies(client.nats, cluster, folder.keys);
      },
    });
    isRestoreNew = false;
    this.atEnd(async () => {
      if (this.#isLost) return membership.lease.stop();
      // The first host keeps the control plane, and releases only its children.
      const isAsked = releasesAtEnd && newCluster === undefined;
      const news = volumes.lastNews();
      const release = isAsked && !(news.hasVolumes ?? membership.entry.hasVolumes);
      if (isAsked && !release)
        this.output.warn(
          `host ${host} is not released, because the files in its volumes would not move with its nodes; to give them up: troupe cluster hosts --release ${host}`,
        );
      const leaving = membership
        .leave({ release, news })
        .then(() => (release && asksForNodes ? requestNodes(client.nats, host, []) : undefined));
      await leaveInTime(leaving, release, this.output);
    });
    const line = reportJoin(
      membership,
      this.options,
      { saved, folder: folder?.path, children: children.names },
      this.output,
    );
    this.onJoined?.(line);
    return membership;
  }

  async #serveControl(
    { state }: RunFile,
    membership: Membership,
    host: LiveHost,
    children: ChildHosts,
    backups: BackupService,
  ): Promise<void> {
    const { document, nodes } = membership;
    const { engine } = host.liveCluster;
    const status = () => ({
      nodes: nodes.length + nodesOfChildren(membership, children).length,
      ...engine.time.pace,
      virtualNow: engine.now(),
      seed: document.seed,
      version: version(),
    });
    // Only the control socket makes tokens and backups; the page does not.
    await this.serveControl(state.control, status, (request) => {
      if (isBackupRequest(request)) return backups.answer(request);
      return this.server?.tokens?.answer(request, membership.document) ?? this.answer?.(request);
    });
  }

  #accessTo({ liveCluster: { cluster, engine }, part }: LiveHost, gateway: OpenGateway | undefined) {
    const link =
      gateway?.gateway.client ?? new ClusterClient(engine, cluster.hostActorAddress('gateway'), externalMachine);
    return { link, apiserver: cluster.apiserver, names: part.nodes.map(({ name }) => name) };
  }

  #ending(): string {
    if (this.options.isDataTemporary) return 'Ctrl-C ends it; --data-dir would keep its data.';
    return this.options.releasesAtEnd
      ? 'Ctrl-C ends it and releases its nodes and roles.'
      : 'Ctrl-C ends it; restart it with the same name to get its nodes and roles back.';
  }
}

function nodesOfChildren({ document: { hosts } }: Membership, { names }: ChildHosts): string[] {
  return names.flatMap((host) => (hosts[host] ? nodesOfHost(hosts[host]) : [])).map(({ name }) => name);
}
