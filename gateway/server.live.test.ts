/** The HTTPS server with real clients: HTTP/1.1 and HTTP/2 behave alike. */

import { once } from 'node:events';
import { type ClientHttp2Session, type ClientHttp2Stream, connect } from 'node:http2';
import { Agent, request as httpsRequest } from 'node:https';
import { connect as connectTcp } from 'node:net';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { connect as connectTls } from 'node:tls';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { WebSocket } from 'ws';
import type { HttpRequest, HttpResponse } from '../protocol/rest/http.ts';
import { maxBodyBytes } from '../protocol/rest/request-body.ts';
import { makeCredentials, type ServerCredentials } from './live/credentials.ts';
import { GatewayServer } from './server.ts';

interface ClientRequest {
  readonly method: string;
  readonly path: string;
  readonly body?: Buffer;
}

interface ClientResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, unknown>>;
  readonly text: string;
}

let credentials: ServerCredentials;
let server: GatewayServer;
let port: number;
let session: ClientHttp2Session;
let received: HttpRequest[] = [];
/** Makes the response to the next requests. */
let respond: (request: HttpRequest) => HttpResponse;

beforeAll(async () => {
  credentials = await makeCredentials(Date.now());
  const { authority } = credentials;
  const own = credentials.server;
  server = new GatewayServer({
    key: own.key,
    certificate: own.certificate,
    authority: authority.certificate,
    handle: async (request) => {
      received.push(request);
      return respond(request);
    },
  });
  port = await server.listen(0);
  session = await openSession();
});
afterAll(async () => {
  session.destroy();
  await server.close();
});
beforeEach(() => {
  received = [];
  respond = ({ method, url, body }) => ({
    status: 200,
    headers: { 'content-type': 'text/plain', warning: ['one', 'two'] },
    body: `${method} ${url} ${body.length}`,
  });
});

function trust() {
  const { admin, authority } = credentials;
  return { ca: authority.certificate, cert: admin.certificate, key: admin.key };
}

async function openSession(): Promise<ClientHttp2Session> {
  const opened = connect(`https://127.0.0.1:${port}`, trust());
  opened.on('error', () => {});
  await once(opened, 'connect');
  return opened;
}

function overHttp1({ method, path, body }: ClientRequest): Promise<ClientResponse> {
  return new Promise((resolve, reject) => {
    const request = httpsRequest({ port, host: '127.0.0.1', ...trust(), method, path, agent: false }, (response) => {
      let text = '';
      response.setEncoding('utf8').on('data', (piece: string) => {
        text += piece;
      });
      response.on('end', () => resolve({ status: response.statusCode ?? 0, headers: response.headers, text }));
    });
    request.on('error', reject);
    request.end(body);
  });
}

function overHttp2({ method, path, body }: ClientRequest): Promise<ClientResponse> {
  return new Promise((resolve, reject) => {
    const stream = session.request({ ':method': method, ':path': path }, { endStream: body === undefined });
    let headers: Record<string, unknown> = {};
    let text: string = '';
    stream.on('response', (head) => {
      headers = head;
    });
    stream.setEncoding('utf8').on('data', (piece: string) => {
      text += piece;
    });
    stream.on('end', () => resolve({ status: Number(headers[':status']), headers, text }));
    stream.on('error', reject);
    if (body !== undefined) stream.end(body);
  });
}

describe.each([
  { protocol: 'HTTP/1.1', ask: overHttp1 },
  { protocol: 'HTTP/2', ask: overHttp2 },
])('over $protocol', ({ ask }) => {
  it('a request arrives complete and with its user, and its response is returned', async () => {
    const { status, headers, text } = await ask({ method: 'POST', path: '/a?b=c', body: Buffer.from('body') });
    expect({ status, text }).toEqual({ status: 200, text: 'POST /a?b=c 4' });
    expect(headers).toMatchObject({ 'content-type': 'text/plain', 'content-length': '13', warning: 'one, two' });
    expect(received).toMatchObject([
      { method: 'POST', url: '/a?b=c', certificate: { organizations: ['system:masters'] }, remoteAddress: '127.0.0.1' },
    ]);
  });

  it('a response to HEAD has the length of the body, but no body', async () => {
    const { status, headers, text } = await ask({ method: 'HEAD', path: '/' });
    expect({ status, text, length: headers['content-length'] }).toEqual({ status: 200, text: '', length: '8' });
  });

  it('a URL may be long, as that of an exec with a script', async () => {
    expect((await ask({ method: 'GET', path: `/exec?command=${'a'.repeat(30_000)}` })).status).toBe(200);
  });

  it('a response may be empty', async () => {
    respond = () => ({ status: 200, headers: {}, body: '' });
    expect(await ask({ method: 'GET', path: '/' })).toMatchObject({ status: 200, text: '' });
  });

  it('a body that is too large is refused and not handled', async () => {
    const refused = ask({ method: 'POST', path: '/', body: Buffer.alloc(maxBodyBytes + 1) });
    expect((await refused).status).toBe(413);
    expect(received).toEqual([]);
  });

  it('a streamed body is sent as it arrives', async () => {
    respond = () => ({ status: 200, headers: {}, body: pieces(['a', '', 'b']) });
    expect((await ask({ method: 'GET', path: '/' })).text).toBe('ab');
  });
});

async function* pieces<Piece>(all: readonly Piece[]): AsyncGenerator<Piece> {
  yield* all;
}

describe('over an HTTP/1.1 connection that is kept', () => {
  const put = (path: string, body: string, headers = '') =>
    `PUT ${path} HTTP/1.1\r\nhost: x\r\ncontent-length: ${body.length}\r\n${headers}\r\n${body}`;

  it('a request is served while the last large answer still drains', async () => {
    const large = 'x'.repeat(5_000_000);
    respond = ({ url, body }) => ({ status: 200, headers: {}, body: url === '/large' ? large : `got ${body.length}` });
    const client = await openConnection();
    client.socket.write('GET /large HTTP/1.1\r\nhost: x\r\n\r\n');
    await once(client.socket, 'data');
    client.socket.pause();
    // The body comes in several TLS records.
    await new Promise((resolve) => client.socket.write(put('/next', 'y'.repeat(50_000)), resolve));
    client.socket.resume();
    await client.waitFor('got 50000');
    client.socket.destroy();
  });

  it('a request after a body that was too large is answered', async () => {
    const client = await openConnection();
    client.socket.write(put('/large', 'x'.repeat(2 * maxBodyBytes)) + put('/next', 'body'));
    await client.waitFor('PUT /next 4');
    expect(client.text()).toMatch(/^HTTP\/1.1 413/);
    client.socket.destroy();
  });

  it('requests that do not wait for answers are answered in their order', async () => {
    respond = ({ url, body }) => ({ status: 200, headers: {}, body: `${url} ${body.length};` });
    const client = await openConnection();
    const paths = Array.from({ length: 50 }, (_, i) => `/${i}`);
    client.socket.write(paths.map((path) => put(path, 'z'.repeat(1_000))).join(''));
    await client.waitFor('/49 1000;');
    expect(client.text().match(/\/\d+(?= 1000;)/g)).toEqual(paths);
    client.socket.destroy();
  });

  it('a client that waits for `100 Continue` gets it', async () => {
    const client = await openConnection();
    const [head, body] = put('/', 'body', 'expect: 100-continue\r\n').split(/(?<=\r\n\r\n)/) as [string, string];
    client.socket.write(head);
    await client.waitFor('HTTP/1.1 100 Continue');
    client.socket.write(body);
    await client.waitFor('PUT / 4');
    client.socket.destroy();
  });

  it('a body may come in chunks, and apart from its head', async () => {
    const client = await openConnection();
    for (const part of [
      'POST / HTTP/1.1\r\nhost: x\r\n',
      'transfer-encoding: chunked\r\n\r\n',
      '4\r\nbo',
      'dy\r\n0\r\n\r\n',
    ])
      await new Promise((resolve) => client.socket.write(part, resolve));
    await client.waitFor('POST / 4');
    client.socket.destroy();
  });
});

describe('a watch over a WebSocket', () => {
  const watch = (headers: Record<string, string> = { origin: 'https://127.0.0.1' }) =>
    new WebSocket(`wss://127.0.0.1:${port}/api/v1/pods?watch=true`, { ...trust(), headers });
  const body = (chunks: readonly (string | Uint8Array)[], type: string): HttpResponse => ({
    status: 200,
    headers: { 'content-type': type },
    body: pieces(chunks),
  });
  const messagesOf = async (socket: WebSocket) => {
    const messages: unknown[] = [];
    socket.on('message', (data, isBinary) => messages.push(isBinary ? [...(data as Buffer)] : String(data)));
    await once(socket, 'close');
    return messages;
  };

  it('gets each event in a message of its own, in text or binary', async () => {
    respond = () => body(['', '{"a":1}\n{"b"', ':2}\n'], 'application/json');
    expect(await messagesOf(watch())).toEqual(['{"a":1}\n', '{"b":2}\n']);
    const frames = [0, 0, 0, 2, 7, 8, 0, 0, 0, 1, 9];
    const chunks = [Uint8Array.from(frames.slice(0, 3)), Uint8Array.from(frames.slice(3))];
    respond = () => body(chunks, 'application/vnd.kubernetes.protobuf;stream=watch');
    expect(await messagesOf(watch())).toEqual([[7, 8], [9]]);
  });

  it('ends when the client has gone', async () => {
    let isOpen = true;
    async function* events(signal: AbortSignal | undefined) {
      yield '{}\n';
      if (signal !== undefined) await once(signal, 'abort');
      isOpen = false;
    }
    respond = ({ signal }) => ({ ...body([], 'application/json'), body: events(signal) });
    const socket = watch();
    await once(socket, 'message');
    expect(isOpen).toBe(true);
    socket.terminate();
    await expect.poll(() => isOpen).toBe(false);
  });

  it('is refused with the response of the API, and without an origin', async () => {
    const refusal = async (socket: WebSocket) => {
      const [, { statusCode, headers }] = await once(socket, 'unexpected-response');
      socket.on('error', () => {}).terminate();
      return [statusCode, headers['retry-after']];
    };
    respond = () => ({ status: 429, headers: { 'retry-after': '1' }, body: '{}' });
    expect(await refusal(watch())).toEqual([429, '1']);
    respond = () => body([], 'application/json');
    expect(await refusal(watch({}))).toEqual([403, undefined]);
  });
});

/** Opens a connection without an HTTP client, which notes what it receives. */
async function openConnection() {
  const socket = connectTls({ port, host: '127.0.0.1', ...trust(), ALPNProtocols: ['http/1.1'] });
  let text = '';
  let isClosed = false;
  socket.on('data', (piece) => {
    text += piece;
  });
  socket.on('error', () => {});
  socket.on('close', () => {
    isClosed = true;
  });
  await once(socket, 'secureConnect');
  const waitFor = (awaited: string) =>
    expect.poll(() => text.includes(awaited) || (isClosed && 'closed'), { timeout: 20_000 }).toBe(true);
  return { socket, text: () => text, waitFor };
}

describe('over HTTP/2', () => {
  it('an aborted request is not handled', async () => {
    const other = await openSession();
    const { hasEnded } = await openEndless(other);
    const broken = other.request({ ':method': 'POST', ':path': '/broken' });
    broken.on('error', () => {});
    await new Promise((resolve) => broken.write('half: of', resolve));
    other.destroy();
    await hasEnded;
    respond = () => ({ status: 200, headers: {}, body: 'x' });
    await overHttp2({ method: 'GET', path: '/after' });
    expect(received.map(({ url }) => url)).toEqual(['/endless', '/after']);
  });

  it.each(['100-continue', '100-Continue', 'more, 100-continue'])(
    'a client that waits for `100 Continue` gets it, and then the response: %s',
    async (expectation) => {
      const stream = session.request({ ':method': 'POST', ':path': '/', expect: expectation });
      const heads: unknown[] = [];
      stream.on('headers', (head) => heads.push(head[':status']));
      stream.on('response', (head) => heads.push(head[':status']));
      stream.once('continue', () => stream.end('body'));
      stream.resume();
      await once(stream, 'end');
      expect(heads).toEqual([100, 200]);
      expect(received).toMatchObject([{ body: Buffer.from('body') }]);
    },
  );

  it.each([
    ['it has no body', 'GET', '100-continue'],
    ['it expects something else', 'POST', 'something'],
  ])('a request gets no `100 Continue` if %s', async (_, method, expectation) => {
    const endStream = method === 'GET';
    const stream = session.request({ ':method': method, ':path': '/', expect: expectation }, { endStream });
    const early: unknown[] = [];
    stream.on('headers', (head) => early.push(head[':status']));
    if (!endStream) stream.end('body');
    const [head] = await once(stream, 'response');
    stream.resume();
    expect([head[':status'], ...early]).toEqual([200]);
  });

  it('a streamed body ends when its client goes', async () => {
    const { stream, hasEnded } = await openEndless(session);
    stream.close(8); // CANCEL
    await hasEnded;
  });

  it('a slow client does not block the other streams of its connection', async () => {
    let written = 0;
    respond = ({ url }) =>
      url === '/much'
        ? { status: 200, headers: {}, body: largeBody(() => written++) }
        : { status: 200, headers: {}, body: 'x' };
    const idle = session.request({ ':path': '/much' }, { endStream: true });
    await once(idle, 'response');
    await expect.poll(() => written).toBeGreaterThan(0);
    expect(await overHttp2({ method: 'GET', path: '/' })).toMatchObject({ status: 200, text: 'x' });
    idle.close(8); // CANCEL
    expect(written).toBeLessThan(100);
  });
});

it('a server that ends answers the requests that it has, and waits for nobody else', async () => {
  let answer = () => {};
  const isAnswered = new Promise<void>((resolve) => {
    answer = resolve;
  });
  let begun = 0;
  const ending = server.withHandler(async () => {
    begun++;
    await isAnswered;
    return { status: 200, headers: {}, body: 'x' };
  });
  const port = await ending.listen(0);
  // Such a client has not chosen a protocol yet, and may never do so.
  const silent = connectTcp(port, '127.0.0.1');
  const both = connect(`https://127.0.0.1:${port}`, trust());
  const stream = both.request({ ':path': '/' }, { endStream: true });
  const agent = new Agent({ keepAlive: true });
  const request = httpsRequest({ port, host: '127.0.0.1', ...trust(), agent }).end();
  await expect.poll(() => begun).toBe(2);
  const closed = ending.close();
  const [refusal] = await once(connectTcp(port, '127.0.0.1'), 'error');
  expect(refusal.code).toBe('ECONNREFUSED');
  answer();
  const [[head], [response]] = await Promise.all([once(stream, 'response'), once(request, 'response')]);
  expect([head[':status'], response.statusCode, response.headers.connection]).toEqual([200, 200, 'close']);
  await closed;
  silent.destroy();
});

/** Sends a request with an endless response. Also returns a function that tells whether the response has ended. */
async function openEndless(on: ClientHttp2Session): Promise<{ stream: ClientHttp2Stream; hasEnded: Promise<void> }> {
  let ended: () => void = () => {};
  const hasEnded = new Promise<void>((resolve) => {
    ended = resolve;
  });
  respond = ({ signal }) => ({ status: 200, headers: {}, body: untilGone(signal, ended) });
  const stream = on.request({ ':path': '/endless' }, { endStream: true });
  stream.on('error', () => {});
  await once(stream, 'data');
  return { stream, hasEnded };
}

async function* untilGone(signal: AbortSignal | undefined, ended: () => void): AsyncGenerator<string> {
  try {
    yield 'here';
    await new Promise<void>((resolve) => signal?.addEventListener('abort', () => resolve(), { once: true }));
  } finally {
    ended();
  }
}

async function* largeBody(note: () => void): AsyncGenerator<Uint8Array> {
  for (let i = 0; i < 100; i++) {
    note();
    yield Buffer.alloc(16 * 1024);
  }
}

it.each([
  [{ isFinite: true } as const, 'gzip'],
  [{}, undefined],
])('a streamed body with %j has the encoding %s', async (kind, encoding) => {
  const lines = Array.from({ length: 5000 }, (_, i) => `line ${i}\n`);
  respond = () => ({ status: 200, headers: {}, body: Readable.from(lines), ...kind });
  const stream = session.request({ ':path': '/', 'accept-encoding': 'gzip' });
  const [headers] = await once(stream, 'response');
  const bytes = await buffer(stream);
  expect(headers['content-encoding']).toBe(encoding);
  expect(String(encoding === undefined ? bytes : gunzipSync(bytes))).toBe(lines.join(''));
});
