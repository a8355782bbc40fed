/** Tests of nodes whose kubelet is a real process on this machine. */

import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { Duplex } from 'node:stream';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { issueServerCertificate, makeAuthority } from '../certificates/authority.ts';
import { RestMapper } from '../kinds/served-kinds.ts';
import { requestOf, VirtualGateway } from '../testing/virtual-gateway.ts';
import { Connections } from './connections.ts';

const pods = '/api/v1/namespaces/default/pods';
const asked: string[] = [];
let kubelet: Server;
let gateway: VirtualGateway;
let connections: Connections;

beforeAll(async () => {
  const lifetime = { notBeforeMs: Date.now() - 60_000, notAfterMs: Date.now() + 3_600_000 };
  const { certificate, key } = await issueServerCertificate(
    await makeAuthority('kubelet', lifetime),
    ['localhost'],
    ['127.0.0.1'],
    lifetime,
  );
  kubelet = createServer({ cert: certificate, key }, ({ url = '' }, response) => {
    asked.push(url);
    if (url.includes('/gone/')) response.writeHead(404).end('pod not found\n');
    else response.end('a line of the fake kubelet\n');
  });
  kubelet.on('upgrade', ({ url = '', headers }, socket) => {
    asked.push(`${url} ${headers.upgrade} ${headers.authorization}`);
    socket.end('HTTP/1.1 101 Switching Protocols\r\n\r\nhello');
  });
  await new Promise<void>((resolve) => kubelet.listen(0, '127.0.0.1', resolve));
  gateway = new VirtualGateway({
    parts: (link, apiserver) => {
      const authenticate = () => ({ user: { name: 'admin', groups: ['system:masters', 'system:authenticated'] } });
      connections = new Connections({ client: link, apiserver, kinds: new RestMapper(), authenticate });
      return { handleConnect: (...args) => connections.handle(...args) };
    },
  });
  const { port } = kubelet.address() as AddressInfo;
  const status = {
    addresses: [{ type: 'InternalIP', address: '127.0.0.1' }],
    daemonEndpoints: { kubeletEndpoint: { Port: port } },
  };
  await gateway.request('POST', '/api/v1/nodes', { body: { metadata: { name: 'fake' } } });
  await gateway.request('PATCH', '/api/v1/nodes/fake/status', { body: { status } });
  for (const name of ['web', 'gone']) {
    const spec = { nodeName: 'fake', containers: [{ name: 'main', image: 'web:1' }] };
    await gateway.request('POST', pods, { body: { metadata: { name }, spec } });
  }
});

afterAll(() => {
  kubelet.close();
});

async function readLog(pod: string, remoteAddress = '127.0.0.1'): Promise<string> {
  const request = { ...requestOf('GET', `${pods}/${pod}/log?tailLines=5&container=main`, {}), remoteAddress };
  const { status, body } = await gateway.settle(gateway.door.handle(request));
  let text = '';
  if (typeof body === 'string' || body instanceof Uint8Array) text = Buffer.from(body as string).toString();
  else for await (const piece of body) text += Buffer.from(piece as string).toString();
  return `${status} ${text}`;
}

test('a log comes from the address and port in the status of its node', async () => {
  expect(await readLog('web')).toBe('200 a line of the fake kubelet\n');
  expect(asked).toContain('/containerLogs/default/web/main?tailLines=5');
  expect(await readLog('gone')).toMatch(/^404 /);
});

test('clients of other machines do not get to it', async () => {
  expect(await readLog('web', '192.168.1.7')).toMatch(/^500 .*only be reached from its own machine/);
});

test('a command is run there, without the credentials of the client', async () => {
  const received = new Promise<string>((resolve) => {
    const socket = new Duplex({
      read: () => {},
      write: (bytes: Buffer, _encoding, done) => {
        done();
        resolve(bytes.toString());
      },
    });
    const headers = { connection: 'Upgrade', upgrade: 'SPDY/3.1', authorization: 'Bearer secret' };
    const url = `${pods}/web/exec?command=ls&command=-l&stdout=true&container=main`;
    const request = { ...requestOf('POST', url, { headers }), remoteAddress: '127.0.0.1' };
    connections.upgrade(request, socket, Buffer.alloc(0));
  });
  expect(await gateway.settle(received)).toContain('101 Switching Protocols');
  expect(asked.at(-1)).toBe('/exec/default/web/main?command=ls&command=-l&output=1 SPDY/3.1 undefined');
});
