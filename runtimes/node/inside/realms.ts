/** What JavaScript itself has of time, chance, threads and the garbage collector. Each context of `node:vm` has it anew. */

import { builtin, type Internal, override } from './internals.ts';
import { clock, defer, sleep } from './loop.ts';
import { programRandom } from './random.ts';
import { refusing } from './refusals.ts';

type Realm = typeof globalThis & Internal;

const now = () => Math.floor(clock.wall());

function replaceDate(realm: Realm): void {
  const RealDate = realm.Date;
  function VirtualDate(...args: unknown[]) {
    if (new.target === undefined) return new RealDate(now()).toString();
    return Reflect.construct(RealDate, args.length > 0 ? args : [now()], new.target);
  }
  RealDate.now = now;
  Object.defineProperties(VirtualDate, Object.getOwnPropertyDescriptors(RealDate));
  RealDate.prototype.constructor = VirtualDate;
  override(realm, { Date: VirtualDate });

  const formats = realm.Intl.DateTimeFormat.prototype;
  const { formatToParts } = formats;
  const formatOf = Object.getOwnPropertyDescriptor(formats, 'format')?.get as Internal;
  formats.formatToParts = function (this: unknown, date: unknown = now()) {
    return formatToParts.call(this, date);
  };
  Object.defineProperty(formats, 'format', {
    get() {
      return (date: unknown = now()) => formatOf.call(this)(date);
    },
  });
  for (const name of Object.getOwnPropertyNames(realm.Temporal?.Now ?? {}))
    if (name !== 'timeZoneId') realm.Temporal.Now[name] = refusing('Temporal.Now', 'start from Date.now()');
}

/** No other thread can notify, so a wait is a sleep. */
function replaceWaits({ Atomics: atomics }: Realm): void {
  const { wait, waitAsync, notify } = atomics;
  const { setTimeout } = builtin('timers');
  atomics.wait = (array: Int32Array, index: number, value: number, ms = Number.POSITIVE_INFINITY) => {
    const result = wait(array, index, value, 0);
    if (result === 'timed-out') sleep(Number.isNaN(Number(ms)) ? Number.POSITIVE_INFINITY : Math.max(0, ms));
    return result;
  };
  const waiters = new Set<{ buffer: unknown; at: number; end(result: string): void }>();
  const placeOf = (array: Int32Array, index: number) => array.byteOffset + index * array.BYTES_PER_ELEMENT;
  atomics.waitAsync = (array: Int32Array, index: number, value: number, ms = Number.POSITIVE_INFINITY) => {
    const result = waitAsync(array, index, value, 0);
    if (result.value === 'not-equal' || ms <= 0) return result;
    const ended = new Promise((resolve) => {
      const end = (how: string) => void (waiters.delete(waiter) && resolve(how));
      const waiter = { buffer: array.buffer, at: placeOf(array, index), end };
      waiters.add(waiter);
      if (ms < 2 ** 31) setTimeout(end, ms, 'timed-out').unref();
    });
    return { async: true, value: ended };
  };
  atomics.notify = (array: Int32Array, index: number, count = Number.POSITIVE_INFINITY) => {
    notify(array, index, count);
    const found = [...waiters].filter(({ buffer, at }) => buffer === array.buffer && at === placeOf(array, index));
    const woken = found.slice(0, count);
    for (const { end } of woken) end('ok');
    return woken.length;
  };
}

/** V8 would compile in another thread. */
function replaceCompiling({ WebAssembly: wasm }: Realm): void {
  const later = (work: () => unknown) => new Promise<void>((resolve) => defer(resolve)).then(work);
  const bytesOf = async (response: Promise<Response>) => (await response).arrayBuffer();
  wasm.compile = async (bytes: unknown) => {
    const module = new wasm.Module(bytes);
    return later(() => module);
  };
  wasm.instantiate = async (source: unknown, imports: unknown) => {
    if (source instanceof wasm.Module) return later(() => new wasm.Instance(source, imports));
    const module = await wasm.compile(source);
    return { module, instance: new wasm.Instance(module, imports) };
  };
  wasm.compileStreaming = async (response: Promise<Response>) => wasm.compile(await bytesOf(response));
  wasm.instantiateStreaming = async (response: Promise<Response>, imports: unknown) =>
    wasm.instantiate(await bytesOf(response), imports);
}

/** When the collector runs differs from run to run. So these keep their targets, as JavaScript allows. */
const strongReferences = {
  WeakRef: class {
    readonly #target: unknown;
    constructor(target: unknown) {
      this.#target = target;
    }
    deref() {
      return this.#target;
    }
  },
  FinalizationRegistry: class {
    register() {}
    unregister() {
      return false;
    }
  },
};

export function prepareRealm(realm: Realm): void {
  replaceDate(realm);
  replaceWaits(realm);
  replaceCompiling(realm);
  realm.Math.random = programRandom;
  override(realm, strongReferences);
}

/** Returns what takes the place of the copies that Node's own modules use. */
export function primordialsOf(realm: Realm): object {
  const safeReferences = Object.entries(strongReferences).map(([name, value]) => [`Safe${name}`, value]);
  return {
    Date: realm.Date,
    DateNow: now,
    MathRandom: programRandom,
    ...strongReferences,
    ...Object.fromEntries(safeReferences),
  };
}

/** Replaces `makeContext`. What the program has put into a context stays. */
export function contextCalls({ makeContext, ContextifyScript }: Internal): object {
  return {
    makeContext(sandbox: Internal, ...args: unknown[]) {
      const given = typeof sandbox === 'object' ? Object.getOwnPropertyDescriptors(sandbox) : {};
      const hidden = ['Date', 'Math', 'Intl', 'Atomics', 'WebAssembly', 'Temporal', ...Object.keys(strongReferences)];
      const own = hidden.filter((name) => name in given);
      for (const name of own) Reflect.deleteProperty(sandbox, name);
      const made = makeContext(sandbox, ...args);
      const script = new (builtin('vm').Script)('this');
      // The method of `vm` would refuse, since the context is not marked as one yet.
      prepareRealm(ContextifyScript.prototype.runInContext.call(script, made ?? sandbox, -1, false, false, false));
      for (const name of own) Object.defineProperty(sandbox, name, given[name] as PropertyDescriptor);
      return made;
    },
  };
}
