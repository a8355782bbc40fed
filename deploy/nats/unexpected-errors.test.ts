/** A background task is silent about an outage of NATS, and about nothing else. */

import { errors } from 'nats';
import { expect, test } from 'vitest';
import { DataError } from '../live/data-error.ts';
import { HostsError } from './hosts-error.ts';
import { reportUnexpected } from './unexpected-errors.ts';

const ofNats = (cause: Error) => new HostsError('nats', 'NATS', 'fails', 'mend it', { cause });

test.each([
  [new errors.TimeoutError(), false],
  [ofNats(new errors.NoRespondersError('x')), false],
  [ofNats(new errors.ClosedConnectionError()), false],
  [new DOMException('ended', 'AbortError'), false],
  [ofNats(new errors.PermissionViolationError('no', 'publish', 'x')), true],
  [new DataError('/data', 'cannot be written', 'free some space'), true],
  [new TypeError('x is not a function'), true],
])('%s is reported: %s, and never twice in a row', (error, isReported) => {
  const lines: string[] = [];
  const report = reportUnexpected((line) => lines.push(line), 'the task');
  report(error);
  report(error);
  expect(lines).toEqual(isReported ? [expect.stringContaining(`the task has failed: ${error.message}`)] : []);
});
