/** Pairs of corresponding objects of two runs: with the same name, or with names generated for the same owner. */

import { normalizeJson, normalizeText } from './fields.ts';
import type { ObjectLifetime } from './object-history.ts';

/** An object in each run; undefined where a run has no counterpart. */
export type ObjectPair = readonly [ObjectLifetime | undefined, ObjectLifetime | undefined];

/** Pairs all objects of two runs, ordered by kind and name. */
export function pairObjects(a: readonly ObjectLifetime[], b: readonly ObjectLifetime[]): ObjectPair[] {
  const groups = new Map<string, readonly [ObjectLifetime[], ObjectLifetime[]]>();
  for (const [which, lifetimes] of [a, b].entries()) {
    for (const instance of lifetimes) {
      const key = `${instance.kind} ${instance.namespace}/${normalizeText(instance.name)}`;
      const group = groups.get(key) ?? [[], []];
      group[which as 0 | 1].push(instance);
      groups.set(key, group);
    }
  }
  const sorted = [...groups].sort(([one], [other]) => (one < other ? -1 : 1));
  return sorted.flatMap(([, [first, second]]) => pairGroup(first, second));
}

/** The longest time, in ms, between two objects that count as created together. */
const batchGapMs = 2_000;

/**
 * Pairs objects whose normalized names are the same. Of those created together, it pairs first the ones with the same
 * final state, then those on the same node, then any. At last it pairs all others in order.
 */
function pairGroup(first: readonly ObjectLifetime[], second: readonly ObjectLifetime[]): ObjectPair[] {
  const batches = new Map([...numberBatches(first), ...numberBatches(second)]);
  const pairs: ObjectPair[] = [];
  let left = first;
  let right = second;
  const keys: ((life: ObjectLifetime) => string)[] = [
    (instance) => `${batches.get(instance)} ${lastState(instance)}`,
    (instance) => `${batches.get(instance)} ${instance.node}`,
    (instance) => `${batches.get(instance)}`,
    () => '',
  ];
  for (const keyOf of keys) {
    const waiting = Map.groupBy(right, keyOf);
    left = left.filter((instance) => {
      const partner = waiting.get(keyOf(instance))?.shift();
      if (partner !== undefined) pairs.push([instance, partner]);
      return partner === undefined;
    });
    right = [...waiting.values()].flat();
  }
  return [
    ...pairs,
    ...left.map((instance): ObjectPair => [instance, undefined]),
    ...right.map((instance): ObjectPair => [undefined, instance]),
  ];
}

function lastState({ last, node }: ObjectLifetime): string {
  return last === undefined ? `gone from ${node}` : normalizeJson(last);
}

/** Gives each object the number of its batch: objects created together have the same one. */
function numberBatches(lifetimes: readonly ObjectLifetime[]): [ObjectLifetime, number][] {
  let batch = 0;
  let lastMs = Number.POSITIVE_INFINITY;
  return lifetimes.map((instance) => {
    if (instance.createdMs > lastMs + batchGapMs) batch++;
    lastMs = instance.createdMs;
    return [instance, batch];
  });
}
