/** Keeps `{ ...object, more }` fast in a bundle. */

import { parseSync, Visitor } from 'rolldown/utils';

/**
 * Puts `...null`, which adds nothing, in front of each object literal that begins with a spread and goes on.
 *
 * V8 clones a spread that comes first. If the clone then gets a new field, Node 20 makes a hidden class for that one
 * object. That takes over ten times as long as the copy, and no code that reads the object can be optimised.
 */
export function withoutLeadingSpreads(code) {
  const starts = [];
  const ObjectExpression = ({ properties: [first, second] }) => {
    if (first?.type === 'SpreadElement' && second !== undefined) starts.push(first.start);
  };
  new Visitor({ ObjectExpression }).visit(parseSync('bundle.js', code).program);
  starts.sort((a, b) => a - b);
  return [0, ...starts].map((start, i) => code.slice(start, starts[i])).join('...null, ');
}
