/** Tests of the export to an OTLP receiver, with a receiver that can fail. */

import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { gunzipSync } from 'node:zlib';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { parseRetryAfter } from './response.ts';
import { OtlpSender } from './sender.ts';
import { readOtlpSettings } from './settings.ts';

interface TakenRequest {
  readonly url: string | undefined;
  readonly headers: IncomingMessage['headers'];
  readonly body: Buffer;
}

let server: Server;
let taken: TakenRequest[];
/** The next answers: a status, 0 for silence, or a function that writes one. 200 when there is none. */
let answers: (number | ((response: ServerResponse) => void))[];
let warnings: string[];

beforeEach(async () => {
  taken = [];
  answers = [];
  warnings = [];
  server = createServer((request, response) => {
    const parts: Buffer[] = [];
    request.on('data', (part: Buffer) => parts.push(part));
    request.on('end', () => {
      const answer = answers.shift() ?? 200;
      if (answer === 200) taken.push({ url: request.url, headers: request.headers, body: Buffer.concat(parts) });
      if (typeof answer === 'function') answer(response);
      else if (answer > 0) response.writeHead(answer).end('{}');
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
});
afterEach(() => {
  server.closeAllConnections();
  server.close();
});

function openSender(variables: Record<string, string> = {}): OtlpSender {
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const settings = readOtlpSettings({ OTEL_EXPORTER_OTLP_ENDPOINT: url, ...variables }, (line) => warnings.push(line));
  const endpoint = settings?.traces;
  if (endpoint === undefined) throw new Error(warnings.join());
  return new OtlpSender({
    endpoint,
    signal: 'traces',
    version: '1.0.0',
    warn: (line) => warnings.push(line),
    retryMs: 1,
  });
}

test('a request has the headers of the settings, and is compressed on request', async () => {
  const sender = openSender({
    OTEL_EXPORTER_OTLP_HEADERS: 'authorization=Bearer%20abc',
    OTEL_EXPORTER_OTLP_COMPRESSION: 'gzip',
  });
  sender.send('{"resourceSpans":[]}', 1);
  await sender.close();
  expect(taken).toHaveLength(1);
  const [{ url, headers, body } = {} as TakenRequest] = taken;
  expect(url).toBe('/v1/traces');
  expect(headers).toMatchObject({ authorization: 'Bearer abc', 'content-type': 'application/json' });
  expect(gunzipSync(body).toString()).toBe('{"resourceSpans":[]}');
  expect(sender.dropped).toBe(0);
});

test('a request is sent again where that can help, and dropped where it cannot', async () => {
  const sender = openSender();
  answers = [503, 429, 200, 400, 200];
  sender.send('"first"', 3);
  sender.send('"refused"', 5);
  sender.send('"last"', 7);
  await vi.waitFor(() => expect(sender.isBusy).toBe(false));
  expect(taken.map(({ body }) => body.toString())).toEqual(['"first"', '"last"']);
  expect(sender.dropped).toBe(5);
  expect(warnings).toEqual([
    expect.stringMatching(/v1\/traces is not accepting traces: it returned 503/),
    expect.stringMatching(/is accepting traces again; 0 were dropped/),
    expect.stringMatching(/is not accepting traces: it returned 400/),
    expect.stringMatching(/is accepting traces again; 5 were dropped/),
  ]);
  await sender.close();
});

test('a receiver that never answers costs no more than the limit, and does not delay the end', async () => {
  const sender = openSender({ OTEL_EXPORTER_OTLP_TIMEOUT: '50' });
  answers = Array.from({ length: 100 }, () => 0);
  const large = 'x'.repeat(7_000_000);
  for (let i = 0; i < 5; i++) sender.send(large, 10);
  expect(sender.dropped).toBe(30);
  await vi.waitFor(() => expect(warnings).toEqual([expect.stringMatching(/no response within 0.05 s/)]), 5_000);
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  const closed = sender.close();
  vi.advanceTimersByTime(0);
  const pendingTimers = vi.getTimerCount();
  vi.useRealTimers();
  await closed;
  expect(pendingTimers).toBe(0);
  expect(sender.dropped).toBe(50);
});

const answerWith = (type: string, body: string | Buffer) => (response: ServerResponse) =>
  void response.writeHead(200, { 'content-type': type }).end(body);

test.each([
  ['JSON of traces', 'application/json', '{"partialSuccess":{"rejectedSpans":"7","errorMessage":"too old"}}'],
  ['JSON of metrics', 'application/json', '{"partialSuccess":{"rejectedDataPoints":7,"errorMessage":"too old"}}'],
  ['JSON with proto names', 'application/json', '{"partial_success":{"rejected_spans":7,"error_message":"too old"}}'],
  ['protobuf', 'application/x-protobuf', Buffer.from([0x0a, 11, 0x08, 7, 0x12, 7, ...Buffer.from('too old')])],
])('a partial success in %s is counted, reported once, and not retried', async (_, type, body) => {
  const sender = openSender();
  answers = [answerWith(type, body), answerWith(type, body)];
  sender.send('"first"', 20);
  sender.send('"second"', 20);
  await sender.close();
  expect(sender.dropped).toBe(14);
  expect(taken).toEqual([]);
  expect(warnings).toEqual([expect.stringContaining('v1/traces rejected 7 of 20 spans: "too old"')]);
});

test('a warning of the receiver is passed on, and neither it nor an odd body counts as a loss', async () => {
  const sender = openSender();
  answers = [
    answerWith('application/json', '{"partialSuccess":{}}'),
    answerWith('application/json', 'null'),
    answerWith('text/plain', 'OK'),
    answerWith('application/x-protobuf', ''),
    answerWith('application/x-protobuf', Buffer.from([0x0a, 99])),
    (response) => response.writeHead(200, { 'content-length': 100 }).write('{', () => response.destroy()),
    answerWith('application/json', '{"partialSuccess":{"errorMessage":"v1 is deprecated"}}'),
  ];
  for (const _ of [...answers]) sender.send('{}', 1);
  await vi.waitFor(() => expect(sender.isBusy).toBe(false), 20_000);
  expect([sender.dropped, taken]).toEqual([0, []]);
  expect(warnings).toEqual([expect.stringMatching(/accepted traces with a warning: "v1 is deprecated"$/)]);
});

test('a response beyond the limit is discarded, and the request counts as lost', async () => {
  const sender = openSender();
  answers = [answerWith('application/json', ' '.repeat(5 * 1024 * 1024))];
  sender.send('{}', 3);
  await vi.waitFor(() => expect(sender.isBusy).toBe(false), 20_000);
  expect([sender.dropped, taken]).toEqual([3, []]);
  expect(warnings).toEqual([expect.stringContaining('its response is larger than 4 MiB')]);
});

test.each([
  [{ 'retry-after': '120' }, 120_000],
  [{ 'retry-after': 'Sun, 06 Nov 1994 08:49:37 GMT' }, 37_000],
  [{ 'retry-after': 'Sunday, 06-Nov-94 08:49:37 GMT' }, 37_000],
  [{ 'retry-after': 'Sun Nov  6 08:49:37 1994' }, 37_000],
  [{ 'retry-after': 'Sun, 06 Nov 1994 07:00:20 GMT', date: 'Sun, 06 Nov 1994 07:00:00 GMT' }, 20_000],
  [{ 'retry-after': 'Sun, 06 Nov 1994 08:48:00 GMT' }, undefined],
  [{ 'retry-after': 'soon' }, undefined],
  [{}, undefined],
])('the headers %j ask for a wait of %s ms', (headers, ms) => {
  expect(parseRetryAfter(headers, Date.UTC(1994, 10, 6, 8, 49))).toBe(ms);
});

test('a request is retried at the date that the receiver names, also minutes later', async ({ onTestFinished }) => {
  const timers = vi.spyOn(globalThis, 'setTimeout');
  onTestFinished(() => timers.mockRestore());
  const sender = openSender();
  const headers = { date: 'Sun, 06 Nov 1994 07:00:00 GMT', 'retry-after': 'Sun, 06 Nov 1994 07:02:00 GMT' };
  answers = [(response) => void response.writeHead(429, headers).end()];
  sender.send('{}', 1);
  await vi.waitFor(() => expect(timers).toHaveBeenCalledWith(expect.any(Function), 120_000), 5_000);
  await sender.close();
  expect([sender.dropped, taken]).toEqual([1, []]);
});
