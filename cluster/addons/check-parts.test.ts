/** The messages for wrong plugins, faults, invariants, measures and scopes. */

import { expect, test } from 'vitest';
import { addonWriter } from '../testing/inline-addons.ts';
import { readAddonModule } from './load-addons.ts';

const write = addonWriter();

test.each([
  ['schedulerPlugins: [{ filter() {} }]', 'is not an object with entries by name'],
  ['schedulerPlugins: { Mine: { preFilter() {} } }', '"Mine" must have a function filter or score'],
  ['schedulerPlugins: { NodeAffinity: { filter() {} } }', 'is the name of a default plugin'],
  ['schedulerPlugins: { Mine: { score: () => 1, weight: 0 } }', 'cannot have the weight 0'],
  ['faults: { stall: {} }', '"stall" needs an actor'],
  ['actor, faults: { stall: {} }', 'sends stall.begun, which the chart of idler does not handle'],
  ['actor, faults: { stall: { parameters: { by: 5 } } }', 'can only have parameters, which are flags'],
  ['invariants: { ok: true }', '"ok" is not a function'],
  ['measures: { n: () => 1 }', 'must have exactly one function: most, least, last or time'],
  ['actsOn: { widgets: true }', '"widgets" is not a resource'],
  ["actsOn: () => ({ pods: ['spec'] })", 'must be true, or have lists'],
  ['scope: () => ({})', 'declare what the add-on acts on in actsOn'],
])('%s is refused', (fields, message) => {
  expect(() => readAddonModule(write(`{ name: 'mine', ${fields} }`))).toThrow(message);
});
