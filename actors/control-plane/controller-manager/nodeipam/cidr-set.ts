/** A range of addresses that is divided into equal parts, each of which is allocated once (`cidrset`). */

import { parseAddress } from '../../../../protocol/kubernetes/allocation/cluster-ip.ts';

/** The parts of a range. Each part is identified by its number. */
export interface CidrSet {
  /** The first address of the range, as a number. */
  readonly base: number;
  readonly maskSize: number;
  readonly count: number;
  /** The parts that are used one by one. */
  readonly used: Set<number>;
  /** The parts that larger ranges take, apart from those. One range can cover billions of parts. */
  spans?: readonly PartSpan[];
  /** The part to try first. A released part is not used again before all others were tried. */
  next: number;
}

/** The first of consecutive parts, and the one after the last. */
type PartSpan = readonly [first: number, end: number];

/** Parses a range such as `10.244.0.0/16`. Returns undefined if it is not an IPv4 range. */
export function parseCidr(text: string): { base: number; prefix: number } | undefined {
  const [, ip = '', bits] = /^([\d.]+)\/(\d{1,2})$/.exec(text) ?? [];
  const address = parseAddress(ip);
  const prefix = Number(bits);
  if (address === undefined || prefix > 32) return undefined;
  const size = 2 ** (32 - prefix);
  return { base: Math.floor(address / size) * size, prefix };
}

/** Makes the set of an unused range. @throws Error if the range is invalid or smaller than one part */
export function makeCidrSet(cidr: string, maskSize: number): CidrSet {
  const range = parseCidr(cidr);
  if (range === undefined) throw new Error(`--cluster-cidr=${cidr} is not an IPv4 range such as 10.244.0.0/16`);
  if (maskSize < range.prefix || maskSize > 32) {
    throw new Error(`--node-cidr-mask-size=${maskSize} must be between ${range.prefix}, that of ${cidr}, and 32`);
  }
  return { base: range.base, maskSize, count: 2 ** (maskSize - range.prefix), used: new Set(), next: 0 };
}

/** Begins to allocate at the first address of a range, and comes to what lies before it last. */
export function beginAt(set: CidrSet, cidr: string): void {
  set.next = spanOf(set, cidr)?.[0] ?? 0;
}

/** Allocates the next free part. Returns undefined if none is left. */
export function allocate(set: CidrSet): string | undefined {
  if (set.used.size >= set.count) return undefined;
  const part = firstFree(set, set.next) ?? firstFree(set, 0);
  if (part === undefined) return undefined;
  set.used.add(part);
  set.next = (part + 1) % set.count;
  return format(set, part);
}

function firstFree({ used, spans = [], count }: CidrSet, from: number): number | undefined {
  for (let part = from; part < count;) {
    const next = used.has(part) ? part + 1 : spans.find(([first, end]) => first <= part && part < end)?.[1];
    if (next === undefined) return part;
    part = next;
  }
  return undefined;
}

/** Marks all parts that overlap a range as used. Returns false if there are none. */
export function occupy(set: CidrSet, cidr: string): boolean {
  const span = spanOf(set, cidr);
  if (span === undefined) return false;
  if (span[1] - span[0] === 1) set.used.add(span[0]);
  else set.spans = [...spansOutside(set, span), span];
  return true;
}

/** Releases the parts of a range. */
export function release(set: CidrSet, cidr: string): void {
  const span = spanOf(set, cidr);
  if (span === undefined) return;
  const [first, end] = span;
  for (const part of end - first === 1 ? [first] : set.used) if (first <= part && part < end) set.used.delete(part);
  if (set.spans !== undefined) set.spans = spansOutside(set, span);
}

/** Returns what is left of the spans without some parts. */
function spansOutside({ spans = [] }: CidrSet, [from, to]: PartSpan): PartSpan[] {
  return spans
    .flatMap(([first, end]): PartSpan[] => [
      [first, Math.min(end, from)],
      [Math.max(first, to), end],
    ])
    .filter(([first, end]) => first < end);
}

/** Returns the parts that overlap a range, or undefined if there are none. */
function spanOf(set: CidrSet, cidr: string): PartSpan | undefined {
  const range = parseCidr(cidr);
  if (range === undefined) return undefined;
  const partSize = 2 ** (32 - set.maskSize);
  const end = range.base + 2 ** (32 - range.prefix);
  const first = Math.max(0, Math.floor((range.base - set.base) / partSize));
  const last = Math.min(set.count, Math.ceil((end - set.base) / partSize));
  return first < last ? [first, last] : undefined;
}

function format({ base, maskSize }: CidrSet, part: number): string {
  const address = base + part * 2 ** (32 - maskSize);
  const bytes = [24, 16, 8, 0].map((shift) => Math.floor(address / 2 ** shift) % 256);
  return `${bytes.join('.')}/${maskSize}`;
}
