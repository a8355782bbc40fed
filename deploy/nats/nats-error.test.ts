/** Tests that the errors of the NATS client are recognized. Their names are not always those of their classes. */

import { errors } from 'nats';
import { expect, test } from 'vitest';
import { explainNatsError, hasNoResponder } from './nats-error.ts';

const connection = { getServer: () => 'n:4222' };
const failedRequest = (cause: Error) => new errors.RequestError(cause.message, { cause });

test('a request that nobody takes differs from one that times out', () => {
  expect(hasNoResponder(failedRequest(new errors.NoRespondersError('a.b')))).toBe(true);
  expect(hasNoResponder(failedRequest(new errors.TimeoutError()))).toBe(false);
});

test.each([
  [new errors.NoRespondersError('a.b'), 'has no leader for the bucket'],
  [new errors.TimeoutError(), 'does not answer JetStream requests'],
  [new errors.PermissionViolationError('no', 'publish', 'a.b'), 'does not let this user publish to a.b'],
  [new errors.ClosedConnectionError(), 'is no longer connected'],
  [new errors.DrainingConnectionError(), 'is no longer connected'],
  [new errors.ConnectionError('reset'), 'is no longer connected'],
])('%s is explained', (cause, what) => {
  const explained = explainNatsError(failedRequest(cause), connection, 'reading', { isOpen: true });
  expect(String(explained)).toContain(`NATS at n:4222 ${what}, while reading`);
});
