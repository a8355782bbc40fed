/** Tells the clients which reads of a register are stale, so that they do not overwrite a write that may be lost. */

import type { ClientsState, ClientTask, KnownValues, OpenCall } from './state.ts';

function knownValuesOf({ kind, settings, registers }: ClientsState, key: string): KnownValues | undefined {
  if (kind !== 'register' || settings.staleForMs === 0) return undefined;
  return registers.getOrInsertComputed(key, () => ({ current: new Set([0]), replaced: new Set() }));
}

/** Returns the values that a call replaces if it begins now. */
export function valuesReplacedBy(state: ClientsState, { is, key }: ClientTask): number[] {
  return is === 'write' ? [...(knownValuesOf(state, key)?.current ?? [])] : [];
}

export function noteAcknowledged(state: ClientsState, call: OpenCall): void {
  const { key, replaces } = call;
  const value = 'isDelete' in call ? 0 : call.value;
  const known = knownValuesOf(state, key);
  if (known === undefined) return;
  for (const old of replaces) {
    known.current.delete(old);
    known.replaced.add(old);
  }
  known.current.add(value);
  // After a delete, a read of nothing is no longer stale.
  if (value === 0) known.replaced.delete(0);
}

/** Notes the value that a read has returned. Returns whether it is stale. */
export function noteRead(state: ClientsState, key: string, value = 0): boolean {
  const known = knownValuesOf(state, key);
  const mayBeDeleted = value === 0 && state.deleting?.has(key);
  if (known?.replaced.has(value) && !mayBeDeleted) return true;
  known?.current.add(value);
  return false;
}
