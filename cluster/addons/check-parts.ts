/** Checks the fields of an add-on for what it brings beside its actor. */

import type { Addon } from '../../actors/addons/addon.ts';
import { profile } from '../../actors/control-plane/scheduler/profile.ts';
import { defaultsOf } from '../../protocol/flags.ts';
import { findByAnyName } from '../../protocol/kubernetes/resources.ts';
import type { Mistake } from '../../protocol/text/input-error.ts';

type Problem = Pick<Mistake, 'what' | 'fix'>;
type Fields = Readonly<Record<string, unknown>>;

const isRecord = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
const isFunction = (value: unknown) => typeof value === 'function';
const isTexts = (value: unknown) => Array.isArray(value) && value.every((one) => typeof one === 'string');

/** Returns whether a value has only these fields, and each passes its check. */
function hasOnly(value: unknown, checks: Readonly<Record<string, (field: unknown) => boolean>>): value is Fields {
  return (
    isRecord(value) && Object.entries(value).every(([name, one]) => Object.hasOwn(checks, name) && checks[name]?.(one))
  );
}

/** Returns the check of a field that has entries by name. `problemOf` returns what is wrong with one entry. */
function entries(example: string, problemOf: (entry: unknown, name: string, addon: Addon) => Problem | string | false) {
  return (value: unknown, addon: Addon): Problem | undefined => {
    const fix = `write { ${example} }`;
    if (!isRecord(value)) return { what: 'is not an object with entries by name', fix };
    for (const [name, entry] of Object.entries(value)) {
      const found = problemOf(entry, name, addon);
      if (found === false) continue;
      const problem = typeof found === 'string' ? { what: found, fix } : found;
      return { ...problem, what: `"${name}" ${problem.what}` };
    }
    return undefined;
  };
}

const resourceUses = entries("'widgets.example.com': true, pods: { fields: ['spec.nodeSelector'] }", (use, name) => {
  if (findByAnyName(name) === undefined && !/^[a-z0-9-]+\.[a-z0-9.-]+$/.test(name))
    return {
      what: 'is not a resource',
      fix: 'write the plural, and add the group of a custom one: widgets.example.com',
    };
  const isValid = use === true || hasOnly(use, { fields: isTexts, annotations: isTexts, labels: isTexts });
  return !isValid && 'must be true, or have lists of fields, annotations and labels';
});

/** The check of each of these fields. */
export const partChecks = {
  schedulerPlugins: entries('MyPlugin: { filter, score, weight }', (plugin, name) => {
    if (profile.some((one) => one.name === name)) return { what: 'is the name of a default plugin', fix: 'rename it' };
    if (
      !hasOnly(plugin, { filter: isFunction, score: isFunction, weight: () => true }) ||
      !(plugin.filter ?? plugin.score)
    )
      return 'must have a function filter or score, and no other field except weight';
    const { weight = 1 } = plugin;
    const isValid = Number.isInteger(weight) && Number(weight) >= 1;
    return !isValid && { what: `cannot have the weight ${weight}`, fix: 'write a whole number, at least 1' };
  }),
  faults: entries("stall: { parameters: { by: flag.duration('5s', 'How long.') } }", (fault, name, { actor }) => {
    if (!/^[a-z][a-z0-9-]*$/.test(name))
      return { what: 'is not a valid name', fix: 'use lower-case letters, digits and dashes' };
    const areFlags = (all: unknown) => isRecord(all) && Object.values(all).every((one) => isFunction(Object(one).read));
    if (!hasOnly(fault, { parameters: areFlags })) return 'can only have parameters, which are flags';
    if (actor === undefined) return { what: 'needs an actor to affect', fix: 'add the field actor' };
    const events: readonly string[] = actor.machine?.events ?? [];
    const missing = [`${name}.begun`, `${name}.ended`].find(
      (type) => ![type, `${name}.*`, '*'].some((one) => events.includes(one)),
    );
    const what = `sends ${missing}, which the chart of ${actor.kind} does not handle`;
    return missing !== undefined && { what, fix: `add on: { '${missing}': … } to a state` };
  }),
  changes: entries(
    'pause: ({ machine }) => ({ machine: machine.provide({ delays: { setup: 500 } }) })',
    (change) => !isFunction(change) && 'is not a function',
  ),
  invariants: entries(
    "'few pods': ({ objects }) => objects('pods').length < 99",
    (check) => !isFunction(check) && 'is not a function',
  ),
  measures: entries("pods: { most: ({ objects }) => objects('pods').length }", (measure) => {
    const checks = { most: isFunction, least: isFunction, last: isFunction, time: isFunction };
    const isValid = hasOnly(measure, checks) && Object.keys(measure).length === 1;
    return !isValid && 'must have exactly one function: most, least, last or time';
  }),
  actsOn(actsOn: unknown, addon: Addon): Problem | undefined {
    try {
      return resourceUses(typeof actsOn === 'function' ? actsOn(defaultsOf(addon.flags ?? {})) : actsOn, addon);
    } catch (error) {
      return { what: `throws ${error}` };
    }
  },
};
