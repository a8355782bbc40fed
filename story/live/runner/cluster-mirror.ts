/** The runner's copy of what a story reads all the time: the actors, the stores of etcd, and the results of traffic. */

import { addVersion, emptyMvcc, type Mvcc } from '../../../actors/control-plane/etcd/store/mvcc.ts';
import type { Measurements } from '../../../actors/outside/traffic/measurements.ts';
import type { SpawnedActor } from '../../../engine/core/recorder.ts';
import type { StateValue } from '../../../engine/statechart/chart.ts';
import type { CauseCounts } from '../../play/causes/cause-counts.ts';
import type { HostDescription, HostEvent } from '../story-protocol.ts';
import type { LaggedFlow } from './host-lags.ts';

/** A living actor. Only some kinds have a state value here. */
export interface MirroredActor extends SpawnedActor {
  readonly process: string;
  stateValue?: StateValue;
}

/** What stories read of the state of a generator of traffic. All its requests in flight are `pending`. */
interface MirroredFlow {
  readonly measurements: Required<Measurements>;
  pending: ReadonlyMap<number, { readonly sentAt: number }>;
  readonly pauses: readonly [];
}

/** Follows the events of all hosts. */
export class ClusterMirror {
  readonly actors = new Map<string, MirroredActor>();
  /** The last inputs of the components, also of those that are down. */
  readonly inputs = new Map<string, unknown>();
  readonly #base: NonNullable<HostDescription['etcd']>;
  readonly #stores = new Map<string, Mvcc>();
  readonly #flows = new Map<string, MirroredFlow>();
  readonly #flowSettings = new Map<string, Omit<LaggedFlow, 'seconds'>>();
  readonly #causes = new Map<string, CauseCounts | undefined>();

  /** `base` has the objects at the beginning of the story. */
  constructor(base: NonNullable<HostDescription['etcd']>) {
    this.#base = base;
  }

  handleEvent(event: HostEvent): void {
    if (event.is === 'spawned') {
      const { actor, process } = event;
      this.actors.set(actor.address, { ...actor, process });
      if (actor.parent === '') this.inputs.set(actor.address, actor.input);
      else this.inputs.delete(actor.address);
    } else if (event.is === 'ended') this.actors.delete(event.actor.address);
    else if (event.is === 'lost') for (const address of event.actors) this.actors.delete(address);
    else if (event.is === 'state') {
      const actor = this.actors.get(event.address);
      if (actor !== undefined) actor.stateValue = event.value;
    } else if (event.is === 'committed') {
      if (event.isWhole) this.#stores.delete(event.member);
      const store = this.storeOf(event.member);
      for (const version of event.versions) addVersion(store, version, 0);
      store.revision = Math.max(event.revision, this.#base.revision);
      store.compactRevision = Math.max(event.compactRevision, this.#base.revision);
    } else if (event.is === 'measured') {
      const flow = this.flowOf(event.address);
      this.#flowSettings.set(event.address, { name: event.flow, timeoutMs: event.timeoutMs });
      flow.pending = new Map(event.sentTimes.map((sentAt, i) => [i, { sentAt }]));
      for (const [index, results] of event.late) flow.measurements.late[index] = results;
      for (const [index, second, causes] of event.seconds) {
        flow.measurements.seconds[index] = second;
        this.#causes.set(`${second.at} ${event.flow}`, causes);
      }
    }
  }

  /** Returns the store of an etcd member. Its history begins with the story. */
  storeOf(member: string): Mvcc {
    return this.#stores.getOrInsertComputed(member, () => {
      const { revision, versions } = this.#base;
      const store = { ...emptyMvcc(), revision, compactRevision: revision };
      for (const version of versions) addVersion(store, version, 0);
      return store;
    });
  }

  /** Returns the state of a generator of traffic. */
  flowOf(address: string): MirroredFlow {
    return this.#flows.getOrInsertComputed(address, () => ({
      measurements: { seconds: [], late: [], byServer: {} },
      pending: new Map(),
      pauses: [],
    }));
  }

  /** Returns the results of all flows, with times since the start of the story. */
  flowsSince(startMs: number): LaggedFlow[] {
    return [...this.#flowSettings].map(([address, settings]) => ({
      ...settings,
      seconds: this.flowOf(address).measurements.seconds.flatMap(({ at, failures }) => ({
        at: at - startMs,
        failures,
      })),
    }));
  }

  /** Returns the causes of the failed requests that a flow has sent in a second. */
  countsOf(flow: string, second: number): CauseCounts | undefined {
    return this.#causes.get(`${second} ${flow}`);
  }
}
