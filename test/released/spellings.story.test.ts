/**
 * Goal: every command, option and letter of the last release still works.
 *
 * Method: `spellings.txt` lists them, as its completion script did; `=` marks an option with a value.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { rootCommand } from '../../cli/commands.ts';
import { parseCommandLine } from '../../cli/dispatch/command-line.ts';
import { findCommand } from '../../cli/dispatch/command-tree.ts';

const released = readFileSync(join(import.meta.dirname, 'spellings.txt'), 'utf8')
  .trimEnd()
  .split('\n')
  .map((line) => {
    const [path = '', options = ''] = line.split(':');
    return [path, options.split(' ').slice(1)] as const;
  });

test.each(released)('troupe %s, with each of its options', async (path, options) => {
  const { command, rest } = await findCommand(rootCommand, path.split(' '));
  if ('table' in command) throw new Error(`troupe ${path} is not a command`);
  expect(rest).toEqual([]);
  const takesArguments = Object.values(command.args).some(({ type }) => type === 'positional');
  for (const option of options) {
    const [, letter, name = '', hasValue] = /^(?:(-\w)\/)?--([\w-]+)(=)?$/.exec(option) ?? [];
    const expected = hasValue ? { [name]: 'value' } : { [name.replace(/^no-/, '')]: !name.startsWith('no-') };
    for (const word of [`--${name}`, letter ?? `--${name}`]) {
      const words = [...(takesArguments ? ['first', 'second'] : []), word, ...(hasValue ? ['value'] : [])];
      expect({ ...(await parseCommandLine(rootCommand, path, command, words)).args }, word).toMatchObject(expected);
    }
  }
});
