/** Tests of the transitions that are kept of a live cluster. */

import { expect, test } from 'vitest';
import { endEvent } from '../snapshot/page-messages.ts';
import { StateChanges } from './state-changes.ts';

test('an actor that has crashed is in no state until it runs again', () => {
  const address = 'c.master.dns.0';
  const states = new StateChanges(0);
  states.stepped(address, { type: 'start' }, true, 'serving', 1);
  states.ended({ address, kind: 'dns', parent: '', reason: 'crashed', error: undefined }, 2);
  states.stepped(address, { type: 'start' }, true, 'serving', 3);
  expect(states.transitionsOf(address, 2).at(-1)?.event).toBe(endEvent);
  expect(states.transitionsOf(address, 3).at(-1)).toMatchObject({ atMs: 3, state: 'serving' });
});
