/** Runs a function of an add-on: without the real clock, randomness, timers and I/O, and with errors that name the add-on's file. */

import { isAbsolute, relative } from 'node:path';
import type { Self } from '../../../protocol/actor.ts';
import { AddonError } from '../../../protocol/addon-error.ts';
import { Escape, noteEscape, refuseWhileLoading, takeEscape, watchEscapes, watchLoading } from './escapes.ts';
import { type Impurity, realChance, realClock } from './impure-names.ts';

/** The files of an add-on, its module first. Empty for one that a test has imported itself. */
export type AddonFiles = readonly string[];

/** The time and the random numbers of the actor whose step runs. */
type ActorSenses = Pick<Self, 'now' | 'random'>;
let senses: ActorSenses | undefined;

function sense(name: string, read: (self: ActorSenses) => number, impurity: Impurity, readReal: () => number): number {
  refuseWhileLoading(name, impurity);
  // A module may have kept a trap from its loading, and be called by other code than a user's.
  if (real === undefined) return withGlobals(original, readReal);
  const self = senses;
  if (self !== undefined) return runOwnCode(() => read(self));
  const escaped = noteEscape(name, impurity);
  if (escaped !== undefined) throw escaped;
  return runOwnCode(readReal);
}

const now = (name: string) =>
  sense(
    name,
    (self) => Math.floor(self.now()),
    realClock,
    () => Date.now(),
  );

/** In a step, these are the actor's own. Anywhere else they are refused, also in packages. */
const traps = {
  random: () =>
    sense(
      'Math.random',
      (self) => self.random(),
      realChance,
      () => Math.random(),
    ),
  Date: new Proxy(Date, {
    get: (target, key) => (key === 'now' ? () => now('Date.now') : Reflect.get(target, key)),
    apply: (target) => new target(now('Date()')).toString(),
    construct: (target, args, newTarget) =>
      Reflect.construct(target, args.length > 0 ? args : [now('new Date()')], newTarget),
  }),
};

const original = { random: Math.random, Date } as typeof traps;

function withGlobals<Result>(globals: typeof traps, run: () => Result): Result {
  const before = { random: Math.random, Date };
  Math.random = globals.random;
  globalThis.Date = globals.Date;
  try {
    return run();
  } finally {
    Math.random = before.random;
    globalThis.Date = before.Date;
  }
}

/** Loads modules. What they keep of `Date` and `Math`, as in `const { now } = Date`, is then a trap too. */
export function loadWithTraps<Result>(ownFiles: ReadonlySet<string>, load: () => Result): Result {
  return watchLoading(ownFiles, () => withGlobals(traps, load));
}

/** What the traps stand in for, while they are set. */
let real: typeof traps | undefined;

function setTraps(isOn: boolean): void {
  if (isOn === (real !== undefined)) return;
  const next = real ?? traps;
  real = isOn ? ({ random: Math.random, Date } as typeof traps) : undefined;
  Math.random = next.random;
  globalThis.Date = next.Date;
  watchEscapes(isOn);
}

function withTraps<Result>(isOn: boolean, run: () => Result): Result {
  const wasOn = real !== undefined;
  setTraps(isOn);
  try {
    return run();
  } finally {
    setTraps(wasOn);
  }
}

/** Runs a function of an add-on. @throws AddonError for all that it throws, and for an escape that it has caught */
export function runUserCode<Result>(files: AddonFiles, run: () => Result, self?: ActorSenses): Result {
  const outer = senses;
  senses = self;
  let result: Result;
  try {
    result = withTraps(true, run);
  } catch (error) {
    throw blame(files, runOwnCode(takeEscape) ?? error);
  } finally {
    senses = outer;
  }
  const escaped = real === undefined ? takeEscape() : undefined;
  if (escaped !== undefined) throw blame(files, escaped);
  return result;
}

/** Runs Troupe's own code that an add-on has called. Logs and transports read the real clock. */
export function runOwnCode<Result>(run: () => Result): Result {
  return withTraps(false, run);
}

/** Returns a file as its user would type it. */
export function shownPath(file: string): string {
  const path = isAbsolute(file) ? relative('.', file) : file;
  return path.startsWith('..') ? file : path;
}

/** Returns the error with its place in the add-on, a fix, and only the add-on's part of the stack. */
export function blame(files: AddonFiles, error: unknown): AddonError {
  if (error instanceof AddonError && error.place !== '') return error;
  const frames = (error instanceof Error ? (error.stack ?? '') : '').split('\n').filter((line) => /^\s+at /.test(line));
  const own = files.length === 0 ? frames : frames.filter((frame) => files.some((file) => frame.includes(`${file}:`)));
  const file = files.find((one) => own[0]?.includes(`${one}:`)) ?? files[0];
  // The loader keeps the lines of a file, but not its columns.
  const [, line = ''] = /(:\d+):\d+\)?$/.exec(own[0] ?? '') ?? [];
  const { what, fix, programFix } = error instanceof AddonError ? error : explain(error);
  const blamed = new AddonError(what, fix, file === undefined ? '' : `${shownPath(file)}${line}`, programFix);
  if (error instanceof Escape) blamed.cause = error;
  blamed.stack = [`${blamed.name}: ${blamed.message}`, ...own].join('\n');
  return blamed;
}

function explain(error: unknown): { what: string; fix: string; programFix?: string } {
  const what = error instanceof Error && error.name === 'Error' ? error.message : String(error);
  if (error instanceof TypeError && /read only|not extensible|Cannot delete/.test(what))
    return { what, fix: 'what arrives in a message is shared with other actors; change a structuredClone() of it' };
  if (error instanceof RangeError && what.includes('call stack')) return { what, fix: 'give the recursion an end' };
  return { what, fix: 'handle this case, or catch the error: an actor that throws cannot go on', programFix: '' };
}
