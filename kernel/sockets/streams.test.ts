/** The timer and the acknowledgements of a stream. `test/go` holds whole connections against Linux. */

import { expect, test } from 'vitest';
import { takeAck } from './stream-flow.ts';
import type { ConnectionEnd, StreamHost } from './stream-host.ts';
import { makeStream, type StreamOptions } from './stream-state.ts';
import { nextCheckOf } from './stream-timer.ts';

const socket = {} as ConnectionEnd;

/** Returns the second at which an idle stream gives up on a silent peer, and how many probes it has sent. */
function silenceOf(options: Partial<StreamOptions>): [number, number] {
  const stream = makeStream('stream', false, 0);
  Object.assign(stream.options, { keepAlive: 1, keepIdle: 15, keepInterval: 15 }, options);
  let check = nextCheckOf(socket, stream);
  for (; check?.does === 'probe'; check = nextCheckOf(socket, stream)) {
    stream.probedMs = check.atMs;
    stream.probeCount++;
  }
  return [(check?.atMs ?? 0) / 1000, stream.probeCount];
}

test("with Go's defaults, a stream gives up after nine probes, or earlier with TCP_USER_TIMEOUT", () => {
  expect([silenceOf({}), silenceOf({ userTimeout: 45_000 })]).toEqual([
    [150, 9],
    [45, 2],
  ]);
});

test('an acknowledgement that comes late takes nothing back', () => {
  const host = { monotonic: () => 0 } as StreamHost;
  const stream = { ...makeStream('stream', false, 0), writtenBytes: 200, sentBytes: 200 };
  const ack = { flow: 'f', origin: 'client', isToServer: false };
  takeAck(host, socket, stream, { ...ack, number: 2, receivedBytes: 200, windowEnd: 900 });
  takeAck(host, socket, stream, { ...ack, number: 1, receivedBytes: 100, windowEnd: 800 });
  expect(stream).toMatchObject({ ackedBytes: 200, peerWindowEnd: 900 });
});
