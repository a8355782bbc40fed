/** The page of a live cluster. The cluster is watched only while a page is open, so that a closed one costs nothing. */

import type { Cluster } from '../../cluster/cluster.ts';
import type { FaultAnswer, FaultReport } from '../../faults/commands/fault-requests.ts';
import { appliedTo, ClusterWatch } from '../session/cluster-watch.ts';
import { isDiagramRequest } from '../snapshot/diagram-requests.ts';
import { isAppliedRequest } from '../snapshot/page-messages.ts';
import { PageThread } from '../thread/page-thread.ts';
import type { PageListener } from '../thread/thread-messages.ts';
import { ClusterDiagrams } from './cluster-diagrams.ts';

/** The options of the page of a live cluster. */
export interface LivePageOptions extends PageListener {
  readonly cluster: Cluster;
  readonly name: string;
  readonly version: string;
  readonly command: string;
  /** Carries out a request of the page: the same as on the control socket. */
  readonly answer: (request: unknown) => unknown;
}

/** How often the page gets news, in ms of real time. */
const newsEveryMs = 100;
/** How long a cluster is watched after the last page or diagram was closed, in ms: a reload finds its history. */
const keepMs = 60_000;

/** Serves the page of a live cluster from `start` to `close`. */
export class LivePage {
  readonly #options: LivePageOptions;
  #thread!: PageThread;
  #watch: ClusterWatch | undefined;
  #diagrams: ClusterDiagrams | undefined;
  /** When a page has last asked for a diagram, in real time. An open diagram keeps asking. */
  #askedAtMs = 0;
  #newsTimer: NodeJS.Timeout | undefined;
  #closeTimer: NodeJS.Timeout | undefined;

  private constructor(options: LivePageOptions) {
    this.#options = options;
  }

  /** Starts to serve. Returns the page and its address. @throws Error where the port is taken */
  static async start(options: LivePageOptions): Promise<{ page: LivePage; url: string }> {
    const { cluster, name, version, command, port, host, isReadOnly, showsSecrets } = options;
    const { seed, epochMs } = cluster.engine;
    const page = new LivePage(options);
    const run = { name, seed, version, epochMs, source: 'live', command } as const;
    const { thread, url } = await PageThread.start(
      { run, port, host, isReadOnly, showsSecrets },
      {
        onPages: (count) => page.#handlePages(count),
        answer: (request) => page.#answer(request),
        select: ({ address }) => page.#watch?.select(address),
      },
      cluster.spec,
    );
    page.#thread = thread;
    return { page, url };
  }

  async close(): Promise<void> {
    clearTimeout(this.#closeTimer);
    this.#unwatch();
    await this.#thread.close();
  }

  #answer(request: unknown): unknown {
    if (isDiagramRequest(request)) return this.#openDiagrams().answer(request);
    const { cluster, showsSecrets = false, answer } = this.#options;
    return isAppliedRequest(request) ? appliedTo(cluster, showsSecrets) : answer(request);
  }

  #handlePages(count: number): void {
    clearTimeout(this.#closeTimer);
    if (count > 0) {
      this.#watch ??= new ClusterWatch(
        this.#options.cluster,
        this.#presentFaults(),
        this.#thread.add,
        this.#thread.addSecret,
      );
      this.#newsTimer ??= setInterval(() => this.#tellNews(), newsEveryMs);
      return;
    }
    this.#watch?.select('');
    this.#closeTimer = setTimeout(() => {
      this.#unwatch();
      this.#thread.reset();
    }, keepMs);
    this.#closeTimer.unref();
  }

  #presentFaults(): readonly FaultReport[] {
    const answer = this.#options.answer({ do: 'faults' }) as FaultAnswer;
    return answer.did === 'faults' ? answer.faults : [];
  }

  #unwatch(): void {
    clearInterval(this.#newsTimer);
    this.#newsTimer = undefined;
    this.#watch?.stop();
    this.#watch = undefined;
    this.#closeDiagrams();
  }

  /** Recording every message costs more than the rest of the page, so it begins with the first diagram. */
  #openDiagrams(): ClusterDiagrams {
    this.#askedAtMs = performance.now();
    this.#diagrams ??= new ClusterDiagrams(this.#options.cluster);
    return this.#diagrams;
  }

  #closeDiagrams(): void {
    this.#diagrams?.stop();
    this.#diagrams = undefined;
  }

  #tellNews(): void {
    const { engine } = this.#options.cluster;
    if (engine.time.pace.isPaused) this.#askedAtMs = performance.now();
    if (performance.now() > this.#askedAtMs + keepMs) this.#closeDiagrams();
    this.#watch?.flush();
    this.#thread.flush();
    this.#thread.setClock({ atMs: engine.now() - engine.epochMs, ...engine.time.pace });
    const events = this.#watch?.takeActorEvents();
    if (events !== undefined) this.#thread.tell(events);
  }
}
