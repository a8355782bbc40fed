/**
 * One live host of a cluster: its part of the actors, and the transport to other hosts, open only while its lease is
 * valid.
 */

import { setImmediate as nextTurn } from 'node:timers/promises';
import { AddressPlacement, type ClusterPart } from '../../cluster/cluster-part.ts';
import { componentsOf } from '../../cluster/components.ts';
import type { LossReport } from '../../engine/nats/loss-counter.ts';
import type { NatsClient } from '../../engine/nats/nats-client.ts';
import { NatsTransport } from '../../engine/nats/nats-transport.ts';
import { ClientFaults } from '../../faults/client-faults.ts';
import { acrossHosts } from '../../faults/commands/across-hosts.ts';
import { HostFaults } from '../../faults/commands/host-faults.ts';
import { SharedCounters } from '../../faults/commands/shared-counters.ts';
import { controlPlaneGroup, escapeToken, hostAddress } from '../../protocol/subjects.ts';
import type { AddonModule } from '../../runtimes/modules/addon-module.ts';
import type { FlightOptions } from '../../trace/flight/flight-folder.ts';
import { FlightRecorder } from '../../trace/flight/flight-recorder.ts';
import { flightAnswers } from '../../trace/flight/flight-sources.ts';
import type { WatchNotes } from '../../trace/hosts/host-notes.ts';
import { LiveCluster, type LiveClusterOptions, numbersPerIncarnation } from '../live/live-cluster.ts';
import { newestRevisionOfHost } from '../live/newest-revision.ts';
import type { Log } from '../log/log.ts';
import type { HostNetwork } from '../metrics/host-view.ts';
import { extractTraces, type TracePropagation, traceTransport } from '../metrics/traced-transport.ts';
import { HostRecorder } from '../recording/host-recorder.ts';
import { notesOf } from '../recording/network-notes.ts';
import { localModulesOf } from './addon-versions.ts';
import { type ClusterDocument, nodesOfHost, ownActorsOf, specOf } from './cluster-document.ts';
import { hostsIn, inventoryOfDocument } from './document-inventory.ts';
import { announceNews, cloudMachinesOf } from './entry-news.ts';
import { healthOfMembers } from './etcd-health.ts';
import { type EnvelopeCounts, type OwnServer, storageHealth } from './health.ts';
import { HostAgent } from './host-agent.ts';
import { HostClock } from './host-clock.ts';
import type { HostPacer } from './host-pacer.ts';
import { HostTraffic } from './host-traffic.ts';
import { HostWatch, hostsWatchedBy } from './host-watch.ts';
import type { Membership } from './membership.ts';
import { natsFaultClient, type ServedFaults, serveFaults } from './nats-faults.ts';
import { holdForStart, paceOverNats, type ReachedTime, skippableMsOf } from './nats-pacing.ts';
import { totalNodes } from './node-claims.ts';
import { describeSlowdown } from './speed-meter.ts';

/** The options of a live host. */
export interface LiveHostOptions
  extends Pick<LiveClusterOptions, 'createVolumes' | 'disks' | 'fsyncMs' | 'record' | 'version' | 'warn'> {
  /** Opens the folder of its volumes, which may have to wait for other hosts. The signal fires if its part is lost. */
  readonly openVolumes?: (lost: AbortSignal) => Promise<LiveClusterOptions['volumes']>;
  readonly log: Log;
  /** Called with a sentence about what happens. */
  readonly print: (line: string) => void;
  readonly natsClient: NatsClient;
  /** A membership that has joined; the host keeps it from `begin` on. */
  readonly membership: Membership;
  /** The modules with which it has joined. */
  readonly addons?: readonly AddonModule[] | undefined;
  readonly ownServer?: () => OwnServer | undefined;
  readonly flight?: FlightOptions | undefined;
  /** Lets traces go on at other hosts. */
  readonly tracePropagation?: TracePropagation | undefined;
}

/** How far an engine may be behind the other hosts before their messages have to wait, in ms. */
const lagMaxMs = 2_000;
const nodesPerTurn = 25;

/** A host from joining to leaving. */
export class LiveHost {
  readonly liveCluster: LiveCluster;
  readonly transport: NatsTransport;
  readonly part: ClusterPart;
  readonly faults: HostFaults;
  /** The faults of the clients of its gateway, if it has one. */
  readonly clientFaults: ClientFaults;
  readonly counters: SharedCounters;
  readonly clock: HostClock;
  readonly traffic: HostTraffic;
  /** Answers requests for this host's health and actors over NATS. */
  readonly agent: HostAgent;
  /** How this host is joined to the others, for its metrics. */
  readonly network: HostNetwork;
  readonly pacer: HostPacer;
  readonly watchNotes: WatchNotes;
  readonly #recorder: HostRecorder;
  readonly #flight: FlightRecorder | undefined;
  #servedFaults: ServedFaults | undefined;
  /** Aborted with a HostsError when another process has this host's part. */
  readonly #lost: AbortSignal;
  readonly #others: HostWatch;
  readonly #zones = new Map<string, string>();
  /** The process IDs of the other hosts in the last document. */
  readonly #processes = new Map<string, string>();
  readonly #stopAnnouncing: () => void;
  #hold: { release(): void } | undefined;

  /**
   * Keeps the host's lease from now on and creates everything. Little happens before `start`.
   *
   * @throws HostsError where the part may not be the host's own any more
   */
  static async begin(options: LiveHostOptions): Promise<LiveHost> {
    const { membership, warn } = options;
    let host: LiveHost | undefined;
    // The lease comes before the first message: nothing may leave a host whose part is uncertain.
    const lost = new AbortController();
    await membership.startRenewing({
      uncertain: (why) => warn(`cut off from the other hosts: ${why}`),
      confirmed: (gapMs) => {
        warn(`reconnected to the other hosts after ${(gapMs / 1000).toFixed(1)} s`);
        if (host !== undefined) void host.#servedFaults?.catchUp();
      },
      lost: (error) => lost.abort(error),
      changed: (document) => {
        if (host !== undefined) host.#handleDocument(document);
      },
    });
    const volumes = await options.openVolumes?.(lost.signal);
    host = new LiveHost({ ...options, volumes }, lost.signal, await holdForStart(options.natsClient.nats, membership));
    if (options.record === undefined) await host.#addNodes();
    host.#servedFaults = serveFaults(
      options.natsClient.nats,
      membership.cluster,
      host.faults,
      async () => hostsIn(membership.document),
      () => membership.refresh(),
      (membership.document.frame.nodeGroups ?? []).length > 0,
    );
    return host;
  }

  /** Thousands of nodes take seconds, in which the host has to keep its lease and report to the others. */
  async #addNodes(): Promise<void> {
    const { engine, cluster } = this.liveCluster;
    for (const [i, node] of this.part.nodes.entries()) {
      if ((i + 1) % nodesPerTurn === 0) await nextTurn();
      engine.setUp(() => cluster.bootNode(node, i));
    }
  }

  private constructor(
    { natsClient, membership, print, warn, ...options }: LiveHostOptions & Pick<LiveClusterOptions, 'volumes'>,
    lost: AbortSignal,
    time: ReachedTime,
  ) {
    this.#lost = lost;
    const { tracePropagation } = options;
    const { host, cluster, document, entry, nodes } = membership;
    const addons = localModulesOf(document, entry, options.addons ?? []);
    const frame = { ...document.frame, ...(addons && { addons }) };
    this.#others = new HostWatch(natsClient, membership, options.log);
    this.part = {
      host,
      masters: entry.roles,
      nodes,
      isNew: entry.starts === 1,
      ...(entry.ownAddons && { ownActors: ownActorsOf(entry) }),
    };
    const placement = new AddressPlacement(cluster, this.part);
    const isHere = (address: string) => placement.isLocal(address);
    const machineOf = (address: string) => placement.machineOf(address);
    this.transport = new NatsTransport({
      client: natsClient,
      inbox: hostAddress(cluster, host, 'wire'),
      ownSubjects: placement.subjects(componentsOf(addons).addons),
      isLocal: isHere,
      machineOf,
      addMachine: (machine) => placement.addMachine(machine),
      removeMachine: (machine) => placement.removeMachine(machine),
      otherInboxes: () =>
        hostsIn(membership.document)
          .filter((name) => name !== host)
          .map((name) => hostAddress(cluster, name, 'wire')),
      usualGroups: [controlPlaneGroup(cluster, 'apiserver'), controlPlaneGroup(cluster, 'dns')],
      fence: { isOpen: () => membership.isCertainlyValid() },
      arrive: (envelopes) =>
        this.liveCluster.engine.receiveFromHosts(
          tracePropagation === undefined ? envelopes : extractTraces(envelopes, tracePropagation),
        ),
      refuse: (envelope) => this.liveCluster.engine.bounceRequest(envelope),
      onPressure: (isHigh) => this.#handlePressure(isHigh),
      onLoss: (loss) => warn(describeLoss(loss)),
      isBehind: () => this.liveCluster.engine.time.backlogMs() > lagMaxMs,
    });
    const now = Math.floor(time.nowMs);
    const slowdown = () => this.pacer.slowdown;
    // Every start is a run of its own. With the random numbers of an earlier run, two objects would get the same UID.
    const start = membership.joinedAtChange;
    const seed = `${document.seed}/${host}/${start}`;
    // A machine's clock may go back, and another machine may take these actors over.
    const numbersFrom = start * numbersPerIncarnation;
    this.liveCluster = new LiveCluster({
      ...options,
      keepsEarlierTrace: true,
      warn,
      spec: { ...frame, nodes },
      seed,
      epochMs: now,
      speed: 1,
      // A member of etcd would take the writes of a start with an old number for repeated ones, whichever host had it.
      boots: start,
      numbersFrom,
      hostPart: {
        part: this.part,
        // A rerun creates all nodes before the first input, so a recorded host must too.
        addsNodes: options.record === undefined,
        explainLag: () => this.pacer.slowdown && describeSlowdown(this.pacer.slowdown),
        transport: tracePropagation === undefined ? this.transport : traceTransport(this.transport, tracePropagation),
      },
    });
    const sentCount = () => nextTurn().then(() => this.transport.statistics.sent.envelopes);
    const connection = natsClient.nats;
    const { engine } = this.liveCluster;
    const skippableMs = () => skippableMsOf(this.pacer, membership);
    const { wallOffsetMs } = time;
    this.clock = new HostClock({ engine, membership, wallOffsetMs, slowdown, skippableMs, sentCount, print });
    this.pacer = paceOverNats(connection, this.transport, engine, membership, () => this.clock);
    const hostNames = async () => hostsIn(membership.document);
    this.traffic = new HostTraffic(this.liveCluster.cluster, connection, this.transport, membership);
    this.#handleDocument(document);
    if (time.host !== undefined) this.pacer.handleReport({ host: time.host, nowMs: now });
    this.#stopAnnouncing = announceNews(this.liveCluster, membership, warn);
    this.clientFaults = new ClientFaults(() => newestRevisionOfHost(this.liveCluster.cluster));
    const { request } = natsFaultClient(connection, cluster, hostNames);
    this.counters = new SharedCounters({ engine, host, request, warn });
    this.faults = new HostFaults({
      engine,
      host,
      inventory: () => {
        // The document may not have the newest machines of this host yet.
        const { hosts } = membership.document;
        const own = { ...(hosts[host] ?? entry), cloudMachines: cloudMachinesOf(this.liveCluster.cluster) };
        return inventoryOfDocument({ ...membership.document, frame, hosts: { ...hosts, [host]: own } });
      },
      acrossHosts: acrossHosts(host, this.counters),
      clientFaults: this.clientFaults,
      log: (line) => print(`fault ${line}`),
    });
    const code = (entry.code ?? document.code).fingerprint;
    this.watchNotes = notesOf({
      address: `${escapeToken(cluster)}.host.${escapeToken(host)}`,
      machine: entry.machine,
      client: natsClient,
      now: () => engine.now(),
      reports: () => this.pacer.reports,
      ownServer: () => options.ownServer?.(),
      isFenced: () => !membership.isCertainlyValid(),
      isUnwritable: () => this.liveCluster.unwritableFolders().length > 0,
    });
    const recorded = {
      clock: membership.clock,
      host,
      version: options.version,
      code,
      seed,
      warn,
      watchNotes: this.watchNotes,
    };
    const describe = () => describeCluster(membership.document);
    this.#flight =
      options.flight &&
      new FlightRecorder(options.flight, { ...recorded, engine: this.liveCluster.engine, numbersFrom, describe });
    this.#recorder = new HostRecorder(this.liveCluster.engine, connection, {
      ...recorded,
      answerFlight: flightAnswers(this.liveCluster.engine, connection, this.#flight),
      cluster,
      epochMs: now,
    });
    const traffic = () => trafficOf(this.transport);
    this.agent = new HostAgent({
      connection,
      membership,
      engine: this.liveCluster.engine,
      time: this.clock,
      slowdown,
      servers: () => ({ ownServer: options.ownServer?.(), unreachableServers: this.#others.unreachableServers }),
      storage: () =>
        storageHealth(this.liveCluster.unwritableFolders(), healthOfMembers(engine, cluster, entry.roles.etcd ?? [])),
      traffic,
      warn,
    });
    this.network = {
      hosts: () => Object.values(membership.document.hosts).filter(({ leftAt }) => leftAt === undefined).length,
      lease: membership.lease,
      nats: natsClient,
      pace: this.pacer,
      transport: this.transport,
      roundTrips: this.agent.roundTrips,
      clocks: this.agent.clocks.offsets,
    };
  }

  /**
   * Runs the host until `stop`. The promise rejects when the run fails, or with the reason why the host lost its part.
   *
   * @throws HostsError
   */
  async start(): Promise<void> {
    const lost = new Promise<never>((_, reject) => {
      const end = () => reject(this.#lost.reason);
      if (this.#lost.aborted) end();
      else this.#lost.addEventListener('abort', end, { once: true });
    });
    this.#flight?.start();
    this.#recorder.listen();
    this.agent.start();
    this.#others.start();
    // The faults that are in force on the other hosts must be in force here before the first message.
    await this.#servedFaults?.catchUp();
    const running = this.liveCluster.start(this.clock.behindMs());
    this.clock.start();
    await Promise.race([running, lost]);
  }

  /** Stops between two events. Returns when the disks have all their data. The part still belongs to this host. */
  async stop(): Promise<void> {
    this.agent.stop();
    this.#others.stop();
    this.clock.stop();
    this.pacer.stop();
    this.#servedFaults?.stop();
    this.faults.stop();
    this.traffic.stop();
    this.#stopAnnouncing();
    await this.liveCluster.stop();
    // The actors' last messages are recorded too.
    this.#flight?.close();
    await this.#recorder.close();
    this.transport.close();
  }

  /** Handles a new document, in which hosts have come, gone, or got more. */
  #handleDocument(document: ClusterDocument): void {
    const { frame, hosts } = document;
    this.#others.handleDocument(document);
    this.clock.update();
    this.traffic.update();
    const nodeCount = totalNodes(Object.values(hosts).flatMap(({ nodes }) => nodes));
    this.pacer.setPeers(hostsWatchedBy(document, this.part.host), nodeCount);
    for (const [name, process] of this.#processes)
      if (hosts[name]?.id !== process) this.transport.forgetHost(hostAddress(frame.name, name, 'wire'));
    for (const [name, entry] of Object.entries(hosts)) {
      if (name === this.part.host) continue;
      // A fault of a zone applies on all hosts, so each of them knows the zones of all machines.
      for (const range of entry.nodes) this.#placeRange(range);
      for (const machine of entry.cloudMachines ?? []) this.#place(machine.name, machine.zone);
      const process = entry.leftAt === undefined ? entry.id : 'left';
      const before = this.#processes.get(name);
      this.#processes.set(name, process);
      if (before === undefined || before === process) continue;
      // The process has ended with all its connections. A reset spares the actors here the wait for a timeout.
      const placement = new AddressPlacement(frame.name, {
        host: name,
        masters: entry.roles,
        nodes: nodesOfHost(entry),
      });
      this.liveCluster.engine.resetConnections(placement.owners());
    }
  }

  #placeRange({ prefix, first, count, zones }: ClusterDocument['hosts'][string]['nodes'][number]): void {
    if (zones === undefined) return;
    for (let i = 0; i < count; i++) this.#place(`${prefix}${first + i}`, zones[i % zones.length]);
  }

  #place(machine: string, zone: string | undefined): void {
    if (zone === undefined || zone === '' || this.#zones.get(machine) === zone) return;
    this.#zones.set(machine, zone);
    this.liveCluster.engine.placeMachine(machine, { zone });
  }

  /** Blocks the engine while the transport cannot keep up. */
  #handlePressure(isHigh: boolean): void {
    this.#hold?.release();
    this.#hold = isHigh ? this.liveCluster.engine.blockAt(this.liveCluster.engine.now()) : undefined;
  }
}

function describeCluster(document: ClusterDocument) {
  const { seed, foundedAt, hosts } = document;
  const present = Object.keys(hosts).filter((name) => hosts[name]?.leftAt === undefined);
  return { cluster: specOf(document), seed, foundedAt, hosts: present };
}

function describeLoss({ reason, count, example }: LossReport): string {
  return `${count} message${count === 1 ? '' : 's'} lost between hosts (${reason}): ${example}`;
}

function trafficOf({ statistics }: NatsTransport): EnvelopeCounts {
  const { sent, received, dropped } = statistics;
  const lost = Object.values(dropped).reduce((sum, count) => sum + count, 0);
  return { in: received.envelopes, out: sent.envelopes, dropped: lost };
}
