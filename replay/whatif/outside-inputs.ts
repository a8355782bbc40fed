/** Tells which inputs of a run break something, and which actors are clients outside the cluster. */

import type { EngineInput } from '../../engine/core/engine-input.ts';
import type { WriteBody } from '../../protocol/text/api-writes.ts';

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

/** The most ms between two writes of one change, such as one `kubectl apply`, and between two tries of an eviction. */
const [writeGapMs, evictionGapMs] = [250, 10_000];

/** Tells which writes of clients belong together. It gets them in their order. */
export class ChangeStarts {
  /** The last write of each client, and its last try to evict each pod. */
  readonly #last = new Map<string, { readonly atMs: number; readonly startMs: number }>();

  /** Returns when the change began that a write belongs to. */
  startOf(client: string, { subresource, namespace, name }: WriteBody, atMs: number): number {
    const eviction = subresource === 'eviction' ? `${client} ${namespace}/${name}` : undefined;
    const tried = this.#last.get(eviction ?? '');
    const isRetry = tried !== undefined && atMs - tried.atMs < evictionGapMs;
    const last = this.#last.get(client);
    const startMs = isRetry ? tried.startMs : last !== undefined && atMs - last.atMs < writeGapMs ? last.startMs : atMs;
    if (!isRetry) this.#last.set(client, { atMs, startMs });
    if (eviction !== undefined) this.#last.set(eviction, { atMs, startMs });
    return startMs;
  }
}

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
