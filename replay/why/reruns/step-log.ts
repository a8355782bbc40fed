/** Notes what each step of a story does in its run, and so finds the candidates for a cause. */

import type { StoryAction } from '../../../story/format/step.ts';
import type { Story } from '../../../story/format/story.ts';
import { elapsed, type RunContext } from '../../../story/play/run-context.ts';
import { actionNamesIn } from '../../../story/story-actions.ts';
import { atOnceMs } from '../../../trace/fault-reports.ts';
import type { VersionList } from '../facts/object-versions.ts';
import { joinEventNames, type OutsideEvent } from '../facts/outside-events.ts';
import { nameOfClient, type RunFacts } from '../facts/run-facts.ts';
import { fromOutside } from '../facts/sightings.ts';
import type { StepCourse } from './changed-story.ts';
import type { CauseCandidate } from './reruns.ts';

/** The steps of a group count as the step that has the group. */
const numberOf = (name: string) => Number.parseInt(name, 10);

export class StepLog implements StepCourse {
  readonly begunMs = new Map<number, number>();
  stoppedAt: number | undefined;
  stoppedMs: number | undefined;
  /** The step that had begun last at each input. */
  readonly #stepOfInput: number[] = [];
  /** The random numbers that each step has drawn. */
  readonly #draws: { readonly step: number; readonly atMs: number; readonly value: number }[] = [];
  #step = 0;

  /** Called for each input of the recorded run. */
  handleInput(): void {
    this.#stepOfInput.push(this.#step);
  }

  /** Follows the recorded run. */
  watch(context: RunContext): void {
    const { random } = context;
    context.onStep = (name) => {
      this.#step = numberOf(name);
      this.begunMs.getOrInsertComputed(this.#step, () => elapsed(context));
    };
    context.skipsStep = (name) => {
      this.stoppedAt ??= numberOf(name);
      this.stoppedMs ??= elapsed(context);
      return false;
    };
    const draw = () => {
      const value = random();
      this.#draws.push({ step: this.#step, atMs: elapsed(context), value });
      return value;
    };
    Object.assign(context, { random: draw });
  }

  /** Lets the steps of a rerun choose as they did, whichever are left out. Returns a list that gets those that fail. */
  guide(context: RunContext, random: () => number): number[] {
    const later = this.#draws.filter(({ atMs }) => atMs > elapsed(context));
    const draws = Map.groupBy(later, ({ step }) => step);
    const failed: number[] = [];
    let step = 0;
    context.onStep = (name) => {
      step = numberOf(name);
    };
    context.skipsStep = (name) => failed.push(numberOf(name)) > 0;
    Object.assign(context, { random: () => draws.get(step)?.shift()?.value ?? random() });
    return failed;
  }

  /** Returns the steps and flows that a rerun can leave out, and the steps that only end a fault. */
  findCandidates(story: Story, facts: RunFacts): { candidates: CauseCandidate[]; repairs: number[] } {
    const eventsOf = Map.groupBy(facts.events.all, ({ input }) => this.#stepOfInput[input ?? -1]);
    const candidates = flowsOf(story, facts);
    const repairs: number[] = [];
    for (const [step, atMs] of this.begunMs) {
      const [action] = actionNamesIn(story.story?.[step - 1] ?? {});
      if (action === undefined || action === 'show') continue;
      const [first, ...later] = (eventsOf.get(step) ?? []).filter(({ what }) => what !== '');
      // A crash with `for` ends in a restart, which is no further fault.
      const rest = later.filter(({ command }) => command?.do !== 'restart' || first?.command?.do === 'restart');
      if (first === undefined && facts.events.all.some((event) => this.isEndedBy(event, step))) repairs.push(step);
      else {
        const what = describeStep(facts, story.story?.[step - 1] ?? {}, atMs) || `step ${step} (${action})`;
        const event = first ?? { kind: 'change', what, ...fromOutside(atMs), momentMs: atMs, untilMs: atMs };
        candidates.push({ step, events: [event, ...rest] });
      }
    }
    return { candidates: candidates.sort((a, b) => a.events[0].atMs - b.events[0].atMs), repairs };
  }

  /** Returns whether a fault has ended when a step began. */
  isEndedBy({ kind, untilMs }: OutsideEvent, step: number): boolean {
    return kind === 'fault' && Math.abs(untilMs - (this.begunMs.get(step) ?? 0)) < atOnceMs;
  }
}

/** A node registers itself within this many ms. */
const joinMs = 5000;

/** Names a step that is no fault and writes no object; empty if its number says most. */
function describeStep(facts: RunFacts, { request, join }: StoryAction, atMs: number): string {
  if (request !== undefined) return facts.hideSecrets(`${request.method ?? 'GET'} ${request.url}`);
  if (join === undefined) return '';
  const isNew = ({ versions: [first] }: VersionList) => first && first.atMs >= atMs && first.atMs < atMs + joinMs;
  const nodes = facts.objects.versions.ofKind('Node').filter(isNew);
  return joinEventNames(nodes.map(({ last }) => `add node ${last.metadata.name}`));
}

function flowsOf({ traffic = [] }: Story, facts: RunFacts): CauseCandidate[] {
  return [...facts.events.flows].flatMap(([address, event]): CauseCandidate[] => {
    const plan = traffic.find(({ name }) => name === nameOfClient(address));
    if (plan === undefined) return [];
    const isRise = typeof plan.rate !== 'string';
    const what = isRise ? `the rise of traffic ${plan.name}` : event.what;
    return [{ flow: { name: plan.name, isRise }, events: [{ ...event, what }] }];
  });
}
