/** Follows the clients of a rule through their events: the outcomes of the actions, and the result of the check. */

import type { CallTarget } from '../../../protocol/client-events.ts';
import type { CallCompletion, CallInvocation, ShownCall } from '../../../protocol/client-history.ts';
import { actionPrefix } from '../../../protocol/client-rules.ts';
import { listWords } from '../../../protocol/text/lists.ts';
import type { ClientEvidence, RunWarning } from '../../outcome.ts';

/** A failed assertion, with the actions that have most likely led to it. Their times are those of the run. */
export interface BrokenRule {
  readonly what: string;
  readonly calls: readonly ShownCall[];
}

interface EndedAction extends ShownCall {
  readonly id: number;
  readonly name: string;
  readonly result: 'succeeded' | 'failed' | 'unknown';
}

const shownMax = 6;
const patienceMs = 180_000;

export class RuleRun {
  readonly actions: readonly string[];
  broken: BrokenRule | undefined;
  private readonly open = new Map<number, CallInvocation & { readonly fromMs: number }>();
  private readonly ended: EndedAction[] = [];
  /** What has kept each action from getting an answer since the end of the story; undefined before that. */
  private unanswered: Map<string, string> | undefined;
  private storyEndMs = Number.POSITIVE_INFINITY;
  /** Why the set-up has failed last. */
  private setUpProblem: string | undefined;
  private isChecked = false;
  private hasEnded = false;

  constructor(actions: readonly string[]) {
    this.actions = actions;
  }

  handleStart(start: CallInvocation, nowMs: number): void {
    this.open.set(start.client, { ...start, fromMs: nowMs });
  }

  handleEnd({ client, error, isRefused, isBroken }: CallCompletion, nowMs: number): void {
    const { name: call = '', value: id = 0, fromMs = nowMs } = this.open.get(client) ?? {};
    if (call === 'setup') this.setUpProblem = error;
    else if (call === 'check') this.isChecked = error === undefined || isBroken === true;
    else {
      const name = call.slice(actionPrefix.length);
      const result = error === undefined ? 'succeeded' : isRefused ? 'failed' : 'unknown';
      const outcome = error === undefined ? 'done' : `${result}: ${error}`;
      this.ended.push({
        id,
        name,
        result,
        client,
        server: '',
        what: `${name} ${id}`,
        outcome,
        startMs: fromMs,
        endMs: nowMs,
      });
      if (result !== 'unknown' && fromMs >= this.storyEndMs) this.unanswered?.delete(name);
      else if (result === 'unknown' && this.unanswered?.has(name)) this.unanswered.set(name, `${name} fails: ${error}`);
    }
    if (isBroken) this.broken ??= { what: error ?? '', calls: this.#findSuspects(error ?? '').map(shownOf) };
  }

  handleContainerEnd(): void {
    this.hasEnded = true;
  }

  endStory(nowMs: number): void {
    this.storyEndMs = nowMs;
    this.unanswered = new Map(this.actions.map((name) => [name, `${name} has not ended`]));
  }

  /** Returns the calls that the clients are asked for now. */
  nextRequests(): CallTarget[] {
    const isAsked = this.unanswered?.size === this.actions.length && this.actions.length > 0;
    return isAsked && !this.hasEnded ? [{ name: 'check', key: '', server: '' }] : [];
  }

  /** Returns what the calls after the story have not shown yet. */
  findUnserved(): string | undefined {
    if (this.setUpProblem !== undefined) return `setup fails: ${this.setUpProblem}`;
    if (this.isChecked || this.broken !== undefined || this.actions.length === 0) return undefined;
    if (this.unanswered === undefined) return 'the story has not ended';
    const [problem = 'the check has not ended'] = this.unanswered.values();
    return this.hasEnded ? 'their container has ended' : problem;
  }

  /** Returns whether an action has stayed without an answer for longer after the story than TCP may take to resend. */
  isOverdue(nowMs: number): boolean {
    return (this.unanswered?.size ?? 0) > 0 && nowMs - this.storyEndMs > patienceMs;
  }

  /** Returns what a pass does not show. */
  findWarnings(): RunWarning[] {
    const unchecked = (text: string) => ({ name: 'clients-unchecked', text }) as const;
    if (this.actions.length === 0)
      return [{ ...unchecked('The rule has no actions yet, so nothing was written or read back.'), isMinor: true }];
    if (!this.isChecked) return [unchecked('The run ended before the check of its rule.')];
    const undone = this.actions.filter(
      (name) => !this.ended.some((one) => one.name === name && one.result === 'succeeded'),
    );
    const last = this.ended.findLast(({ name }) => name === undone[0]);
    const text = `No ${listWords(undone)} was ever done, so the rule was not tested: the last one has ${last?.outcome}.`;
    return last === undefined ? [] : [{ name: 'never-done', text }];
  }

  /** Returns a warning if actions have thrown or timed out, for a run in which nothing has disturbed them. */
  findErrors(): RunWarning[] {
    const [first, ...others] = this.ended.filter(({ result }) => result === 'unknown');
    if (first === undefined) return [];
    const count = `${others.length + 1} of ${this.ended.length} actions`;
    const text = `${count} threw or timed out without any fault. The first was ${first.what}, ${first.outcome}`;
    return [{ name: 'outage', text }];
  }

  get evidence(): ClientEvidence {
    const count = (result: EndedAction['result']) => this.ended.filter((one) => one.result === result).length;
    const counts = { succeeded: count('succeeded'), failed: count('failed'), unknown: count('unknown') };
    const duringStory = (all: readonly EndedAction[]) =>
      all.flatMap(({ id, startMs }) => (startMs < this.storyEndMs ? id : [])).sort((a, b) => a - b);
    const suspects = duringStory(this.#findSuspects(this.broken?.what ?? ''));
    const actions = { checks: Number(this.isChecked), ...(this.broken && { ids: duringStory(this.ended), suspects }) };
    return { ...counts, excused: 0, servers: 0, finalServers: 0, actions };
  }

  /** Returns the actions whose IDs a message has, and those that were not done, in the order of their starts. */
  #findSuspects(message: string): EndedAction[] {
    const numbers = new Set(message.slice(message.indexOf(': ')).match(/\d+/g)?.map(Number));
    const isSlow = ({ startMs, endMs = startMs }: EndedAction) => endMs - startMs > 500;
    const rankOf = (one: EndedAction) =>
      Number(numbers.has(one.id)) * 2 + Number(one.result === 'unknown' || isSlow(one));
    const ranked = this.ended.filter((one) => rankOf(one) > 0).sort((a, b) => rankOf(b) - rankOf(a));
    return ranked.slice(0, shownMax).sort((a, b) => a.startMs - b.startMs);
  }
}

function shownOf({ id, name, result, ...shown }: EndedAction): ShownCall {
  return shown;
}
