/** Tells which inputs of a run break something, and which messages of clients change an object. */

import type { EngineInput } from '../../engine/core/engine-input.ts';

/** The inputs that break something. */
const faultInputs: ReadonlySet<string> = new Set([
  'crash',
  'cut',
  'damage',
  'fault',
  'inject',
  'loseNext',
  'pause',
  'powerOff',
  'resetStreams',
  'restart',
  'setCertificate',
  'setClock',
  'setDisk',
]);

/** Writes of a client that follow each other within this many ms are one change, such as one `kubectl apply`. */
export const writeGapMs = 250;

/** Returns whether an input is of a kind that breaks something. Some of these kinds also heal. */
export function isFaultCommand(deed: EngineInput): boolean {
  return 'do' in deed && faultInputs.has(deed.do);
}

/** Returns whether messages of a type write to the API. */
export function isWrite(type: string): boolean {
  return /^object\.(create|replace|patch|delete|delete-collection)$/.test(type);
}

/** What a request that writes says of its object. */
export interface WriteBody {
  readonly resource: string;
  readonly namespace?: string;
  readonly name?: string;
  readonly subresource?: string;
  readonly patchType?: string;
  readonly object?: { readonly metadata?: { readonly name?: string } };
}

/** Describes a write as kubectl's user thinks of it: `patch deployments/web`. */
export function describeWrite(type: string, { resource, name, subresource, patchType, object }: WriteBody): string {
  const special =
    { eviction: 'evict', scale: 'scale' }[subresource ?? ''] ?? (patchType === 'apply' ? 'apply' : undefined);
  const target = name ?? object?.metadata?.name;
  return `${special ?? type.slice('object.'.length)} ${resource.split('.')[0]}${target === undefined ? '' : `/${target}`}`;
}

/** Returns a function that tells the addresses of clients outside the cluster from those of its components. */
export function clientMatcher(components: readonly { readonly on: string; readonly token: string }[]) {
  const outside = components.filter(({ on }) => on === 'outside');
  return (address: string): boolean => {
    const name = /^[^.]+\.(?:client|host\.[^.]+)\.([^.]+)/.exec(address)?.[1];
    return name !== undefined && !outside.some(({ token }) => token === name);
  };
}
