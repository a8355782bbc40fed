/** An answer as people read it: one sentence with symptom and cause, and then only what that has not said. */

import { formatElapsed } from '../text/text-output.ts';
import { type Cause, type CauseChain, refutedTopic, steadyTopic } from './cause.ts';
import { clauseOf } from './cause-words.ts';

/** Returns an answer whose headline has its cause, and whose parts repeat nothing. */
export function shortAnswerOf(answer: CauseChain): CauseChain {
  const { trigger, enabledBy = [], mechanism, lasted, reruns = [] } = answer;
  const isRefuted = reruns.some(({ topic }) => topic === refutedTopic);
  // Without a trigger, the end of the mechanism is nearest to the cause. A quotation is no cause.
  const reason = mechanism.findLast(isReason);
  const isLate = (trigger[0]?.event?.atMs ?? 0) > (answer.seenMs ?? Infinity);
  const isUntelling = isRefuted || isLate || (reason !== undefined && isOwnBeginning(trigger[0], answer));
  const cause = (isUntelling ? undefined : trigger[0]) ?? reason;
  const isBefore = ({ event }: Cause) => (event?.atMs ?? Infinity) < (cause?.event?.atMs ?? -Infinity);
  // That a run has clients at all is nothing that came first.
  const earlier = enabledBy.find((link) => isBefore(link) && link.topic !== steadyTopic);
  const clauses = [cause && `because ${partOf(cause, 'of ')}`, earlier && `after ${partOf(earlier, '')}`];
  const headline = headlineWith(answer, clauses.filter(Boolean).join(', '));
  const told = [cause, earlier].filter((link) => link !== undefined);
  const isNew = (link: Cause) => {
    if (told.some((one) => repeats(link, one))) return false;
    told.push(link);
    return true;
  };
  const parts = {
    trigger: trigger.filter(isNew),
    enabledBy: enabledBy.filter(isNew),
    mechanism: mechanism.filter(isNew),
    lasted: lasted.filter(isNew),
  };
  return { ...answer, headline, ...parts, reruns: reruns.map((link) => withShortNames(link, told)) };
}

function headlineWith({ headline, isOnlyClaim }: CauseChain, reason: string): string {
  if (isOnlyClaim) return reason && `It failed ${reason}.`;
  return reason ? `${headline.replace(/\.$/, '')}, ${reason}.` : headline;
}

/** That an object was created does not say why it has never worked, nor a cordon why its drain hangs. */
function isOwnBeginning(trigger: Cause | undefined, { headline }: CauseChain): boolean {
  const [, title] = /^(\S+) was (?:created|cordoned) /.exec(trigger?.text ?? '') ?? [];
  return title !== undefined && headline.replace('The drain of ', '').startsWith(`${title} `);
}

/** A back-off follows from the cause. The steps of actors, and what a dump shows, are only evidence. */
function isReason({ code, topic }: Cause): boolean {
  return code !== 'back-off' && !(code === 'state' && (topic === 'step' || topic?.startsWith('dump')));
}

/** A component that was down says no more than the fault that has stopped it. */
function repeats({ code, text, event }: Cause, told: Cause): boolean {
  if (event !== undefined) return event.what === told.event?.what && event.atMs === told.event.atMs;
  const down = code === 'component' ? /^(.+) was down\.$/.exec(text)?.[1] : undefined;
  return text === told.text || (down !== undefined && told.event?.what.endsWith(down) === true);
}

/** Turns sentences into a part of one. `preposition` comes before `a fault at …`, which has no verb. */
function partOf({ text, topic }: Cause, preposition: string): string {
  const whole = text.replace(/\.$/, '');
  // What stands in parentheses or quotes is not taken apart.
  const end = whole.replace(/\([^()]*\)|"[^"]*"/g, (part) => '_'.repeat(part.length)).search(/[:.] /);
  const [start, details] = end < 0 ? [whole] : [whole.slice(0, end), whole.slice(end + 2)];
  const hasVerb = topic !== steadyTopic && !/^(A fault|A change|More load) (at|before|from) /.test(start);
  const rest = details && clauseOf({ text: details });
  const ending = !rest ? '' : /\(/.test(whole) && whole[end] === ':' ? `: ${rest}` : ` (${rest})`;
  return `${hasVerb ? '' : preposition}${clauseOf({ text: start })}${ending}`;
}

/** Calls the faults and changes that the answer has named by their times. */
function withShortNames(link: Cause, told: readonly Cause[]): Cause {
  const events = told.flatMap(({ event }) => event ?? []);
  const text = events.reduce((known, { kind, what, atMs }) => {
    const time = formatElapsed(atMs);
    const isAlone = events.every((one) => one.what === what || formatElapsed(one.atMs) !== time);
    // The failure of a real host is called a fault too.
    const noun = kind === 'host' ? 'fault' : kind;
    return isAlone ? known.replaceAll(`"${what}" at ${time}`, `the ${noun} at ${time}`) : known;
  }, link.text);
  return { ...link, text };
}
