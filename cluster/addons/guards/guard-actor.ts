/** Holds a user's actor to the rules that `test/tidy` and the tests check for Troupe's own. */

import type { Chart, ChartInstance, Family, GuardedDefinition } from '../../../engine/statechart/chart.ts';
import { isRecord } from '../../../engine/statechart/xstate/actor-refs.ts';
import type { ActorDefinition, Disk } from '../../../protocol/actor.ts';
import { AddonError } from '../../../protocol/addon-error.ts';
import { deepFreeze } from '../../../protocol/freeze.ts';
import { withSteps } from './guarded-chart.ts';
import { assertPlain, ownCopy, plainCopy } from './plain-values.ts';
import { type AddonFiles, runOwnCode, runUserCode } from './user-code.ts';

/** The steps of one actor at one instant from which it counts as stuck. */
export const stepsPerInstantMax = 200_000;
/** A state is checked again after a step for each of so many parts, so that the checks cost no more than the steps. */
const partsPerStep = 200;

/** The methods of `self` whose third argument leaves the actor. */
const sending = new Set(['send', 'request', 'reply', 'openStream', 'sendToStream', 'publish', 'spawn']);

const guarded = new WeakMap<ActorDefinition, ActorDefinition>();

/** Returns a definition whose actors fail with an `AddonError` when they break a rule. */
export function guardActor<Definition extends ActorDefinition>(definition: Definition, files: AddonFiles): Definition {
  const known = guarded.get(definition);
  if (known !== undefined) return known as Definition;
  /** An actor whose state cannot be made fails at its start, like any other: its spawner is not to blame. */
  const failed = new WeakMap<object, unknown>();
  const guardedDefinition: Definition & GuardedDefinition = {
    ...definition,
    initialState(input: unknown) {
      try {
        return runUserCode(files, () => {
          const state: unknown = definition.initialState(ownCopy(input));
          assertPlain(state, 'state');
          // It may be a constant of the module, which the next incarnation must get unchanged.
          return structuredClone(state);
        });
      } catch (error) {
        const state = {};
        failed.set(state, error);
        return state;
      }
    },
    guardChart: (chart) => guardChart(chart, files, failed),
  };
  guarded.set(definition, guardedDefinition).set(guardedDefinition, guardedDefinition);
  return guardedDefinition;
}

function guardChart(chart: Chart, files: AddonFiles, failed: WeakMap<object, unknown>): Chart {
  const guards = new WeakMap<ChartInstance, InstanceGuard>();
  const run = <Result>(instance: ChartInstance, step: (view: ChartInstance) => Result) => {
    const guard = guards.get(instance) ?? new InstanceGuard(instance);
    guards.set(instance, guard);
    return runUserCode(files, () => guard.step(step), instance.self);
  };
  return withSteps(chart, {
    start(instance, input) {
      const error = failed.get(instance.self.state as object);
      if (error !== undefined) throw error;
      run(instance, (view) => chart.start(view, ownCopy(input)));
    },
    step(instance, event) {
      // A message has a cause. An event that the actor has raised is its own.
      const isMessage = typeof event.causeSeq === 'number';
      if (isMessage) deepFreeze(event.body);
      const hasFields = isMessage && chart.save === undefined && isRecord(event.body);
      return run(instance, (view) => chart.step(view, hasFields ? { ...event.body, ...event } : event));
    },
  });
}

/** Checks the steps of one actor. */
class InstanceGuard {
  readonly #instance: ChartInstance;
  readonly #view: ChartInstance;
  #stepsUntilCheck = 0;
  #instant = Number.NaN;
  #stepsAtInstant = 0;

  constructor(instance: ChartInstance) {
    this.#instance = instance;
    this.#view = viewOf(instance);
  }

  step<Result>(step: (view: ChartInstance) => Result): Result {
    const { self } = this.#instance;
    const nowMs = self.monotonic();
    this.#stepsAtInstant = nowMs === this.#instant ? this.#stepsAtInstant + 1 : 1;
    this.#instant = nowMs;
    if (this.#stepsAtInstant > stepsPerInstantMax) {
      throw new AddonError(
        `the actor has taken ${stepsPerInstantMax.toLocaleString('en')} steps and no time has passed`,
        'wait at least 1 ms in each cycle of "after" transitions, and do not answer a message to itself with another',
      );
    }
    const result = step(this.#view);
    if (--this.#stepsUntilCheck <= 0)
      this.#stepsUntilCheck = (assertPlain(self.state, 'state') + assertPlain(self.context, 'context')) / partsPerStep;
    return result;
  }
}

/** Returns an actor as its user's code sees it. The engine's actors are their own `self`. */
function viewOf(instance: ChartInstance): ChartInstance {
  const view: ChartInstance = new Proxy(instance, {
    get(target, key: string) {
      if (key === 'self') return view;
      const value: unknown = Reflect.get(target, key);
      if (key === 'disk') return diskViewOf(value as Disk);
      if (key === 'family') return familyViewOf(value as Family);
      if (typeof value !== 'function') return value;
      return (...args: unknown[]) => {
        if (sending.has(key)) args[2] = plainCopy(args[2], key === 'spawn' ? 'input' : 'body');
        if (key === 'request' || key === 'openStream') assertPlain(args[3], key === 'request' ? 'options' : 'note');
        return runOwnCode(() => value.apply(target, args));
      };
    },
    set(target, key, value) {
      if (key === 'state') throw new AddonError('self.state cannot be replaced', 'change its fields');
      return Reflect.set(target, key, value);
    },
  });
  return view;
}

function familyViewOf(family: Family): Family {
  return {
    send(to, type, body) {
      assertPlain(body, 'event');
      runOwnCode(() => family.send(to, type, body));
    },
    create(address, kind, input) {
      assertPlain(input, 'child');
      family.create(address, kind, input);
    },
    start: (address) => family.start(address),
    becomeIdle: () => family.becomeIdle(),
    end: (reason) => family.end(reason),
    defer: (task) => family.defer(task),
    has: (address) => family.has(address),
  };
}

/** A simulated disk keeps records by reference, so a later change of one would survive a crash. */
function diskViewOf(disk: Disk): Disk {
  return {
    append: (file, record) => runOwnCode(() => disk.append(file, plainCopy(record, 'record'))),
    replace: (file, records) => runOwnCode(() => disk.replace(file, plainCopy(records, 'records'))),
    remove: (file) => runOwnCode(() => disk.remove(file)),
    read: (file) => ownCopy(disk.read(file)),
    files: () => disk.files(),
    sync: (note) => runOwnCode(() => disk.sync(note)),
  };
}
