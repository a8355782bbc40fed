/** Compares our answers with Kubernetes's for many inputs of one decision. */

import { isDeepStrictEqual } from 'node:util';
import type { Decision } from './decision.ts';

export interface Difference {
  input: unknown;
  ours: unknown;
  theirs: unknown;
}

export interface Comparison {
  /** Inputs for which both decide the same, with the answer. */
  equal: { input: unknown; output: unknown }[];
  /** How many differences each sentence explains. */
  explained: Map<string, number>;
  /** The others, those with the shortest input first. */
  differences: Difference[];
}

/** Returns a value as JSON would carry it. */
export function asJson(value: unknown): unknown {
  return value === undefined ? null : JSON.parse(JSON.stringify(value));
}

/** Returns what Kubernetes decides for each input. */
export type Ask = (inputs: readonly unknown[]) => Promise<unknown[]>;

export const mapOrder =
  'Where a Kubernetes result depends on the order of a Go map, Troupe always returns the same one of the possible results.';

/** How often Kubernetes is asked for its possible results. One that it gives once in eight times is all but sure to come. */
const draws = 200;

/** Compares the answers for all inputs. Where Kubernetes has several answers to one input, ours must be among them. */
export async function compare(decision: Decision, inputs: readonly unknown[], ask: Ask): Promise<Comparison> {
  const comparison = compareAnswers(decision, inputs, await ask(inputs));
  const { differences, explained } = comparison;
  // One real difference fails the decision, so the search ends there.
  while (differences[0] !== undefined) {
    const repeated = Array<unknown>(draws).fill(differences[0].input);
    if (compareAnswers(decision, repeated, await ask(repeated)).differences.length === draws) break;
    differences.shift();
    explained.set(mapOrder, (explained.get(mapOrder) ?? 0) + 1);
  }
  return comparison;
}

function compareAnswers(decision: Decision, inputs: readonly unknown[], answers: readonly unknown[]): Comparison {
  const comparison: Comparison = { equal: [], explained: new Map(), differences: [] };
  for (const [i, input] of inputs.entries()) {
    const theirs = answers[i];
    const ours = decideSafely(decision, input);
    if (isDeepStrictEqual(ours, theirs)) {
      comparison.equal.push({ input, output: theirs });
      continue;
    }
    const reasons = Object.entries(decision.explained ?? {});
    const reason = reasons.find(([, applies]) => applies(input, ours, theirs))?.[0];
    if (reason === undefined) comparison.differences.push({ input, ours, theirs });
    else comparison.explained.set(reason, (comparison.explained.get(reason) ?? 0) + 1);
  }
  comparison.differences.sort((a, b) => lengthOf(a.input) - lengthOf(b.input));
  return comparison;
}

function decideSafely(decision: Decision, input: unknown): unknown {
  try {
    return asJson(decision.decide(input));
  } catch (error) {
    return { thrown: error instanceof Error ? error.stack : String(error) };
  }
}

function lengthOf(input: unknown): number {
  return JSON.stringify(input).length;
}
