/**
 * Notices when code leaves the simulation: by a timer, a promise or I/O. The source checks do not see packages. Node
 * reports everything asynchronous to one hook, whichever function has begun it, and the synchronous ways are wrapped.
 */

import { createHook } from 'node:async_hooks';
import childProcess from 'node:child_process';
import crypto from 'node:crypto';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { AddonError } from '../../../../protocol/addon-error.ts';
import { type Impurity, outside, realChance, realPromise, realTimer } from './impure-names.ts';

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

/** The functions that no hook reports, by their owners and names. */
const synchronousWays: readonly (readonly [owner: object, names: RegExp, Impurity])[] = [
  [fs, /Sync$/, outside],
  [childProcess, /Sync$/, outside],
  [crypto, /^random|^generate\w+Sync$/, realChance],
  [Object.getPrototypeOf(crypto.webcrypto), /^(getRandomValues|randomUUID)$/, realChance],
];

/** Wraps Node's synchronous I/O and randomness, once. A package may keep these functions when it loads, so this comes before. */
export function wrapSyncIo(): void {
  if (isWrapped) return;
  isWrapped = true;
  for (const [owner, names, impurity] of synchronousWays) {
    const functions = owner as Record<string, () => unknown>;
    for (const name of Object.keys(owner).filter((one) => names.test(one) && functions[one] !== undefined)) {
      functions[name] = new Proxy(functions[name] as () => unknown, {
        apply(real, receiver, args) {
          const escaped = isWatching ? noteEscape(name, impurity) : undefined;
          if (escaped !== undefined) throw escaped;
          return Reflect.apply(real, receiver, args);
        },
      });
    }
  }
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
