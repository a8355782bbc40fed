/** The globals and the modules of Node.js that an add-on may use. Whatever a later release adds is refused until it is listed. */

import { isBuiltin } from 'node:module';
import { type Impurity, outside, realChance, realClock, realPromise, realTimer } from './impure-names.ts';

const words = (text: string): ReadonlySet<string> => new Set(text.split(/\s+/));

/** These only compute. */
const allowedGlobals =
  words(`undefined NaN Infinity Object Function Array Boolean Number BigInt String Symbol RegExp JSON
  Map Set WeakMap WeakSet Iterator Proxy Reflect DisposableStack Date Math console structuredClone
  Error AggregateError EvalError RangeError ReferenceError SuppressedError SyntaxError TypeError URIError DOMException
  ArrayBuffer DataView Buffer Int8Array Int16Array Int32Array Uint8Array Uint8ClampedArray Uint16Array Uint32Array
  Float16Array Float32Array Float64Array BigInt64Array BigUint64Array TextDecoder TextEncoder atob btoa
  URL URLPattern URLSearchParams Headers decodeURI decodeURIComponent encodeURI encodeURIComponent escape unescape
  isFinite isNaN parseFloat parseInt Intl.Collator Intl.DateTimeFormat Intl.DisplayNames Intl.DurationFormat
  Intl.ListFormat Intl.Locale Intl.NumberFormat Intl.PluralRules Intl.RelativeTimeFormat Intl.Segmenter
  Temporal.Duration Temporal.Instant Temporal.PlainDate Temporal.PlainDateTime Temporal.PlainMonthDay Temporal.PlainTime
  Temporal.PlainYearMonth Temporal.ZonedDateTime`);

const allowedModules = words('assert buffer crypto events path punycode querystring string_decoder url util zlib');

const shared: Impurity = {
  why: 'is shared by all actors, and survives their crashes',
  fix: 'keep state in self.state',
};
const collected: Impurity = { why: 'depends on the garbage collector', fix: 'hold the value itself' };
const unlisted: Impurity = {
  why: 'is not known to give the same result in each run',
  fix: outside.fix,
  programFix: outside.programFix,
};

/** Better words than `unlisted`, and the members of allowed globals that are refused. */
const reasons = new Map<string, Impurity>(
  Object.entries({
    'Math.random': realChance,
    'crypto.randomUUID': realChance,
    'crypto.getRandomValues': realChance,
    'Date.now': realClock,
    'Temporal.Now': realClock,
    'process.hrtime': realClock,
    'process.uptime': realClock,
    performance: realClock,
    setTimeout: realTimer,
    setInterval: realTimer,
    setImmediate: realTimer,
    queueMicrotask: realTimer,
    Promise: realPromise,
    process: outside,
    fetch: outside,
    WebSocket: outside,
    globalThis: shared,
    global: shared,
    WeakRef: collected,
    FinalizationRegistry: collected,
  }),
);

/** Returns what is wrong with a name that a file does not declare, and with its member, which may be empty. */
export function impurityOfGlobal(name: string, member: string): readonly [used: string, Impurity] | undefined {
  const whole = member === '' ? name : `${name}.${member}`;
  const known = [whole, name].find((one) => reasons.has(one));
  if (known !== undefined) return [known, reasons.get(known) as Impurity];
  // Any other name is the loader's, such as `require`, or a mistake that shows when it runs.
  const isAllowed = allowedGlobals.has(name) || allowedGlobals.has(whole) || !(name in globalThis);
  return isAllowed ? undefined : [whole, unlisted];
}

/** Returns what is wrong with importing a name from a module; undefined for a package, and for all that only computes. */
export function impurityOfImport(from: string, name: string): Impurity | undefined {
  const [module = ''] = from.replace(/^node:/, '').split('/');
  if (module === 'crypto') return /random|^generate/i.test(name) ? realChance : undefined;
  if (!isBuiltin(from) || allowedModules.has(module)) return undefined;
  if (module === 'perf_hooks') return realClock;
  return module === 'timers' ? realTimer : outside;
}
