/** Counts the writes of clients with a fault, and refuses the selected one or changes its reply. Only what reaches etcd counts. */

import { type ClientWrite, parseWriteSelector, writeOf } from '../../../../protocol/kubernetes/client-requests.ts';
import { failure, staleVersion } from '../../../../protocol/kubernetes/status.ts';
import type { ClientFaultCounted } from '../../../../protocol/messages/client-faults.ts';
import type { TxnBody } from '../../../../protocol/messages/etcd.ts';
import type { Status } from '../../../../protocol/objects.ts';
import type { InFlightRequest } from '../request/in-flight-request.ts';
import type { SentReply } from '../request/recent-writes.ts';
import type { ApiServerSelf } from '../state.ts';
import { cacheOf } from '../watch/watch-cache.ts';
import { isAmong, senderOf, type WriteFault } from './faults-in-force.ts';

/** The stages that write what the client has asked for, and not the server's default objects. */
const writingStages = ['creating', 'committing', 'spending'];

/** Notes a transaction that is about to be sent. Returns the error that its request gets instead, if any. */
export function refusalOfWrite(self: ApiServerSelf, step: InFlightRequest, { compare }: TxnBody): Status | undefined {
  const { clientFaults, pending } = self.state;
  if (clientFaults === undefined || !writingStages.includes(step.stage)) return undefined;
  // The deletions of a collection are one write.
  const { id, question } = pending.get(step.parent) ?? step;
  const write = writeOf(question.type, question.body as object);
  const isTaken = step.stage === 'creating' && cacheOf(self.state, step.resource).entries.has(compare[0]?.key ?? '');
  if (write === undefined || isTaken) return undefined;
  for (const fault of clientFaults.writes.values()) {
    const selector = isAmong(fault, senderOf(question)) && parseWriteSelector(fault.write);
    if (fault.refused === id) return errorOf(fault, write);
    if (!selector || fault.count >= selector.nth || !selector.matches(write)) continue;
    fault.writing.add(id);
    if (fault.isCarriedOut || fault.count + fault.writing.size < selector.nth) continue;
    fault.refused = id;
    fault.affected++;
    setCount(self, fault, selector.nth);
    return errorOf(fault, write);
  }
  return undefined;
}

/** Counts a request that has ended. Returns the reply that its client gets; undefined if a fault withholds it. */
export function replyAsShown(self: ApiServerSelf, request: InFlightRequest, reply: SentReply): SentReply | undefined {
  const { id, question } = request;
  let shown = reply;
  let holder: WriteFault | undefined;
  for (const fault of self.state.clientFaults?.writes.values() ?? []) {
    if (!fault.writing.delete(id) || reply.type !== 'request.succeeded') continue;
    setCount(self, fault, fault.count + 1);
    if (fault.count !== parseWriteSelector(fault.write)?.nth) continue;
    fault.affected++;
    const status = errorOf(fault, writeOf(question.type, question.body as object) as ClientWrite);
    if (status === undefined) holder = fault;
    else shown = { type: 'request.refused', body: { status } };
  }
  return holder === undefined ? shown : void holder.held.push({ question, reply: shown });
}

/** A conflict names its object. */
function errorOf({ error }: WriteFault, { resource, name }: ClientWrite): Status | undefined {
  return error?.code === 409 ? failure.conflict(resource, name, staleVersion) : error;
}

/** The client's next write may go to another server. */
function setCount(self: ApiServerSelf, fault: WriteFault, count: number): void {
  fault.count = count;
  for (const server of fault.servers)
    if (server !== self.address) self.send<ClientFaultCounted>(server, 'client-fault.counted', { id: fault.id, count });
}

/** Takes over the count of another server. */
export function noteCount({ state }: ApiServerSelf, { body }: ClientFaultCounted): void {
  const fault = state.clientFaults?.writes.get(body.id);
  if (fault !== undefined) fault.count = Math.max(fault.count, body.count);
}
