/** How the page writes times, numbers and names. */

import { parseDuration } from '../../protocol/flags.ts';
import { formatElapsed } from '../../protocol/text/text-output.ts';
import type { TrackLine } from '../snapshot/cluster-change.ts';

/** Writes a time since the start: `2:37.6`. */
export function formatTime(ms: number): string {
  return formatElapsed(Math.max(0, ms));
}

/** Reads a time as `formatTime` or a story writes it: `2:37.6`, `100s`, or seconds. Returns undefined for anything else. */
export function parseTime(text: string): number | undefined {
  const time = text.trim();
  if (!/^(\d+:){0,2}\d+(\.\d+)?$/.test(time)) return time.startsWith('-') ? undefined : parseDuration(time);
  const seconds = time.split(':').reduce((sum, part) => sum * 60 + Number(part), 0);
  return Math.round(seconds * 1000);
}

/** Writes a time for a screen reader: `2 minutes 37 seconds`. */
export function speakTime(ms: number): string {
  const seconds = Math.floor(Math.max(0, ms) / 1000);
  return `${Math.floor(seconds / 60)} minutes ${seconds % 60} seconds`;
}

/** Writes a duration in the shortest way that says enough: `3 ms`, `12 s`, `4 min`. */
export function formatDuration(ms: number): string {
  if (ms < 10) return `${Math.round(ms * 10) / 10} ms`;
  if (ms < 1000) return `${Math.round(ms)} ms`;
  return ms < 120_000 ? `${Math.round(ms / 1000)} s` : `${Math.round(ms / 60_000)} min`;
}

/** Writes a share: `87.9%`, and `100%` only if nothing is missing. */
export function formatShare(part: number, whole: number): string {
  if (whole === 0) return '';
  const share = Math.floor((part / whole) * 1000) / 10;
  return `${part === whole ? 100 : Math.min(share, 99.9).toFixed(1)}%`;
}

/** Writes a number of requests a second: `4.3`, `120`. */
export function formatRate(rate: number): string {
  return rate < 10 ? rate.toFixed(1) : formatCount(Math.round(rate));
}

const counts = new Intl.NumberFormat('en');

/** Writes a count: `4,310`. */
export function formatCount(count: number): string {
  return counts.format(count);
}

/** The length from which a text is too long for a line of a list. */
const listLengthMin = 150;
/** The items that a text must have to be a list. */
const listItemsMin = 6;

/** Leaves out the middle of a long enumeration. Any other text stays as it is. */
export function shortenList(text: string): string {
  const items = text.split(', ');
  if (text.length < listLengthMin || items.length < listItemsMin) return text;
  return [items[0], items[1], `… ${formatCount(items.length - 3)} more …`, items.at(-1)].join(', ');
}

/** Writes a sentence of the run. What a story says itself is never shortened. */
export function describeLine({ weight, text }: TrackLine): string {
  return weight === 'chapter' ? text : shortenList(text);
}

/** Returns a zone in words, once: `zone a`, `zone-1`. */
export function nameOfZone(zone: string): string {
  return /zone/i.test(zone) ? zone : `zone ${zone}`;
}

/** The programs of the control plane, by their names in addresses, in the order of the page. */
export const builtInPrograms: Readonly<Record<string, string>> = {
  etcd: 'etcd',
  scheduler: 'kube-scheduler',
  'controller-manager': 'kube-controller-manager',
  dns: 'dns',
  'metrics-server': 'metrics-server',
  apiserver: 'kube-apiserver',
};

/** The same for the shown run, with its add-ons. */
export const programs: Record<string, string> = { ...builtInPrograms };

const roleWords: Readonly<Record<string, string>> = { leading: 'leader' };

/** Returns the role of a replica in words. */
export function describeRole(role: string): string {
  return roleWords[role] ?? role.replace(/([a-z])([A-Z])/g, (_, a: string, b: string) => `${a} ${b.toLowerCase()}`);
}

export function isOut(role: string): boolean {
  return role === 'dead' || role === 'paused' || role === 'silent';
}

export function leads(role: string): boolean {
  return role.split(/, | › /).some((state) => state === 'leader' || state === 'leading');
}

/** Compares names, numbers in them by value. */
export const byName = new Intl.Collator('en', { numeric: true }).compare;
