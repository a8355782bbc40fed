/** What a client sees of a frozen resource: its watches get no later events, and its cached lists are those of the past. */

import { isResource, mayBeStale } from '../../../../protocol/kubernetes/client-requests.ts';
import { failure } from '../../../../protocol/kubernetes/status.ts';
import type { Message } from '../../../../protocol/message.ts';
import type { ObjectList } from '../../../../protocol/messages/api.ts';
import type { ApiServerState } from '../state.ts';
import type { UnconvertedEvent, Watcher } from '../watch/watcher-index.ts';
import { type FaultsOfClients, type Freeze, isAmong, isHeld, senderOf } from './faults-in-force.ts';

/** How a watch ends whose events a fault has skipped. */
export const skippedStatus = failure.expired('too old resource version: the fault "freeze" has skipped it');

function freezeOf({ freezes }: FaultsOfClients, client: string, resource: string): Freeze | undefined {
  return [...freezes.values()].find((one) => isAmong(one, client) && isResource(one.resource, resource));
}

/** Returns a request as it is carried out: a cached list of a frozen resource reads the past. Undefined if it has to wait. */
export function requestAsShown(faults: FaultsOfClients, question: Message): Message | undefined {
  if (isHeld(faults, question)) return undefined;
  const body = question.body as ObjectList['body'];
  const freeze =
    question.type === 'object.list' && mayBeStale(body) && freezeOf(faults, senderOf(question), body.resource);
  if (!freeze) return question;
  freeze.affected++;
  if (Number(body.resourceVersion) > freeze.revision) return void freeze.held.push({ question });
  const past = { ...body, resourceVersion: String(freeze.revision), resourceVersionMatch: 'Exact' };
  return { ...question, body: past } as Message;
}

/** Freezes a watch if a fault selects it. The events up to the revision `begun` belong to its beginning. */
export function freezeWatch(faults: FaultsOfClients, watcher: Watcher, begun = 0): void {
  const freeze = watcher.frozen === undefined && freezeOf(faults, watcher.from, watcher.resource);
  if (freeze) watcher.frozen = { id: freeze.id, revision: Math.max(freeze.revision, begun), hidden: [] };
}

/** Keeps an event from a frozen watch. Returns false for one that the watch may see. */
export function hideEvent({ clientFaults }: ApiServerState, { frozen }: Watcher, event: UnconvertedEvent): boolean {
  if (frozen === undefined || Number(event.object.metadata.resourceVersion) <= frozen.revision) return false;
  frozen.hidden.push(event);
  const freeze = clientFaults?.freezes.get(frozen.id);
  if (freeze !== undefined && event.type !== 'BOOKMARK') freeze.affected++;
  return true;
}

/** Returns whether a watch would resume at a revision that a fault has skipped. */
export function isSkipped({ skipped }: FaultsOfClients, { from, resource }: Watcher, resumeFrom = 0): boolean {
  return (
    resumeFrom > 0 &&
    skipped.some((one) => resumeFrom < one.before && isAmong(one, from) && isResource(one.resource, resource))
  );
}
