/** The native functions that Node's executable has: those of OpenSSL and of the C library. */

import type * as Koffi from 'koffi';
import { ask, setup } from './kernel.ts';

const { dlopen, platform } = process;
let opened: { readonly ffi: typeof Koffi; readonly library: ReturnType<typeof Koffi.load> } | undefined;

export function openExecutable(): NonNullable<typeof opened> {
  if (opened !== undefined) return opened;
  const module = { exports: {} as typeof Koffi };
  dlopen(module, setup.ffiPath);
  opened = { ffi: module.exports, library: module.exports.load(null) };
  return opened;
}

/** Lets Linux kill this process when the engine ends. A program that loops would never notice that its channel is closed. */
export function endWithEngine(): void {
  if (platform !== 'linux') return;
  const setParentDeathSignal = 1;
  const sigkill = 9;
  openExecutable().library.func('int prctl(int, unsigned long)')(setParentDeathSignal, sigkill);
  // The engine may have ended just before.
  ask('flush');
}
