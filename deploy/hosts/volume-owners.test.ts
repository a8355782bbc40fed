/** Where the files of a backup go in a restored cluster. */

import { expect, test } from 'vitest';
import { emptyDocument, joinRequest, withJoinedHost } from './testing/example.ts';
import { ownerOf } from './volume-owners.ts';

const requests = { control: joinRequest('controller-manager,scheduler'), nodes: joinRequest('', 2) };
const document = Object.entries(requests).reduce(
  (to, [name, request]) => withJoinedHost(to, name, request),
  emptyDocument,
);

test.each([
  ['c.node.node-2.runtime', 'nodes', 'c.node.node-2.runtime'],
  ['c.node.node-2.agent.worker', 'nodes', 'c.node.node-2.agent.worker'],
  ['c.master.scheduler.0.worker', 'control', 'c.master.scheduler.0.worker'],
  ['c.host.gone.cloud', 'control', 'c.host.control.cloud'],
  ['c.host.gone.ledger.worker.1', 'control', 'c.host.control.ledger.worker.1'],
])('the files of %s go to host %s, as %s', (savedAs, host, address) => {
  expect(ownerOf(document, savedAs)).toEqual({ host, address });
});

test.each(['c.node.node-20.runtime', 'c.master.scheduler.1'])('those of %s wait for a host', (savedAs) => {
  expect(ownerOf(document, savedAs)).toBeUndefined();
});
