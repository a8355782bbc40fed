/** Quantities: how they are read, written, compared and added. */

import * as fc from 'fast-check';
import {
  addQuantities,
  canonicalQuantity,
  compareQuantities,
  formatQuantity,
  milliValue,
  parseQuantity,
  QuantityError,
  subtractQuantities,
  wholeValue,
} from '../../../protocol/kubernetes/quantity.ts';
import { decision } from '../decision.ts';

const digits = (maxLength: number) => fc.string({ unit: fc.constantFrom(...'0001234567899'), maxLength });
const suffix = fc.oneof(
  { weight: 6, arbitrary: fc.constantFrom('', '', 'm', 'k', 'M', 'G', 'Ki', 'Mi', 'Gi') },
  { weight: 2, arbitrary: fc.constantFrom('n', 'u', 'T', 'P', 'E', 'Ti', 'Pi', 'Ei') },
  fc.integer({ min: -12, max: 12 }).map((exponent) => `e${exponent}`),
  fc.constantFrom('E3', 'e+2', 'E-2'),
);
const parts = (integer: number, fraction: number) =>
  fc
    .tuple(fc.constantFrom('', '', '', '-', '+'), digits(integer), fc.option(digits(fraction)), suffix)
    .filter(([, whole, decimals]) => whole !== '' || (decimals !== null && decimals !== ''))
    .map(([sign, whole, decimals, unit]) => `${sign}${whole}${decimals === null ? '' : `.${decimals}`}${unit}`);

const quantity = fc.oneof({ weight: 3, arbitrary: parts(6, 3) }, parts(20, 12));
const broken = fc
  .tuple(parts(4, 3), fc.constantFrom(' ', 'x', 'i', 'e', 'Ki', '.', '-', 'K', 'mi', 'e99'), fc.nat(8))
  .map(([text, more, at]) => `${text.slice(0, at)}${more}${text.slice(at)}`);

const exact = (value: number) => (Math.abs(value) > 2 ** 53 ? 'large' : value + 0);

export const decisions = [
  decision({
    name: 'quantities: their canonical form and value',
    upstream: 'resource.ParseQuantity and Quantity.MarshalJSON',
    input: fc.oneof({ weight: 4, arbitrary: quantity }, broken),
    decide: (text) => {
      try {
        const parsed = parseQuantity(text);
        // No request is negative, and how Go rounds such a number depends on its length.
        if (parsed.nano < 0n) return { text: canonicalQuantity(text) };
        return { text: canonicalQuantity(text), value: exact(wholeValue(parsed)), milli: exact(milliValue(parsed)) };
      } catch (error) {
        if (error instanceof QuantityError) return { error: error.message };
        throw error;
      }
    },
    explained: {
      'Quantities with more than 10,000 characters, or an exponent above 999, are refused.': (text, ours) =>
        ours.error !== undefined && /[eE][-+]?[0-9]{4,}$/.test(text),
      'Amounts that overflow a 64-bit integer are kept as they are; Go takes their lowest 64 bits.': (
        _,
        ours,
        theirs,
      ) => ours.milli === 'large' && ours.text === theirs.text,
    },
  }),
  decision({
    name: 'quantities: order, sum and difference',
    upstream: 'Quantity.Cmp, Add and Sub',
    input: fc.record({ a: quantity, b: quantity }),
    decide: ({ a, b }) => {
      const first = parseQuantity(a);
      const second = parseQuantity(b);
      return {
        order: compareQuantities(first, second),
        sum: formatQuantity(addQuantities(first, second)),
        difference: formatQuantity(subtractQuantities(first, second)),
      };
    },
  }),
];
