/** The proposals of a member: requests that wait until their entry is applied, and those answered recently. */

import { deepEqual } from '../../../protocol/deep-equal.ts';
import type { Message } from '../../../protocol/message.ts';
import type { EntryReply } from './store/store.ts';

/** A request that was proposed. */
export interface Proposal {
  readonly question: Message;
  /** When it was proposed, in ms since boot. */
  readonly at: number;
}

/** A request that was answered. */
interface AnsweredRequest {
  readonly body: unknown;
  readonly reply: EntryReply;
}

/**
 * One sender's requests: those that wait, and the last replies in two generations. When the latest is full, it replaces
 * the one before.
 */
interface RequesterHistory {
  readonly waiting: Set<number>;
  latest: Map<number, AnsweredRequest>;
  before: Map<number, AnsweredRequest>;
}

/** The waiting requests by number, in the order of their proposal, and the last replies by sender. */
export interface Proposals {
  readonly waiting: Map<number, Proposal>;
  readonly answers: Map<string, RequesterHistory>;
}

/** How many replies are kept at least. A request that is sent or delivered twice gets the same reply again. */
const repliesKept = 4_096;

/** Creates the state without any proposals. */
export function emptyProposals(): Proposals {
  return { waiting: new Map(), answers: new Map() };
}

/** Returns the state of a request: new, already waiting, or the reply it got before. */
export function findProposal(proposals: Proposals, message: Message): 'new' | 'waiting' | EntryReply {
  const { from, request } = message;
  if (request === 0) return 'new';
  const history = proposals.answers.get(from);
  if (history?.waiting.has(request)) return 'waiting';
  const answered = history?.latest.get(request) ?? history?.before.get(request);
  // A sender that lost its counter in a crash may reuse a number for a different request.
  return answered !== undefined && deepEqual(answered.body, message.body) ? answered.reply : 'new';
}

/** Records the request that waits for a proposal. */
export function rememberProposer(proposals: Proposals, number: number, message: Message, at: number): void {
  proposals.waiting.set(number, { question: message, at });
  if (message.request !== 0) historyOf(proposals, message.from).waiting.add(message.request);
}

/**
 * Removes and returns the request that waited for a proposal, which is now answered; undefined when none waits (any
 * more).
 */
export function takeProposer(proposals: Proposals, number: number, reply: EntryReply): Message | undefined {
  const message = proposals.waiting.get(number)?.question;
  if (message === undefined) return undefined;
  proposals.waiting.delete(number);
  recordReplyTo(proposals, message, reply);
  return message;
}

/** Records the reply to a request, even a refusal, so that a duplicate gets the same reply. */
export function recordReplyTo(proposals: Proposals, message: Message, reply: EntryReply): void {
  if (message.request !== 0) recordReply(historyOf(proposals, message.from), message, reply);
}

function recordReply(history: RequesterHistory, { request, body }: Message, reply: EntryReply): void {
  history.waiting.delete(request);
  history.latest.set(request, { body, reply });
  if (history.latest.size < repliesKept) return;
  history.before = history.latest;
  history.latest = new Map();
}

function historyOf({ answers }: Proposals, requester: string): RequesterHistory {
  return answers.getOrInsertComputed(requester, () => ({ waiting: new Set(), latest: new Map(), before: new Map() }));
}

/**
 * Removes and returns the requests proposed at or before a time. Their entries may still be applied, but without a
 * reply.
 */
export function takeOverdue(proposals: Proposals, until: number): Proposal[] {
  const overdue: Proposal[] = [];
  for (const [number, proposal] of proposals.waiting) {
    if (proposal.at > until) break;
    proposals.waiting.delete(number);
    overdue.push(proposal);
  }
  return overdue;
}
