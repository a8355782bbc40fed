/** The roles of control plane components over time, and the times when the kubelets ran. */

import type { Recorder } from '../../../../engine/core/recorder.ts';
import type { Engine } from '../../../../engine/engine.ts';
import { unescapeToken } from '../../../../protocol/subjects.ts';
import type { RunObserver } from '../../../../story/play/run-observer.ts';
import { regionsOf } from '../../tracks/state-regions.ts';
import { programOf } from '../../tracks/track-groups.ts';
import { type HealthColor, SpanBuilder, type StateSpan, type TrackState } from './state-tracks.ts';

/** The health of a component in each role. In any other state it is on its way to one of them. */
const healthByState: Readonly<Record<string, HealthColor>> = {
  leader: 'well',
  leading: 'well',
  serving: 'well',
  follower: 'waiting',
  standby: 'waiting',
  corrupt: 'wrong',
  stopped: 'wrong',
};

/** A process whose states are recorded. */
interface TrackedProcess {
  readonly name: string;
  readonly spans: SpanBuilder;
  state: unknown;
}

/** Records the states of the processes of one run. */
export class ProcessTracks implements RunObserver {
  readonly #components = new Map<string, TrackedProcess>();
  readonly #kubelets = new Map<string, TrackedProcess>();

  begin({ epochMs }: Engine): Recorder {
    return {
      spawned: ({ address }, atMs) => {
        this.#trackedAt(address)?.spans.enter(atMs - epochMs, { is: 'starting', mood: 'coming' });
      },
      ended: ({ address }, atMs) => {
        const tracked = this.#components.get(address) ?? this.#kubelets.get(address);
        tracked?.spans.enter(atMs - epochMs, undefined);
      },
      stepped: (address, _event, _isAnswered, state, atMs) => {
        const tracked = this.#components.get(address);
        if (tracked === undefined || tracked.state === state) return;
        tracked.state = state;
        tracked.spans.enter(atMs - epochMs, trackStateOf(state));
      },
    };
  }

  /** Returns the states of the control plane components, by component name. */
  componentsUntil(endMs: number): [string, readonly StateSpan[]][] {
    return [...this.#components.values()].map(({ name, spans }) => [name, spans.until(endMs)]);
  }

  /** Returns the times when each kubelet ran, by node name. */
  kubeletsUntil(endMs: number): Map<string, readonly StateSpan[]> {
    return new Map([...this.#kubelets.values()].map(({ name, spans }) => [name, spans.until(endMs)]));
  }

  #trackedAt(address: string): TrackedProcess | undefined {
    const [, layer, first = '', second = '', ...rest] = address.split('.');
    if (rest.length > 0) return undefined;
    const isMaster = layer === 'master' && second !== '';
    if (!isMaster && !(layer === 'node' && second === 'kubelet')) return undefined;
    const all = isMaster ? this.#components : this.#kubelets;
    const existing = all.get(address);
    if (existing !== undefined) return existing;
    const name = isMaster ? `${programOf(first)} ${second}` : unescapeToken(first);
    const tracked = { name, spans: new SpanBuilder(), state: undefined };
    all.set(address, tracked);
    return tracked;
  }
}

/** Returns the role of a component: for etcd the state of its `raft` region, else the outermost state of its chart. */
function trackStateOf(state: unknown): TrackState {
  const [outermost, ...regions] = regionsOf(state);
  const raft = regions.find(({ name }) => name === 'raft');
  const role = (raft ?? outermost)?.states[0] ?? '';
  return { is: role, mood: healthByState[role] ?? 'coming' };
}
