/** What `troupe init` concludes from the first start of a program. */

import { expect, test } from 'vitest';
import type { FirstStart } from './first-start.ts';
import { decideRole, type StatedRole } from './program-role.ts';
import { offeredPort } from './start-script.ts';

const at = (port: number, more = {}) => ({ port, address: '0.0.0.0', openedMs: 50, speaks: 'http', ...more });
const local = { address: '127.0.0.1' };
const peers = { 'db:5432': { error: 'ENOTFOUND' }, 'cache:6379': { ip: '10.96.0.9' } };

function decide(start: object, stated: Partial<StatedRole> = {}) {
  const usual = { ports: [], peers: {}, unknownNames: [], lastLines: [] };
  return decideRole({ ...usual, ...start } as unknown as FirstStart, { port: undefined, line: undefined, ...stated });
}

test.each<[string, object, Partial<StatedRole>, number[]]>([
  ['a worker', {}, {}, []],
  ['the offered port comes first', { ports: [at(91), at(offeredPort), at(90)] }, {}, [offeredPort, 90, 91]],
  ['a port that was only tried', { ports: [at(90, { closedMs: 1049 }), at(91, { closedMs: 1050 })] }, {}, [91]],
  ['a local port beside an open one', { ports: [at(90, local), at(91)] }, {}, [91]],
  ['a stated port', { ports: [at(90), at(91)] }, { port: 91 }, [91]],
  ['a stated port that was not opened', { exitCode: 1 }, { port: 91 }, [91]],
  ['a stated line', { ports: [at(90, local)], isRetrying: true }, { line: 'done' }, []],
])('%s', (_, start, stated, ports) => {
  expect(decide(start, stated)).toMatchObject({ ports: ports.map((port) => ({ port })) });
});

test.each<[object, string]>([
  [{ ports: [at(90, local)] }, 'it listens on 127.0.0.1, port 90, where'],
  [{ ports: [at(90), at(offeredPort, { address: '::1' })] }, `it listens on ::1, port ${offeredPort}, where`],
  [{ ports: [at(0)] }, 'a port that differs at each start'],
  [{ ports: [at(0, { address: '/run/a' })] }, 'the Unix socket /run/a'],
  [{ ports: [at(90, { speaks: undefined })], exitCode: 0 }, 'exited with 0 when a client first connected to port 90'],
  [{ exitCode: 0, lastLines: ['a', 'a'] }, 'it exited with 0 before it opened a port. Its log ends with:\n      | a'],
  [{ exitCode: 1, peers }, 'it could not reach db:5432 (ENOTFOUND), and exited with 1'],
  [{ peers }, 'it could not reach db:5432 (ENOTFOUND), and opened no port'],
  [{ isRetrying: true }, 'it kept printing the same error'],
])('%j is refused', (start, what) => {
  expect(decide(start)).toHaveProperty('what', expect.stringContaining(what));
});

test('a server is ready once it is warm, and each server that it misses is named once', () => {
  const ports = [at(90, { warmMs: 700 }), at(91, { speaks: undefined })];
  expect(decide({ ports, peers, unknownNames: ['db', 'queue'] })).toEqual({
    ports: [
      { port: 90, speaks: 'http', readyMs: 700, warmMs: 700 },
      { port: 91, speaks: 'tcp', readyMs: 50 },
    ],
    missing: ['db:5432 (ENOTFOUND)', 'queue (no such name)'],
  });
});
