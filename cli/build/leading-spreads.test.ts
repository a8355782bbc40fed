/** The build changes how V8 makes an object from a spread, and not which object it makes. */

import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { withoutLeadingSpreads } from './leading-spreads.mjs';

test('only literals that begin with a spread and go on are changed, also nested ones after wide characters', () => {
  const code = `f('✓😀', { ...a, b: { ...c, ...d } }, { ...a }, { b, ...a }, [...a, b], '{ ...a, b }');`;
  expect(withoutLeadingSpreads(code)).toBe(
    `f('✓😀', { ...null, ...a, b: { ...null, ...c, ...d } }, { ...a }, { b, ...a }, [...a, b], '{ ...a, b }');`,
  );
});

test('the object has the same fields in the same order, even one named __proto__', () => {
  const code = `JSON.stringify({ ...JSON.parse('{"__proto__":1,"b":2,"c":3}'), a: 4, b: 5 })`;
  expect(runInNewContext(withoutLeadingSpreads(code))).toBe('{"__proto__":1,"b":5,"c":3,"a":4}');
});
