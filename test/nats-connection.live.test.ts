/** Tests of connections: every kind of credentials, and for every error its message and fix. */

import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer as createTlsServer } from 'node:tls';
import { Worker } from 'node:worker_threads';
import { nkeys } from 'nats';
import { afterAll, describe, expect, it } from 'vitest';
import { NatsConnectionError } from '../engine/nats/connection-error.ts';
import { type ConnectOptions, connectNats, type NatsClient, type NatsEvent } from '../engine/nats/nats-client.ts';
import { until } from '../engine/nats/testing/hosts.ts';
import { issueUser } from '../engine/nats/testing/issuer.ts';
import { reservePort } from '../engine/nats/testing/reserved-port.ts';
import { hasNatsServer, NatsServer, type ServerOptions, startServerCluster } from '../engine/nats/testing/server.ts';
import { ProcessClock, VirtualTime } from '../engine/testing/virtual-time.ts';
import { issueClientCertificate, issueServerCertificate, makeAuthority } from '../gateway/certificates/authority.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-wire-'));
const servers: NatsServer[] = [];
const clients: NatsClient[] = [];

async function serve(options: ServerOptions = {}): Promise<NatsServer> {
  const server = await NatsServer.start(options);
  servers.push(server);
  return server;
}

async function connect(url: string, options: Partial<ConnectOptions> = {}): Promise<NatsClient> {
  const link = await connectNats({ servers: [url], name: 'test', connectTimeoutMs: 2_000, ...options });
  clients.push(link);
  await link.nats.flush();
  return link;
}

/** Returns the error of a connection attempt. */
async function connectionError(url: string, options: Partial<ConnectOptions> = {}): Promise<NatsConnectionError> {
  const error = await connect(url, options).then(
    () => undefined,
    (reason: unknown) => reason,
  );
  if (!(error instanceof NatsConnectionError)) throw new Error(`no NatsProblem: ${error}`);
  return error;
}

function file(name: string, text: string): string {
  const path = join(mkdtempSync(join(folder, 'file-')), name);
  writeFileSync(path, text);
  return path;
}

afterAll(async () => {
  await Promise.all(clients.map((link) => link.close()));
  await Promise.all(servers.map((server) => server.dispose()));
  rmSync(folder, { recursive: true, force: true });
});

// These run at the same time, since some wait for timeouts of the client library.
describe.skipIf(!hasNatsServer).concurrent('a connection', () => {
  it('to a server that stops answering is given up, and restored when it answers again', async () => {
    const server = await serve();
    const events: NatsEvent[] = [];
    const link = await connect(server.url, { onEvent: (event) => events.push(event) });
    server.pause();
    await until(() => !link.isConnected, 'that the silence is noticed');
    server.resume();
    await until(() => link.isConnected, 'the connection again');
    expect(events.map(({ what }) => what)).toContain('stale');
  });

  it('works with user and password, as options or in the URL', async () => {
    const server = await serve({ config: 'authorization { user: me, password: "s:cret" }' });
    await connect(server.url, { user: 'me', password: 's:cret' });
    await connect(`nats://me:s%3Acret@127.0.0.1:${server.port}`);
    const wrong = await connectionError(server.url, { user: 'me', password: 'wrong' });
    expect(wrong.message).toMatch(
      /^the NATS server at 127.0.0.1:\d+ refuses these credentials \('?Authorization Violation'?\): give the user and password, token, nkey seed or creds file that the server knows$/i,
    );
    expect((await connectionError(server.url)).kind).toBe('credentials');
  });

  it('works with a token', async () => {
    const server = await serve({ config: 'authorization { token: abc }' });
    await connect(server.url, { token: 'abc' });
    await connect(server.url.replace('//', '//abc@'));
    expect((await connectionError(server.url, { token: 'abd' })).kind).toBe('credentials');
  });

  it('works with an nkey seed', async () => {
    const mine = nkeys.createUser();
    const other = nkeys.createUser();
    const server = await serve({ config: `authorization { users: [ { nkey: ${mine.getPublicKey()} } ] }` });
    const seed = (pair: typeof mine) => `${new TextDecoder().decode(pair.getSeed())}\n`;
    await connect(server.url, { nkeyFile: file('mine.nk', seed(mine)) });
    expect((await connectionError(server.url, { nkeyFile: file('other.nk', seed(other)) })).kind).toBe('credentials');
  });

  it('works with a creds file', async () => {
    const mine = issueUser();
    const other = issueUser();
    const server = await serve({ config: mine.config });
    await connect(server.url, { credsFile: file('mine.creds', mine.creds) });
    expect((await connectionError(server.url, { credsFile: file('other.creds', other.creds) })).kind).toBe(
      'credentials',
    );
  });

  it('works with TLS to a trusted server only', async () => {
    const lifetime = { notBeforeMs: Date.now() - 60_000, notAfterMs: Date.now() + 3_600_000 };
    const authority = await makeAuthority('test', lifetime);
    const { certificate, key } = await issueServerCertificate(authority, ['localhost'], ['127.0.0.1'], lifetime);
    const server = await serve({
      files: { 'cert.pem': certificate, 'key.pem': key },
      config: 'tls { cert_file: "$FOLDER/cert.pem", key_file: "$FOLDER/key.pem" }',
    });
    const caFile = file('ca.pem', authority.certificate);
    await connect(server.url, { caFile });
    await connect(`tls://localhost:${server.port}`, { caFile });
    const untrusted = await connectionError(`tls://127.0.0.1:${server.port}`);
    expect(untrusted.kind).toBe('tls');
    expect(untrusted.message).toMatch(
      /^the certificate of the NATS server at 127.0.0.1:\d+ is not trusted \(.*\): put the certificate of its issuer in the CA file$/,
    );
    const other = await makeAuthority('other', lifetime);
    expect((await connectionError(server.url, { caFile: file('other.pem', other.certificate) })).kind).toBe('tls');
    expect((await connectionError(server.url, { caFile: file('rubbish.pem', 'rubbish') })).message).toMatch(
      /CA|certificate/,
    );
  });

  it('works with a client certificate when the server requires one', async () => {
    const lifetime = { notBeforeMs: Date.now() - 60_000, notAfterMs: Date.now() + 3_600_000 };
    const authority = await makeAuthority('test', lifetime);
    const { certificate, key } = await issueServerCertificate(authority, ['nats-1'], ['127.0.0.1'], lifetime);
    const server = await serve({
      files: { 'cert.pem': certificate, 'key.pem': key, 'ca.pem': authority.certificate },
      config:
        'tls { cert_file: "$FOLDER/cert.pem", key_file: "$FOLDER/key.pem", ca_file: "$FOLDER/ca.pem", verify: true }',
    });
    const caFile = file('ca.pem', authority.certificate);
    const by = async (signer: typeof authority, name: string) => {
      const own = await issueClientCertificate(signer, name, [], lifetime);
      return { caFile, certFile: file(`${name}.pem`, own.certificate), keyFile: file(`${name}.key`, own.key) };
    };
    await connect(server.url, await by(authority, 'mine'));
    const other = await makeAuthority('other', lifetime);
    const refused = [{ caFile }, await by(other, 'stranger')].map((options) => connectionError(server.url, options));
    const [none, stranger] = (await Promise.all(refused)).map(({ message }) => message.replace(/^.*?:\d+ /, ''));
    expect(none).toBe('requires a client certificate, and none was given: give a certificate file and its key file');
    expect(stranger).toBe(
      'did not accept the client certificate; gave up after 2 s: use one that is signed by a CA that the server trusts',
    );
  });

  it('works with a server that begins with TLS, before it greets', async () => {
    const lifetime = { notBeforeMs: Date.now() - 60_000, notAfterMs: Date.now() + 3_600_000 };
    const authority = await makeAuthority('test', lifetime);
    const { certificate, key } = await issueServerCertificate(authority, ['localhost'], ['127.0.0.1'], lifetime);
    // Debian's nats-server does not know `handshake_first` yet.
    const server = createTlsServer({ cert: certificate, key }, (socket) => {
      socket.write('INFO {"version":"2.10.4","max_payload":1048576,"headers":true,"tls_required":true}\r\n');
      socket.on('error', () => {}).on('data', (text) => /PING/.test(String(text)) && socket.write('PONG\r\n'));
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    const link = await connect(`tls://127.0.0.1:${port}`, { caFile: file('first.pem', authority.certificate) });
    expect(link.isConnected).toBe(true);
    await link.close();
    server.close();
  });

  it('to a server that takes no more names the setting', async () => {
    const server = await serve({ config: 'max_connections: 1' });
    await connect(server.url, { connectTimeoutMs: 20_000 });
    expect((await connectionError(server.url, { connectTimeoutMs: 100 })).message).toMatch(
      /accepts no more connections \(maximum connections exceeded\); gave up after 0.1 s: raise max_connections, of the server/,
    );
  });

  it('reports in one event how many subscriptions were refused, also after a reconnection', async () => {
    const server = await serve({ config: 'max_subscriptions: 3' });
    const events: NatsEvent[] = [];
    const clock = new VirtualTime();
    const link = await connect(server.url, { clock, onEvent: (event) => events.push(event) });
    const refusal = expect.stringMatching(/refuses 60 subscriptions of this host, .*: raise max_subscriptions/);
    for (let i = 0; i < 63; i++) link.nats.subscribe(`c.${i}`, { callback: () => {} });
    await link.nats.flush();
    await clock.pass(500);
    expect(events.slice(1)).toMatchObject([{ text: refusal }]);
    await server.kill();
    await server.start();
    await until(() => link.reconnects === 1, 'the connection again');
    await link.nats.flush();
    await clock.pass(59_000);
    expect(events.slice(2).map(({ what }) => what)).toEqual(['disconnected', 'reconnected']);
    await clock.pass(1_001);
    expect(events.slice(4)).toMatchObject([{ text: refusal }]);
  });

  it('fails with TLS to a server without TLS', async () => {
    const server = await serve();
    expect((await connectionError(`tls://127.0.0.1:${server.port}`)).message).toMatch(
      /^the NATS server at .* does not support TLS: connect with nats:\/\/ and without a CA file, or give the server a certificate$/,
    );
  });

  it('reports that it waits while there is no server, and fails clearly after the timeout', async () => {
    const events: NatsEvent[] = [];
    const port = await reservePort();
    const gone = await connectionError(`nats://127.0.0.1:${port}`, {
      connectTimeoutMs: 900,
      onEvent: (event) => events.push(event),
    });
    expect(gone.kind).toBe('no server');
    expect(gone.message).toBe(
      `no NATS server at 127.0.0.1:${port} (connection refused); gave up after 0.9 s: start it, or give the URL of a running server`,
    );
    expect(events.map(({ text }) => text)).toEqual([
      `no NATS server at 127.0.0.1:${port} (connection refused): start it, or give the URL of a running server; retrying`,
    ]);
    expect((await connectionError('nats://no-such-host.invalid', { connectTimeoutMs: 100 })).message).toMatch(
      /unknown host name|DNS lookup failed/,
    );
  });

  it('succeeds when the server starts later', async () => {
    const server = await serve();
    await server.stop();
    const connecting = connect(server.url, { connectTimeoutMs: 20_000 });
    await server.start();
    expect((await connecting).isConnected).toBe(true);
  });

  it('is given up when the signal aborts', async () => {
    const over = new AbortController();
    const connecting = connect(`nats://127.0.0.1:${await reservePort()}`, {
      connectTimeoutMs: 60_000,
      signal: over.signal,
    });
    over.abort(new Error('enough'));
    await expect(connecting).rejects.toThrow('enough');
  });

  it('to something other than a NATS server fails with its address', async () => {
    const port = await reservePort();
    const web = createServer((socket) => socket.end('HTTP/1.1 400 Bad Request\r\n\r\n')).listen(port, '127.0.0.1');
    const odd = await connectionError(`nats://127.0.0.1:${port}`, { connectTimeoutMs: 300 });
    web.close();
    expect(odd.message).toContain(`127.0.0.1:${port}`);
  });

  it('reconnects by itself, and reports the loss and the return', async () => {
    const server = await serve();
    const events: NatsEvent[] = [];
    const link = await connect(server.url, { onEvent: (event) => events.push(event) });
    await server.kill();
    await until(() => !link.isConnected, 'that the loss is known');
    await server.start();
    await until(() => link.isConnected, 'the connection again');
    expect(link.reconnects).toBe(1);
    expect(events.map(({ what }) => what)).toEqual(['connected', 'disconnected', 'reconnected']);
  });

  it('reports what it is not permitted to do', async () => {
    const server = await serve({
      config:
        'authorization { users: [ { user: me, password: me, permissions: { publish: "c.>", subscribe: ["c.>", "_INBOX.>"] } } ] }',
    });
    const events: NatsEvent[] = [];
    const link = await connect(server.url, { user: 'me', password: 'me', onEvent: (event) => events.push(event) });
    link.nats.publish('other.thing');
    link.nats.subscribe('other.thing', { callback: () => {} });
    await until(() => events.length >= 3, 'both refusals');
    expect(events.slice(1).map(({ text }) => text)).toEqual([
      'the NATS server does not let this host publish to other.thing: give its user that permission',
      'the NATS server does not let this host subscribe to other.thing: give its user that permission',
    ]);
    expect(link.isConnected).toBe(true);
  });

  it('moves to another server of the cluster when its own retires', async () => {
    const cluster = await startServerCluster(2, { config: 'lame_duck_duration: "31s", lame_duck_grace_period: "1s"' });
    servers.push(...cluster);
    const events: NatsEvent[] = [];
    const link = await connectNats({
      servers: cluster.map(({ url }) => url),
      name: 'test',
      onEvent: (event) => events.push(event),
    });
    clients.push(link);
    const own = cluster.find(({ port }) => link.nats.getServer().endsWith(`:${port}`));
    own?.retire();
    await until(() => events.some(({ what }) => what === 'lame duck'), 'the word of the server');
    await own?.kill();
    await until(() => link.isConnected && link.reconnects === 1, 'the other server');
    expect(link.nats.getServer()).not.toContain(`:${own?.port}`);
  });
});

it.skipIf(!hasNatsServer)(
  'a connection of a process that does not read is closed by the server, then reconnects and reports why',
  async () => {
    const server = await serve({ config: 'write_deadline: "300ms"' });
    const events: NatsEvent[] = [];
    const time = new VirtualTime();
    const clock = new ProcessClock(time);
    const link = await connect(server.url, { clock, onEvent: (event) => events.push(event) });
    link.nats.subscribe('flood', { callback: () => {} });
    await link.nats.flush();
    clock.stop();
    await time.pass(4_000);
    // This thread is blocked while another one floods it, until the server has dropped the subscriber.
    const dropped = new Int32Array(new SharedArrayBuffer(4));
    const publisher = new Worker(
      `const { connect } = require('nats');
     const { url, dropped } = require('node:worker_threads').workerData;
     connect({ servers: url }).then(async (nats) => {
       const flood = () => nats.request('flood', new Uint8Array(1_000_000), { timeout: 20 });
       while (!(await flood().catch((error) => error.isNoResponders?.())));
       Atomics.store(dropped, 0, 1);
       Atomics.notify(dropped, 0);
       await nats.close();
     });`,
      { eval: true, workerData: { url: server.url, dropped } },
    );
    const ended = once(publisher, 'exit');
    expect(Atomics.wait(dropped, 0, 0, 60_000)).not.toBe('timed-out');
    await ended;
    await until(() => link.reconnects > 0 && link.isConnected, 'the connection again');
    const lost = events.find(({ what }) => what === 'disconnected');
    expect(lost?.text).toMatch(
      /^lost the connection to NATS at .*; this process read nothing for \d+\.\d s, so messages from that time may be lost$/,
    );
    expect(lost?.suspendedMs).toBe(4_000);
  },
);
