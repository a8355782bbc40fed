/** Which crashes and failed assertions fail a run. */

import { expect, test } from 'vitest';
import type { ProgramPanic } from '../../../protocol/evidence.ts';
import type { Story } from '../../format/story.ts';
import type { FaultInjection } from '../../play/fault-record.ts';
import { Panics } from '../../play/warnings/panics.ts';
import { findCrash } from './crashes.ts';

const full = { atMs: 1000, effects: [{ diskHarm: 'errors', target: 'pod db-0' }] } as unknown as FaultInjection;

test.each<[string, boolean, Partial<Story>, FaultInjection[], boolean]>([
  ['an assertion', true, {}, [], true],
  ['a panic', false, {}, [], true],
  ['a panic that the story allows', false, { explore: { allowPanics: ['balance'] } }, [], false],
  ['an assertion on a disk error', true, {}, [full], false],
  ['one that the story allows', true, { explore: { allowPanics: ['balance'] } }, [], false],
  ['one besides that', true, { explore: { allowPanics: ['other'] } }, [], true],
  ['one where all are allowed', true, { explore: { allowPanics: true } }, [], false],
  ['one that a claim excepts', true, { always: [{ panics: { count: 0, except: 'balance' } }] }, [], false],
  ['one after the last check of a claim', true, { always: [{ panics: { count: 0 } }] }, [], true],
  ['one that the story expects', true, { expect: [{ panics: {} }] }, [], false],
])('%s', (_, isAssertion, story, faults, fails) => {
  const panics = new Panics();
  const panic: ProgramPanic = {
    type: 'program.panicked',
    pod: 'db-0',
    text: 'Always "the balance is positive"',
    stack: [],
    ageMs: 5000,
    isDiskError: true,
    ...(isAssertion && { isAssertion }),
  };
  panics.add('c.node.n1', panic, 5000);
  expect(findCrash(panics, faults, story as Story)?.atMs).toBe(fails ? 5000 : undefined);
});
