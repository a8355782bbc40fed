/** Tests of the requests that a session refuses before they reach the cluster. */

import { expect, test } from 'vitest';
import type { RunDescription, ServerMessage } from '../snapshot/page-messages.ts';
import { RunSession } from './run-session.ts';

test.each([
  ['raft.vot', 'Did you mean raft.vote?'],
  ['', 'Enter the type of a message'],
])('a step to "%s" is refused in a cluster whose modules have only images', async (message, error) => {
  const run = { source: 'live', addons: [{ file: 'images.yaml', components: [] }] } as unknown as RunDescription;
  const session = new RunSession({ run, answer: async () => ({}) });
  const { promise, resolve } = Promise.withResolvers<unknown>();
  const page = { isBehind: false, send: (told: ServerMessage) => told.is === 'answer' && resolve(told.answer) };
  session.open(page);
  session.handle(page, { do: 'request', id: 1, request: { do: 'step', until: { message } } });
  expect(await promise).toEqual({ error: expect.stringContaining(error) });
});
