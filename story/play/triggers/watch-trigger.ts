/** Watches a run for the trigger point of a step, and stops it there. */

import { addressesOf } from '../../../faults/fault-target.ts';
import type { Message } from '../../../protocol/message.ts';
import type { TriggerPoint } from '../../format/step.ts';
import type { Target } from '../../format/target.ts';
import { resolveTargets, substateAt } from '../actions/resolve-targets.ts';
import type { MessageTest } from '../message-counter.ts';
import type { ActionContext } from '../run-context.ts';
import { messageTest } from './message.ts';
import { writeTest } from './write.ts';

/** The progress of a trigger. */
export interface TriggerWatch {
  /** Number of occurrences so far. */
  readonly seen: number;
}

/** Calls `onReached` once, between two events, when the run has come to the trigger point. */
export function watchTrigger(context: ActionContext, point: TriggerPoint, onReached: () => void): TriggerWatch {
  const endStops = context.site?.stopAt(point);
  const reached = () => {
    endStops?.();
    onReached();
  };
  const watch = { seen: 0 };
  const { nth = 1 } = point;
  const isDue = () => ++watch.seen === nth;
  if (point.state !== undefined) watchState(context, point.state, point.of ?? {}, isDue, reached);
  else
    watchMessages(
      context,
      point.message === undefined ? writeTest(context, point) : messageTest(context, point),
      isDue,
      reached,
    );
  return watch;
}

function watchMessages(context: ActionContext, isMeant: MessageTest, isDue: () => boolean, reached: () => void): void {
  // A message is offered again if something was done before it. The message of the previous step's trigger does not
  // count.
  const seenMessages = new WeakSet<Message>(context.message === undefined ? [] : [context.message]);
  const end = context.engine.beforeEachEvent((message, receiver) => {
    if (message === undefined || seenMessages.has(message)) return false;
    seenMessages.add(message);
    if (!isMeant(message, receiver) || !isDue()) return false;
    end();
    context.message = message;
    reached();
    return true;
  });
}

/** Calls `reached` after the step in which an actor of the target has entered the state and `isDue` returns true. */
function watchState(
  context: ActionContext,
  state: string,
  target: Target,
  isDue: () => boolean,
  reached: () => void,
): void {
  const { engine } = context;
  const path = state.split('.');
  let isInState: Map<string, boolean> | undefined;
  let isReached = false;
  const unwatch = engine.record({
    stepped: (address, _event, _isAnswered, now) => {
      isInState ??= new Map(addressesIn(context, target).map((one) => [one, false]));
      const was = isInState.get(address);
      if (was === undefined) return;
      const is = substateAt(now, ...path) !== undefined;
      isInState.set(address, is);
      if (is && !was && !isReached) isReached = isDue();
    },
  });
  const end = engine.beforeEachEvent(() => {
    if (!isReached) return false;
    unwatch();
    end();
    reached();
    return true;
  });
}

/** Returns the addresses of all actors of a target. */
function addressesIn(context: ActionContext, target: Target): string[] {
  const { name } = context.cluster.spec;
  return resolveTargets(context, target, 'all').flatMap((one) => addressesOf(name, one.target) ?? []);
}
