/** Finds out whether the shell simulates all that a container does, so that it makes the calls that its script has. */

import { isKnownCommand } from '../../actors/programs/shell/known-programs.ts';
import { parseScript, type ShellScript } from '../../actors/programs/shell/shell.ts';
import { baseName } from '../../actors/programs/shell/standard-streams.ts';
import { LimitError } from '../../kernel/files/limits.ts';

/** Returns the text of a mounted file by its name; undefined if there is none. */
type ReadFile = (name: string) => string | undefined;

/** Commands that run their arguments, after options and numbers. */
const wrappers = new Set(['exec', 'env', 'nohup', 'setsid', 'timeout', 'nice', 'time', 'busybox', 'xargs', 'watch']);
/** Commands that run what only the run itself can tell. */
const indirect = new Set(['eval', '.', 'source', 'su']);
/** How many scripts deep commands are followed. */
const depthMax = 4;

/** Returns whether a command starts only tools that are simulated, and no program of its image. */
export function runsOnlyTools(argv: readonly string[], readFile: ReadFile, depth = 0): boolean {
  const start = argv.findIndex((word) => !wrappers.has(baseName(word)) && !/^(-|\d|\w+=)/.test(word));
  if (start < 0) return argv.length > 0;
  const [command = '', ...args] = argv.slice(start);
  const name = baseName(command);
  if (depth >= depthMax || indirect.has(name)) return false;
  const isShell = /^(ba|a|da)?sh$/.test(name);
  if (!isShell && isKnownCommand([name])) return true;
  const operand = args.find((arg) => !/^([-+]|pipefail$)/.test(arg)) ?? '';
  const isInline = isShell && args.some((arg) => /^-[a-z]+$/.test(arg) && arg.includes('c'));
  const text = isInline ? operand : readFile(baseName(isShell ? operand : command));
  const parts = text === undefined ? undefined : partsOfText(text);
  if (parts === undefined) return false;
  const functions = new Set(parts.flatMap((part) => (part.kind === 'function' ? [part.name] : [])));
  return parts.every((part) => {
    if (part.kind !== 'run') return part.kind !== 'invalid';
    const words = part.words.map((word) => word.replace(/^["']|["']$/g, ''));
    return words.length === 0 || functions.has(words[0] ?? '') || runsOnlyTools(words, readFile, depth + 1);
  });
}

/** Returns all parts of a script; undefined for one that is too large. */
function partsOfText(text: string): ShellScript[] | undefined {
  try {
    return partsOf(parseScript(text).script);
  } catch (error) {
    if (error instanceof LimitError) return undefined;
    throw error;
  }
}

function partsOf(value: unknown): ShellScript[] {
  if (typeof value !== 'object' || value === null) return [];
  return [...('kind' in value ? [value as ShellScript] : []), ...Object.values(value).flatMap(partsOf)];
}
