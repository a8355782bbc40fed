/** Paths that begin with `examples/` work in any folder, and nothing is written into the package. */

import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { packageFolder } from '../../story/shipped-experiments.ts';
import { rootCommand } from '../commands.ts';
import { parseCommandLine } from '../dispatch/command-line.ts';
import { findCommand } from '../dispatch/command-tree.ts';
import { refuseToChangeExamples } from './examples.ts';

const start = process.cwd();
let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'troupe-examples-'));
  process.chdir(folder);
});
afterEach(() => {
  process.chdir(start);
  rmSync(folder, { recursive: true });
});

/** Returns the words that a command gets, with `@` for the folder of the package. */
async function wordsOf(line: string): Promise<string> {
  const { path, command, rest } = await findCommand(rootCommand, line.split(' '));
  if ('table' in command) throw new Error(`${path} is a group`);
  const { rawArgs } = await parseCommandLine(rootCommand, path, command, rest);
  return [path, ...rawArgs].join(' ').replaceAll(packageFolder, '@');
}

test.each([
  'run --seed 2 @/examples/shop/ui.yaml --quiet @/examples/shop/orders.yaml',
  'check @/examples/shop/ --report examples/README.md',
  'lab run @/examples/counter/story.yaml --output examples/README.md',
  'lab shrink -o examples/week/week.yaml @/examples/counter/story.yaml',
  'lab explore @/examples/shop --output=examples/shop',
  'up --apply @/examples/shop --addon=@/examples/scheduler/bin-packer.ts --data-dir examples/shop',
  'init examples/shop --manifests @/examples/shop',
  'generate files examples/shop',
  'run examples/unknown.yaml',
])('only what a command reads is found in the package: %s', async (expected) => {
  expect(await wordsOf(expected.replaceAll('@/', ''))).toBe(expected);
});

test('an example in the current folder comes first', async () => {
  mkdirSync('examples/shop', { recursive: true });
  expect(await wordsOf('run examples/shop')).toBe('run examples/shop');
});

test('the examples of the package can be changed only from within it', () => {
  const shop = join(packageFolder, 'examples', 'shop');
  expect(() => refuseToChangeExamples(['examples/shop', join(shop, 'ui.yaml')])).toThrow(
    `cp -r ${shop} . && troupe check shop/ --fix`,
  );
  expect(() => refuseToChangeExamples(['examples/shop'])).not.toThrow();
  process.chdir(packageFolder);
  expect(() => refuseToChangeExamples(['examples/shop'])).not.toThrow();
});
