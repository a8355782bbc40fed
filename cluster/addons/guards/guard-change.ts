/** Holds what a user adds to a built-in statechart to the rules for users' code. Its own functions run as before. */

import type { Chart, GuardedDefinition } from '../../../engine/statechart/chart.ts';
import type { ActorDefinition } from '../../../protocol/actor.ts';
import { withSteps } from './guarded-chart.ts';
import { type AddonFiles, runOwnCode, runUserCode } from './user-code.ts';

type Implementations = ActorDefinition['implementations'];

const views = new WeakMap<object, object>();
const viewed = new WeakMap<object, object>();

/** Returns an object whose methods run as Troupe's own code. */
function viewOf<Target extends object>(target: Target): Target {
  return views.getOrInsertComputed(target, () => {
    const view = new Proxy(target, {
      get(_target, key) {
        const value: unknown = Reflect.get(target, key);
        if (typeof value === 'function') return (...args: unknown[]) => runOwnCode(() => value.apply(target, args));
        return ['self', 'disk', 'processor', 'family'].includes(key as string) ? viewOf(value as object) : value;
      },
      set: (_target, key, value) => Reflect.set(target, key, value),
    });
    viewed.set(view, target);
    return view;
  }) as Target;
}

/** Returns built-in implementations that a user's code may call. */
export function asOwnCode(implementations: Implementations): Implementations {
  const wrap =
    (call: (...args: unknown[]) => unknown) =>
    (self: object, ...rest: unknown[]) =>
      runOwnCode(() => call(viewed.get(self) ?? self, ...rest));
  const wrapAll = (calls: object) => Object.fromEntries(Object.entries(calls).map(([name, one]) => [name, wrap(one)]));
  return Object.fromEntries(Object.entries(implementations).map(([part, calls]) => [part, wrapAll(calls)]));
}

/** Returns a definition whose steps are a user's code, except for the implementations from `asOwnCode`. */
export function guardChange(definition: ActorDefinition, files: AddonFiles): GuardedDefinition {
  const guardChart = (chart: Chart) =>
    withSteps(chart, {
      start: (instance, input) => runUserCode(files, () => chart.start(viewOf(instance), input), instance.self),
      step: (instance, event) => runUserCode(files, () => chart.step(viewOf(instance), event), instance.self),
    });
  return { ...definition, guardChart };
}
