/** Checks what a module exports as its add-ons. The loader strips types, so nothing else has. */

import { type Addon, actorsOf, replaceable } from '../../actors/addons/addon.ts';
import { assertSupported } from '../../engine/statechart/supported-features.ts';
import { childDefinitionsOf } from '../../engine/statechart/xstate/child-definitions.ts';
import type { ActorDefinition } from '../../protocol/actor.ts';
import { closestWord } from '../../protocol/spelling.ts';
import { InputError, type Mistake } from '../../protocol/text/input-error.ts';
import { partChecks } from './check-parts.ts';
import { guardActor } from './guards/guard-actor.ts';
import { guardFunctions } from './guards/guard-functions.ts';
import type { AddonFiles } from './guards/user-code.ts';

/** More machines than a control plane has. */
const replicasMax = 9;
const places = ['control-plane', 'nodes', 'outside'];

type Problem = Pick<Mistake, 'what' | 'fix'>;
type FieldCheck = (value: unknown, addon: Addon) => Problem | undefined | false;

const isObject = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null;
const aFunction: FieldCheck = (value) => typeof value !== 'function' && { what: 'is not a function' };
const oneOf = (value: unknown, words: readonly string[]) =>
  !words.includes(value as string) && {
    what: `cannot be ${JSON.stringify(value)}`,
    fix: `write one of ${words.join(', ')}`,
  };

function notReplaceable(component: unknown): Problem | false {
  const problem = oneOf(component, Object.keys(replaceable));
  return problem && { ...problem, fix: `${problem.fix}, or change its statechart: changes: { ${component}: … }` };
}

/** The check of each field. The compiler asks for all of them. */
const fieldChecks: Record<keyof Addon, FieldCheck> = {
  name: (name) =>
    !(typeof name === 'string' && /^[a-z][a-z0-9-]{0,62}$/.test(name)) && {
      what: `${JSON.stringify(name)} is not a valid name`,
      fix: 'use up to 63 lower-case letters, digits and dashes, beginning with a letter',
    },
  actor: problemOfActor,
  children: (children) =>
    Array.isArray(children) ? children.map(problemOfActor).find(Boolean) : { what: 'is not a list' },
  on: (on, { replaces }) =>
    oneOf(on, replaces !== undefined && Object.hasOwn(replaceable, replaces) ? [replaceable[replaces].on] : places),
  replicas(replicas, { on = 'control-plane', replaces }) {
    if (replaces !== undefined) return { what: `the add-on gets the replicas of ${replaces}`, fix: 'remove the field' };
    if (on !== 'control-plane') return { what: 'only the control plane has replicas', fix: 'remove the field' };
    const isValid = Number.isInteger(replicas) && Number(replicas) >= 1 && Number(replicas) <= replicasMax;
    return !isValid && { what: `cannot be ${String(replicas)}`, fix: `write a whole number from 1 to ${replicasMax}` };
  },
  replaces: (replaces, { actor }) =>
    notReplaceable(replaces) ||
    (actor === undefined && { what: 'needs an actor that takes its place', fix: 'add the field actor' }),
  flags(flags) {
    const [name] = Object.entries(flags ?? {}).find(([, one]) => typeof one?.read !== 'function') ?? [];
    return (
      name !== undefined && {
        what: `"${name}" is not a flag`,
        fix: "write one such as flag.duration('10s', 'What it sets.')",
      }
    );
  },
  input: aFunction,
  controllers: () => ({ what: "is only for Troupe's own add-ons", fix: 'write the controller as an actor' }),
  programs: () => ({ what: "is only for Troupe's own add-ons", fix: 'name the module in an image: workload.program' }),
  scope: () => ({ what: "is only for Troupe's own add-ons", fix: 'declare what the add-on acts on in actsOn' }),
  ...partChecks,
};

/**
 * Returns the add-ons in a module's default export, with their actors guarded. `name` is how messages call the module.
 *
 * @throws InputError with all mistakes
 */
export function checkAddons(exported: unknown, name: string, files: AddonFiles = []): readonly Addon[] {
  const addons: unknown[] = [exported].flat();
  if (addons.length === 0 || !addons.every((addon) => isObject(addon) && 'name' in addon)) {
    const what = addons.some((one) => isObject(one) && 'machine' in one)
      ? 'exports an actor, not an add-on'
      : 'exports no add-on';
    throw new InputError([{ file: name, what, fix: "write export default defineAddon({ name: 'my-addon', actor })" }]);
  }
  const mistakes = (addons as Addon[]).flatMap((addon) => mistakesOf(addon).map((one) => ({ file: name, ...one })));
  if (mistakes.length > 0) throw new InputError(mistakes);
  return (addons as Addon[]).map((addon) => {
    const children = [...(addon.children ?? []), ...actorsOf(addon).flatMap(childDefinitionsOf)];
    return {
      ...guardFunctions(addon, files),
      ...(addon.actor && { actor: guardActor(addon.actor, files) }),
      ...(children.length > 0 && { children: children.map((child) => guardActor(child, files)) }),
    };
  });
}

function mistakesOf(addon: Addon): Omit<Mistake, 'file'>[] {
  const fields = Object.keys(fieldChecks);
  return Object.entries(addon).flatMap(([field, value]) => {
    if (!fields.includes(field)) {
      const close = closestWord(field, fields);
      return [
        {
          field,
          what: 'is not a field of an add-on',
          fix: close ? `write ${close}` : `the fields are ${fields.join(', ')}`,
        },
      ];
    }
    const problem = (value !== undefined || field === 'name') && fieldChecks[field as keyof Addon](value, addon);
    return problem ? [{ field, ...problem }] : [];
  });
}

function problemOfActor(actor: unknown): Problem | undefined {
  const fix = 'write defineActor({ kind, machine })';
  if (!isObject(actor) || !isObject(actor.machine) || !('root' in actor.machine))
    return { what: 'is not an actor', fix };
  if (typeof actor.kind !== 'string' || !/^[a-z][a-z0-9-]*$/.test(actor.kind))
    return {
      what: `the kind ${JSON.stringify(actor.kind)} is not valid`,
      fix: 'use lower-case letters, digits and dashes',
    };
  if (typeof actor.initialState !== 'function') return { what: `${actor.kind} has no function initialState`, fix };
  try {
    assertSupported(actor as unknown as ActorDefinition);
    return undefined;
  } catch (error) {
    return { what: (error as Error).message };
  }
}
