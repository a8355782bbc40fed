/** Checks, before a command runs for a while, that it can write its results. */

import { existsSync, mkdirSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { writeBelow } from '../../deploy/live/data-error.ts';
import { FileError } from '../../protocol/text/file-error.ts';

/** Checks the file of an option; undefined without the option. @throws FileError where it cannot be made */
export function checkOutputFile(path: string | undefined): void {
  if (path === undefined) return;
  const folder = dirname(path);
  if (!existsSync(folder)) throw new FileError(path, `there is not a folder ${folder}`, 'create it, or name another');
  if (!statSync(folder).isDirectory()) throw new FileError(path, `${folder} is not a folder`, 'name another');
  if (existsSync(path) && statSync(path).isDirectory()) throw new FileError(path, 'is a folder', 'name a file in it');
}

/** Makes the folder of an option, if it is not there. @throws FileError where it cannot be made */
export function makeOutputFolder(path: string | undefined): void {
  if (path === undefined) return;
  if (existsSync(path) && !statSync(path).isDirectory()) throw new FileError(path, 'is not a folder', 'name another');
  writeBelow(path, () => mkdirSync(path, { recursive: true }));
}
