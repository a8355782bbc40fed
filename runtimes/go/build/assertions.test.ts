/** The assertions in a source are found with their kinds, messages and lines. */

import { expect, test } from 'vitest';
import { findAssertions } from './assertions.ts';

const path = '"github.com/antithesishq/antithesis-sdk-go/assert"';
const find = (body: string, imports = `import ${path}`) =>
  findAssertions(`${imports}\n${body}`, 'a.go').map(({ kind, message, place }) => `${kind} (${message}) ${place}`);

test.each([
  [
    'assert.Sometimes(f(a, "b") && c[1] == \')\', "it \\"works\\"", map[string]any{"x": 1, "y": 2})',
    'Sometimes (it "works")',
  ],
  ['assert.Reachable(\n`here`, // a, b\nnil,\n)', 'Reachable (here)'],
  ['assert.AlwaysLessThan[int](a, b, "less", nil)', 'Always (less)'],
  ['assert.AlwaysOrUnreachable(ok, "fine", nil)', 'AlwaysOrUnreachable (fine)'],
  ['assert.Unreachable("no " + name, nil)', 'Unreachable ()'],
  ['assert.SometimesAll(all, message, nil)', 'Sometimes ()'],
])('%s', (body, found) => {
  expect(find(body)).toEqual([`${found} a.go:2`]);
});

test('comments, texts and other packages have no assertions', () => {
  const call = 'assert.Reachable("a", nil)';
  expect(find(`// ${call}\n/*\n${call} */ x := \`\n${call}\`; other.Reachable("b", nil)\n${call}`)).toEqual([
    'Reachable (a) a.go:6',
  ]);
  expect(find(call, 'import "github.com/stretchr/testify/assert"')).toEqual([]);
});

test('the package may have another name, or none', () => {
  const body = 'assert.Reachable("a", nil); sdk.Reachable("b", nil); Reachable("c", nil)';
  expect(find(body, `import ("os"; sdk ${path})`)).toEqual(['Reachable (b) a.go:2']);
  expect(find(body, `import . ${path}`)).toEqual(['Reachable (c) a.go:2']);
});
