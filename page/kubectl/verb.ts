/** The definition of a verb: one object per command, with its flags, its help and what it does. */

import type { FlagTable } from '../../protocol/kubernetes/kubectl/flags.ts';
import type { Invocation } from './invocation.ts';

/** What is the same in every verb. */
interface VerbText {
  readonly name: string;
  readonly aliases?: readonly string[];
  /** What follows the name on a command line: `(-f FILENAME | TYPE NAME)`. */
  readonly usage?: string;
  /** One sentence on what it does. */
  readonly summary: string;
  /** Complete command lines. */
  readonly examples?: readonly string[];
}

/** What a user can complete after the flags: resource types and names, or words of the verb's own. */
export type ArgumentKind = 'resources' | 'nodes' | 'pods' | 'none' | readonly string[];

/** A verb with flags of any type, as the table of all verbs has it. */
export interface Verb extends VerbText {
  readonly flags?: FlagTable;
  readonly completes?: ArgumentKind;
  /** @throws CommandError, which kubectl prints, with its exit code */
  // biome-ignore lint/suspicious/noExplicitAny: each verb knows the types of its own flags.
  run?(call: Invocation<any>): Promise<void>;
  /** Commands below this one, as `rollout status`. */
  readonly verbs?: readonly Verb[];
}

/** A verb whose `run` knows the types of its flags. */
export interface VerbDefinition<F extends FlagTable> extends VerbText {
  readonly flags: F;
  readonly completes?: ArgumentKind;
  run(call: Invocation<F>): Promise<void>;
}

/** Defines a verb. Its flags get their types from their table. */
export function defineVerb<F extends FlagTable>(definition: VerbDefinition<F>): Verb {
  return definition;
}
