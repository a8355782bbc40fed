/** Tests of requests to real servers. All servers are on loopback. */

import { once } from 'node:events';
import { createServer } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import type { ServerCall } from '../../protocol/messages/egress.ts';
import { callServer } from './call-server.ts';
import { OpenResponses } from './open-responses.ts';
import { isThisMachine, parseAddress, reachableHost } from './reachable-hosts.ts';
import { startHttpsServer, type TestHttpsServer } from './testing/https-server.ts';

const responses = new OpenResponses();
let server: TestHttpsServer | undefined;
afterEach(async () => {
  await server?.close();
  server = undefined;
});

const name = 'hook.default.svc';

async function start(handle: Parameters<typeof startHttpsServer>[1], names = [name]): Promise<TestHttpsServer> {
  server = await startHttpsServer(names, handle);
  return server;
}

function call(
  { port, authority }: Pick<TestHttpsServer, 'port' | 'authority'>,
  more: Partial<ServerCall['body']> = {},
) {
  const request = { address: `127.0.0.1:${port}`, method: 'POST', path: '/x', headers: {}, content: 'hello' };
  return callServer(
    { ...request, tls: { serverName: name, authorities: authority }, timeoutMs: 5_000, ...more },
    [],
    responses,
  );
}

describe('a request to a real server', () => {
  it('returns its response', async () => {
    const { port, authority } = await start((body, response) => {
      response.writeHead(201, { 'content-type': 'text/plain' }).end(`${body} there`);
    });
    const { type, body } = await call({ port, authority });
    expect([type, body]).toMatchObject(['server.responded', { status: 201, content: 'hello there' }]);
  });

  it('fails for a certificate of another authority, or with another name', async () => {
    const { port, authority } = await start((_body, response) => void response.end());
    const unknown = await call({ port, authority }, { tls: { serverName: name } });
    expect(unknown.body).toEqual({
      reason: 'broken',
      message: 'tls: failed to verify certificate: x509: certificate signed by unknown authority',
    });
    const other = await call({ port, authority }, { tls: { serverName: 'other.default.svc', authorities: authority } });
    expect(other.body).toMatchObject({
      message: `tls: failed to verify certificate: x509: certificate is valid for ${name}, not other.default.svc`,
    });
    const byAddress = await call({ port, authority }, { tls: { serverName: '127.0.0.1', authorities: authority } });
    expect(byAddress.body).toMatchObject({
      message: `tls: failed to verify certificate: x509: cannot validate certificate for 127.0.0.1 because it doesn't contain any IP SANs`,
    });
    const unchecked = await call({ port, authority }, { tls: { serverName: 'other', isUnchecked: true } });
    expect(unchecked.type).toBe('server.responded');
  });

  it('fails if the server is too slow, or gone', async () => {
    const { port, authority, close } = await start(() => {});
    expect((await call({ port, authority }, { timeoutMs: 50 })).body).toEqual({
      reason: 'timeout',
      message: 'context deadline exceeded',
    });
    await close();
    server = undefined;
    expect((await call({ port, authority })).body).toEqual({
      reason: 'refused',
      message: `dial tcp 127.0.0.1:${port}: connect: connection refused`,
    });
  });

  it('succeeds as a probe if the server speaks another protocol', async () => {
    const database = createServer((socket) => void socket.end('-ERR unknown command\r\n'));
    database.listen(0, '127.0.0.1');
    await once(database, 'listening');
    const { port } = database.address() as { port: number };
    const request = {
      address: `127.0.0.1:${port}`,
      method: 'GET',
      path: '/',
      headers: {},
      content: '',
      timeoutMs: 5_000,
    };
    expect((await callServer({ ...request, isProbe: true }, [], responses)).body).toMatchObject({ status: 200 });
    expect((await callServer(request, [], responses)).type).toBe('server.failed');
    database.close();
  });
});

describe('the reachable hosts', () => {
  it('are this machine, and those that the user names', () => {
    for (const host of ['localhost', '127.0.0.1', '::1', 'host.docker.internal'])
      expect(isThisMachine(host)).toBe(true);
    expect(reachableHost('host.docker.internal', [])).toBe('127.0.0.1');
    for (const host of ['192.0.2.1', '127.0.0.1.example.com', '0.0.0.0', 'example.com', '169.254.169.254'])
      expect(reachableHost(host, [])).toBeUndefined();
    expect(reachableHost('example.com', ['example.com'])).toBe('example.com');
  });

  it('have a port', () => {
    expect(parseAddress('[::1]:443')).toEqual({ host: '::1', port: 443 });
    for (const text of ['localhost', 'localhost:0', 'a:b:1', ':1']) expect(parseAddress(text)).toBeUndefined();
  });
});
