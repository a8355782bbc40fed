/** Stops a host where a step may be triggered, until the runner has decided and acted. */

import type { Engine } from '../../../engine/engine.ts';
import { KindLookup } from '../../../protocol/kubernetes/custom-resources/kind-lookup.ts';
import type { Message } from '../../../protocol/message.ts';
import type { TriggerPoint } from '../../format/step.ts';
import { substateAt } from '../../play/actions/resolve-targets.ts';
import type { MessageTest } from '../../play/message-counter.ts';
import type { ActionContext } from '../../play/run-context.ts';
import { messageTest } from '../../play/triggers/message.ts';
import { isCustomWrite, writeTest } from '../../play/triggers/write.ts';
import { parseObjectName } from '../../value-formats.ts';
import { type HostEvent, plainMessage } from '../story-protocol.ts';

/** A host knows none of the story's targets, objects and kinds, so the runner tests these parts of a trigger point. */
const noContext = { view: { find: () => undefined }, kinds: new KindLookup() } as unknown as ActionContext;

function hostTestOf({ about, ...point }: TriggerPoint): MessageTest {
  const isBuiltIn = parseObjectName(about ?? point.writing ?? point.written ?? '') !== undefined;
  if (point.message === undefined) return isBuiltIn ? writeTest(noContext, point) : isCustomWrite;
  return messageTest(noContext, isBuiltIn && about !== undefined ? { ...point, about } : point);
}

/** The trigger points that a host watches for. */
export class TriggerStops {
  readonly #engine: Engine;
  readonly #report: (event: HostEvent) => void;
  readonly #watches = new Map<number, () => void>();
  #hold: { release(): void } | undefined;
  /** The messages that the host has stopped before. */
  readonly #seen = new WeakSet<Message>();

  constructor(engine: Engine, report: (event: HostEvent) => void) {
    this.#engine = engine;
    this.#report = report;
  }

  get isStopped(): boolean {
    return this.#hold !== undefined;
  }

  watch(id: number, point: TriggerPoint): void {
    this.#watches.set(id, point.state === undefined ? this.#watchMessages(point) : this.#watchState(point.state));
  }

  unwatch(id: number): void {
    this.#watches.get(id)?.();
    this.#watches.delete(id);
  }

  /** Lets the host go on. */
  release(): void {
    this.#hold?.release();
    this.#hold = undefined;
  }

  end(): void {
    for (const id of this.#watches.keys()) this.unwatch(id);
    this.release();
  }

  #watchMessages({ from, to, field, value, ...point }: TriggerPoint): () => void {
    const isMeant = hostTestOf(point);
    return this.#engine.beforeEachEvent((message, receiver) => {
      // A message to another host is seen there.
      if (message === undefined || this.#seen.has(message) || this.#engine.processOf(receiver) === '') return false;
      if (this.isStopped || !isMeant(message, receiver)) return false;
      this.#seen.add(message);
      return this.#stop(plainMessage(message), receiver);
    });
  }

  #watchState(state: string): () => void {
    const path = state.split('.');
    const inState = new Set<string>();
    let isEntered = false;
    const unwatch = this.#engine.record({
      stepped: (address, _event, _isAnswered, value) => {
        const is = substateAt(value, ...path) !== undefined;
        if (is === inState.has(address)) return;
        if (is) inState.add(address);
        else inState.delete(address);
        isEntered ||= is;
        this.#report({ is: 'stepped', address, value });
      },
    });
    const unhook = this.#engine.beforeEachEvent(() => {
      if (!isEntered || this.isStopped) return false;
      isEntered = false;
      return this.#stop(undefined, '');
    });
    return () => {
      unwatch();
      unhook();
    };
  }

  #stop(message: Message | undefined, receiver: string): true {
    this.#hold = this.#engine.blockAt(this.#engine.nextAt());
    this.#report({ is: 'stopped', message, receiver });
    return true;
  }
}
