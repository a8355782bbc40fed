/**
 * Goal: a trace that is taken from a flight recorder afterwards opens with the state of every actor, says what it lacks,
 * and the recorder stays within its bounds whatever happens to its disk.
 *
 * Method: a cluster in virtual time, whose recorder writes real files; the trace is taken from its folder.
 */

import { randomBytes } from 'node:crypto';
import { mkdtempSync, readdirSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { captureOutput } from '../cli/shared/testing/captured-output.ts';
import { runTroupe } from '../cli/troupe.ts';
import type { Clock } from '../engine/event-loop/clock.ts';
import { VirtualTime } from '../engine/testing/virtual-time.ts';
import { readIncident } from '../replay/incident/incident.ts';
import type { FlightOptions } from '../trace/flight/flight-folder.ts';
import { FlightRecorder } from '../trace/flight/flight-recorder.ts';
import { listSegments, segmentPath } from '../trace/flight/segment-files.ts';
import type { RunHeader } from '../trace/format/header.ts';
import { TraceFile } from '../trace/trace-file.ts';
import { TraceReader } from '../trace/trace-reader.ts';
import { startTestCluster } from './test-cluster.ts';
import { webPods, webService } from './web.ts';

const root = mkdtempSync(join(tmpdir(), 'troupe-flight-'));
afterAll(() => rmSync(root, { recursive: true }));
const output = captureOutput();

/** Starts a cluster with two web pods, and its flight recorder. `msPerLook`: how slow the recorder's machine is. */
function startRecorded(limits: Partial<FlightOptions> = {}, msPerLook = 0) {
  const c = startTestCluster({ nodes: 2 });
  c.create(webService());
  c.create(webPods(2));
  const place = mkdtempSync(join(root, 'host-'));
  const folder = join(place, 'flight-recorder');
  const path = join(place, 'taken.troupe');
  const time = new VirtualTime();
  const warnings = [] as string[];
  let slowMs = 0;
  const clock: Clock = {
    now: () => {
      slowMs += msPerLook;
      return time.now() + slowMs;
    },
    wall: () => time.wall(),
    wait: (ms, call) => time.wait(ms, call),
  };
  const recorder = new FlightRecorder(
    { folder, keepMs: 120_000, bytesMax: 2 ** 28, ...limits },
    {
      engine: c.engine,
      host: 'a',
      seed: 1,
      numbersFrom: 0,
      version: '0.3.0',
      code: '',
      clock,
      describe: () => ({ cluster: c.cluster.spec, seed: 1, foundedAt: 0, hosts: ['a'] }),
      warn: (line) => warnings.push(line.replace(/^.*?: /, '')),
    },
  );
  recorder.start();
  const pass = async (seconds: number, afterEach = () => {}) => {
    for (let i = 0; i < seconds * 4; i++) {
      c.advance(250);
      await time.pass(250);
      afterEach();
    }
  };
  const take = (last: string) => troupe('trace', 'record', '--folder', place, '--last', last, '-o', path);
  const bytes = () => readdirSync(folder).reduce((sum, name) => sum + statSync(join(folder, name)).size, 0);
  return { c, recorder, folder, path, warnings, pass, take, bytes };
}

async function troupe(...words: string[]): Promise<{ code: number; text: string }> {
  Object.assign(output, { out: '', err: '' });
  const code = await runTroupe(words);
  return { code, text: output.out + output.err };
}

function readTrace<Result>(path: string, read: (reader: TraceReader) => Result): Result {
  using reader = new TraceReader(path);
  return read(reader);
}

test('the trace has exactly the last seconds, and opens with every actor and with the faults in force', async () => {
  const { c, recorder, folder, path, pass, take } = startRecorded();
  c.traffic('visitors', { target: 'http://web/', ratePerSecond: 2 });
  await pass(50);
  c.engine.reportFault('an old fault', { id: 'old', is: 'begin' });
  await pass(20);
  c.engine.crash('c.node.node-1.kubelet');
  c.engine.restart('c.node.node-1.kubelet');
  c.scale('replicationcontrollers', 'web', 3);
  await pass(20);
  const atStart = c.engine.actors().filter((address) => c.engine.captureActor(address) !== undefined);
  await pass(10);
  c.scale('replicationcontrollers', 'web', 1);
  await pass(30);
  recorder.close();

  expect(await take('40s')).toMatchObject({ code: 0, text: expect.stringContaining('of 1 host in 40.0 s') });
  const opening = readTrace(path, (reader) => [...reader.records({ toMs: reader.beginMs })]);
  const addressesOf = (what: string) =>
    opening.flatMap((one) => (one.what === what && 'address' in one ? one.address : []));
  const leftOut = addressesOf('line.logged');
  expect([...addressesOf('actor.saved'), ...leftOut].sort()).toEqual(atStart);
  expect(leftOut.filter((address) => !/\.(visitors|dns\.\d|network|pause|container\.server)$/.test(address))).toEqual(
    [],
  );
  expect((await troupe('trace', 'walk', path, 'actor visitors')).text).toContain('leaves out its packets');
  expect((await troupe('trace', 'walk', path, 'get pods')).text.match(/^web-.* Running/gm)).toHaveLength(3);
  expect((await troupe('trace', 'replay', path)).text).toMatch(/^SAME$/m);
  expect((await troupe('trace', 'info', path)).text).toMatch(/no end +an old fault/);
  const modes = [folder, segmentPath(folder, 1, 'messages'), path].map((one) => statSync(one).mode & 0o777);
  expect(modes, 'messages contain Secrets').toEqual([0o700, 0o600, 0o600]);
});

test('the results of traffic are there without its packets', async () => {
  const { c, recorder, path, pass, take } = startRecorded();
  c.traffic('visitors', { target: 'http://web/', ratePerSecond: 5 });
  await pass(10);
  c.scale('replicationcontrollers', 'web', 0);
  await pass(5);
  const { seconds } = c.trafficReport('visitors');
  recorder.close();
  await take('10s');
  const { flows, isRecorded, beginMs } = readTrace(path, (reader) => ({
    flows: readIncident(reader, reader.header as RunHeader).flows,
    isRecorded: reader.index.types.has('packet.forward'),
    beginMs: reader.beginMs,
  }));
  expect(isRecorded).toBe(false);
  expect(flows.map(({ input }) => input.target)).toEqual(['http://web/']);
  const measured = seconds.filter(({ at }) => at >= beginMs).map(({ ok, failed }) => ({ ok, failed }));
  expect(flows[0]?.seconds?.filter(({ at }) => at >= 0)).toMatchObject(measured);
  expect(measured.at(-2)).toEqual({ ok: 0, failed: 5 });
});

test('actors that are saved late, at their next message or timer, have the state of the beginning', async () => {
  const { c, recorder, path, pass, take } = startRecorded({}, 15);
  c.traffic('visitors', { target: 'http://web/', ratePerSecond: 5 });
  await pass(20);
  recorder.close();
  expect((await take('1h')).code).toBe(0);
  expect((await troupe('trace', 'walk', path, 'get pods')).text, 'none had started').not.toMatch(/Running/);
  expect((await troupe('trace', 'replay', path)).text).toMatch(/^SAME$/m);
});

test('old segments are deleted, but not before the others cover the time to keep', async () => {
  const { recorder, folder, pass, take } = startRecorded({ keepMs: 60_000 });
  await pass(300);
  expect(listSegments(folder), 'a quiet host rarely saves its states').toHaveLength(1);
  for (let minutes = 0; minutes < 120 && listSegments(folder)[0]?.number === 1; minutes++) await pass(60);
  recorder.close();
  expect(listSegments(folder)[0]?.number).toBeGreaterThan(1);
  const { code, text } = await take('10m');
  expect(Number(/the flight recorders hold only the last ([\d.]+) s/.exec(text)?.[1])).toBeGreaterThanOrEqual(60);
  expect(code).toBe(0);
});

test('the folder never exceeds its size, not even under a burst that is larger than all of it', async () => {
  const bytesMax = 2 ** 20;
  const { c, recorder, warnings, pass, take, bytes } = startRecorded({ bytesMax });
  const sendNoise = () => {
    c.engine.inject('c.client.user', 'noise', randomBytes(50_000));
    c.advance(1);
    expect(bytes()).toBeLessThanOrEqual(bytesMax);
  };
  await pass(8, sendNoise);
  expect(warnings).toEqual([]);
  // The recorder gets no turn between two events, in which it could begin another segment.
  for (let i = 0; i < 40; i++) sendNoise();
  await pass(4);
  recorder.close();
  expect(warnings).toEqual([expect.stringContaining('a burst of messages was larger'), 'it is recording again']);
  expect((await take('1s')).code).toBe(0);
});

test('a killed host loses its last records and its torn block, and the trace says where it ended', async () => {
  const { c, folder, pass, take } = startRecorded();
  const takeKilled = async () => {
    const { code, text } = await take('1m');
    expect(code).toBe(1);
    return Number(/of host a after (\d+)\.\d+s: the host was killed or crashed here/.exec(text)?.[1]);
  };
  await pass(40);
  c.scale('replicationcontrollers', 'web', 2);
  await pass(1.25);
  expect(await takeKilled(), 'a second after a client has written').toBe(41);
  await pass(4.5);
  expect(await takeKilled(), 'a quiet host writes less often').toBe(41);
  await pass(0.5);
  expect(await takeKilled()).toBe(46);
  const file = segmentPath(folder, 1, 'messages');
  truncateSync(file, statSync(file).size - 5);
  writeFileSync(segmentPath(folder, 2, 'states'), 'TROUPE');
  expect(await takeKilled()).toBe(41);
});

test('a host with traffic writes each second, and keep-alives within the host are left out', async () => {
  const { c, path, pass, take } = startRecorded();
  c.traffic('visitors', { target: 'http://web/', ratePerSecond: 50 });
  await pass(20);
  for (const seconds of [22, 24]) {
    await pass(2);
    await take('1m');
    const lastsMs = readTrace(path, ({ span, beginMs }) => (span?.toMs ?? 0) - beginMs);
    expect(lastsMs).toBeGreaterThanOrEqual((seconds - 1) * 1000);
  }
  expect(readTrace(path, ({ index }) => index.types.has('stream.keep-alive'))).toBe(false);
  expect((await troupe('trace', 'cat', path, '--type', 'stream.*')).text).toContain('or keep-alives within a host');
});

test('a full disk and a deleted folder leave a marked gap, after which the states are known again', async () => {
  const { c, recorder, folder, path, warnings, pass, take } = startRecorded();
  await pass(5);
  rmSync(folder, { recursive: true });
  await pass(10);
  const full = vi.spyOn(TraceFile.prototype, 'add').mockImplementation(() => {
    throw Object.assign(new Error('no space left on device'), { code: 'ENOSPC' });
  });
  await pass(10);
  c.scale('replicationcontrollers', 'web', 4);
  full.mockRestore();
  await pass(20);
  recorder.close();
  expect(warnings.map((line) => line.split(';')[0])).toEqual([
    ...['its files were deleted', 'it is recording again'],
    ...['its disk is full', 'it is recording again'],
  ]);
  const { code, text } = await take('1m');
  expect(text).toMatch(/of host a after 6\.000s: its flight recorder had stopped: its disk is full/);
  expect(code).toBe(1);
  expect((await troupe('trace', 'walk', path, 'until 1m', 'get pods')).text.match(/^web-/gm)).toHaveLength(4);
});

test('where an actor cannot be replayed up to the time, the trace begins earlier instead of guessing', async () => {
  const { c, recorder, path, pass, take } = startRecorded();
  await pass(10);
  // As in another version, the recorded actor does what this one would not.
  c.engine.selfOf('c.master.etcd.0').log('info', 'a line that no code has');
  await pass(10);
  recorder.close();
  expect((await take('5s')).text).toContain('the trace begins 15.0 s early');
  expect(readTrace(path, ({ span, beginMs }) => (span?.toMs ?? 0) - beginMs)).toBe(20_000);
});

test.each([
  [['--folder', 'nowhere'], '--folder needs --last'],
  [['--last', '5m', '--since', '1m'], '--since cannot be used with --last'],
  [['--last', '5m', '--until', 'noon'], '--until must be a time, not "noon"'],
  [['--last', '5m', '--folder', join(root, 'nowhere')], 'nowhere: does not exist'],
  [['--last', '5m', '--folder', root], 'has no records of a flight recorder'],
])('%j is refused', async (words, message) => {
  expect((await troupe('trace', 'record', '-o', join(root, 'refused.troupe'), ...words)).text).toContain(message);
});
