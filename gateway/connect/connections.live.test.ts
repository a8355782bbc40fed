import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Duplex } from 'node:stream';
import { setImmediate as turn } from 'node:timers/promises';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import { readFrames, type SpdyFrame, writeFrame } from '../../protocol/rest/connect/spdy-frames.ts';
import { Auditor } from '../audit/auditor.ts';
import { defaultPolicy } from '../audit/policy.ts';
import { RestMapper } from '../kinds/served-kinds.ts';
import { HeaderPacker } from '../spdy/headers.ts';
import { requestOf, VirtualGateway } from '../testing/virtual-gateway.ts';
import { BalancerPorts } from './balancer-ports.ts';
import { Connections } from './connections.ts';

const pods = '/api/v1/namespaces/default/pods';
let gateway: VirtualGateway;
let connections: Connections;
// biome-ignore lint/suspicious/noExplicitAny: a test knows what was written.
const auditLines: any[] = [];

beforeAll(async () => {
  gateway = new VirtualGateway({
    parts: (link, apiserver) => {
      const authenticate = () => ({ user: { name: 'admin', groups: ['system:masters', 'system:authenticated'] } });
      const sink = (line: Uint8Array) => {
        auditLines.push(JSON.parse(Buffer.from(line).toString()));
        return undefined;
      };
      const auditor = new Auditor({ policy: defaultPolicy, sink, now: () => link.now() });
      connections = new Connections({ client: link, apiserver, kinds: new RestMapper(), authenticate, auditor });
      return { handleConnect: (...args) => connections.handle(...args) };
    },
  });
  const containers = [
    { name: 'web', image: 'web:1', ports: [{ containerPort: 80 }], env: [{ name: 'COLOR', value: 'blue' }] },
    { name: 'job', image: 'busybox', command: ['sh', '-c', 'echo one; echo two; sleep 5; echo three; sleep 1000'] },
    { name: 'sorter', image: 'busybox', command: ['nc', '-lk', '-p', '7', '-e', 'sort'] },
  ];
  const labels = { app: 'web' };
  const created = await gateway.request('POST', pods, {
    body: { metadata: { name: 'web', labels }, spec: { containers } },
  });
  expect(created.status).toBe(201);
  const service = { metadata: { name: 'web' }, spec: { selector: labels, ports: [{ port: 8080, targetPort: 80 }] } };
  await gateway.request('POST', '/api/v1/namespaces/default/services', { body: service });
  gateway.engine.runFor(30_000);
});

/** Requests a streamed body and reads it to its end. */
async function read(url: string): Promise<string> {
  const { status, body } = await gateway.settle(gateway.door.handle(requestOf('GET', url, {})));
  if (typeof body === 'string' || body instanceof Uint8Array) return `${status} ${body}`;
  let text = '';
  const fullText = (async () => {
    for await (const piece of body) text += typeof piece === 'string' ? piece : new TextDecoder().decode(piece);
  })();
  await gateway.settle(fullText);
  return text;
}

describe('the log of a container', () => {
  const log = (query: string) => read(`${pods}/web/log?container=job&${query}`);

  test('is plain text: all of it, its last lines, a number of bytes, or lines with times', async () => {
    expect(await log('')).toBe('one\ntwo\nthree\n');
    expect(await log('tailLines=1')).toBe('three\n');
    expect(await log('limitBytes=6')).toBe('one\ntw');
    expect(await log('tailLines=1&timestamps=true')).toMatch(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{9}Z three\n$/);
    expect(await log('sinceSeconds=1')).toBe('');
  });

  test('is refused with the messages of the API server and the kubelet', async () => {
    const refused = async (query: string) => (await gateway.request('GET', `${pods}/web/log?${query}`)).json;
    expect(await refused('')).toMatchObject({
      code: 400,
      message: 'a container name must be specified for pod web, choose one of: [web job sorter]',
    });
    expect(await refused('container=web&previous=true')).toMatchObject({
      reason: 'BadRequest',
      message: 'previous terminated container "web" in pod "web" not found',
    });
    expect(await refused('container=web&tailLines=x')).toMatchObject({ code: 400 });
    expect(await refused('container=web&tailLines=-1')).toMatchObject({ code: 422 });
  });
});

describe('a proxy', () => {
  test('forwards a request to an endpoint of a Service, and returns the response', async () => {
    const { status, text } = await gateway.request(
      'POST',
      '/api/v1/namespaces/default/services/web:8080/proxy/a/b?c=d',
      {
        body: 'question',
      },
    );
    expect(status).toBe(200);
    expect(text).toContain('POST /a/b?c=d');
    expect(text).toContain('question');
  });

  test('forwards OPTIONS, which the rest of the API refuses', async () => {
    expect((await gateway.request('OPTIONS', `${pods}/web/proxy/a`)).text).toContain('OPTIONS /a');
    expect((await gateway.request('OPTIONS', `${pods}/web`)).status).toBe(405);
  });

  test('shows the pods that a kubelet knows, and those that run', async () => {
    const { nodeName } = (await gateway.request('GET', `${pods}/web`)).json.spec;
    const web = async (page: string) => {
      const { items } = (await gateway.request('GET', `/api/v1/nodes/${nodeName}/proxy/${page}`)).json;
      return items.find(({ metadata }: { metadata: { name: string } }) => metadata.name === 'web');
    };
    expect(await web('pods')).toMatchObject({ metadata: { labels: { app: 'web' } }, status: { phase: 'Running' } });
    expect((await web('runningpods/')).spec.containers).toMatchObject([
      { name: 'web' },
      { name: 'job' },
      { name: 'sorter' },
    ]);
  });

  test('reports that nobody listens, and redirects a URL without its last slash', async () => {
    expect((await gateway.request('GET', `${pods}/web:81/proxy/`)).json).toMatchObject({
      code: 503,
      message: expect.stringMatching(
        /^error trying to reach service: dial tcp [\d.]+:81: connect: connection refused$/,
      ),
    });
    expect(await gateway.request('GET', `${pods}/web/proxy?a=b`)).toMatchObject({
      status: 301,
      headers: { location: `${pods}/web/proxy/?a=b` },
    });
  });
});

/** The client's end of an upgraded connection. */
class Client {
  head = '';
  readonly frames: SpdyFrame[] = [];
  readonly #packer = new HeaderPacker();
  readonly #unread = { pieces: [], missing: 0 };
  readonly #socket: Duplex;

  constructor(url: string, headers: Record<string, string>) {
    this.#socket = new Duplex({
      read: () => {},
      write: (bytes: Buffer, _encoding, done) => {
        this.#take(bytes);
        done();
      },
    });
    const request = requestOf('POST', url, { headers: { connection: 'Upgrade', upgrade: 'SPDY/3.1', ...headers } });
    connections.upgrade(request, this.#socket, Buffer.alloc(0));
  }

  #take(bytes: Buffer): void {
    if (this.head.includes('\r\n\r\n') && this.head.startsWith('HTTP/1.1 101'))
      this.frames.push(...readFrames(this.#unread, bytes));
    else this.head += bytes;
  }

  async open(stream: number, headers: Record<string, string>): Promise<void> {
    this.send({ kind: 'syn-stream', stream, isLast: false, headers: await this.#packer.pack(headers) });
  }

  send(frame: SpdyFrame): void {
    this.#socket.push(writeFrame(frame));
  }

  hangUp(): void {
    this.#socket.destroy();
  }

  /** Returns what has arrived on a stream so far. */
  text(stream: number): string {
    return this.frames
      .map((frame) => (frame.kind === 'data' && frame.stream === stream ? frame.bytes.toString() : ''))
      .join('');
  }

  /** Lets time pass until a condition holds. @throws Error if it does not hold in time */
  async until(holds: () => boolean): Promise<void> {
    for (let i = 0; i < 3000 && !holds(); i++) {
      for (let step = 0; step < 20; step++) gateway.engine.step();
      await turn();
    }
    if (!holds()) throw new Error(`not there: ${this.head}\n${JSON.stringify(this.frames)}`);
  }
}

const spdy = { 'x-stream-protocol-version': 'v4.channel.k8s.io, v3.channel.k8s.io' };

describe('WebSockets', () => {
  /** Opens a WebSocket, and returns all its messages when the server has closed it. @throws Error if it is refused */
  async function messagesOf(url: string, protocols: string[]): Promise<string[]> {
    const server = createServer().on('upgrade', (request, socket, head) =>
      connections.upgrade(requestOf('GET', url, { headers: request.headers as Record<string, string> }), socket, head),
    );
    onTestFinished(() => void server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const webSocket = new WebSocket(`ws://127.0.0.1:${(server.address() as AddressInfo).port}${url}`, protocols);
    const messages: string[] = [];
    webSocket.on('message', (data) => messages.push(String(data)));
    const end = await gateway.settle(once(webSocket, 'close').catch((error: Error) => error));
    if (end instanceof Error) throw end;
    return messages;
  }

  test('carry a log as bytes or in base64, after an empty message', async () => {
    const log = `${pods}/web/log?container=job&tailLines=1`;
    expect(await messagesOf(log, [])).toEqual(['', 'three\n']);
    expect(await messagesOf(log, ['binary.k8s.io'])).toEqual(['', 'three\n']);
    expect(await messagesOf(log, ['base64.binary.k8s.io'])).toEqual(['', btoa('three\n')]);
    await expect(messagesOf(log, ['channel.k8s.io'])).rejects.toThrow('403');
    await expect(messagesOf(`${pods}/gone/log`, [])).rejects.toThrow('404');
  });

  const success = '{"metadata":{},"status":"Success"}';
  test.each([
    [[], ['\x01', '\x01hi\n']],
    [['channel.k8s.io'], ['\x01', '\x01hi\n']],
    [['base64.channel.k8s.io'], ['1', `1${btoa('hi\n')}`]],
    [['v4.channel.k8s.io'], ['\x01', '\x01hi\n', `\x03${success}`]],
    [['v4.base64.channel.k8s.io'], ['1', `1${btoa('hi\n')}`, `3${btoa(success)}`]],
    [
      ['v5.channel.k8s.io', 'v4.channel.k8s.io'],
      ['\x01hi\n', `\x03${success}`],
    ],
  ])('carry a command with the subprotocols %j', async (protocols, expected) => {
    const exec = `${pods}/web/exec?container=job&command=echo&command=hi&stdout=true`;
    expect(await messagesOf(exec, protocols)).toEqual(expected);
  });
});

describe('exec over SPDY', () => {
  test('runs a command with its input, and reports how it ended', async () => {
    const client = new Client(`${pods}/web/exec?container=web&command=sh&stdin=true&stdout=true&stderr=true`, spdy);
    await client.until(() => client.head.includes('\r\n\r\n'));
    expect(client.head).toMatch(/^HTTP\/1\.1 101 Switching Protocols\r\n/);
    expect(client.head).toContain('x-stream-protocol-version: v4.channel.k8s.io');
    const names = ['error', 'stdin', 'stdout', 'stderr'];
    for (const [i, streamtype] of names.entries()) await client.open(2 * i + 1, { streamtype });
    client.send({ kind: 'data', stream: 3, isLast: true, bytes: Buffer.from('echo $COLOR; nothing; exit 3\n') });
    await client.until(() => client.frames.some(({ kind }) => kind === 'go-away'));
    expect(client.text(5)).toBe('blue\n');
    expect(client.text(7)).toBe('sh: nothing: not found\n');
    expect(JSON.parse(client.text(1))).toMatchObject({
      status: 'Failure',
      reason: 'NonZeroExitCode',
      details: { causes: [{ reason: 'ExitCode', message: '3' }] },
    });
  });

  test('is refused before the upgrade: by the API server with a Status, by the kubelet with plain text', async () => {
    const refused = async (url: string, headers = spdy) => {
      const client = new Client(url, headers);
      await client.until(() => client.head.includes('\r\n\r\n'));
      return client.head;
    };
    expect(await refused(`${pods}/web/exec?container=nope&command=ls&stdout=true`)).toMatch(
      /^HTTP\/1\.1 400 [\s\S]*"message":"container nope is not valid for pod web"/,
    );
    expect(await refused(`${pods}/web/exec?container=web&command=ls`)).toMatch(
      /you must specify at least 1 of stdin, stdout, stderr/,
    );
    expect(
      await refused(`${pods}/web/exec?container=web&command=ls&stdout=true`, { 'x-stream-protocol-version': 'v9' }),
    ).toMatch(/^HTTP\/1\.1 403 [\s\S]*unable to negotiate protocol: client supports \[v9\]/);
  });
});

test('the audit log has who ran a command, from its beginning to its end, and who may not', async () => {
  auditLines.length = 0;
  const client = new Client(`${pods}/web/exec?container=web&command=true&stdout=true`, spdy);
  await client.until(() => client.head.includes('\r\n\r\n'));
  client.hangUp();
  await client.until(() => auditLines.length === 2);
  await new Client(`${pods}/web/exec?container=nope&command=ls&stdout=true`, spdy).until(() => auditLines.length === 3);
  expect(auditLines.map(({ stage, responseStatus }) => [stage, responseStatus.code])).toEqual([
    ['ResponseStarted', 101],
    ['ResponseComplete', 101],
    ['ResponseComplete', 400],
  ]);
  expect(auditLines[1]).toMatchObject({
    verb: 'create',
    user: { username: 'admin' },
    objectRef: { resource: 'pods', namespace: 'default', name: 'web', subresource: 'exec' },
    annotations: { 'authorization.k8s.io/decision': 'allow' },
  });
});

test('a port of this machine leads to a load balancer, until its Service is gone', async () => {
  const lines: string[] = [];
  const { link, apiserver } = gateway;
  const print = (line: string) => lines.push(line);
  const ports = new BalancerPorts({ client: link, apiserver, packets: connections.packets, print });
  ports.start();
  onTestFinished(() => ports.close());
  const services = '/api/v1/namespaces/default/services';
  // A port that nobody else listens on.
  const spec = { type: 'LoadBalancer', selector: { app: 'web' }, ports: [{ port: 48_080, targetPort: 80 }] };
  await gateway.request('POST', services, { body: { metadata: { name: 'public' }, spec } });
  const until = async (isDone: () => boolean) => {
    while (!isDone()) await gateway.request('GET', services);
  };
  await until(() => lines.length > 0);
  const url = /http:\S+/.exec(lines[0] ?? '')?.[0] ?? '';
  expect(lines).toEqual([`default/public  ${url} forwards to its load balancer, 203.0.113.1:48080`]);
  gateway.engine.runFor(10_000);
  const get = () =>
    gateway.settle(
      fetch(`${url}/cart?a=b`).then(
        (response) => response.text(),
        () => 'no connection',
      ),
    );
  expect(await get()).toContain('GET /cart?a=b');
  await gateway.request('DELETE', `${services}/public`);
  await expect.poll(get).toBe('no connection');
});

describe('port-forward over SPDY', () => {
  const forward = async (port: string) => {
    const client = new Client(`${pods}/web/portforward`, { 'x-stream-protocol-version': 'portforward.k8s.io' });
    await client.until(() => client.head.includes('\r\n\r\n'));
    await client.open(1, { streamtype: 'error', port, requestid: '0' });
    await client.open(3, { streamtype: 'data', port, requestid: '0' });
    return client;
  };

  test('sends requests to the port, one after the other', async () => {
    const client = await forward('80');
    for (const path of ['/one', '/two']) {
      const bytes = Buffer.from(`GET ${path} HTTP/1.1\r\nHost: localhost\r\n\r\n`);
      client.send({ kind: 'data', stream: 3, isLast: false, bytes });
    }
    await client.until(() => client.text(3).includes('GET /two'));
    expect(client.text(3).match(/HTTP\/1\.1 200 OK/g)).toHaveLength(2);
    expect(client.text(1)).toBe('');
  });

  test('carries bytes to a listener, and the end of them', async () => {
    const client = await forward('7');
    client.send({ kind: 'data', stream: 3, isLast: false, bytes: Buffer.from('b\n') });
    client.send({ kind: 'data', stream: 3, isLast: true, bytes: Buffer.from('a\n') });
    await client.until(() => client.text(3) !== '');
    expect(client.text(3)).toBe('a\nb\n');
  });

  test('reports on the error stream that nobody listens', async () => {
    const client = await forward('81');
    await client.until(() => client.text(1) !== '');
    expect(client.text(1)).toMatch(/^error forwarding port 81 to pod [0-9a-f]{64}, uid : .*connection refused/);
  });
});
