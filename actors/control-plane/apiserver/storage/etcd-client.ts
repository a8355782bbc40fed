/** The API server's calls to etcd: it uses one member at a time, and the next one when that fails. */

import { errorWithoutReason, failure } from '../../../../protocol/kubernetes/status.ts';
import type { EtcdRefused } from '../../../../protocol/messages/etcd.ts';
import type { RequestExpired } from '../../../../protocol/messages/system.ts';
import type { Status } from '../../../../protocol/objects.ts';
import type { ServerCallNote } from '../events.ts';
import type { EtcdCall, InFlightRequest } from '../request/in-flight-request.ts';
import type { ApiServerSelf, ApiServerState } from '../state.ts';

/** The ms after which a call counts as lost. Clients wait longer (30 s), so they still get the error. */
const callDeadlineMs = 10_000;
/** The ms after which an unanswered call is sent again. A write has a mark, so that it is done once. */
const resendMs = 3_000;
/** The refusals of a member that serves no clients now, while another one may. */
const notServingCodes = ['NoLeader', 'NotLeader', 'Stopped', 'NotSupportedForLearner'];

/** Returns the address of the member in use. */
export function currentMember(state: Pick<ApiServerState, 'members' | 'member'>): string {
  return state.members[state.member % state.members.length] ?? '';
}

/** Switches to the next member. */
export function switchMember(state: ApiServerState): void {
  state.member = (state.member + 1) % state.members.length;
  if (state.ownMember) state.ownMember.isLeft = true;
}

/**
 * Asks the member on this server's host whether it serves again. As with kubeadm's stacked etcd, a server should not
 * depend on the member of another real machine.
 */
export function probeOwnMember(self: ApiServerSelf): void {
  const { members, ownMember } = self.state;
  if (ownMember?.isLeft)
    self.request(members[ownMember.index] as string, 'kv.range', { key: 'health' }, { note: 'own member' });
}

/** Returns to that member. */
export function turnToOwnMember({ state }: ApiServerSelf): void {
  if (state.ownMember === undefined) return;
  state.member = state.ownMember.index;
  state.ownMember.isLeft = false;
}

/** Sends a call, whose reply comes back with this note. Returns the request's number. */
export function callEtcd(self: ApiServerSelf, call: EtcdCall, note: ServerCallNote): number {
  const options = { deadlineMs: callDeadlineMs, retries: 2, retryMs: resendMs, note };
  const { type, body } = withMark(self, call);
  return self.request(currentMember(self.state), type, body, options);
}

/** Sends a call of a request, and keeps it so that it can be sent to another member. */
export function sendCall(self: ApiServerSelf, request: InFlightRequest, call: EtcdCall): void {
  const marked = withMark(self, call);
  request.call = marked;
  request.askedOf = self.state.member;
  callEtcd(self, marked, request.id);
}

/**
 * Gives a new transaction a mark of its own: two writers may write the same, so the content does not tell whose write
 * it was.
 */
function withMark(self: ApiServerSelf, call: EtcdCall): EtcdCall {
  if (call.type !== 'kv.txn' || call.body.mark !== undefined) return call;
  const { address, boot, incarnation, state } = self;
  state.lastMark += 1;
  const { compare, success, failure } = call.body;
  const mark = `${address}#${boot}.${incarnation}/${state.lastMark}`;
  return { type: 'kv.txn', body: { compare, success, failure, mark } };
}

/** A failed call: it expired, or etcd refused it. */
export type CallFailure = Pick<RequestExpired, 'type' | 'body'> | Pick<EtcdRefused, 'type' | 'body'>;

/**
 * Returns whether a failed call should be sent to the next member.
 *
 * Each member is tried once. A member that has ended may have done a write before; its mark keeps it from being done
 * twice. What got no reply until its deadline is repeated only if it reads.
 */
export function shouldRetry(state: ApiServerState, request: InFlightRequest, callFailure: CallFailure): boolean {
  if (request.tries >= state.members.length) return false;
  if (callFailure.type === 'request.expired')
    return callFailure.body.reason === 'refused' || request.call?.type === 'kv.range';
  return notServingCodes.includes(callFailure.body.code);
}

/** Returns whether a failure is due to the member that was called, so that another member may succeed. */
export function isMemberFailure(state: ApiServerState, callFailure: CallFailure): boolean {
  if (callFailure.type === 'request.expired') return true;
  // A timeout shows that the member is alive. The next one may be the leader whose machine has just died.
  if (['Timeout', 'TimeoutDueToLeaderFail'].includes(callFailure.body.code))
    return state.member !== state.ownMember?.index;
  return [...notServingCodes, 'Corrupt'].includes(callFailure.body.code);
}

/** Returns the error for a failed call, in the words of kube-apiserver. */
export function callRefusal(state: ApiServerState, callFailure: CallFailure): Status {
  if (callFailure.type === 'etcd.refused') return errorWithoutReason(callFailure.body.message);
  if (callFailure.body.reason !== 'refused')
    return failure.timeout('request did not complete within requested timeout - context deadline exceeded');
  const dialing = `dial tcp ${currentMember(state)}: connect: connection refused`;
  return errorWithoutReason(
    `rpc error: code = Unavailable desc = connection error: desc = "transport: Error while dialing: ${dialing}"`,
  );
}
