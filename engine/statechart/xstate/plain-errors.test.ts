/** An error that has been plain data has its class and its fields again. */

import { expect, test } from 'vitest';
import { errorOfFields, fieldsOfError } from './plain-errors.ts';

class SoldOut extends RangeError {
  readonly item = 7;
}

test.each([
  new Error('a'),
  new TypeError('a', { cause: 'b' }),
  new AggregateError([1], 'a'),
  new SoldOut('a'),
  Object.assign(new TypeError('a'), { code: 1 }),
])('error %#', (error) => {
  const again = errorOfFields(JSON.parse(JSON.stringify(fieldsOfError(error))));
  const partsOf = (one: Error) => [
    Object.getPrototypeOf(one),
    one.name,
    one.message,
    one.cause,
    Object(one).errors,
    { ...one },
  ];
  expect(partsOf(again)).toEqual(partsOf(error));
  expect(again.constructor).toBe(error.constructor);
  expect(fieldsOfError(error)).not.toHaveProperty('stack');
});

test.each([
  [{ name: 'Gone', xstate$$classes: 'Gone SyntaxError Error' }, SyntaxError],
  [{ name: 'TimeoutError' }, Error],
])('%j becomes the nearest class that is built in', (fields, kind) => {
  expect(errorOfFields(fields).constructor).toBe(kind);
});
