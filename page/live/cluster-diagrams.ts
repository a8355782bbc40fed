/** The sequence diagrams of a cluster that runs in this process, from the moment at which a page is opened. */

import type { Cluster } from '../../cluster/cluster.ts';
import type { EventRecorder } from '../../trace/event-recorder.ts';
import { streamRecords } from '../../trace/record-stream.ts';
import { LiveDiagrams } from '../diagram/live-diagrams.ts';
import type { RunDiagrams } from '../diagram/run-diagrams.ts';
import { storedObjects } from '../session/stored-objects.ts';
import type { DiagramAnswer, DiagramRequest } from '../snapshot/diagram-requests.ts';

/** Records the cluster from its creation to `stop`. It changes nothing in the run. */
export class ClusterDiagrams {
  readonly stop: () => void;
  readonly #diagrams: RunDiagrams;
  readonly #recorder: EventRecorder;

  constructor(cluster: Cluster) {
    const { engine } = cluster;
    const live = new LiveDiagrams(engine.epochMs);
    this.#diagrams = live.diagrams;
    this.#diagrams.openWith(storedObjects(cluster));
    for (const address of engine.actors()) {
      const { machine = '', stateValue } = engine.summarizeActor(address) ?? {};
      this.#diagrams.places.addActor(address, machine);
      this.#diagrams.states.begin(address, stateValue);
    }
    this.#recorder = streamRecords(engine.epochMs, (records) => live.add(records));
    const { input, sent, delivered, dropped, timerFired, spawned, ended, logged, reported, stepped } = this
      .#recorder as Required<EventRecorder>;
    this.stop = engine.record({
      input,
      sent,
      // Nothing is replayed here, so no actor's memory has to be saved.
      delivered: (message, receiver, atMs) => delivered(message, receiver, atMs, () => undefined),
      dropped,
      timerFired,
      spawned,
      ended,
      logged,
      reported,
      stepped,
    });
  }

  answer(request: DiagramRequest): Promise<DiagramAnswer> {
    this.#recorder.flush();
    return this.#diagrams.answerWithPauses(request);
  }
}
