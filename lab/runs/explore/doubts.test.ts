/** Which findings may come from the missing keep-alives of Go programs. */

import { expect, test } from 'vitest';
import { clientHistory, clientsServed } from '../../../story/invariants/cluster/clients.ts';
import type { DistinctFailure } from './distinct-failures.ts';
import { doubtsAbout } from './doubts.ts';

const trial = { assumptions: [{ name: 'go', text: '' }], histories: [{ pod: 'db-0' }, { pod: 'db-1' }] };
const after = (crash: object) => ({ schedule: [{ atMs: 0, act: { crash } }] });
const hang = { reason: { group: clientsServed.name }, trial, candidate: after({ node: 'node-1' }) };
const doubtsWith = (change: object) => doubtsAbout({ ...hang, ...change } as unknown as DistinctFailure);

test('a server in Go that hangs after the power cut of a peer is in doubt', () => {
  expect(doubtsWith({})).toEqual([expect.stringContaining('no TCP keep-alives')]);
});

test.each([
  ['a lost write', { reason: { group: clientHistory.name } }],
  ['a hang after a kill, which closes the sockets', { candidate: after({ pod: 'db-0' }) }],
  ['a server that exits', { trial: { ...trial, crashLogs: [{ pod: 'db-0' }] } }],
  ['a single server', { trial: { ...trial, histories: [{ pod: 'db-0' }, { pod: 'clients', hasClients: true }] } }],
  ['a server in TypeScript', { trial: { ...trial, assumptions: [] } }],
])('%s is not', (_, change) => {
  expect(doubtsWith(change)).toEqual([]);
});
