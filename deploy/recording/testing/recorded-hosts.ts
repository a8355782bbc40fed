/** Hosts with recorders on real NATS servers, and the sessions that record them, for tests. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { NatsConnection } from 'nats';
import { expect } from 'vitest';
import { type Clock, systemClock } from '../../../engine/event-loop/clock.ts';
import { TestHost, until } from '../../../engine/nats/testing/hosts.ts';
import type { TraceLevel, TraceRecord } from '../../../protocol/trace/records.ts';
import { hostsHeader } from '../../../trace/testing/hosts-header.ts';
import { TraceReader } from '../../../trace/trace-reader.ts';
import { HostRecorder, type HostRecorderOptions } from '../host-recorder.ts';
import { RecordingSession, type SessionOptions } from '../recording-session.ts';

/** The real time, with shorter pauses: a session polls and retries sooner, and its deadlines stay as they are. */
const eagerClock: Clock = { ...systemClock, wait: (ms, call) => systemClock.wait(ms / 5, call) };

/** Returns the functions that start hosts and sessions of cluster `c`. The sessions use `connection`. */
export function recordedHosts(urls: readonly string[], connection: NatsConnection) {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-recording-'));
  const hosts: { host: TestHost; recorder: HostRecorder }[] = [];
  const warnings: string[] = [];

  async function startHost(name: string, more: Partial<HostRecorderOptions> = {}) {
    const epochMs = Date.now();
    const host = await TestHost.start(name, urls, { engine: { epochMs } });
    const facts = { cluster: 'c', host: name, version: '0.1.0', code: 'x', seed: name, epochMs, flushEveryMs: 20 };
    const recorder = new HostRecorder(host.engine, host.link.nats, {
      ...facts,
      clock: host.link.clock,
      ...more,
      warn: (line) => warnings.push(line),
    });
    recorder.listen();
    await host.settle();
    hosts.push({ host, recorder });
    return { host, recorder };
  }

  function session(name: string, level: TraceLevel, names: () => string[], more: Partial<SessionOptions> = {}) {
    const path = join(folder, name);
    const stop = new AbortController();
    const said: string[] = [];
    const recording = new RecordingSession({
      connection,
      clock: eagerClock,
      cluster: 'c',
      path,
      header: { ...hostsHeader, level, epochMs: Date.now() },
      hosts: async () => names(),
      log: (line) => said.push(line),
      warn: (line) => said.push(line),
      ...more,
    });
    const running = recording.run(stop.signal);
    const end = async () => {
      stop.abort();
      const counts = await running;
      return { counts, records: readAll(path) };
    };
    return { recording, said, end, running };
  }

  async function dispose(): Promise<void> {
    await Promise.all(hosts.map(({ host, recorder }) => recorder.close().then(() => host.stop())));
    rmSync(folder, { recursive: true, force: true });
  }

  return { folder, warnings, startHost, session, dispose };
}

/** Lets a host send itself numbered messages, until the returned function is called. That returns how many. */
export function keepSending(host: TestHost): () => Promise<number> {
  const externalActor = host.addExternalActor('here');
  let count = 0;
  const timer = setInterval(() => externalActor.send(`c.node.${host.name}.here`, 'self.told', count++), 10);
  return async () => {
    clearInterval(timer);
    await until(() => externalActor.received.length === count, 'all messages have arrived');
    return count;
  };
}

/** Returns the bodies of the messages that were sent. */
export function numbersIn(records: readonly TraceRecord[]): unknown[] {
  return records.flatMap((one) => (one.what === 'message.sent' ? [one.message.body] : []));
}

/** Returns the numbers from 0 to below `count`. */
export function upTo(count: number): number[] {
  return Array.from({ length: count }, (_, n) => n);
}

/** Reads a trace, which must be complete. */
export function readAll(path: string): TraceRecord[] {
  using reader = new TraceReader(path);
  expect(reader.isComplete).toBe(true);
  return [...reader.records()];
}
