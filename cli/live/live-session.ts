/** The course that `troupe up` and `troupe cluster join` share: start, wait for the nodes, serve until the signal, clean up. */

import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Manifest } from '../../cluster/manifests/manifests.ts';
import { type ControlHandler, type LiveStatus, serveControl } from '../../deploy/live/control.ts';
import { type InitialRunState, RunFile, runFolder } from '../../deploy/live/run-file.ts';
import { version } from '../../engine/process/version.ts';
import type { ClusterClient } from '../../gateway/cluster/cluster-client.ts';
import { serversReady } from '../../gateway/live/readiness.ts';
import type { FlightOptions } from '../../trace/flight/flight-folder.ts';
import { describeFlight, type FlightLimits, flightOptionsOf } from './flight-folders.ts';
import { warnOfInvalidObjects } from './invalid-objects.ts';
import type { MetricsAddress } from './metrics-address.ts';
import { ProcessMonitor } from './serve-metrics.ts';
import {
  applyAll,
  printUsageHint,
  type ReadyCluster,
  type StartUpOutput,
  waitForNodes,
  whenAborted,
} from './start-up.ts';
import { SystemdNotifier } from './systemd-notifier.ts';

/** The pause before a start is tried again, in ms. */
const retryMs = 1_000;

/** After so many ms, a host says why its nodes have not started. */
const noticeMs = 15_000;
const noApiServer =
  'still waiting for an API server; on a control machine, troupe cluster hosts says what the cluster lacks';

/** The options that both sessions have. */
interface SessionOptions {
  readonly manifests: readonly Manifest[];
  /** Whether to wait until the nodes of this process are Ready. */
  readonly waitsForNodes: boolean;
  /** Where the metrics and the health are served; absent for nowhere. */
  readonly metrics?: MetricsAddress | undefined;
  readonly flight?: FlightLimits | undefined;
  readonly dataDir?: string | undefined;
}

/** How a session reaches its cluster, and the names of the nodes that it waits for. */
interface ClusterAccess {
  readonly link: ClusterClient;
  readonly apiserver: string;
  readonly names: readonly string[];
  /** Starts what else belongs to this session, and returns the names of further nodes to wait for. */
  readonly startRest?: () => Promise<readonly string[]>;
  /** Whether its API servers can answer only with hosts that may start later. */
  readonly needsOtherHosts?: boolean;
  /** The objects that a new cluster begins with. */
  readonly firstManifests?: readonly Manifest[];
  /** The version of Troupe that created the data folder with its objects, if it has one. */
  readonly dataVersion?: string | undefined;
}

/** Where users reach the API server. */
interface ApiAccess {
  readonly server: string;
  readonly kubeconfig: string;
  /** The addresses of single API servers, if they have ports of their own. */
  readonly servers?: readonly string[];
}

/** Runs a live cluster, or the part of it on one host. `run` is called once. */
export abstract class LiveSession<Options extends SessionOptions> {
  protected readonly options: Options;
  protected readonly output: StartUpOutput;
  protected readonly signal: AbortSignal;
  /** Called in reverse order at the end. */
  readonly #cleanups: (() => void | Promise<void>)[] = [];
  /** The address of the live page, once it is served. */
  protected pageUrl: string | undefined;
  /** What answers on the control socket; undefined until the cluster runs. */
  #control: ControlHandler | undefined;
  #isControlOpen = false;
  #readyNodes = 0;
  protected isReady = false;
  #isEnding = false;

  /** `signal` ends the session at any point. */
  constructor(options: Options, output: StartUpOutput, signal: AbortSignal) {
    this.options = options;
    this.output = output;
    this.signal = signal;
  }

  protected get isEnding(): boolean {
    return this.#isEnding;
  }

  /**
   * Runs until the signal fires or the run fails.
   *
   * @throws InputError, UsageError, DataError, HostsError, NatsConnectionError, RunFailure, LivelockError
   */
  async run(): Promise<void> {
    try {
      await this.runUntilSignal();
    } catch (error) {
      // The signal fired before the cluster was up.
      if (!this.signal.aborted || error !== this.signal.reason) throw error;
    } finally {
      this.#isEnding = true;
      for (const end of this.#cleanups.reverse()) await end();
    }
  }

  protected abstract runUntilSignal(): Promise<void>;

  /**
   * Runs the rest of the session. If that fails before the cluster is ready, and for a reason that `mayPass`, it cleans up
   * after it, and begins it again.
   */
  protected async retryStart(rest: () => Promise<void>, mayPass: (error: unknown) => error is Error): Promise<void> {
    const kept = this.#cleanups.length;
    for (let reported = ''; ;) {
      try {
        return await rest();
      } catch (error) {
        if (this.isReady || !mayPass(error)) throw error;
        if (error.message !== reported) this.output.warn(`${error.message}; retrying`);
        reported = error.message;
      }
      for (const end of this.#cleanups.splice(kept).reverse()) await end();
      await sleep(retryMs, undefined, { signal: this.signal }).catch(() => this.signal.throwIfAborted());
    }
  }

  /** Lets others watch over this process from now on. @throws InputError if the address cannot be used */
  protected async openMonitor(): Promise<ProcessMonitor> {
    const monitor = await ProcessMonitor.open(this.options.metrics, this.output);
    this.atEnd(() => monitor.close());
    monitor.setCheck('start', () => {
      if (this.#isEnding || this.signal.aborted) return 'this process is stopping';
      return this.isReady ? undefined : `not complete, with ${this.#readyNodes} nodes Ready`;
    });
    return monitor;
  }

  /** Registers a function that runs at the end, before those that are registered already. */
  protected atEnd(cleanup: () => void | Promise<void>): void {
    this.#cleanups.push(cleanup);
  }

  /**
   * Writes the file by which other commands find this process. `lockData` locks the data folder first, if there is one.
   */
  protected claim<Folder extends { readonly lock: { release(): void }; readonly notice: string | undefined }>(
    more: { readonly dataDir?: string; readonly cluster?: string; readonly parent?: string },
    lockData: (state: InitialRunState) => Folder | undefined,
  ): { state: RunFile; folder: Folder | undefined } {
    const runs = runFolder();
    mkdirSync(runs, { recursive: true, mode: 0o700 });
    const runState = { since: Date.now(), server: '', control: join(runs, `${process.pid}.sock`), ...more };
    const folder = lockData(runState);
    if (folder !== undefined) this.atEnd(() => folder.lock.release());
    if (folder?.notice !== undefined) this.output.warn(folder.notice);
    const state = RunFile.create(join(runs, `${process.pid}.json`), runState);
    this.atEnd(() => state.release());
    return { state, folder };
  }

  /** Returns the options of the flight recorder, if there is one, and names its folder. @throws InputError */
  protected claimFlightFolder(state: RunFile, cluster: string, host: string): FlightOptions | undefined {
    const flight = flightOptionsOf(this.options, cluster, host);
    if (flight === undefined) return undefined;
    state.update({ flightFolder: flight.folder });
    this.output.print(describeFlight(flight));
    return flight;
  }

  /** Opens the control socket. `answerFirst` gets each request but that for the status, also before the cluster runs. */
  protected async openControl(path: string, answerFirst?: (request: unknown) => unknown): Promise<void> {
    const control = () => {
      if (this.#control === undefined) throw new Error('the cluster has not started yet');
      return this.#control;
    };
    const server = await serveControl(path, {
      status: () => control().status(),
      answer: (request) => answerFirst?.(request) ?? control().answer?.(request),
    });
    this.#isControlOpen = true;
    this.atEnd(() => {
      this.#isControlOpen = false;
      server.close();
      rmSync(path, { force: true });
    });
  }

  /** Answers `troupe status` and the requests that `answer` knows. */
  protected async serveControl(
    path: string,
    status: () => Omit<LiveStatus, 'readyNodes' | 'isReady'>,
    answer: (request: unknown) => unknown,
  ): Promise<void> {
    this.#control = { status: () => ({ ...status(), readyNodes: this.#readyNodes, isReady: this.isReady }), answer };
    this.atEnd(() => {
      this.#control = undefined;
    });
    if (!this.#isControlOpen) await this.openControl(path);
  }

  /** Brings the cluster up and serves until the signal fires. @throws the error of `running` if that fails first */
  protected async serve(
    running: Promise<unknown>,
    cluster: ClusterAccess,
    api: ApiAccess | undefined,
    ending: string,
  ): Promise<void> {
    const notifier = new SystemdNotifier(process.env, (line) => this.output.warn(line));
    this.atEnd(() => notifier.stop());
    notifier.begin();
    await Promise.race([running, this.#bringUp(cluster, api, ending)]);
    await Promise.race([running, whenAborted(this.signal)]);
    this.output.advise('');
  }

  /** Warns of stored objects that this version would refuse. A failure of the check does not stop the cluster. */
  async #checkStoredObjects({ link, apiserver, dataVersion }: ClusterAccess): Promise<void> {
    if (dataVersion === undefined || dataVersion === version()) return;
    const warn = (line: string) => this.output.warn(line);
    await warnOfInvalidObjects({ link, apiserver, isOver: () => this.#isEnding || this.signal.aborted }, warn).catch(
      (error: Error) => warn(`the stored objects could not be checked: ${error.message}`),
    );
  }

  /** Waits for the nodes, applies the manifests, and prints how to use the cluster. */
  async #bringUp(cluster: ClusterAccess, api: ApiAccess | undefined, ending: string): Promise<void> {
    const { waitsForNodes, manifests } = this.options;
    const waitNotice = cluster.needsOtherHosts ? setTimeout(() => this.output.warn(noApiServer), noticeMs) : undefined;
    this.atEnd(() => clearTimeout(waitNotice));
    const onReady = (ready: number) => {
      clearTimeout(waitNotice);
      this.#readyNodes = ready;
    };
    const more = cluster.startRest && (await Promise.race([whenAborted(this.signal), cluster.startRest()]));
    const names = [...cluster.names, ...(more ?? [])];
    const waits = waitsForNodes && names.length > 0;
    if (waits) await waitForNodes({ ...cluster, names }, this.output, this.signal, onReady);
    else if (manifests.length > 0 || (waitsForNodes && !cluster.needsOtherHosts))
      await serversReady(cluster.link, cluster.apiserver, this.signal);
    clearTimeout(waitNotice);
    const checked = this.#checkStoredObjects(cluster);
    if (waits) await Promise.race([checked, whenAborted(this.signal)]);
    if (this.signal.aborted) return;
    await applyAll(cluster, [...(cluster.firstManifests ?? []), ...manifests], this.output);
    this.isReady = true;
    if (api === undefined) this.output.advise(ending);
    else printUsageHint(api.server, api.kubeconfig, ending, this.output);
    const { seed, nodes, speed, version } = this.#control?.status() ?? {};
    const { servers = [] } = api ?? {};
    const access = api && { url: api.server, ...(servers.length > 0 && { servers }), kubeconfig: api.kubeconfig };
    const ready: ReadyCluster = {
      ...access,
      ...(this.pageUrl !== undefined && { page: this.pageUrl }),
      ...(seed !== undefined && { seed }),
      ...(nodes !== undefined && { nodes }),
      ...(speed !== undefined && { speed }),
      ...(version !== undefined && { version }),
      pid: process.pid,
    };
    const where = api === undefined ? '' : `: the API server is at ${api.server}, the kubeconfig is ${api.kubeconfig}`;
    this.output.log.write('info', `ready${where}`, { ...ready });
    this.output.describe?.(ready);
    this.output.ready();
  }
}
