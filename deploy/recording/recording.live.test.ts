/**
 * Tests of recording hosts over a real NATS server into one trace: it is complete and in order, or reports what is
 * missing.
 */

import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { jetstreamManager } from '@nats-io/jetstream';
import { errors } from 'nats';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { connectNats, type NatsClient } from '../../engine/nats/nats-client.ts';
import { TestHost, until } from '../../engine/nats/testing/hosts.ts';
import { hasNatsServer, NatsServer } from '../../engine/nats/testing/server.ts';
import type { MessageSent, TraceRecord } from '../../protocol/trace/records.ts';
import { traceSubject } from '../../trace/hosts/recording-protocol.ts';
import { hostsHeader } from '../../trace/testing/hosts-header.ts';
import { fetchRecording } from './stored-recording.ts';
import { keepSending, numbersIn, readAll, recordedHosts, upTo } from './testing/recorded-hosts.ts';
import { openTraceStream, traceStreamName } from './trace-stream.ts';

describe.skipIf(!hasNatsServer)('recording across hosts', () => {
  let server: NatsServer;
  /** The connection of the session, which is no host of the cluster. */
  let client: NatsClient;
  let hosts: ReturnType<typeof recordedHosts>;

  beforeAll(async () => {
    server = await NatsServer.start({ jetstream: true });
    client = await connectNats({ servers: [server.url], name: 'commander' });
  });
  beforeEach(() => {
    hosts = recordedHosts([server.url], client.nats);
  });
  afterEach(async () => {
    await hosts.dispose();
    await (await jetstreamManager(client.nats)).streams.delete(traceStreamName('c')).catch(() => {});
  });
  afterAll(async () => {
    await client.close();
    await server.dispose();
  });

  test('the messages of two hosts are in one file, each sent before it is received', async () => {
    const a = (await hosts.startHost('a')).host;
    const b = (await hosts.startHost('b')).host;
    b.addExternalActor('server', (message, externalActor) => externalActor.reply(message, 'sum.given', message.body));
    const requester = a.addExternalActor('asker');
    await b.settle();
    const { said, end } = hosts.session('two', 'messages', () => ['a', 'b']);
    await until(() => said.length === 2, 'both hosts record');
    for (let n = 0; n < 50; n++) requester.request('c.node.b.server', 'sum.ask', { n });
    await until(() => requester.received.length === 50, 'all answers');
    const { counts, records } = await end();
    expect(counts).toMatchObject({ messages: 100, hosts: 2, lost: 0, unordered: 0 });
    const seen = new Set<string>();
    const heard: string[] = [];
    for (const record of records) {
      if (record.what === 'message.sent') seen.add(`${record.host} ${record.message.from}#${record.message.seq}`);
      if (record.what !== 'message.delivered' || record.message.role === 6) continue;
      const { from, seq, type, body } = record.message;
      const other = record.host === 'a' ? 'b' : 'a';
      expect(seen.has(`${other} ${from}#${seq}`)).toBe(true);
      heard.push(`${type} ${(body as { n: number }).n}`);
    }
    expect(heard.sort()).toEqual(
      Array.from({ length: 50 }, (_, n) => [`sum.ask ${n}`, `sum.given ${n}`])
        .flat()
        .sort(),
    );
    expect(records.filter(({ what }) => what === 'host.begun')).toHaveLength(2);
    expect(records.filter(({ what }) => what === 'host.ended')).toHaveLength(2);
  });

  test('a host that joins later is recorded too, and no host records after the end', async () => {
    const first = await hosts.startHost('a');
    const names = ['a'];
    const { said, end } = hosts.session('joins', 'messages', () => names);
    await until(() => said.length === 1, 'the first one records');
    const second = await hosts.startHost('b');
    names.push('b');
    await until(() => said.includes('host b records'), 'the second one records');
    const externalActor = second.host.addExternalActor('here');
    externalActor.send('c.node.b.here', 'self.told', 1);
    await until(() => externalActor.received.length === 1, 'its message');
    expect([first.recorder.status().level, second.recorder.status().level]).toEqual(['messages', 'messages']);
    const { records } = await end();
    expect(records.some((one) => one.what === 'message.delivered' && one.host === 'b')).toBe(true);
    expect([first.recorder.status().level, second.recorder.status().level]).toEqual([undefined, undefined]);
  });

  test('a host stops by itself when no session repeats its command', async () => {
    const { recorder } = await hosts.startHost('a');
    await openTraceStream(client.nats, 'c');
    const ask = async (text: string) => (await client.nats.request(traceSubject('c', 'a'), text)).json();
    expect(await ask('status')).toMatchObject({ sessions: [] });
    expect(await ask('start')).toMatchObject({ level: 'messages', sessions: ['by-hand'] });
    const withLease = await ask('start {"level":"full","session":"x","leaseMs":60}');
    expect(withLease).toMatchObject({ level: 'full', sessions: ['by-hand', 'x'] });
    await until(() => recorder.status().level === 'messages', 'the wish of x is over');
    expect(await ask('stop')).toMatchObject({ sessions: [] });
    expect(await ask('begin')).toMatchObject({ error: expect.stringMatching(/not a command: start/) });
    expect(recorder.status().level).toBeUndefined();
  });

  test('records that NATS does not store are counted and reported, and appear as a gap', async () => {
    const { host, recorder } = await hosts.startHost('a');
    const { said, end } = hosts.session('gap', 'messages', () => ['a']);
    await until(() => said.length === 1, 'it records');
    const externalActor = host.addExternalActor('here');
    const { streams } = await jetstreamManager(client.nats);
    const before = (await streams.info(traceStreamName('c'))).config;
    await streams.update(traceStreamName('c'), { ...before, max_msg_size: 10 });
    for (let n = 0; n < 30; n++) externalActor.send('c.node.a.here', 'self.told', n);
    await until(() => recorder.status().lostRecords >= 60, 'its records are refused');
    await streams.update(traceStreamName('c'), { ...before, max_msg_size: -1 });
    externalActor.send('c.node.a.here', 'self.told', 'last');
    const isThere = () => hosts.warnings.includes('recording: NATS is storing the records again');
    await until(isThere, 'it is stored again');
    const { counts, records } = await end();
    const { lostRecords, trouble } = recorder.status();
    expect(trouble).toMatch(/JetStream says/);
    const gaps = records.filter((one) => one.what === 'records.lost');
    expect(gaps.reduce((sum, gap) => sum + gap.count, 0)).toBe(lostRecords);
    expect(counts.lost).toBe(lostRecords);
    expect(said.at(-1)).toMatch(/records of host a are lost: the host could not store them/);
  });

  test('a block whose acknowledgement is lost is sent again, and stored once', async () => {
    const { host, recorder } = await hosts.startHost('a', { flushEveryMs: 60_000 });
    await openTraceStream(client.nats, 'c');
    const request = host.link.nats.request.bind(host.link.nats);
    const requests = vi.spyOn(host.link.nats, 'request').mockImplementationOnce(async (...all) => {
      await request(...all);
      throw new errors.TimeoutError();
    });
    recorder.start('messages');
    const { blocks, lostBlocks } = await recorder.stop();
    expect([requests.mock.calls.length, lostBlocks]).toEqual([blocks + 1, 0]);
    expect((await openTraceStream(client.nats, 'c')).state.messages).toBe(blocks);
  });

  test('a host that cannot reach the stream buffers its records, and its request does not expire meanwhile', async () => {
    const { host, recorder } = await hosts.startHost('a');
    const sinceMs = Date.now();
    recorder.start('messages', 'x', 1_500);
    const sent = keepSending(host);
    await until(() => recorder.status().blocks > 100, 'the request would have expired');
    const count = await sent();
    expect(recorder.status()).toMatchObject({ sessions: ['x'], bytes: 0 });
    await openTraceStream(client.nats, 'c');
    await recorder.stop('x');
    expect(numbersIn((await fetched(sinceMs)).records)).toEqual(upTo(count));
    expect(hosts.warnings).toEqual([
      'recording: the stream for recordings has no leader, or does not exist; the records are buffered and retried',
      'recording: NATS is storing the records again',
    ]);
  });

  test('a full buffer drops its oldest blocks, and the trace counts their records', async () => {
    const { host, recorder } = await hosts.startHost('a', { bufferBytesMax: 2_000 });
    const sinceMs = Date.now();
    recorder.start('messages');
    const sent = keepSending(host);
    await until(() => recorder.status().lostBlocks > 3, 'the buffer overflows');
    const count = await sent();
    await openTraceStream(client.nats, 'c');
    const { lostRecords } = await recorder.stop();
    const { counts, records } = await fetched(sinceMs);
    expect(counts.lost).toBe(lostRecords);
    expect(numbersIn(records).at(-1)).toBe(count - 1);
  });

  async function fetched(sinceMs: number, untilMs = Date.now()) {
    const path = join(hosts.folder, 'fetched');
    const options = { connection: client.nats, cluster: 'c', path, header: hostsHeader, sinceMs, untilMs };
    const { counts } = await fetchRecording({ ...options, warn: () => {} }, new AbortController().signal);
    return { counts, records: readAll(path) };
  }

  test('what NATS holds is fetched later, from a time on and up to a time', async () => {
    const { host } = await hosts.startHost('a');
    await expect(fetched(0)).rejects.toThrow(/has no records of cluster c/);
    const externalActor = host.addExternalActor('here');
    const times = [] as number[];
    const traces = [] as TraceRecord[][];
    for (const n of [0, 1]) {
      const { said, end } = hosts.session('first', 'messages', () => ['a']);
      await until(() => said.includes('host a records'), 'it records');
      externalActor.send('c.node.a.here', 'self.told', n);
      await until(() => externalActor.received.length > n, 'its message');
      traces.push((await end()).records);
      const endMs = Date.now();
      await until(() => Date.now() > endMs + 2, 'a later time');
      times.push(endMs + 1);
    }
    const withoutClocks = (records: TraceRecord[] = []) => records.map(({ clockMs, ...rest }) => rest);
    expect(withoutClocks((await fetched(0, times[0])).records)).toEqual(withoutClocks(traces[0]));
    expect(withoutClocks((await fetched(times[0] as number)).records)).toEqual(withoutClocks(traces[1]));
    await expect(fetched(Date.now() + 1)).rejects.toThrow(/from that time; it has some from 20/);
  });

  test('a host that never answers is marked in the trace', async () => {
    await hosts.startHost('a');
    const { said, end } = hosts.session('silent', 'messages', () => ['a', 'b']);
    await until(() => said.length === 2, 'both hosts were asked');
    const { counts, records } = await end();
    expect(counts.uncountedGaps).toBe(1);
    expect(records.filter(({ what }) => what === 'records.lost')).toMatchObject([{ host: 'b', count: -1 }]);
  });

  test('a short --max-age is accepted for an existing stream, and a page leaves the limits alone', async () => {
    await openTraceStream(client.nats, 'c');
    await openTraceStream(client.nats, 'c', { bytesMax: 1e6, ageMaxMs: 60_000 });
    expect((await openTraceStream(client.nats, 'c')).config).toMatchObject({ max_bytes: 1e6, max_age: 60e9 });
  });

  test('a block that is larger than a message is sent in parts', async () => {
    const { host, recorder } = await hosts.startHost('a');
    const { said, end } = hosts.session('large', 'messages', () => ['a']);
    await until(() => said.length === 1, 'it records');
    const externalActor = host.addExternalActor('here');
    const payloadMax = client.nats.info?.max_payload ?? 0;
    // Random data, which compression cannot make smaller.
    const large = randomBytes(3 * payloadMax).toString('base64');
    externalActor.send('c.node.a.here', 'self.told', large);
    await until(() => recorder.status().bytes > 3 * payloadMax, 'it is stored');
    const { counts, records } = await end();
    expect(counts.lost).toBe(0);
    const sent = records.find((one) => one.what === 'message.sent' && one.message.type === 'self.told');
    expect((sent as MessageSent).message.body === large).toBe(true);
  });

  test('a recording ends with an error when its connection is closed', async () => {
    await hosts.startHost('a');
    const own = await connectNats({ servers: [server.url], name: 'recorder' });
    const { recording, said, running } = hosts.session('closed', 'messages', () => ['a'], { connection: own.nats });
    await until(() => recording.counts.records > 0, 'something is recorded');
    await own.close();
    await running;
    expect(said).toContain('the connection to NATS is closed: the recording ends here');
    expect(readAll(join(hosts.folder, 'closed')).some(({ what }) => what === 'host.begun')).toBe(true);
  });

  test('without JetStream the recording fails at once, with the fix', async () => {
    const plain = await NatsServer.start();
    const host = await TestHost.start('p', [plain.url]);
    await expect(openTraceStream(host.link.nats, 'c')).rejects.toThrow(/has no JetStream for this account/);
    await host.stop();
    await plain.dispose();
  });
});
