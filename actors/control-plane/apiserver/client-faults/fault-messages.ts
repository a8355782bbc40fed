/** Begins and ends the faults of clients in pods. A restart of the server ends them too. */

import type { ClientFaultBegin, ClientFaultEnd } from '../../../../protocol/messages/client-faults.ts';
import { sendReply } from '../request/answer.ts';
import { beginRequest } from '../request/begin-request.ts';
import { findRecentWrite } from '../request/recent-writes.ts';
import type { ApiServerSelf } from '../state.ts';
import { sendEvent } from '../watch/dispatch.ts';
import { refuseWatch, removeWatch } from '../watch/serve-watch.ts';
import type { FaultsOfClients, Freeze } from './faults-in-force.ts';
import { freezeWatch, skippedStatus } from './frozen-views.ts';

export function beginClientFault({ state }: ApiServerSelf, { body: { effect, ...names } }: ClientFaultBegin): void {
  state.clientFaults ??= { freezes: new Map(), writes: new Map(), skipped: [] };
  const fault = { ...names, affected: 0, held: [] };
  if ('write' in effect) {
    state.clientFaults.writes.set(fault.id, { ...fault, ...effect, count: 0, writing: new Set(), refused: undefined });
    return;
  }
  state.clientFaults.freezes.set(fault.id, { ...fault, ...effect, revision: effect.revision ?? state.revision });
  for (const watcher of state.watchers.values()) freezeWatch(state.clientFaults, watcher);
}

export function endClientFault(self: ApiServerSelf, { body: { id } }: ClientFaultEnd): void {
  const { clientFaults, recent } = self.state;
  if (clientFaults === undefined) return;
  const freeze = clientFaults.freezes.get(id);
  const write = clientFaults.writes.get(id);
  clientFaults.freezes.delete(id);
  clientFaults.writes.delete(id);
  if (freeze !== undefined) thawWatches(self, clientFaults, freeze);
  for (const { question, reply } of (freeze ?? write)?.held ?? []) {
    if (reply === undefined) beginRequest(self, question);
    else {
      const begun = findRecentWrite(recent, question);
      if (begun !== undefined) begun.answer = reply;
      sendReply(self, question, reply);
    }
  }
}

/** Sends the hidden events, or ends their watches as if these events had been compacted. */
function thawWatches(self: ApiServerSelf, faults: FaultsOfClients, { id, clients, resource, isSkipped }: Freeze): void {
  if (isSkipped) faults.skipped.push({ clients, resource, before: self.state.revision });
  for (const watcher of [...self.state.watchers.values()]) {
    if (watcher.frozen?.id !== id) continue;
    const { hidden } = watcher.frozen;
    watcher.frozen = undefined;
    freezeWatch(faults, watcher);
    if (isSkipped && hidden.length > 0) {
      removeWatch(self, watcher.id);
      refuseWatch(self, watcher, skippedStatus);
    } else for (const { old, ...event } of hidden) sendEvent(self, watcher, event, old);
  }
}
