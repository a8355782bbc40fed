/** A story on one host, from its beginning to its end: carries out the runner's calls, and reports what has happened. */

import type { Cluster } from '../../../cluster/cluster.ts';
import { deepEqual } from '../../../protocol/deep-equal.ts';
import type { NodeConfig } from '../../../protocol/node-config.ts';
import { type HostCall, type HostReport, realNow, type StoryHost, type StoryPlan } from '../story-protocol.ts';
import { HostCalls } from './host-calls.ts';
import { HostObserver } from './host-observer.ts';
import { HostRecording } from './host-recording.ts';
import { reissueCertificates } from './story-certificates.ts';
import { useImages } from './story-images.ts';
import { TriggerStops } from './trigger-stops.ts';

/** A shorter delay between hosts is not reported, in ms of the cluster's time. */
const lagMinMs = 10;

/** A story that plays on this host. */
export class HostedStory {
  readonly plan: StoryPlan;
  readonly #cluster: Cluster;
  readonly #observer: HostObserver;
  readonly #stops: TriggerStops;
  readonly #calls: HostCalls;
  readonly #recording: HostRecording | undefined;
  readonly #restoreImages: () => void;
  readonly #pacer: StoryHost['pacer'];
  readonly #sentBefore: number;
  readonly #lags: HostReport['lags'][number][] = [];
  /** What the last report has said. */
  #values = new Map<string, unknown>();
  #nodes: readonly NodeConfig[] | undefined;

  constructor(host: StoryHost, plan: StoryPlan) {
    const { cluster, faults } = host;
    this.plan = plan;
    this.#cluster = cluster;
    this.#sentBefore = cluster.engine.statistics.sent;
    this.#pacer = host.pacer;
    if (this.#pacer !== undefined)
      this.#pacer.onDelay = (other, delayMs) => {
        if (delayMs >= lagMinMs) this.#lags.push({ atMs: cluster.engine.now(), delayMs, host: other });
      };
    this.#recording =
      plan.level && new HostRecording(cluster.engine, faults.host, plan.level, plan.returns, host.watchNotes);
    this.#restoreImages = useImages(cluster, plan.images);
    if (plan.hasCertificates) reissueCertificates(cluster.engine, cluster.spec.certificates ?? {});
    this.#observer = new HostObserver(cluster.engine, plan);
    this.#stops = new TriggerStops(cluster.engine, (event) => this.#observer.add(event));
    this.#calls = new HostCalls(host, plan.seed, {
      observer: this.#observer,
      stops: this.#stops,
      recording: this.#recording,
    });
  }

  /** Carries out calls, and returns the report since the last one. @throws the error of a call */
  exchange(calls: readonly HostCall[], reads: readonly HostCall[]): HostReport {
    const { engine, nodes } = this.#cluster;
    engine.catchUp();
    const results = calls.map((call) => this.#call(call));
    this.#calls.noteRestarts();
    const before = this.#values;
    this.#values = new Map(reads.map((read) => [JSON.stringify(read), this.#call(read)]));
    const values = new Map(
      [...this.#values].filter(([key, one]) => !before.has(key) || !deepEqual(before.get(key), one)),
    );
    const hasNewNodes = !deepEqual(nodes, this.#nodes);
    this.#nodes = nodes;
    return {
      events: this.#observer.take(),
      blocks: this.#recording?.take() ?? [],
      sent: engine.statistics.sent - this.#sentBefore,
      lags: this.#lags.splice(0),
      nowMs: engine.now(),
      realMs: realNow(),
      speed: this.#speed,
      isStopped: this.#stops.isStopped,
      results,
      values,
      nodes: hasNewNodes ? nodes : undefined,
    };
  }

  end(): void {
    if (this.#pacer !== undefined) this.#pacer.onDelay = () => {};
    this.#recording?.end();
    this.#observer.stop();
    this.#calls.undo();
    this.#restoreImages();
  }

  get #speed(): number {
    const { speed } = this.#cluster.engine.time.pace;
    return speed === 'max' ? 1000 : speed;
  }

  #call([name, ...args]: HostCall): unknown {
    if (name === 'constructor' || !Object.hasOwn(HostCalls.prototype, name)) throw new Error(`no call "${name}"`);
    return (this.#calls[name as keyof HostCalls] as (...values: unknown[]) => unknown)(...args);
  }
}
