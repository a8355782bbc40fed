/** Finds out from the names of an adapter's calls which kind of data it works on. */

import { type DataKind, dataKinds } from '../../../protocol/client-history.ts';

/** The calls that an adapter may have besides its pair. */
export const optionalCalls = ['compareAndSwap', 'maintain', 'delete', 'watch', 'replaceMember'] as const;

/** Returns the optional calls among these that the clients make. Most are only for a register. */
export function findOptions(names: readonly string[], kind: DataKind): string[] {
  const fits = (call: string) => kind === 'register' || call === 'maintain' || call === 'replaceMember';
  return optionalCalls.filter((call) => names.includes(call) && fits(call));
}

/** Returns the calls that the clients make in every run. */
export function callsOf(kind: DataKind, options: readonly string[]): string[] {
  return [...Object.values(dataKinds[kind]), ...options.filter((one) => one !== 'replaceMember')];
}

/** Returns the kind of data of an adapter with these calls, or else what is wrong with them. */
export function findDataKind(names: readonly string[]): { kind: DataKind } | { problem: string } {
  const all = Object.entries(dataKinds) as [DataKind, (typeof dataKinds)[DataKind]][];
  const complete = all.filter(([, { write, read }]) => names.includes(write) && names.includes(read));
  const [[kind] = [], other] = complete;
  if (other !== undefined)
    return { problem: `the adapter has the calls of a ${kind} and of a ${other[0]}: keep one pair` };
  if (kind !== undefined) return { kind };
  const pairs = all.map(([name, { write, read }]) => `${write} and ${read} for a ${name}`);
  return { problem: `the adapter has ${names.join(' and ') || 'no calls'}, but needs ${pairs.join(', or ')}` };
}
