/** Finds the program of a controller before anything runs, or says what its user may have meant. */

import { accessSync, constants, existsSync, readdirSync, statSync } from 'node:fs';
import { basename, delimiter, dirname, join } from 'node:path';
import type { ControllerCommand } from '../../lab/controller/controller-command.ts';
import { closestWord } from '../../protocol/spelling.ts';
import { FileError } from '../../protocol/text/file-error.ts';

/** Checks that there is a program that can be started. @throws FileError */
export function checkProgram({ program, env }: Pick<ControllerCommand, 'program' | 'env'>): void {
  const isPath = program.includes('/');
  const folders = (env.PATH ?? process.env.PATH ?? '').split(delimiter);
  if (isPath ? isProgram(program) : folders.some((folder) => isProgram(join(folder, program)))) return;
  if (isPath && existsSync(program)) {
    if (statSync(program).isDirectory())
      throw new FileError(
        program,
        'is a folder',
        'give the path of the executable in it, or add --virtual for a Go package',
      );
    throw new FileError(program, 'is not executable', `chmod +x ${program}`);
  }
  const close = findSimilar(program);
  const fix = isPath ? 'build it, or correct the path' : 'give its path, such as ./manager';
  throw new FileError(
    program,
    isPath ? 'no such file' : 'not found in PATH',
    close === undefined ? fix : `did you mean "${close}"?`,
  );
}

/** Returns the path of a program with nearly this name, in the same folder or in the present one. */
function findSimilar(program: string): string | undefined {
  const folder = dirname(program);
  if (!existsSync(folder) || !statSync(folder).isDirectory()) return undefined;
  const programs = readdirSync(folder).filter((name) => isProgram(join(folder, name)));
  const close = closestWord(basename(program), programs);
  if (close === undefined) return undefined;
  return folder === '.' ? `./${close}` : join(folder, close);
}

function isProgram(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
