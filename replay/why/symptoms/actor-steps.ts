/** A failed claim about a user's own actors, in their terms: the steps that led to their states, and those states. */

import { addonActorName } from '../../../cluster/addons/addon-at.ts';
import { describeState } from '../../../engine/statechart/state-name.ts';
import { messageId } from '../../../protocol/message.ts';
import type { ActorCourse, ObservedStep } from '../../../protocol/observed-actor.ts';
import { describeData, describeOwnMessage } from '../../../protocol/text/one-line-value.ts';
import { formatElapsed } from '../../../protocol/text/text-output.ts';
import type { NamedCause, WhyAnswer } from '../answers.ts';
import type { RunFacts } from '../facts/run-facts.ts';

/** The most actors that are told, and the most steps. Those that came last are nearest to the failure. */
const actorsMax = 6;
const stepsMax = 10;
/** A message that took longer is said to be late, in ms. */
const lateMs = 100;

export function answerAboutActors(facts: RunFacts, headline: string, all: readonly ActorCourse[]): WhyAnswer {
  const nameOf = (address: string) => addonActorName(facts.header?.cluster?.addons, address) ?? address;
  const latest = all.toSorted((a, b) => (b.last?.atMs ?? 0) - (a.last?.atMs ?? 0)).slice(0, actorsMax);
  const actors = all.filter((one) => latest.includes(one));
  const linkOf = ({ actor }: ActorCourse, step: ObservedStep | undefined, text: string): NamedCause => {
    const id = step?.message && { id: messageId(step.message) };
    const atMs = (step?.atMs ?? facts.beginMs) - facts.beginMs;
    return { code: 'state', topic: 'step', text, witnesses: [{ ...id, actor, atMs }] };
  };
  const steps = actors
    .flatMap((course) => stepsOf(course).map((step) => ({ course, step })))
    .sort((a, b) => a.step.atMs - b.step.atMs)
    .slice(-stepsMax)
    .map(({ course, step }) => {
      const cause = describeCause(facts, step, nameOf);
      const what = step.entered.length === 0 ? cause : `${cause}, and entered ${step.entered.join(' ')}`;
      return linkOf(course, step, `${formatElapsed(step.atMs - facts.beginMs)} ${nameOf(course.address)} ${what}.`);
    });
  const states = actors.map((course) => {
    const state = describeState(course.value as never);
    const context = describeData(withoutInput(course.context), 160);
    const parts = [state && `was in ${state}`, context && `had ${context}`].filter(Boolean);
    return linkOf(course, course.last, `${nameOf(course.address)} ${parts.join(', and ') || 'ran'}.`);
  });
  return { headline, isOnlyClaim: true, trigger: [], mechanism: steps, lasted: [], seen: states };
}

function stepsOf({ changes, last }: ActorCourse): readonly ObservedStep[] {
  return last === undefined || last.entered.length > 0 ? changes : [...changes, last];
}

function describeCause(facts: RunFacts, step: ObservedStep, nameOf: (address: string) => string): string {
  const { type, body, message, atMs } = step;
  if (type === 'xstate.init') return 'started';
  const [, delay] = /^xstate\.after\.([^.]+)/.exec(type) ?? [];
  if (delay !== undefined) return `had waited for ${/^\d+$/.test(delay) ? `${delay} ms` : `its delay "${delay}"`}`;
  const got = `got ${describeOwnMessage(type, body)}`;
  if (message === undefined) return got;
  const isLate = atMs - message.sentAtMs >= lateMs;
  return `${got} from ${nameOf(message.from)}${isLate ? `, sent at ${formatElapsed(message.sentAtMs - facts.beginMs)}` : ''}`;
}

/** Leaves out what every replica is given at its start. */
function withoutInput(context: unknown): unknown {
  if (typeof context !== 'object' || context === null) return context;
  const {
    apiserver: _apiserver,
    address: _address,
    peers: _peers,
    config: _config,
    ...rest
  } = context as never as Record<string, unknown>;
  return rest;
}
