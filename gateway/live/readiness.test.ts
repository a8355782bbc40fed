import { expect, it } from 'vitest';
import type { Message } from '../../protocol/message.ts';
import type { ClusterClient, IncomingStream } from '../cluster/cluster-client.ts';
import { VirtualGateway } from '../testing/virtual-gateway.ts';
import { healthCheckOf, nodesReady } from './readiness.ts';

it('progress is reported once the API server has answered, and not before', async () => {
  const gateway = new VirtualGateway();
  const received: string[] = [];
  const client = {
    openStream: (...args: Parameters<ClusterClient['openStream']>) => noted(gateway.link.openStream(...args), received),
  } as ClusterClient;
  const { signal } = new AbortController();
  const reports: { ready: number; after: string | undefined }[] = [];
  const onProgress = (ready: number) => reports.push({ ready, after: received.at(-1) });
  const list = await gateway.request('GET', '/api/v1/nodes');
  const names = list.json.items.map((node: { metadata: { name: string } }) => node.metadata.name);
  await gateway.settle(nodesReady(client, gateway.apiserver, names, { onProgress, signal }));
  expect(reports[0]).toEqual({ ready: 0, after: 'watch.opened' });
  expect(reports.at(-1)).toEqual({ ready: names.length, after: 'object.changed' });
});

it('a host is ready only once its own API server has served, although another one answers for it', async () => {
  const gateway = new VirtualGateway({ apiServers: 2 });
  const own = 'c.master.apiserver.0';
  const other = 'c.master.apiserver.1';
  const check = healthCheckOf(gateway.link, other, [own]);
  const healthy = { isSynced: true, isDraining: false };
  gateway.engine.pause(own, 600_000);
  expect(await gateway.settle(check())).not.toEqual(healthy);
  gateway.engine.resume(own);
  expect(await gateway.settle(check())).toEqual(healthy);
  // From then on, the host can serve without it.
  gateway.engine.pause(own, 600_000);
  expect(await gateway.settle(check())).toEqual(healthy);
});

/** Passes on a stream, and notes the types of its messages. */
function noted(stream: IncomingStream, types: string[]): IncomingStream {
  async function* passOn(): AsyncGenerator<Message> {
    for await (const message of stream) {
      types.push(message.type);
      yield message;
    }
  }
  return Object.assign(Object.create(stream), { [Symbol.asyncIterator]: passOn, close: () => stream.close() });
}
