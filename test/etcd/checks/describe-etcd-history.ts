/** Describes calls of etcd, and why their history is not linearizable. */

import type { LinearizabilityResult } from '../../../protocol/linearizability.ts';
import type { Compare, KvOp, RangeBody, TxnBody } from '../../../protocol/messages/etcd.ts';
import type { EtcdReply } from '../clients/history.ts';
import type { ModelCall } from './etcd-model.ts';
import { type EtcdState, endLease, isWithin, readRange, runTxn } from './etcd-state.ts';
import { describeKeyChange, type Revision, type RevisionHistory } from './revision-history.ts';

/** Number of calls shown before the one that does not fit. */
const callsBefore = 8;

/** Describes why a history is not linearizable: the last calls that fit, and those of which one had to come next. */
export function describeViolation(
  result: LinearizabilityResult<EtcdState, ModelCall> & { verdict: 'violation' | 'undecided' },
  epochMs: number,
  history?: RevisionHistory,
): string {
  const { order, state, next, overdue } = result;
  const meant = keysOf(overdue);
  const before = order.filter((call) => meant.length === 0 || keysOf(call).some((key) => meant.includes(key)));
  const told = history?.revisions.get(state.revision + 1);
  return [
    `${result.verdict === 'violation' ? 'not linearizable' : 'undecided whether linearizable'}: ${order.length} calls fit one order, and then the store is at revision ${state.revision}, with`,
    `  ${[...state.kvs.values()].map(({ key, value, modRevision }) => `${key}=${String(value)}@${modRevision}`).join(', ') || 'no keys'}`,
    ...(told === undefined
      ? []
      : [
          `  revision ${state.revision + 1} was told to watchers or its writer as: ${[...told.events.values()].map(describeKeyChange).join(', ')}`,
        ]),
    ...(before.length > 0 ? ['the last of them that touch the same keys:'] : []),
    ...before.slice(-callsBefore).map((call) => `  ${describeCall(call, epochMs)}`),
    'one of these had to come next, and none fits:',
    ...next
      .filter((call) => isRelevant(call, told))
      .map((call) => `  ${describeCall(call, epochMs)}\n    ${explainMismatch(state, call)}`),
    `the first of them had to, by its end: ${overdue.client}'s`,
  ].join('\n');
}

/**
 * Returns whether a call is shown. Of the many with an unknown outcome, only those that could have made the revision
 * are.
 */
function isRelevant(call: ModelCall, revision: Revision | undefined): boolean {
  if (call.answered !== undefined) return true;
  return revision !== undefined && keysOf(call).some((key) => revision.events.has(key));
}

/** Describes a call in one line. */
export function describeCall(call: ModelCall, epochMs: number): string {
  const { client, member, startMs, endMs, asked, answered } = call;
  const seconds = (ms: number) => ((ms - epochMs) / 1000).toFixed(3);
  const span = `${seconds(startMs)}–${Number.isFinite(endMs) ? seconds(endMs) : '?'} s`;
  return `${client} at ${member}, ${span}: ${describeRequest(asked)} → ${answered === undefined ? 'no answer' : describeReply(answered)}`;
}

/** Describes why a call does not fit a state. */
function explainMismatch(state: EtcdState, { asked, answered }: ModelCall): string {
  const { revision } = state;
  if (asked.type === 'lease.expire')
    return `lease ${asked.body.id} has ${endLease(state, asked.body.id).changed.size} keys then, not what was deleted`;
  if (answered === undefined) return 'if it was done at all, it was not what made this revision';
  const answeredRevision = 'revision' in answered.body ? answered.body.revision : undefined;
  if (asked.type === 'kv.range') {
    if (answeredRevision !== revision)
      return `it was answered at revision ${answeredRevision}: ${answeredRevision! < revision ? 'stale' : 'before that was written'}`;
    return `the store held ${list(readRange(state, asked.body).kvs)}`;
  }
  if (asked.type !== 'kv.txn') return `it was answered ${describeReply(answered)}`;
  const run = runTxn(state, asked.body);
  if (run === undefined) return 'its lease is over then';
  return `done then, it is at revision ${run.state.revision}, its comparisons ${run.succeeded ? 'hold' : 'do not hold'}`;
}

function describeRequest({ type, body }: ModelCall['asked']): string {
  if (type === 'kv.txn') return describeTxn(body);
  if (type === 'kv.range') return describeRange(body);
  if (type === 'kv.compact') return `compact at ${body.revision}`;
  return `${type} ${body.id}`;
}

function describeTxn({ compare, success, failure }: TxnBody): string {
  const [then, otherwise] = [success, failure].map((ops) => ops.map(describeOp).join(', '));
  if (compare.length === 0) return then!;
  return `if ${compare.map(describeCompare).join(' and ')} ${then}${otherwise === '' ? '' : ` else ${otherwise}`}`;
}

function describeCompare({ key, target, op, value }: Compare): string {
  return `${target}(${key})${op}${String(value)}`;
}

function describeOp(op: KvOp): string {
  if (op.op === 'range') return describeRange(op.range);
  if (op.op === 'delete') return `delete ${op.key}${op.rangeEnd === undefined ? '' : '…'}`;
  return `put ${op.key}=${String(op.value)}${(op.lease ?? 0) === 0 ? '' : ` on lease ${op.lease}`}`;
}

function describeRange({ key, rangeEnd, revision, limit, serializable }: RangeBody): string {
  const past = revision === undefined ? '' : ` at revision ${revision}`;
  const first = limit === undefined ? '' : `, the first ${limit}`;
  return `${serializable === true ? 'local ' : ''}get ${key}${rangeEnd === undefined ? '' : '…'}${past}${first}`;
}

function describeReply({ type, body }: EtcdReply): string {
  switch (type) {
    case 'kv.committed':
      return `revision ${body.revision}, comparisons ${body.succeeded ? 'held' : 'did not hold'}`;
    case 'kv.ranged':
      return `revision ${body.revision}: ${list(body.kvs)}`;
    case 'etcd.refused':
      return body.code;
    case 'lease.granted':
    case 'lease.described':
      return `lease ${body.id}, ${body.ttlSeconds} s`;
    default:
      return `revision ${body.revision}`;
  }
}

function list(kvs: readonly { key: string; value: unknown; modRevision: number }[]): string {
  return kvs.map(({ key, value, modRevision }) => `${key}=${String(value)}@${modRevision}`).join(', ') || 'nothing';
}

/** Returns the single keys of a call; none where it reads a range. */
function keysOf({ asked }: ModelCall): string[] {
  if (asked.type === 'kv.range') return asked.body.rangeEnd === undefined ? [asked.body.key] : [];
  if (asked.type !== 'kv.txn') return [];
  const { compare, success, failure } = asked.body;
  const named = [...success, ...failure].map((op) => (op.op === 'range' ? op.range.key : op.key));
  return [...new Set([...compare.map(({ key }) => key), ...named])].filter((key) => isWithin(key, '\0', '\0'));
}
