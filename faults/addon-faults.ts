/** Finds and begins the faults that users' add-ons define. In browsers, `no-addon-faults.ts` takes the place of this module. */

import { userAddonsOf } from '../cluster/addons/addon-parts.ts';
import { ownField } from '../protocol/copy-object.ts';
import { FlagError, parseFlags } from '../protocol/flags.ts';
import { closestWord } from '../protocol/spelling.ts';
import type { AddonModule } from '../runtimes/modules/addon-module.ts';
import type { ActorFault } from './actor-faults.ts';
import type { ComponentEntry } from './component-table.ts';
import { type ActiveFault, activeFaultOn, type FaultContext } from './fault-context.ts';
import { FaultError } from './fault-error.ts';
import type { FaultTarget } from './fault-target.ts';
import { type Assignments, readAssignments } from './field-formats.ts';
import { affectActors, matchProcesses } from './match-targets.ts';

/** The name of an add-on's fault, and its parameters as users write them. */
export interface AddonFaultChoice {
  readonly fault: string;
  readonly with?: Assignments;
}

/** Returns the messages of a fault, for each add-on that has one of this name. @throws FaultError */
export function readAddonFault(modules: readonly AddonModule[] | undefined, choice: AddonFaultChoice): ActorFault[] {
  const { fault } = choice;
  const addons = userAddonsOf(modules).map(({ addon }) => addon);
  const found = addons.flatMap(({ actor, faults }): ActorFault[] => {
    const definition = ownField(faults, fault);
    if (definition === undefined || actor === undefined) return [];
    try {
      const parameters = parseFlags(definition.parameters ?? {}, readAssignments(choice.with));
      return [{ kind: actor.kind, begin: [`${fault}.begun`, parameters], end: [`${fault}.ended`, undefined] }];
    } catch (error) {
      if (!(error instanceof FlagError)) throw error;
      const forms = Object.entries(definition.parameters ?? {}).map(([name, { form }]) => `${name} (${form})`);
      const what = error.message
        .replace(/[;:] (did you mean|the flags are|write) .*/s, '')
        .replace('flag: --', 'parameter ');
      throw new FaultError(
        'fault.with',
        what.replace(' --', ' '),
        `${fault} takes ${forms.join(', ') || 'no parameters'}`,
      );
    }
  });
  if (found.length > 0) return found;
  const names = addons.flatMap(({ faults = {} }) => Object.keys(faults));
  const close = closestWord(fault, names);
  const others = names.length === 0 ? 'load an add-on that has "faults"' : `use one of ${names.join(', ')}`;
  const fix = close === undefined ? others : `did you mean "${close}"?`;
  throw new FaultError('fault.fault', `no add-on has a fault "${fault}"`, fix);
}

/** Begins a fault in the actors of a target whose add-on has it. @throws FaultError */
export function beginAddonFault(context: FaultContext, target: FaultTarget, choice: AddonFaultChoice): ActiveFault {
  const { addons, components } = context.inventory;
  // Only the host that has brought an add-on knows its faults.
  const isElsewhere = ({ name, isOnOwnHost }: ComponentEntry) =>
    isOnOwnHost && !addons?.some(({ names }) => names.includes(name));
  if ([...components.values()].some(isElsewhere) && matchProcesses(context, target).length === 0)
    return activeFaultOn([]);
  const all = readAddonFault(addons, choice).map((fault) => affectActors(context, target, fault));
  const end = () => {
    for (const active of all) active.end();
  };
  const addresses = all.flatMap(({ targets }) => targets);
  return { ...activeFaultOn(addresses, end), endsWithProcess: true };
}
