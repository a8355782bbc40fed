/** Which of KWOK's keys get a warning. */

import { expect, test } from 'vitest';
import { kwokKeyWarnings } from './kwok.ts';

test.each([
  ['pod-ready.stage.kwok.x-k8s.io/delay', ['launchMs and launchMsMax']],
  ['pod-complete.stage.kwok.x-k8s.io/weight', ['taskMs']],
  ['node-not-ready.stage.kwok.x-k8s.io', ['the fault crash']],
  ['pod-complete.stage.kwok.x-k8s.io/delay', []],
  ['kwok.x-k8s.io/node', []],
  ['pod-template-hash', []],
])('%s is pointed to %j', (key, equivalents) => {
  expect(kwokKeyWarnings({ [key]: '1' }, 'metadata')).toEqual(equivalents.map((one) => expect.stringContaining(one)));
});
