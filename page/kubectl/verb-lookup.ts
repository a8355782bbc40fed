/** Finds the verb of a command line: `-n shop get pods` is `get`, and `rollout status` is a verb below another. */

import { ownField } from '../../protocol/copy-object.ts';
import { quoted } from '../../protocol/kubernetes/field-errors.ts';
import { CommandError } from '../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import { globalFlags } from './invocation.ts';
import type { Verb } from './verb.ts';
import { verbs } from './verbs.ts';

/** A verb, its command as messages name it, and the other words of the line. */
export interface FoundVerb {
  readonly verb: Verb;
  readonly path: string;
  readonly rest: readonly string[];
}

/** kubectl itself, whose verbs are all others. */
export const root: Verb = { name: 'kubectl', summary: 'kubectl controls the Kubernetes cluster manager.', verbs };

/** Finds the verb. Without one it is kubectl itself. @throws CommandError for an unknown one */
export function findVerb(words: readonly string[], isStrict = true): FoundVerb {
  let verb = root;
  let path = root.name;
  const rest = [...words];
  while (verb.verbs !== undefined) {
    const at = firstArgument(rest);
    const name = rest[at];
    if (name === undefined) break;
    const next = verb.verbs.find((one) => one.name === name || one.aliases?.includes(name));
    if (next === undefined) {
      if (!isStrict || verb.run !== undefined) break;
      throw unknownVerb(name, verb, path);
    }
    rest.splice(at, 1);
    verb = next;
    path = `${path} ${next.name}`;
  }
  return { verb, path, rest };
}

/** Returns the place of the first word that is no flag, nor the value of one. */
function firstArgument(words: readonly string[]): number {
  let at = 0;
  while (words[at]?.startsWith('-') && words[at] !== '--') at += takesNext(words[at]!) ? 2 : 1;
  return at;
}

function takesNext(word: string): boolean {
  if (word.includes('=')) return false;
  const isShort = !word.startsWith('--');
  if (isShort && word.length > 2) return false;
  const name = word.replace(/^--?/, '');
  const [, flag] =
    Object.entries(globalFlags).find(([long, one]) => (isShort ? one.short === name : long === name)) ?? [];
  return flag !== undefined && !('bare' in flag);
}

function unknownVerb(name: string, verb: Verb, path: string): CommandError {
  if (verb !== root) return new CommandError(`unknown command ${quoted(name)}\nSee '${path} -h' for help and examples`);
  const meant = (verb.verbs ?? []).map((one) => one.name).filter((known) => isMeant(name.toLowerCase(), known));
  const hint = meant.length === 0 ? '' : `\n\nDid you mean this?\n${meant.map((one) => `\t${one}\n`).join('')}`;
  return new CommandError(`unknown command ${quoted(name)} for ${quoted(path)}${hint}`);
}

/** Words of other programs, and the verbs for them. */
const otherWords: Partial<Record<string, readonly string[]>> = {
  list: ['get', 'wait'],
  ps: ['get', 'wait'],
  rm: ['delete'],
};

/** Returns whether a word is the beginning of a verb, or at most two letters away from it. */
function isMeant(name: string, known: string): boolean {
  if (known.startsWith(name) || ownField(otherWords, name)?.includes(known)) return true;
  if (Math.abs(known.length - name.length) > 2) return false;
  let row = Array.from({ length: known.length + 1 }, (_, i) => i);
  for (let i = 1; i <= name.length; i++) {
    const next = [i];
    for (let j = 1; j <= known.length; j++) {
      const replaced = row[j - 1]! + Number(name[i - 1] !== known[j - 1]);
      next.push(Math.min(replaced, row[j]! + 1, next[j - 1]! + 1));
    }
    row = next;
  }
  return row.at(-1)! <= 2;
}
