/** Tests that docs/reference/invariants.md lists all invariants, with what each checks. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { clientInvariants, livenessProperties, safetyInvariants } from './built-in.ts';

const page = readFileSync(join(import.meta.dirname, '../../../docs/reference/invariants.md'), 'utf8');

/** Returns the rows of the first table under a heading, without those of its head. */
function rowsUnder(heading: string): string[][] {
  const [, section = ''] = page.split(`\n## ${heading}\n`);
  const [table = ''] = /(?:^\|.*\n)+/m.exec(section) ?? [];
  const rows = table.trim().split('\n').slice(2);
  return rows.map((row) =>
    row
      .split('|')
      .slice(1, -1)
      .map((cell) => cell.trim()),
  );
}

test.each([
  ['Checked all the time', safetyInvariants],
  ['Checked at the end', livenessProperties],
  ['With an adapter', clientInvariants],
])('the table "%s" has the invariants of the code', (heading, invariants) => {
  const expected = invariants.map(({ name, checks }) => [name.replace(/^in the end /, ''), checks]);
  expect(rowsUnder(heading)).toEqual(expected);
});
