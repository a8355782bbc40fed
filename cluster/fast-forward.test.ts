/** Which replies of an API server end fast-forwarding. */

import { expect, test } from 'vitest';
import type { Message } from '../protocol/message.ts';
import { findDisturbance } from './fast-forward.ts';

test.each([
  [429, true],
  [500, true],
  [503, true],
  [404, false],
  [409, false],
])('a refusal with %i is a disturbance: %s', (code, isDisturbance) => {
  const refusal = { type: 'request.refused', body: { status: { code } } } as Message;
  expect(findDisturbance(refusal, undefined as never) !== undefined).toBe(isDisturbance);
});
