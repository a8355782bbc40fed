/** Tells which inputs of a run break something, and which actors are clients outside the cluster. */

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

/** Returns a function that tells the addresses of clients outside the cluster from those of its components. */
export function clientMatcher(components: readonly { readonly on: string; readonly token: string }[]) {
  const outside = components.filter(({ on }) => on === 'outside');
  return (address: string): boolean => {
    const name = /^[^.]+\.(?:client|host\.[^.]+)\.([^.]+)/.exec(address)?.[1];
    return name !== undefined && !outside.some(({ token }) => token === name);
  };
}
