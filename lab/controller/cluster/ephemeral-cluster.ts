/** A live cluster in this process that keeps nothing: for tests. */

import type { ClusterSpec } from '../../../cluster/cluster-spec.ts';
import { etcdAddresses, LiveCluster } from '../../../deploy/live/live-cluster.ts';
import { newestRevision } from '../../../deploy/live/newest-revision.ts';
import { version } from '../../../engine/process/version.ts';
import { ClientFaults } from '../../../faults/client-faults.ts';
import type { StaticToken } from '../../../gateway/authentication/static-tokens.ts';
import { issueClientCertificate, type KeyedCertificate } from '../../../gateway/certificates/authority.ts';
import { makeCredentials, type ServerCredentials } from '../../../gateway/live/credentials.ts';
import { ownName, writeKubeconfig } from '../../../gateway/live/kubeconfig.ts';
import { LiveGateway, type LiveGatewayOptions } from '../../../gateway/live/live-gateway.ts';
import { nodesReady } from '../../../gateway/live/readiness.ts';
import type { RestAccess } from '../../../gateway/live/rest-client.ts';
import { EtcdView } from '../../../story/invariants/cluster/etcd-view.ts';
import type { ObjectWrite } from '../../../story/invariants/cluster/stored-objects.ts';
import type { RecordingOptions } from '../../../trace/run-recorder.ts';

/** Options of an `EphemeralCluster`. */
export interface EphemeralClusterOptions {
  readonly spec: ClusterSpec;
  readonly seed: number | string;
  readonly speed: number;
  readonly record?: RecordingOptions;
  /** Whether an existing trace is renamed, not overwritten. */
  readonly keepsEarlierTrace?: boolean;
  readonly warn: (message: string) => void;
  /** Users with a token. */
  readonly tokens?: readonly StaticToken[];
  /** By default they are made by the cluster, once in a process. */
  readonly credentials?: ServerCredentials;
  readonly gateway?: LiveGatewayOptions;
  /** Where the API server listens; by default on any free port of loopback. */
  readonly listen?: { readonly port: number; readonly address: string };
  /** ms that etcd takes to write to its disk; 1 by default. */
  readonly fsyncMs?: number;
  /** ms of virtual time that a start takes. The run skips it, so that nobody waits for it. */
  readonly startMs?: number;
}

/** The time of a start with nodes. */
const startWithNodesMs = 10_000;
const dayMs = 86_400_000;

/** Made once, since keys take a while. */
let ownCredentials: Promise<ServerCredentials> | undefined;
/** The certificates of other users than the administrator. */
const userCertificates = new Map<string, Promise<KeyedCertificate>>();

/** A cluster that runs from `start` to `stop`. */
export class EphemeralCluster {
  readonly live: LiveCluster;
  readonly gateway: LiveGateway;
  readonly clientFaults: ClientFaults;
  /** The objects in etcd, as of the last `read`. */
  readonly etcd = new EtcdView();
  /** Rejects when the run fails. */
  readonly running: Promise<void>;
  readonly server: string;
  readonly #credentials: ServerCredentials;

  /** Starts a cluster. Resolves when its nodes are Ready. */
  static async start(options: EphemeralClusterOptions): Promise<EphemeralCluster> {
    const { seed, spec, speed, warn, record, tokens = [], startMs = startWithNodesMs, listen, fsyncMs } = options;
    if (options.credentials === undefined) ownCredentials ??= makeCredentials(Date.now());
    const credentials = options.credentials ?? (await (ownCredentials as Promise<ServerCredentials>));
    const settings = {
      ...spec.settings,
      // Old revisions are read again: a client can be shown the past.
      'kube-apiserver': { 'etcd-compaction-interval': '0', ...spec.settings['kube-apiserver'] },
    };
    const live = new LiveCluster({
      spec: { ...spec, settings },
      seed,
      speed,
      epochMs: Date.now() - startMs,
      version: version(),
      warn,
      ...(record !== undefined && { record, keepsEarlierTrace: options.keepsEarlierTrace }),
      ...(fsyncMs !== undefined && { fsyncMs }),
    });
    const clientFaults = new ClientFaults(() => newestRevision(live.cluster));
    const gateway = new LiveGateway(live.cluster, credentials, { clientFaults, tokens, ...options.gateway });
    const server = await gateway.open(listen?.port ?? 0, listen?.address);
    const cluster = new EphemeralCluster(live, gateway, clientFaults, server, credentials);
    const names = spec.nodes.map(({ name }) => name);
    const started = nodesReady(gateway.client, live.cluster.apiserver, names, {
      onProgress: () => {},
      signal: AbortSignal.timeout(60_000),
    });
    await Promise.race([started, cluster.running]);
    return cluster;
  }

  private constructor(
    live: LiveCluster,
    gateway: LiveGateway,
    clientFaults: ClientFaults,
    server: string,
    serverCredentials: ServerCredentials,
  ) {
    this.live = live;
    this.gateway = gateway;
    this.clientFaults = clientFaults;
    this.server = server;
    this.#credentials = serverCredentials;
    for (const address of etcdAddresses(live.cluster.spec)) this.etcd.handleSpawned({ kind: 'etcd', address } as never);
    live.engine.record({
      spawned: (actor) => this.etcd.handleSpawned(actor),
      ended: (actor) => this.etcd.handleEnded(actor),
    });
    this.running = live.start(live.behindWallClockMs());
    // The failure reaches the caller that waits for the run.
    this.running.catch(() => {});
  }

  /** Reads what was written since the last call. */
  read(onWrite: (write: ObjectWrite) => void = () => {}): void {
    this.etcd.read(this.live.engine, onWrite);
  }

  /** The access of the administrator. */
  get access(): RestAccess {
    const { authority, admin } = this.#credentials;
    return { url: this.server, ca: authority.certificate, cert: admin.certificate, key: admin.key };
  }

  /** Writes a kubeconfig for the administrator, or for another user with all rights. */
  async writeKubeconfig(path: string, user?: string): Promise<void> {
    const { authority, admin } = this.#credentials;
    const certificate = user === undefined ? admin : await certificateOf(user, authority);
    writeKubeconfig(path, { name: ownName, server: this.server, authority: authority.certificate, user: certificate });
  }

  async stop(): Promise<void> {
    await this.gateway.close();
    await this.live.stop();
  }
}

function certificateOf(user: string, authority: KeyedCertificate): Promise<KeyedCertificate> {
  let certificate = userCertificates.get(user);
  if (certificate === undefined) {
    const lifetime = { notBeforeMs: Date.now() - dayMs, notAfterMs: Date.now() + dayMs };
    certificate = issueClientCertificate(authority, user, ['system:masters'], lifetime, { isRsa: true });
    userCertificates.set(user, certificate);
  }
  return certificate;
}
