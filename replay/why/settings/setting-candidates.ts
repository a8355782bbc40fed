/** All changes of one setting that are near a symptom, the likeliest first. They show what it depends on, and may do harm. */

import { componentsOf } from '../../../cluster/components.ts';
import type { Flag, Flags } from '../../../protocol/flags.ts';
import { schemaOf } from '../../../protocol/kubernetes/schema/schema.ts';
import { sentencesOf } from '../../../protocol/reasons/answer-lines.ts';
import type { PreparedStory } from '../../../story/prepared-story.ts';
import type { WhyAnswer } from '../answers.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import { subjectOf, weights } from '../observations/observation.ts';
import { graphOf, totalsOf } from '../observations/run-observations.ts';
import { fieldChangesOf } from './field-changes.ts';
import { type OtherValue, otherValuesOf, type SettingValue } from './other-values.ts';
import { isScaledByStep, type SettingChange } from './setting-change.ts';
import { ownerOf, partOfStory, type WrittenObject, writtenObjectsOf } from './written-objects.ts';

export interface SettingCandidate extends SettingChange {
  readonly value: SettingValue | null;
  /** The lower, the sooner it is tried. */
  readonly rank: number;
  /** If it leaves out a whole object: its subject. */
  readonly leftOut?: string;
}

/** What a reference between an object and the symptom adds to the rank of its settings. */
const distanceCost = 0.4;
/** An object without references, such as a LimitRange, acts on all. It counts as this far, and so does a component. */
const sharedDistance = 2;
/** What a setting gains if the answer has all the words of its name. */
const mentionGain = 1.5;

/** Returns the candidates for a symptom about some subjects. `answer` is what is known of it so far. */
export function findSettings(
  script: PreparedStory,
  facts: RunFacts,
  subjects: readonly string[],
  answer: WhyAnswer,
): SettingCandidate[] {
  const text = sentencesOf({ ...answer, reruns: [] }).join('\n');
  // The keys within a quoted value are not what the answer speaks of.
  const told = new Set(stemsOf(text.replace(/: [{[].*/g, '')));
  const shareTold = (name: string) => {
    const stems = stemsOf(name);
    return stems.filter((stem) => told.has(stem)).length / Math.max(1, stems.length);
  };
  const ranked = [
    ...ofObjects(script, facts, subjects, text),
    ...ofNodeGroups(script),
    ...ofComponents(script, shareTold),
  ].map((one) => {
    const [own = one.owner, outer = own] = one.names.filter((name) => !/^(\[|spec$)/.test(name)).reverse();
    return { ...one, rank: one.rank - (mentionGain * (2 * shareTold(own) + shareTold(outer))) / 3 };
  });
  return ranked.sort((a, b) => a.rank - b.rank);
}

/** Returns the beginnings of the words of a text or a name, so that `taint` matches `nodeTaintsPolicy`. */
function stemsOf(text: string): string[] {
  return (text.match(/[A-Z]?[a-z]{2,}|[A-Z]{3,}/g) ?? []).map((word) =>
    word.toLowerCase().replace(/s$/, '').slice(0, 5),
  );
}

function ofObjects(
  script: PreparedStory,
  facts: RunFacts,
  subjects: readonly string[],
  text: string,
): SettingCandidate[] {
  const graph = graphOf(facts);
  const toSymptom = graph.distancesFrom(subjects);
  const toAnswer = graph.distancesFrom(graph.mentionedIn(text));
  const observed = [...totalsOf(facts, { fromMs: facts.setUpEndMs, toMs: facts.endMs }).values()];
  const complaining = observed.filter(({ code, weight }) => code === 'event' && weight >= weights.warning);
  // Without the object that is asked about, or that reports the trouble, there is no question.
  const needed = new Set([...subjects, ...complaining.map(({ subject }) => subject)]);
  const written = writtenObjectsOf(script, facts.header?.story?.files ?? new Map());
  return [...Map.groupBy(written, ({ target }) => subjectOf(facts, target))].flatMap(([subject, versions]) => {
    const distance = Math.min(
      toSymptom.get(subject) ?? Infinity,
      (toAnswer.get(subject) ?? Infinity) + 1,
      graph.hasReferences(subject) ? Infinity : sharedDistance,
    );
    if (distance === Infinity) return [];
    const all = [...(needed.has(subject) ? [] : removalOf(subject, versions)), ...ofFields(facts, versions)];
    return all.map((one) => ({ ...one, rank: one.rank + distanceCost * distance }));
  });
}

/** An object that a step writes is left out with that step. */
function removalOf(leftOut: string, [source, other]: readonly WrittenObject[]): SettingCandidate[] {
  if (source?.role !== 'first' || other !== undefined) return [];
  const places = [{ source, path: [] }];
  return [{ owner: ownerOf(source), names: [], value: null, isWritten: true, rank: 0, places, leftOut }];
}

function ofFields(facts: RunFacts, versions: readonly WrittenObject[]): SettingCandidate[] {
  const changes = versions.flatMap((source) => {
    const { apiVersion, kind, metadata } = source.target;
    const list = facts.objects.versions.find(kind, metadata.namespace, metadata.name);
    const stored = source.role === 'first' ? list?.versions[0]?.value : list?.last;
    const isScaled = isScaledByStep(facts, source.target);
    return fieldChangesOf(source.fields, stored, schemaOf(apiVersion, kind))
      .filter(({ names }) => !(isScaled && source.role === 'first' && names.join('.') === 'spec.replicas'))
      .map((change) => ({ ...change, source }));
  });
  const alike = Map.groupBy(changes, ({ source, names, value }) => JSON.stringify([ownerOf(source), names, value]));
  return [...alike.values()].map((all) => {
    // A patch keeps what it does not mention.
    const places = all.filter(({ source, isWritten }, i) => i === 0 || isWritten || source.role !== 'patch');
    const { source, names, value, isWritten, rank } = places.find((one) => one.isWritten) ?? places[0]!;
    return { owner: ownerOf(source), names, value, isWritten, rank, places };
  });
}

function ofNodeGroups(script: PreparedStory): SettingCandidate[] {
  const source = partOfStory(script, ['cluster', 'nodeGroups']);
  return (script.story.cluster?.nodeGroups ?? []).flatMap((group, i) =>
    (['min', 'max'] as const).flatMap((field) =>
      otherValuesOf(group[field])
        .filter(({ value }) => (field === 'min' ? Number(value) <= group.max : Number(value) >= (group.min || 1)))
        .map((other) => ({
          ...other,
          owner: 'cluster',
          names: ['nodeGroups', `[${i}]`, field],
          isWritten: true,
          places: [{ source, path: [i, field] }],
        })),
    ),
  );
}

/** The flags that the story sets are near. Another is if the answer has a word of its name; for a number, most of them. */
function ofComponents(script: PreparedStory, shareTold: (name: string) => number): SettingCandidate[] {
  const { settings = {}, addons, nodeGroups } = script.story.cluster ?? {};
  const source = partOfStory(script, ['cluster', 'settings']);
  const components = Object.entries<Flags>(componentsOf(addons).flags);
  return components
    .filter(([owner]) => owner !== 'cluster-autoscaler' || nodeGroups !== undefined)
    .flatMap(([owner, flags]) =>
      Object.entries(flags).flatMap(([name, flag]): SettingCandidate[] => {
        const written = settings[owner]?.[name];
        const isWritten = written !== undefined;
        const setting = { owner, names: [name], isWritten, places: [{ source, path: [owner, name] }] };
        const others = valuesOfFlag(flag, isWritten ? flag.read(written) : flag.fallback);
        if (isWritten) return [{ value: null, rank: 0 }, ...others].map((other) => ({ ...setting, ...other }));
        const isNear = shareTold(name) > (typeof flag.fallback === 'number' ? 0.5 : 0);
        const penalty = 1 + distanceCost * sharedDistance;
        return isNear ? others.map(({ value, rank }) => ({ ...setting, value, rank: rank + penalty })) : [];
      }),
    );
}

function valuesOfFlag({ form, read, write }: Flag<unknown>, current: unknown): OtherValue[] {
  const choices = form.startsWith('one of ') ? form.slice('one of '.length).split(', ') : [];
  const others = [...choices.map((value) => ({ value, rank: 0 })), ...otherValuesOf(write?.(current) ?? current)];
  return others.filter(({ value }) => read(value) !== undefined && read(value) !== current);
}
