/** Protects the examples of the package from commands that change their input. */

import { join, relative, resolve, sep } from 'node:path';
import { isInside } from '../../engine/disk/folders.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import { packageFolder, pathFromHere } from '../../story/shipped-experiments.ts';
import { UsageError } from './arguments.ts';

const examplesFolder = join(packageFolder, 'examples');

/** Refuses paths among the package's examples, unless the user works in the package, as in a checkout. @throws UsageError */
export function refuseToChangeExamples(paths: readonly string[]): void {
  const example = paths.map((path) => resolve(path)).find((path) => isInside(examplesFolder, path));
  if (example === undefined || isInside(packageFolder, resolve())) return;
  const [name = ''] = relative(examplesFolder, example).split(sep);
  const source = shellQuote(pathFromHere(join(examplesFolder, name)));
  throw new UsageError(
    '--fix does not change the examples that come with Troupe',
    `make a copy, and check that: cp -r ${source} . && troupe check ${name || 'examples'}/ --fix`,
  );
}
