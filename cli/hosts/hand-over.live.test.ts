/** A host that shuts down answers every request that has reached it. */

import { expect, test } from 'vitest';
import { REQUEST } from '../../engine/core/envelope.ts';
import { VirtualGateway } from '../../gateway/testing/virtual-gateway.ts';
import type { WireMessage } from '../../protocol/message.ts';
import { drainApiServer } from './hand-over.ts';

test('a write that has arrived, and that the API server has not seen yet, is carried out before it stops', async () => {
  const gateway = new VirtualGateway({ apiServers: 2 });
  const { engine, link } = gateway;
  const leaving = 'c.master.apiserver.0';
  const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'last' } };
  const write: WireMessage = {
    type: 'object.create',
    body: { resource: 'configmaps', namespace: 'default', object },
    from: 'c.host.b.gateway',
    to: leaving,
    role: REQUEST,
    request: 1,
    seq: 1,
    causeFrom: '',
    causeSeq: 0,
    sentAt: engine.now(),
    stream: 0,
    place: 0,
    note: undefined,
  };
  engine.receiveFromHosts([write]);
  await gateway.settle(drainApiServer(engine, link, leaving, new AbortController().signal));
  expect((await gateway.request('GET', '/api/v1/namespaces/default/configmaps/last')).status).toBe(200);
});
