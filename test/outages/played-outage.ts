/** Plays an outage, and notes what its picture shows. */

import type { TrafficState } from '../../actors/outside/traffic/state.ts';
import type { Recorder } from '../../engine/core/recorder.ts';
import type { Engine } from '../../engine/engine.ts';
import { runOnce } from '../../lab/runs/trial/run-once.ts';
import { trackLineOf } from '../../page/watch/track-lines.ts';
import { isReady } from '../../protocol/kubernetes/conditions.ts';
import type { TrafficSecond } from '../../protocol/messages/traffic.ts';
import { clientAddress } from '../../protocol/subjects.ts';
import { EtcdView } from '../../story/invariants/cluster/etcd-view.ts';
import { loadStory } from '../../story/load-story.ts';
import type { RunOutcome } from '../../story/outcome.ts';
import { ClusterView } from '../../story/play/cluster-view.ts';
import type { RunObserver } from '../../story/play/run-observer.ts';
import { silentReporter } from '../../story/play/run-reporter.ts';
import type { TimelineLine } from '../../story/timeline/timeline-grouping.ts';
import { choiceOf } from '../../story/variant-choice.ts';

/** What was ready at a second of the run, as etcd has it, and the writes of objects until then. */
export interface ReadyCounts {
  readonly pods: number;
  readonly nodes: number;
  readonly writes: number;
}

/** A run of an outage. */
export interface PlayedOutage {
  readonly outcome: RunOutcome;
  /** What the steps of the story say. */
  readonly steps: readonly { readonly atMs: number; readonly text: string }[];
  /** One for each second. */
  readonly ready: readonly ReadyCounts[];
  /** The results of each flow, with times since the start. */
  readonly requests: ReadonlyMap<string, readonly TrafficSecond[]>;
}

/** Plays a variant of an outage with its own seed. */
export function playVariant(file: string, variant: string): PlayedOutage {
  const script = loadStory([file], { set: [choiceOf(variant)] });
  const { cluster, traffic = [] } = script.story;
  const observer = new CourseObserver(
    new Map(traffic.map(({ name }) => [name, clientAddress(cluster?.name ?? 'c', name)])),
  );
  const steps: { atMs: number; text: string }[] = [];
  const line = (told: TimelineLine) => {
    const { atMs, weight, text } = trackLineOf(told);
    if (weight === 'chapter') steps.push({ atMs, text });
  };
  const { outcome, error } = runOnce(script, { ...silentReporter, line }, { observers: [observer] });
  if (outcome === undefined) throw error;
  return { outcome, steps, ready: observer.ready, requests: observer.requests };
}

class CourseObserver implements RunObserver {
  readonly ready: ReadyCounts[] = [];
  readonly requests = new Map<string, readonly TrafficSecond[]>();
  readonly #flows: ReadonlyMap<string, string>;
  readonly #etcd = new EtcdView();
  readonly #view = new ClusterView(() => {});
  #writes = 0;

  /** `flows` has the address of each flow's client. */
  constructor(flows: ReadonlyMap<string, string>) {
    this.#flows = flows;
  }

  begin(): Recorder {
    return { spawned: (actor) => this.#etcd.handleSpawned(actor), ended: (actor) => this.#etcd.handleEnded(actor) };
  }

  afterEvent(engine: Engine): void {
    this.#etcd.read(engine, (write) => {
      this.#writes++;
      this.#view.handleWrite(write);
    });
    const { pods, nodes } = this.#view;
    while (this.ready.length * 1000 <= engine.now() - engine.epochMs) {
      const serving = pods.filter((pod) => isReady(pod) && pod.metadata.deletionTimestamp === undefined);
      this.ready.push({ pods: serving.length, nodes: nodes.filter(isReady).length, writes: this.#writes });
    }
  }

  end(engine: Engine): void {
    for (const [name, address] of this.#flows) {
      const { measurements } = engine.selfOf(address).state as TrafficState;
      this.requests.set(
        name,
        measurements.seconds.map((second) => ({ ...second, at: second.at - engine.epochMs })),
      );
    }
  }
}
