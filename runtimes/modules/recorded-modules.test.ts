/** Which files a trace may run without being asked to. */

import { join } from 'node:path';
import { expect, test } from 'vitest';
import { isOwnFile } from './recorded-modules.ts';

test.each([
  ['addons/scheduler.ts', true],
  ['node_modules/a-package/index.js', false],
  ['addons/node_modules/a-package/index.js', false],
  ['../elsewhere/scheduler.ts', false],
])('%s in the working folder is a file of the project: %s', (path, isOwn) => {
  expect(isOwnFile(join(process.cwd(), path))).toBe(isOwn);
});
