/** The assumptions of a run: its omissions, without those that the story accepts, as one sentence for each name. */

import { type AssumptionName, assumptionNames, type Omission } from '../../protocol/assumptions.ts';
import { matchesPattern } from '../../protocol/star-pattern.ts';
import { briefOf, describeOmissions } from './wording.ts';

/** An assumption in a sentence, as the results of labs keep it. */
export interface AssumptionSummary {
  readonly name: AssumptionName;
  readonly text: string;
  /** How it can have changed the verdict; absent where nothing in the run points to that. */
  readonly effect?: string;
  /** A few words for one that most runs have, and that has no effect. */
  readonly brief?: string;
  /** Those of its omissions that have a code. */
  readonly coded?: readonly { readonly code: NonNullable<Omission['code']>; readonly text: string }[];
}

/** Something that a run has not simulated. */
export interface Assumption extends AssumptionSummary {
  /** Its parts, each with the name by which a story accepts only this one: `kinds:Rollout/shop`. */
  readonly items: readonly { readonly name: string; readonly text: string }[];
}

/** The most texts of one name that a lab tells. */
const textsMax = 5;

/** Returns the assumptions of several runs, one for each name. Seeds and variants can differ in what they assume. */
export function commonAssumptions(
  runs: readonly { readonly assumptions?: readonly AssumptionSummary[] }[],
): AssumptionSummary[] {
  const all = runs.flatMap(({ assumptions = [] }) => assumptions);
  return assumptionNames.flatMap((name): AssumptionSummary[] => {
    const named = all.filter((one) => one.name === name);
    // A lab can vary its add-ons.
    if (name === 'addons') return [...new Map(named.map((one) => [one.text, one])).values()];
    const [first] = named;
    if (first === undefined) return [];
    const parts = [...new Set(named.flatMap(({ text }) => text.split('; ')))];
    const kept = parts.slice(0, first.text.split('; ').length + textsMax);
    const text = [...kept, ...(kept.length < parts.length ? ['and more in other runs'] : [])].join('; ');
    const { effect } = named.find((one) => one.effect !== undefined) ?? {};
    const brief = named.every((one) => one.brief === first.brief) ? first.brief : undefined;
    return [{ name, text, ...(effect !== undefined && { effect }), ...(brief !== undefined && { brief }) }];
  });
}

/** A line of the list of assumptions. */
export interface AssumptionLine extends Pick<AssumptionSummary, 'text' | 'effect'> {
  readonly name: string;
}

/** Returns the list as people read it: first what can change the verdict, and last, in one line, what most runs assume. */
export function linesOf(assumptions: readonly AssumptionSummary[]): AssumptionLine[] {
  const usual = assumptions.filter(({ brief }) => brief !== undefined);
  const unusual = assumptions.filter(({ brief }) => brief === undefined);
  const text = usual.map(({ name, brief }) => `${brief} (${name})`).join('; ');
  return [
    ...unusual.filter(({ effect }) => effect !== undefined),
    ...unusual.filter(({ effect }) => effect === undefined),
    ...(usual.length > 1 ? [{ name: 'as usual', text }] : usual),
  ];
}

/** Returns a key that is the same for equal omissions. */
export function keyOfOmission({ name, subject, owner = '', text = '' }: Omission): string {
  // Of several settings that name a Service, the first is enough.
  return `${name}:${subject} ${owner} ${name === 'calls' && owner !== '' ? '' : text}`;
}

/** Returns the assumptions that omissions make up, the most consequential first. `accepted` is the `assume` of a story. */
export function assumptionsOf(
  omissions: readonly Omission[],
  accepted: readonly string[] = [],
  effectOf?: (name: AssumptionName, omissions: readonly Omission[]) => string | undefined,
): Assumption[] {
  const distinct = new Map<string, Omission>();
  for (const omission of omissions) {
    const { name, subject } = omission;
    if (accepted.some((pattern) => pattern === name || matchesPattern(pattern, `${name}:${subject}`))) continue;
    if (!distinct.has(keyOfOmission(omission))) distinct.set(keyOfOmission(omission), omission);
  }
  return assumptionNames.flatMap((name) => {
    const all = [...distinct.values()].filter((omission) => omission.name === name);
    if (all.length === 0) return [];
    const bySubject = new Map<string, Omission[]>(all.map(({ subject }) => [subject, []]));
    for (const omission of all) bySubject.get(omission.subject)?.push(omission);
    const items = [...bySubject].map(([subject, some]) => ({
      name: `${name}:${subject}`,
      text: describeOmissions(name, some),
    }));
    const effect = effectOf?.(name, all);
    const brief = effect === undefined ? briefOf(name, all) : undefined;
    const text = describeOmissions(name, all);
    const coded = all.flatMap(({ code, text = '' }) => (code === undefined ? [] : { code, text }));
    const notes = { ...(effect !== undefined && { effect }), ...(brief !== undefined && { brief }) };
    return [{ name, text, items, ...notes, ...(coded.length > 0 && { coded }) }];
  });
}
