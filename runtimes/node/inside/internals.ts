/** Node's internal modules and bindings, which `--expose-internals` opens. */

// biome-ignore lint/suspicious/noExplicitAny: they have no declared types, and differ between releases.
export type Internal = any;

// Node warns of this use.
const { emitWarning } = process;
process.emitWarning = () => {};
const exposed: Internal = require('internal/test/binding');
process.emitWarning = emitWarning;

/** Returns a binding as it is, whether or not `bindings.ts` has replaced its functions yet. */
export const nativeBinding: (name: string) => Internal = exposed.internalBinding;
export const primordials: Internal = exposed.primordials;
/** The class of Node's own modules. */
export const BuiltinModule: Internal = require('internal/modules/helpers').loadBuiltinModule('path').constructor;

/** Loads one of Node's own modules, be it public or internal. */
export function builtin(id: string): Internal {
  return BuiltinModule.map.get(id).compileForInternalLoader();
}

/** The negated numbers of errors, such as `UV_ENOENT`. */
const uv: Readonly<Record<string, number>> = nativeBinding('uv');

export function errnoOf(code: string): number {
  return uv[`UV_${code}`] as number;
}

/** Sets properties even where they are read-only. */
export function override(target: object, values: object): void {
  for (const [name, value] of Object.entries(values)) {
    const { enumerable = true } = Object.getOwnPropertyDescriptor(target, name) ?? {};
    Object.defineProperty(target, name, { value, enumerable, writable: true, configurable: true });
  }
}
