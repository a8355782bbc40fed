/** Tells which writes belong to one change, and which actors are clients outside the cluster. */

import type { EngineInput } from '../../engine/core/engine-input.ts';
import { nodeOf } from '../../protocol/subjects.ts';
import type { WriteBody } from '../../protocol/text/api-writes.ts';

/** The longest gap between two writes of one change, such as one `kubectl apply`. */
const writeGapMs = 250;
/** The longest gap between two attempts at an eviction. */
const evictionGapMs = 10_000;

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

/** Names the faults that a story injects as messages, and does not report; undefined for any other input. */
export function nameOfInjection(deed: EngineInput): string | undefined {
  if (!('do' in deed) || deed.do !== 'inject') return undefined;
  const [to, type, body] = deed.args;
  if (type === 'registry.fail') return `registry ${(body as { how: string }).how}`;
  if (type === 'node.shutdown') return `shut down ${nodeOf(to)}`;
  return ['containers.kill', 'pause.kill', 'process.exit', 'pod.terminate'].includes(type) ? `kill ${to}` : undefined;
}

/** Returns a function that tells the addresses of clients outside the cluster from those of its components. */
export function clientMatcher(components: readonly { readonly on: string; readonly token: string }[]) {
  const outside = components.filter(({ on }) => on === 'outside');
  return (address: string): boolean => {
    const name = /^[^.]+\.(?:client|host\.[^.]+)\.([^.]+)/.exec(address)?.[1];
    return name !== undefined && !outside.some(({ token }) => token === name);
  };
}
