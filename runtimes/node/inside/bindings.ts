/**
 * Puts Troupe between Node's modules and its native code. Each binding is guarded when a module first asks for it, so a
 * program pays only for what it uses.
 */

import { allowedFunctions, refusals, wholeBindings } from './allowed-bindings.ts';
import { BuiltinModule, builtin, type Internal, nativeBinding, override, primordials } from './internals.ts';
import { failRun } from './kernel.ts';
import { type Refusal, refusing } from './refusals.ts';

/** Returns the functions that take the place of native ones. It gets the binding while that still has those. */
export type Replace = (native: Internal) => object;

const { Worker: NativeWorker } = nativeBinding('worker');
const guarded = new Map<string, Internal>();
let replacers: Readonly<Record<string, Replace>> = {};

function replacementsFor(name: string, binding: Internal): object {
  try {
    return replacers[name]?.(binding) ?? {};
  } catch (error) {
    return failRun(error);
  }
}

/** A refused class keeps the names of its members, since Node's modules look at them when they load. */
function refusingLike(native: Internal, refusal: Refusal): Internal {
  const refused: Internal = refusing(...refusal);
  for (const [name, { get }] of Object.entries(Object.getOwnPropertyDescriptors(native.prototype ?? {})))
    Object.defineProperty(refused.prototype, name, {
      configurable: true,
      ...(get === undefined ? { value: refused, writable: true } : { get: refused }),
    });
  return refused;
}

/** Returns a binding that has only allowed, replaced and refusing functions. */
export function guardedBinding(name: string): Internal {
  if (guarded.has(name)) return guarded.get(name);
  // Node hides this one even with `--expose-internals`.
  const binding = name === 'internal_only_v8' ? { queryObjects() {} } : nativeBinding(name);
  guarded.set(name, binding);
  const replaced = replacementsFor(name, binding);
  for (const key of wholeBindings.has(name) ? [] : Object.getOwnPropertyNames(binding)) {
    if (typeof binding[key] !== 'function' || key in replaced || allowedFunctions[name]?.includes(key)) continue;
    const refusal = refusals[`${name}.${key}`] ?? refusals[name] ?? [`Node's internal call ${name}.${key}`];
    override(binding, { [key]: refusingLike(binding[key], refusal) });
  }
  override(binding, replaced);
  return binding;
}

/** The modules that Node has loaded before Troupe, and that keep native functions for files and the clock. */
const loadedAgain = /^(fs|module|internal\/perf\/utils|internal\/modules\/.*)$/;

/** From now on, Node's modules get guarded bindings, and `globals` in place of their own copies of `Date` and the like. */
export function guardBindings(all: Readonly<Record<string, Replace>>, globals: object): void {
  replacers = all;
  const { moduleLoadList } = process as Internal;
  for (const line of [...moduleLoadList] as string[])
    if (line.startsWith('Internal Binding ')) guardedBinding(line.split(' ')[2] as string);
  // Modules that are loaded already ask for these later, on their own.
  guardedBinding('signal_wrap');

  // The module of threads has taken its native class by now.
  override(NativeWorker.prototype, { startThread: refusing(...(refusals.worker as Refusal)) });

  const ownPrimordials = Object.create(primordials);
  override(ownPrimordials, globals);
  const { compileFunction } = nativeBinding('builtins');
  // The loader defines a property on the prototype, which it can do only once.
  const realm = {
    internalBinding: guardedBinding,
    BuiltinModule: class extends BuiltinModule {},
    require: requireInNode,
  };
  function requireInNode(id: string): Internal {
    if (id === 'internal/bootstrap/realm') return realm;
    const name = id.replace(/^node:/, '');
    return builtin(BuiltinModule.map.has(name) ? name : `internal/deps/${name}`);
  }
  BuiltinModule.prototype.compileForInternalLoader = function (this: Internal) {
    if (this.loaded || this.loading) return this.exports;
    this.loading = true;
    try {
      compileFunction(this.id)(this.exports, requireInNode, this, process, guardedBinding, ownPrimordials);
      this.loaded = true;
    } finally {
      this.loading = false;
    }
    return this.exports;
  };

  for (const [id, module] of BuiltinModule.map)
    if (module.loaded && loadedAgain.test(id))
      Object.assign(module, { loaded: false, exports: {}, exportKeys: undefined });
  const isPublic = (id: string) => BuiltinModule.canBeRequiredByUsers(id) && !id.startsWith('internal/');
  const publicIds = [...BuiltinModule.map.keys()].filter(isPublic);
  BuiltinModule.setRealmAllowRequireByUsers(publicIds);
  // That has left out the experimental ones.
  for (const id of publicIds) BuiltinModule.allowRequireByUsers(id);
}
