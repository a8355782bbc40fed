/** Finds and checks the programs that a module exports. The loader strips types, so nothing else has. */

import type { Addon } from '../../actors/addons/addon.ts';
import { type Program, programMark } from '../../actors/programs/program.ts';
import { closestWord } from '../../protocol/spelling.ts';
import { InputError, type Mistake } from '../../protocol/text/input-error.ts';
import { programNameOf } from '../../runtimes/modules/addon-module.ts';
import { guardProgram } from './guards/guard-program.ts';
import type { LoadedModule } from './guards/load-guarded.ts';

/** The compiler asks for all fields of a program. */
const fields = Object.keys({
  initialState: 0,
  onStart: 0,
  onRequest: 0,
  onResponse: 0,
  onConnection: 0,
  onData: 0,
  onClose: 0,
  onApiReply: 0,
  onTimer: 0,
  onComputed: 0,
  onSynced: 0,
  onSignal: 0,
  memoryBytes: 0,
} satisfies Record<keyof Program, 0>);

/** Returns whether a value comes from `defineProgram`. */
export function isProgram(value: unknown): value is Program {
  return typeof value === 'object' && value !== null && Object.hasOwn(value, programMark);
}

/**
 * Returns an add-on with the guarded programs of a module, if it has any. `file` is how messages call the module.
 *
 * @throws InputError with all mistakes
 */
export function checkPrograms({ exports, files }: LoadedModule, file: string): Addon | undefined {
  const found = Object.entries(exports).filter((entry): entry is [string, Program] => isProgram(entry[1]));
  if (found.length === 0) return undefined;
  const mistakes = found.flatMap(([key, program]) => mistakesOf(program, key === 'default' ? file : `${file}#${key}`));
  if (mistakes.length > 0) throw new InputError(mistakes);
  const [own = file] = files;
  const programs = found.map(([key, program]) => guardProgram(programNameOf(own, key), program, files));
  return { name: programNameOf(own), programs };
}

function mistakesOf(program: Program, file: string): Mistake[] {
  return Object.entries({ initialState: null, ...(program as object) }).flatMap(([field, value]): Mistake[] => {
    if (!fields.includes(field)) {
      const close = closestWord(field, fields);
      const fix = close ? `write ${close}` : `the handlers are ${fields.join(', ')}`;
      return [{ file, field, what: 'is not a handler of a program', fix }];
    }
    if (typeof value === 'function') return [];
    if (field === 'initialState')
      return [{ file, field, what: 'is not a function', fix: 'write initialState: () => ({})' }];
    return value === undefined ? [] : [{ file, field, what: 'is not a function' }];
  });
}
