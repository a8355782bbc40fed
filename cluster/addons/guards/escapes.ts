/**
 * Notices when code leaves the simulation: by a timer, a promise or I/O. The source checks do not see packages. Node
 * reports everything asynchronous to one hook, whichever function has begun it, and the synchronous ways are wrapped.
 */

import { createHook } from 'node:async_hooks';
import childProcess from 'node:child_process';
import crypto from 'node:crypto';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { getCallSites } from 'node:util';
import { AddonError } from '../../../protocol/addon-error.ts';
import { type Impurity, outside, realChance, realClock, realPromise, realTimer } from './impure-names.ts';

/** A use of the real world. It is no exception of the user's program, so nothing may catch it. */
export class Escape extends AddonError {
  constructor(name: string, { why, fix, programFix }: Impurity) {
    super(`${name} ${why}`, fix, '', programFix);
  }
}

/** By the types of Node's asynchronous resources. Any other is I/O. */
const resources: Readonly<Record<string, readonly [name: string, Impurity] | undefined>> = {
  Timeout: ['setTimeout or setInterval', realTimer],
  Immediate: ['setImmediate', realTimer],
  Microtask: ['queueMicrotask', realTimer],
  TickObject: ['process.nextTick', realTimer],
  PROMISE: ['a promise or an async function', realPromise],
};

/** Node also makes these for functions that return their result at once. */
const computations = /^(ZLIB|(PBKDF2|SCRYPT|HASH|SIGN)REQUEST)$/;
/** What may do I/O for a user's code: `console`, `require`, and `structuredClone` with its ports. */
const harmlessCallers = /node:internal\/(console|modules|structured_clone)/;

let isWatching = false;
let isHooked = false;
let isWrapped = false;
let first: Escape | undefined;
const begun: object[] = [];

const hook = createHook({
  init(_id, type, _trigger, resource) {
    if (!isWatching || computations.test(type)) return;
    const [name, impurity] = resources[type] ?? [`I/O (${type})`, outside];
    // An exception in a hook would end the process.
    if (noteEscape(name, impurity) !== undefined) begun.push(resource);
  },
});

/** Takes note of an escape, and returns it; undefined if the caller may do this. */
export function noteEscape(name: string, impurity: Impurity): Escape | undefined {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 50;
  const escaped = new Escape(name, impurity);
  Error.stackTraceLimit = stackTraceLimit;
  const [insideUserCode = ''] = (escaped.stack ?? '').split('runUserCode', 1);
  if (harmlessCallers.test(insideUserCode)) return undefined;
  first ??= escaped;
  return escaped;
}

/** The user's own files, while they load. */
let loadingFiles: ReadonlySet<string> | undefined;
/** So many frames reach from here through a trap to its caller. */
const trapFrames = 5;

export function watchLoading<Result>(files: ReadonlySet<string>, load: () => Result): Result {
  loadingFiles = files;
  try {
    return load();
  } finally {
    loadingFiles = undefined;
  }
}

/** Refuses what one of these files reads as it loads. The loader and packages may read the clock then. */
export function refuseWhileLoading(name: string, { why }: Impurity): void {
  if (loadingFiles === undefined || !getCallSites(trapFrames).some((site) => loadingFiles?.has(site.scriptName)))
    return;
  throw new AddonError(`${name} ${why}, while the module loads`, 'call it in an action, a guard or a delay');
}

/** The functions that no hook reports, by their owners and names. */
const synchronousWays: readonly (readonly [owner: object, names: RegExp, Impurity, prefix?: string])[] = [
  [fs, /Sync$/, outside],
  [childProcess, /Sync$/, outside],
  [crypto, /^random|^generate\w+Sync$/, realChance],
  [Object.getPrototypeOf(crypto.webcrypto), /^(getRandomValues|randomUUID)$/, realChance],
  [Object.getPrototypeOf(performance), /^(now|mark|measure)$/, realClock, 'performance.'],
  [process.hrtime, /^bigint$/, realClock, 'process.hrtime.'],
  [process, /^(hrtime|uptime)$/, realClock, 'process.'],
  [os, /^uptime$/, realClock, 'os.'],
  [Reflect.get(globalThis, 'Temporal')?.Now ?? {}, /^(instant|\w+ISO)$/, realClock, 'Temporal.Now.'],
];

/** Returns a function that user's code must not call, or not with such arguments. */
function guarded<Call extends object>(
  name: string,
  call: Call,
  impurity: Impurity,
  isImpure = (_: unknown[]) => true,
): Call {
  return new Proxy(call, {
    apply(real, receiver, args) {
      if (impurity !== outside && isImpure(args)) refuseWhileLoading(name, impurity);
      const escaped = isWatching && isImpure(args) ? noteEscape(name, impurity) : undefined;
      if (escaped !== undefined) throw escaped;
      return Reflect.apply(real as () => unknown, receiver, args);
    },
  });
}

/** Without a date, these format the present. */
function wrapDateFormats(): void {
  const { prototype } = Intl.DateTimeFormat;
  const guard = <Call extends object>(name: string, call: Call) =>
    guarded(`${name}() of Intl.DateTimeFormat without a date`, call, realClock, ([date]) => date === undefined);
  const { get } = Object.getOwnPropertyDescriptor(prototype, 'format') as { get(): () => string };
  prototype.formatToParts = guard('formatToParts', prototype.formatToParts);
  Object.defineProperty(prototype, 'format', {
    get() {
      return guard('format', get.call(this));
    },
  });
}

/** Wraps Node's synchronous I/O, clocks and randomness, once. A package may keep these functions when it loads, so this comes before. */
export function wrapSyncIo(): void {
  if (isWrapped) return;
  isWrapped = true;
  for (const [owner, names, impurity, prefix = ''] of synchronousWays) {
    const functions = owner as Record<string, () => unknown>;
    for (const name of Object.getOwnPropertyNames(owner).filter(
      (one) => names.test(one) && functions[one] !== undefined,
    ))
      functions[name] = guarded(`${prefix}${name}`, functions[name] as () => unknown, impurity);
  }
  wrapDateFormats();
  syncBuiltinESMExports();
}

export function watchEscapes(isOn: boolean): void {
  if (isOn && !isHooked) {
    isHooked = true;
    wrapSyncIo();
    // The hook slows down all promises, so it only stays until the event loop turns.
    setImmediate(() => {
      isHooked = false;
      hook.disable();
    }).unref();
    hook.enable();
  }
  isWatching = isOn;
}

/** Returns the first escape since the last call. Its timers will not fire, and its promises end in silence. */
export function takeEscape(): Escape | undefined {
  const escaped = first;
  if (escaped === undefined) return undefined;
  first = undefined;
  for (const resource of begun.splice(0)) {
    if (resource instanceof Promise) resource.catch(() => {});
    else if ('_onImmediate' in resource) clearImmediate(resource as NodeJS.Immediate);
    else if ('_onTimeout' in resource) clearTimeout(resource as unknown as NodeJS.Timeout);
  }
  return escaped;
}
