/** Follows whether the adapter has replaced each member that has lost its volume. */

import { describeFailure, type NewClaim } from '../../../protocol/client-history.ts';
import type { RunWarning } from '../../outcome.ts';
import type { HistoryCall } from './calls.ts';

type ReplaceCall = Pick<HistoryCall, 'key' | 'server'>;

export class MemberReplacements {
  /** Why no call has begun, by member, or by the name of a claim that belongs to none. */
  private readonly uncalled = new Map<string, string>();
  /** By member, what has kept the calls since its last loss from succeeding. */
  private readonly unfinished = new Map<string, string>();

  handleNewClaim({ claim, member }: NewClaim): void {
    const reason =
      member === undefined
        ? 'no entry of servers begins with the name of its pod'
        : `no client at another server than ${member} has had a turn since`;
    this.uncalled.set(member ?? claim, `The claim ${claim} is new, but replaceMember was not called: ${reason}.`);
  }

  handleStart({ key: member }: ReplaceCall): void {
    this.uncalled.delete(member);
    if (!this.unfinished.has(member)) this.unfinished.set(member, 'no such call has ended');
  }

  handleEnd({ key: member, server }: ReplaceCall, error: string | undefined): void {
    if (error === undefined) this.unfinished.delete(member);
    else this.unfinished.set(member, describeFailure('replaceMember', server, error));
  }

  /** Describes a member for which the adapter was called, but has not succeeded. */
  findFailed(): string | undefined {
    const [first] = this.unfinished;
    return first && `${first[0]} was not replaced: ${first[1]}`;
  }

  findWarnings(): RunWarning[] {
    return [...this.uncalled.values()].map((text) => ({ name: 'clients-unchecked', text }));
  }
}
