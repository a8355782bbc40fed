/** Parses the options of the commands of a walk that resemble kubectl's. */

import { type ParseArgsConfig, parseArgs } from 'node:util';
import { WalkError } from '../../../replay/walk/walk-error.ts';

/** Returns the options and the other words. An error shows the example. @throws WalkError */
export function parseWalkOptions<const Options extends NonNullable<ParseArgsConfig['options']>>(
  words: readonly string[],
  options: Options,
  example: string,
): ReturnType<typeof parseArgs<{ args: string[]; options: Options; allowPositionals: true }>> {
  try {
    return parseArgs({ args: [...words], options, allowPositionals: true });
  } catch (error) {
    throw new WalkError((error as Error).message.split('. ')[0] as string, `write it as ${example}`);
  }
}
