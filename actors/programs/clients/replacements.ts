/** Has a member replaced that returns with a new volume. The clients see that in its claim, as an operator would. */

import { reportClientEvent } from '../../../protocol/client-events.ts';
import { hostOf } from '../../../protocol/client-history.ts';
import type { ObjectDelta } from '../../../protocol/messages/informer.ts';
import type { Client, ClientsProcess, ClientsState, ClientTask, Replacements } from './state.ts';

const retryMs = 1000;

/** Notes the members whose claims were made anew. The name of a StatefulSet's claim ends with that of its pod. */
export function noteClaims(process: ClientsProcess, changes: readonly ObjectDelta[]): void {
  const { claims, dueMs } = process.state.replacements as Replacements;
  for (const { object } of changes) {
    const { namespace, name = '', uid = '' } = object.metadata ?? {};
    const knownUid = claims.get(`${namespace}/${name}`) ?? uid;
    claims.set(`${namespace}/${name}`, uid);
    if (knownUid === uid) continue;
    const member = process.state.settings.servers.find((server) => name.endsWith(`-${hostOf(server)}`));
    reportClientEvent(process.actor, { is: 'newClaim', claim: name, ...(member && { member }) });
    if (member !== undefined) dueMs.set(member, process.monotonic());
  }
}

/** Returns a replacement that is due, if the client is at another server. */
export function beginReplacement(state: ClientsState, client: Client, nowMs: number): ClientTask | undefined {
  const { replacements, settings } = state;
  for (const [member, dueMs] of replacements?.dueMs ?? []) {
    if (nowMs < dueMs || member === settings.servers[client.server]) continue;
    replacements?.dueMs.set(member, Number.POSITIVE_INFINITY);
    return { is: 'replaceMember', key: member };
  }
  return undefined;
}

/** A replacement is repeated until it succeeds, and also if the member has lost its volume again meanwhile. */
export function endReplacement(state: ClientsState, member: string, hasFailed: boolean, nowMs: number): void {
  const { dueMs } = state.replacements as Replacements;
  if (hasFailed) dueMs.set(member, nowMs + retryMs);
  else if (dueMs.get(member) === Number.POSITIVE_INFINITY) dueMs.delete(member);
}
