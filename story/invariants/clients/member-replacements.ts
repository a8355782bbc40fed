/** Follows whether the adapter has replaced each member that has lost its volume. */

import { describeFailure, hostOf } from '../../../protocol/client-history.ts';
import type { HistoryCall } from './calls.ts';

type ReplaceCall = Pick<HistoryCall, 'key' | 'server'>;

/** Says why `replaceMember` cannot be called for a pod; undefined if it can. */
export function whyIrreplaceable(pod: string, servers: readonly string[]): string | undefined {
  if (!servers.some((server) => hostOf(server) === pod)) return `no entry of clients.servers begins with ${pod}`;
  return servers.every((server) => hostOf(server) === pod)
    ? `clients.servers has no other server than ${pod}`
    : undefined;
}

export class MemberReplacements {
  /** By the name of its pod: what has kept a member from being replaced since its last loss. */
  private readonly unfinished = new Map<string, string>();

  /** Handles the loss of a member's volume. */
  handleLoss(pod: string, servers: readonly string[]): void {
    const why = whyIrreplaceable(pod, servers);
    this.unfinished.set(pod, why ? `replaceMember cannot be called, since ${why}` : 'no such call has ended');
  }

  handleStart({ key }: ReplaceCall): void {
    if (!this.unfinished.has(hostOf(key))) this.unfinished.set(hostOf(key), 'no such call has ended');
  }

  handleEnd({ key, server }: ReplaceCall, error: string | undefined): void {
    if (error === undefined) this.unfinished.delete(hostOf(key));
    else this.unfinished.set(hostOf(key), describeFailure('replaceMember', server, error));
  }

  /** Describes a member that has not been replaced. */
  findFailed(): string | undefined {
    const [first] = this.unfinished;
    return first && `${first[0]} was not replaced: ${first[1]}`;
  }
}
