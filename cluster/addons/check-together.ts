/** Checks that the add-ons of a cluster fit together, and beside Troupe's own components. */

import { type Addon, replaceable } from '../../actors/addons/addon.ts';
import type { ActorDefinition } from '../../protocol/actor.ts';
import { InputError, type Mistake } from '../../protocol/text/input-error.ts';

/** What Troupe's own components have taken. */
export interface TakenNames {
  readonly components: readonly string[];
  readonly kinds: readonly string[];
}

/** Words that mean something else in addresses and in the targets of faults. */
const reserved = [
  'apiserver runtime pod pods node nodes master host zone gateway egress hypervisor supervisor story',
  'wire health actor actors activities clock faults trace admin control-plane',
].flatMap((words) => words.split(' '));

/** Checks the add-ons of all modules, by the names of their files. @throws InputError with all clashes */
export function checkTogether(modules: readonly (readonly [string, readonly Addon[]])[], taken: TakenNames): void {
  const tokens = Object.values(replaceable).map(({ token }) => token);
  const names = new Map([...taken.components, ...tokens, ...reserved].map((name) => [name, 'Troupe']));
  const kinds = new Map<string, [string, ActorDefinition?]>(taken.kinds.map((kind) => [kind, ['Troupe']]));
  const replaced = new Map<string, string>();
  const mistakes: Mistake[] = [];
  for (const [file, addons] of modules) {
    for (const { name, actor, children = [], replaces, programs } of addons) {
      if (names.has(name) && programs !== undefined)
        mistakes.push({
          file,
          what: `has the same name as ${names.get(name)}`,
          fix: 'rename one: programs are named after their file',
        });
      else if (names.has(name)) {
        const fix = `choose another name${Object.hasOwn(replaceable, name) ? `, and add replaces: '${name}'` : ''}`;
        mistakes.push({ file, field: 'name', what: `${names.get(name)} already uses "${name}"`, fix });
      } else names.set(name, file);
      for (const definition of actor === undefined ? children : [actor, ...children]) {
        const [owner, first] = kinds.get(definition.kind) ?? [file, definition];
        if (first === definition) kinds.set(definition.kind, [owner, first]);
        else
          mistakes.push({
            file,
            what: `${owner} already has an actor of the kind "${definition.kind}"`,
            fix: 'choose another kind',
          });
      }
      if (replaces === undefined) continue;
      if (replaced.has(replaces))
        mistakes.push({
          file,
          field: 'replaces',
          what: `${replaced.get(replaces)} already replaces ${replaces}`,
          fix: 'load only one of them',
        });
      replaced.set(replaces, file);
    }
  }
  if (mistakes.length > 0) throw new InputError(mistakes);
}
