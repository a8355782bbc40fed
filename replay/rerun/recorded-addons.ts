/** The components of a recorded run. Its add-ons may be gone or changed since. */

import type { ClusterSpec } from '../../cluster/cluster-spec.ts';
import { type Components, componentsOf } from '../../cluster/components.ts';
import type { ActorWords } from '../../protocol/actor.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { joinWords } from '../../protocol/words/actor-words.ts';
import type { TraceHeader } from '../../trace/format/header.ts';

type Recorded = { readonly cluster: Pick<ClusterSpec, 'addons'> | undefined } | undefined;

/** Returns why the add-ons of a trace cannot be loaded; undefined if they are, or if it has none. */
export function problemOfAddons(header: Recorded): InputError | undefined {
  try {
    componentsOf(header?.cluster?.addons);
    return undefined;
  } catch (error) {
    if (error instanceof InputError) return error;
    throw error;
  }
}

/** Returns the components of a trace; only the built-in ones if its add-ons cannot be loaded. */
export function availableComponents(header: Recorded): Components {
  return componentsOf(problemOfAddons(header) === undefined ? header?.cluster?.addons : []);
}

/** Returns the words that the add-ons of a trace have for their messages, waits and states. */
export function wordsOfAddons(header: Recorded): ActorWords {
  return joinWords(availableComponents(header).definitions.map(({ words }) => words));
}

/** Says what a reader of a trace misses because its add-ons cannot be loaded. */
export function notesOnAddons(header: TraceHeader | undefined): string[] {
  // A trace of inputs cannot be shown at all without them.
  if (header?.level === 'inputs') return [];
  return (problemOfAddons(header)?.mistakes ?? []).map(
    ({ file, what, fix }) => `${file}: ${what}. Its messages are shown, but its actors cannot be inspected: ${fix}.`,
  );
}
