/** The eviction thresholds of the kubelet's flags, and which of them are crossed. */

import { parseDuration } from '../../../../protocol/flags.ts';
import { byteCount, byteQuantity, canonicalQuantity, isQuantity } from '../../../../protocol/kubernetes/quantity.ts';
import type { EvictionSignal, SignalObservations } from '../../../../protocol/messages/cri.ts';

/** What must be left of something: a quantity such as `100Mi`, or a share of the capacity such as `10%`. */
type Amount = string;

/** A threshold. Below it, after the grace period, pods are evicted. */
export interface Threshold {
  readonly signal: EvictionSignal;
  readonly amount: Amount;
  /** How long a soft threshold must be crossed before pods are evicted; 0 for a hard one. */
  readonly graceMs: number;
  /** What must be left in addition until the evictions end. */
  readonly minReclaim: Amount | undefined;
}

type ThresholdFlags = Readonly<
  Record<
    'eviction-hard' | 'eviction-soft' | 'eviction-soft-grace-period' | 'eviction-minimum-reclaim',
    Readonly<Record<string, string>>
  >
>;

/** Returns the thresholds of the flags. The hard one for memory also applies to what all pods together may use. */
export function thresholdsOf(flags: ThresholdFlags): Threshold[] {
  const thresholds: Threshold[] = [];
  const add = (signal: string, amount: Amount, graceMs: number) => {
    // The kubelet ignores `0%` and `100%`.
    if (amount === '0%' || amount === '100%' || countOf(amount, 1e9) === 0) return;
    const minReclaim = flags['eviction-minimum-reclaim'][signal];
    thresholds.push({ signal: signal as EvictionSignal, amount, graceMs, minReclaim });
  };
  const hard = Object.entries(flags['eviction-hard']);
  for (const [signal, amount] of hard) add(signal, amount, 0);
  for (const [signal, amount] of Object.entries(flags['eviction-soft'])) {
    add(signal, amount, parseDuration(flags['eviction-soft-grace-period'][signal] ?? '0') ?? 0);
  }
  const ofMemory = thresholds.find(({ signal, graceMs }) => signal === 'memory.available' && graceMs === 0);
  if (ofMemory !== undefined) thresholds.push({ ...ofMemory, signal: 'allocatableMemory.available' });
  return thresholds;
}

/** Returns how many bytes, or how many of something, an amount is. Shares are rounded as the kubelet's `float32`. */
export function countOf(amount: Amount, capacity: number): number {
  if (!amount.endsWith('%')) return byteCount(amount);
  return Math.trunc(capacity * Math.fround(Math.fround(Number(amount.slice(0, -1))) / 100));
}

/** Formats an amount as the kubelet does in its messages. */
export function formatAmount(amount: Amount, capacity: number): string {
  return amount.endsWith('%') ? byteQuantity(countOf(amount, capacity)) : canonicalQuantity(amount);
}

/** Returns the places of the crossed thresholds. One that drives evictions is crossed until its minimum is reclaimed. */
export function crossedThresholds(
  thresholds: readonly Threshold[],
  observations: SignalObservations,
  driving: readonly number[],
): number[] {
  return thresholds.flatMap(({ signal, amount, minReclaim = '0' }, place) => {
    const observed = observations[signal];
    if (observed === undefined) return [];
    const { available, capacity } = observed;
    const wanted = countOf(amount, capacity) + (driving.includes(place) ? countOf(minReclaim, capacity) : 0);
    return available < wanted ? [place] : [];
  });
}

/**
 * Returns the bytes of free memory below which the first threshold is crossed: one for the node, or the hard one for what
 * all pods together may use.
 */
export function memoryShortageBytes(flags: ThresholdFlags, capacityBytes: number, podsBytes: number): number {
  const levels = thresholdsOf(flags).map(({ signal, amount }) => {
    if (signal === 'memory.available') return countOf(amount, capacityBytes);
    return signal === 'allocatableMemory.available' ? capacityBytes - podsBytes + countOf(amount, podsBytes) : 0;
  });
  return Math.max(0, ...levels);
}

/** Returns the soft thresholds without a grace period, with which a kubelet does not start. */
export function withoutGracePeriod(flags: Readonly<Record<string, unknown>>): string[] {
  const signalsOf = (flag: string) => Object.keys((flags[flag] ?? {}) as object);
  const given = signalsOf('eviction-soft-grace-period');
  return signalsOf('eviction-soft').filter((signal) => !given.includes(signal));
}

/** Returns whether a text is a valid threshold. */
export function isThreshold(text: string): boolean {
  if (text.endsWith('%')) return isShare(text);
  return isQuantity(text) && byteCount(text) >= 0;
}

/** Returns whether a text is a valid minimum to reclaim. */
export function isMinReclaim(text: string): boolean {
  if (text.endsWith('%')) return isShare(text) && !/^0*(\.0*)?%$/.test(text);
  return isQuantity(text) && byteCount(text) >= 0;
}

function isShare(text: string): boolean {
  return /^\d{1,3}(\.\d{1,9})?%$/.test(text) && Number(text.slice(0, -1)) <= 100;
}
