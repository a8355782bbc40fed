/** The sentences of messages whose type Troupe has too. */

import { expect, test } from 'vitest';
import type { AddonWords } from '../snapshot/diagram-requests.ts';
import { sentenceOfEvent } from './event-words.ts';
import type { RunEvent } from './run-event.ts';

const modules = [{ components: [{ name: 'pool', token: 'pool', on: 'control-plane' }] }] as const;
const release = { is: 'message', name: 'address.release', topic: '', message: { body: { ip: 7 } }, atMs: 0, sentMs: 0 };
const sentenceTo = (to: string, words: AddonWords) =>
  sentenceOfEvent({ ...release, from: 'c.master.pool.0', to } as RunEvent, words);

test("a message between a user's actors never has Troupe's phrase, and one to a component does", () => {
  const messages = { 'address.release': 'gives back {ip}' };
  expect(sentenceTo('c.master.pool.1', { modules, messages })).toBe('gives back 7');
  expect(sentenceTo('c.master.pool.1', { modules })).toBe('sends address.release');
  expect(sentenceTo('c.node.n.network', { modules, messages })).toBe('releases the pod IP');
});
