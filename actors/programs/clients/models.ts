/** What a register, a set and a log do with one call after the other, as models for the check of linearizability. */

import { checkLinearizability, type Model } from '../../../protocol/linearizability.ts';
import { getOrCreate } from '../../../protocol/memoize.ts';
import { type DataKind, isRead, type Read, type Write } from './calls.ts';

/** The kinds of data whose reads return their whole state. */
export type ReadableKind = Exclude<DataKind, 'queue'>;

type Values = readonly number[];
type Rules = Omit<Model<Values, Write | Read>, 'initial'>;

const register: Rules = {
  step(state, call) {
    if (isRead(call)) return call.seen[0] === state[0] ? state : undefined;
    return call.old === undefined || call.old === state[0] ? [call.value] : undefined;
  },
  isSame: (one, other) => one[0] === other[0],
};

/** The same writes make the same set, in any order. */
function setRules(): Rules {
  const members = new Map<Values, ReadonlySet<number>>();
  return {
    step(state, call) {
      if (!isRead(call)) return [...state, call.value];
      if (call.seen.length !== state.length) return undefined;
      const seen = getOrCreate(members, call.seen, () => new Set(call.seen));
      return state.every((value) => seen.has(value)) ? state : undefined;
    },
    isSame: () => true,
  };
}

/** The longest read tells the order of the appends, so no other is tried. Nobody has seen the order of those after it. */
function logRules(reads: readonly Read[]): Rules {
  const order = reads.reduce<Values>((longest, { seen }) => (seen.length > longest.length ? seen : longest), []);
  return {
    step(state, call) {
      if (!isRead(call)) return (order[state.length] ?? call.value) === call.value ? [...state, call.value] : undefined;
      return call.seen.length === state.length && state.every((value, i) => value === call.seen[i]) ? state : undefined;
    },
    isSame: () => true,
  };
}

/** Returns whether each call can have taken effect at one moment within its time, beginning with the values `initial`. */
export function judgeCalls(kind: ReadableKind, calls: readonly (Write | Read)[], initial: Values = []) {
  const rules = kind === 'register' ? register : kind === 'set' ? setRules() : logRules(calls.filter(isRead));
  return checkLinearizability(calls, { ...rules, initial }).verdict;
}
