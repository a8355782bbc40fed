/**
 * The row about NATS: two actors in two processes, compared with a plain publisher and subscriber on the same server.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import type { Figures } from '../shared/measure.ts';
import { type Begin, writer } from './actors.ts';
import { startHost } from './host.ts';
import { BaselinePair } from './plain-nats.ts';
import { startNats } from './server.ts';
import { median } from './workload.ts';

const rounds = 7;
const messages = 2048 * 100;
const requests = 3000;

/** Measures both pairs in turns, so that other load on the machine affects both equally. */
export async function measureWire(): Promise<Figures> {
  const server = await startNats();
  const peer = spawn(process.execPath, [fileURLToPath(new URL('./peer.js', import.meta.url)), server.url], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  await once(peer.stdout, 'data');
  const bare = await BaselinePair.connect(server.url);
  const bus = await openBusPair(server.url);
  const seconds = { bare: [] as number[], bus: [] as number[] };
  const times = { bare: [] as number[], bus: [] as number[] };
  for (let round = -2; round < rounds; round++) {
    for (const [name, pair] of Object.entries({ bare, bus }) as ['bare' | 'bus', BaselinePair | BusPair][]) {
      const floodSeconds = await pair.flood(messages);
      const answerTimes = await pair.ask(requests);
      // The first rounds only warm up the compiler.
      if (round < 0) continue;
      seconds[name].push(floodSeconds);
      times[name].push(median(answerTimes));
    }
  }
  await Promise.all([bare.close(), bus.close()]);
  peer.stdin.end();
  await once(peer, 'exit');
  await server.stop();
  return {
    barePerSecond: messages / median(seconds.bare),
    perSecond: messages / median(seconds.bus),
    share: median(seconds.bare.map((one, i) => one / (seconds.bus[i] ?? Number.NaN))),
    bareMs: median(times.bare),
    answerMs: median(times.bus),
    multiple: median(times.bus.map((one, i) => one / (times.bare[i] ?? Number.NaN))),
  };
}

/** The same measurements as `BaselinePair`, through two engines. */
interface BusPair {
  flood(count: number): Promise<number>;
  ask(count: number): Promise<number[]>;
  close(): Promise<void>;
}

async function openBusPair(url: string): Promise<BusPair> {
  let ended: (seconds: number, times: number[]) => void = () => {};
  const host = await startHost(
    url,
    'a',
    writer((seconds, times) => ended(seconds, times)),
  );
  const begin = (kind: 'flood' | 'ask', count: number) =>
    new Promise<{ seconds: number; times: number[] }>((resolve) => {
      ended = (seconds, times) => resolve({ seconds, times });
      host.engine.inject<Begin>('bench.node.a.writer', 'work.begin', { kind, to: 'bench.node.b.reader', count });
    });
  return {
    flood: async (count) => (await begin('flood', count)).seconds,
    ask: async (count) => (await begin('ask', count)).times,
    close: () => host.stop(),
  };
}
