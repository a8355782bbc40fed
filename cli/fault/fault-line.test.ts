/** Tests that a fault is read from a line as `troupe fault` reads it from its options. */

import { parseArgs } from 'citty';
import { expect, test } from 'vitest';
import type { ParsedOptions } from '../../faults/commands/fault-arguments.ts';
import { faultCatalog, faultKinds } from '../../faults/kinds/fault-catalog.ts';
import { checkArguments } from '../shared/arguments.ts';
import { parseFaultLine } from './fault-line.ts';
import { durationArgs, faultArguments, parseFaultArguments } from './fault-options.ts';

const examples = faultKinds.flatMap((kind) => faultCatalog[kind].examples.map((example) => ({ kind, example })));

test.each(examples)('$example', ({ kind, example }) => {
  const words = [...example.matchAll(/'([^']*)'|\S+/g)].map(([word, quoted]) => quoted ?? word);
  const definitions = { ...faultArguments(kind), ...durationArgs };
  const options = parseArgs(checkArguments('fault', definitions, words.slice(1)), definitions);
  expect(parseFaultLine(words).fault).toEqual(parseFaultArguments(kind, options as unknown as ParsedOptions));
});

test.each([
  ['crash', /needs a target.*\n.*write troupe fault crash/],
  ['crash node-1 node-2', /takes no "node-2"/],
  ['crash node-1 --fro 5s', /has no option "--fro"\n.*did you mean "--for"/],
  ['crash node-1 --for', /--for needs a value/],
  ['crash node-1 --for soon', /--for soon is not valid/],
  ['crash node-1 --for 5s --forever', /cannot be combined/],
])('refuses %s', (line, error) => {
  expect(() => parseFaultLine(line.split(' '))).toThrow(error);
});
