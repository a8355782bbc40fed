/** The simulated `jq`. It knows paths, `length` and `keys`, joined with `|`. */

import { noteNotRun, type ShellProgram, spend } from './command-run.ts';
import { failWithMessage, readAll, writeOutput } from './standard-streams.ts';

/** Matches a step of a path: `.name`, `."a name"`, `["name"]`, `[0]` or `[]`. */
const stepPattern = /\.?\[\s*(?:(?:(-?\d+)|"([^"]*)")\s*)?\]|\.(?:"([^"]*)"|([A-Za-z_]\w*))/gy;

class UnknownFilter extends Error {
  override readonly name = 'UnknownFilter';
}

/** Prints parts of its JSON input. */
export const jq: ShellProgram = (run, args) => {
  const flags = args.filter((arg) => /^-[a-zA-Z]+$/.test(arg)).join('');
  const has = (letter: string, name: string) => flags.includes(letter) || args.includes(name);
  const [filter = '.', ...paths] = args.filter((arg) => !arg.startsWith('-'));
  const text = readAll(run, paths, { isHeld: true });
  if (text.trim() === '') return;
  // Each part of the filter may visit every value.
  spend(run, (text.length * (4 + filter.split(/[|.[]/).length)) / 100);
  let values: unknown[];
  try {
    values = [JSON.parse(text)];
  } catch {
    failWithMessage(run, 'jq: parse error: the input is not JSON', 5);
    return;
  }
  try {
    for (const part of filter.split('|')) values = values.flatMap((value) => applyFilter(value, part.trim()));
  } catch (error) {
    if (error instanceof UnknownFilter) noteNotRun(run, `jq '${filter}'`, 'fails');
    failWithMessage(run, `jq: error: ${(error as Error).message}`, 5);
    return;
  }
  const indent = has('c', '--compact-output') ? undefined : 2;
  const isRaw = has('r', '--raw-output');
  for (const value of values)
    writeOutput(run, `${isRaw && typeof value === 'string' ? value : JSON.stringify(value, undefined, indent)}\n`);
  if (has('e', '--exit-status')) run.status = [undefined, null, false].includes(values.at(-1) as null) ? 1 : 0;
};

/** Returns what one part of a filter makes of a value. @throws Error */
function applyFilter(value: unknown, filter: string): unknown[] {
  if (filter === '.') return [value];
  if (filter === 'length') return [sizeOf(value)];
  if (filter === 'keys') return [Array.isArray(value) ? [...value.keys()] : Object.keys(value ?? {}).sort()];
  let found: unknown[] = [value];
  let end = 0;
  for (const [step, index, bracketed, quoted, name] of filter.matchAll(stepPattern)) {
    end += step.length;
    const key = bracketed ?? quoted ?? name;
    found = found.flatMap((one) => {
      if (key !== undefined) return [fieldOf(one, key)];
      const items = Object.values(one ?? {});
      return index === undefined ? items : [items.at(Number(index)) ?? null];
    });
  }
  if (end === 0 || end !== filter.length)
    throw new UnknownFilter(
      `Troupe knows only paths, length and keys, not ${filter}; say what it answers with "commands"`,
    );
  return found;
}

function fieldOf(value: unknown, key: string): unknown {
  if (value === null) return null;
  if (typeof value !== 'object' || Array.isArray(value)) throw new Error(`Cannot index ${kindOf(value)} with "${key}"`);
  return Object.hasOwn(value, key) ? (value as Record<string, unknown>)[key] : null;
}

function sizeOf(value: unknown): number {
  if (typeof value === 'number') return Math.abs(value);
  return typeof value === 'string' ? [...value].length : Object.keys(value ?? {}).length;
}

function kindOf(value: unknown): string {
  return Array.isArray(value) ? 'array' : typeof value;
}
