/** A record of an earlier release lacks the flags that came later. Nothing else may differ. */

import { expect, test } from 'vitest';
import { componentFlags } from '../../cluster/components.ts';
import { defaultsOf, type Flags } from '../../protocol/flags.ts';
import { equalsApartFromNewSettings } from './new-settings.ts';

test('any flag may be new, if it has its default', () => {
  for (const flags of Object.values<Flags>(componentFlags))
    for (const [name, value] of Object.entries(defaultsOf(flags)))
      expect(equalsApartFromNewSettings([{ config: { [name]: value } }], [{ config: {} }]), name).toBe(true);
});

test.each([
  ['a new flag with another value', { 'send-all-renewals': true }, {}],
  ['a flag that has changed', { 'send-all-renewals': false }, { 'send-all-renewals': true }],
  ['a flag that is gone', {}, { 'send-all-renewals': false }],
  ['a new field that is no flag', { ready: false }, {}],
  ['another entry of a map', new Map([['a', 1]]), new Map([['a', 2]])],
  ['a longer list', [1, 2], [1]],
])('%s is a difference', (_, current, recorded) => {
  expect(equalsApartFromNewSettings({ config: current }, { config: recorded })).toBe(false);
});
