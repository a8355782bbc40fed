/** Tests that docs/reference/stories.md explains every condition and every action. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { faultKinds } from '../faults/kinds/fault-catalog.ts';
import { actionDefinitions } from './actions/actions.ts';
import { conditionDefinitions } from './conditions/conditions.ts';

const page = readFileSync(join(import.meta.dirname, '../docs/reference/stories.md'), 'utf8');
const names = [...Object.keys(conditionDefinitions), ...Object.keys(actionDefinitions), ...faultKinds];

test('the page about stories has every condition and every action', () => {
  const inCode = new Set([...page.matchAll(/`[^`\n]+`/g)].flatMap(([code]) => code.match(/\w+/g) ?? []));
  expect(names.filter((name) => !inCode.has(name))).toEqual([]);
});
