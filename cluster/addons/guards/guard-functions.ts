/** Guards the functions that an add-on brings beside its actors: plugins, invariants and measures. */

import { basename } from 'node:path';
import type { Addon } from '../../../actors/addons/addon.ts';
import type { NodeCandidate } from '../../../actors/control-plane/scheduler/added-plugins.ts';
import { maxNodeScore } from '../../../actors/control-plane/scheduler/plugin.ts';
import { AddonError } from '../../../protocol/addon-error.ts';
import { deepFreeze } from '../../../protocol/freeze.ts';
import { type AddonFiles, blame, runUserCode } from './user-code.ts';

/** What a function may return: a check, and the same in words. */
type ResultRule = readonly [isValid: (result: unknown) => boolean, expected: string];

const isText = (result: unknown) => typeof result === 'string' && result !== '';
const amount: ResultRule = [
  (result) => result === undefined || Number.isFinite(result),
  'a finite number, or undefined if there is nothing to measure',
];

const rules = {
  filter: [
    (result) => result === undefined || isText(result),
    'a reason to reject the node, or undefined to accept it',
  ],
  score: [
    (result) => typeof result === 'number' && result >= 0 && result <= maxNodeScore,
    `a number from 0 to ${maxNodeScore}`,
  ],
  invariant: [(result) => typeof result === 'boolean' || isText(result), 'true, or a text that says what is wrong'],
  most: amount,
  least: amount,
  last: amount,
  time: [(result) => typeof result === 'boolean', 'true or false'],
} as const satisfies Record<string, ResultRule>;

/** Returns an add-on whose functions throw an error with their file if they fail, or return what they must not. */
export function guardFunctions(addon: Addon, files: AddonFiles): Addon {
  const { schedulerPlugins, invariants, measures } = addon;
  const guard =
    <Argument, Result>(rule: keyof typeof rules, run: (argument: Argument) => Result) =>
    (argument: Argument) =>
      callChecked(files, rules[rule], () => run(argument));
  return {
    ...addon,
    ...(schedulerPlugins && {
      schedulerPlugins: mapValues(schedulerPlugins, ({ filter, score, weight = 1 }) => ({
        ...(filter && { filter: guard('filter', (candidate: NodeCandidate<never>) => filter(frozen(candidate))) }),
        ...(score && { score: guard('score', (candidate: NodeCandidate<never>) => score(frozen(candidate))) }),
        weight,
      })),
    }),
    ...(invariants && { invariants: mapValues(invariants, (check) => guard('invariant', check)) }),
    ...(measures && {
      measures: mapValues(measures, (measure) => {
        const [[how, take]] = Object.entries(measure) as [['last', () => number]];
        return { [how]: guard(how, take) };
      }),
    }),
  };
}

function callChecked<Result>(files: AddonFiles, [isValid, expected]: ResultRule, run: () => Result): Result {
  const outcome = runUserCode(files, () => {
    try {
      const result = run();
      if (isValid(result)) return { result };
      throw new Error(`it returned ${typeof result === 'string' ? `"${result}"` : result}; return ${expected}`);
    } catch (error) {
      return { error };
    }
  });
  if ('result' in outcome) return outcome.result;
  const { error } = outcome;
  const { place, what, fix } = blame(files, error);
  // The message can end up in an Event, and so in the fingerprint: it must not depend on the folder.
  throw new Error(`${basename(place)}: ${what}${error instanceof AddonError ? `; ${fix}` : ''}`, { cause: error });
}

/** The scheduler shares these objects with other actors. */
function frozen<Config>(candidate: NodeCandidate<Config>): NodeCandidate<Config> {
  for (const shared of [candidate.pod, candidate.node, ...candidate.pods, candidate.config]) deepFreeze(shared);
  return candidate;
}

function mapValues<From, To>(values: Readonly<Record<string, From>>, map: (value: From) => To): Record<string, To> {
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, map(value)]));
}
