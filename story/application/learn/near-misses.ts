/** Finds what a name or a selector that matches nothing seems to mean. What the files merely lack has no near miss. */

import { editsBetween } from '../../../protocol/spelling.ts';
import { wordsOf } from './vocabulary.ts';

type Labels = Readonly<Record<string, string>>;

/** A workload, as far as a selector is concerned. */
export interface Selectable {
  readonly name: string;
  readonly labels: Labels;
}

/** Returns whether two names are one typo apart. Names that differ in a number are those of different things. */
export function isTypoOf(one: string, other: string): boolean {
  const lettersOf = (text: string) => text.replace(/\d/g, '');
  return Math.max(one.length, other.length) >= 4 && editsBetween(lettersOf(one), lettersOf(other)) === 1;
}

/** Labels that controllers and the programs themselves put on running pods. */
const addedLabel = /role|leader|master|primary|active|pod-name|pod-index|-hash$/i;

const stemOf = (name: string) =>
  wordsOf(name)
    .filter((word) => !/^(service|svc|pdb|budget|deployment|deploy)$/.test(word))
    .join('-');

/** Returns the workload that an object means by a selector that matches no pod: its namesake, or one a typo away. */
export function findMeant<One extends Selectable>(
  name: string,
  selector: Labels,
  workloads: readonly One[],
): One | undefined {
  const missedBy = ({ labels }: One) => Object.entries(selector).filter(([key, value]) => labels[key] !== value);
  if (waitsForLabel(selector, workloads)) return undefined;
  const isMistyped = (one: One) =>
    missedBy(one).every(([key, value]) =>
      Object.entries(one.labels).some(
        ([ownKey, own]) => (key === ownKey && isTypoOf(value, own)) || (value === own && isTypoOf(key, ownKey)),
      ),
    );
  return workloads.find((one) => stemOf(one.name) === stemOf(name)) ?? workloads.find(isMistyped);
}

/** Returns whether a selector lacks only labels that a workload's pods may get while they run. */
export function waitsForLabel(selector: Labels, workloads: readonly Selectable[]): boolean {
  return workloads.some(({ labels }) =>
    Object.entries(selector).every(
      ([key, value]) => labels[key] === value || (!(key in labels) && addedLabel.test(key)),
    ),
  );
}
