/** Which imports bring a package into the image of a program. */

import { expect, test } from 'vitest';
import { specifiersIn } from './imports.ts';

test.each([
  ["import pg from 'pg'; const nats = await import('nats'); require('pino')", ['pg', 'nats', 'pino']],
  ["import type { Rule } from 'troupe/actors';", []],
  ["/** @satisfies {import('troupe/actors').Rule} */ export default require('pg')", ['pg']],
  ["/** @import { Rule } from 'troupe/actors' */ import 'pg'", ['pg']],
  ["/**\n * @param {import('express').Request} request\n */", []],
])('%j needs %j', (text, specifiers) => {
  expect(specifiersIn(text)).toEqual(specifiers);
});
