/** Describes what a controller did wrong, as lines for people. */

import { describeValue, type FieldMismatch } from './differences.ts';
import type { ControllerError } from './judge.ts';

/** Returns the command that plays one plan again. */
export type CommandForPlan = (name: string) => string;

/** How many errors of a run are shown. */
const shownErrors = 10;
/** How many are shown after that for a workload that is stuck. */
const shownWhenStuck = 3;
/** Fields that are shown of an object. */
const shownFields = 5;

/** Describes the errors of a run. Of many, only the first ones; objects are told with the one that owns them. */
export function describeErrors(errors: readonly ControllerError[]): string[] {
  const keys = new Set(errors.map(({ key }) => key));
  const ownerIn = (error: ControllerError) =>
    'owner' in error && error.owner !== undefined && keys.has(error.owner) ? error.owner : undefined;
  const roots = errors.filter((error) => ownerIn(error) === undefined);
  const dependents = errors.length - roots.length;
  // Where the workload is stuck, most objects differ.
  const shown = errors[0]?.is === 'stuck' ? 1 + shownWhenStuck : shownErrors;
  const more = roots.length - shown;
  return [
    ...roots.slice(0, shown).flatMap(describeError),
    ...(more > 0 ? [`    and ${more} more objects`] : []),
    ...(dependents > 0 ? [`    and ${dependents === 1 ? 'one object' : `${dependents} objects`} that these own`] : []),
  ];
}

/** Describes an error in one or more lines. */
function describeError(error: ControllerError): string[] {
  const name = `    ${error.key}`;
  switch (error.is) {
    case 'different': {
      const more = error.fields.length - shownFields;
      const lines = error.fields.slice(0, shownFields).map((field) => `      ${describeField(field)}`);
      return [name, ...lines, ...(more > 0 ? [`      and ${more} more fields`] : [])];
    }
    case 'missing':
      return [`${name}   is missing at the end`];
    case 'left behind':
      return [`${name}   is left behind`];
    case 'replaced':
      return [`${name}   was created ${error.times} times, not ${error.expectedTimes}`];
    case 'stuck':
      return [`${name} of the workload timed out: ${error.seen}`];
    case 'not so':
      return [`    does not hold: ${error.key}`, `      ${error.seen}`];
    case 'restless':
      return [`${name}   and further writes that never stop`];
    case 'broken':
      return [`${name}   was its last write: the controller keeps exiting`];
  }
}

function describeField({ path, expected, actual }: FieldMismatch): string {
  return `${path}   expected ${describeValue(expected)}, got ${describeValue(actual)}`;
}
