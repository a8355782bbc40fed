/** What is used of the global `WebAssembly`, whose types come only with those of the DOM. */

import { setFlagsFromString } from 'node:v8';

/** A compiled binary. */
export type WasmModule = object;

export interface WasmMemory {
  readonly buffer: ArrayBuffer;
  grow(pages: number): number;
}

export type WasmImports = Record<string, Record<string, (...args: never[]) => unknown>>;

interface WasmApi {
  readonly Module: {
    new (binary: Uint8Array): WasmModule;
    imports(module: WasmModule): { readonly module: string; readonly name: string }[];
  };
  readonly Instance: new (module: WasmModule, imports: WasmImports) => { readonly exports: unknown };
  readonly RuntimeError: new () => Error;
}

export const wasm = (globalThis as unknown as { WebAssembly: WasmApi }).WebAssembly;

/**
 * Compiles a binary. By default V8 optimizes every function that has run for a moment, and an operator has thousands of
 * those, which costs more than it saves. With this budget it optimizes only the hottest, such as RSA and the collector.
 */
export function compile(binary: Uint8Array): WasmModule {
  setFlagsFromString('--wasm-tiering-budget=500000000');
  return new wasm.Module(binary);
}
