/** Holds the simulated processor against closed forms of queueing theory, and against the limits of Linux. */

import { expect, test } from 'vitest';
import { type Random, seedOf, splitRandom } from '../hash/random.ts';
import { ProcessorJob } from './control-group.ts';
import { SimulatedProcessor } from './processor.ts';

/** A job of a test. */
class TimedJob extends ProcessorJob {
  beganMs = 0;
  tookMs = 0;
}

/** Work that arrives at a time. */
interface Arrival {
  readonly atMs: number;
  readonly group?: string;
  readonly ms: number;
}

/** Runs a processor alone until all work is done, and returns how long each took. */
function play(processor: SimulatedProcessor, arrivals: Iterable<Arrival>): number[] {
  const jobs: TimedJob[] = [];
  const advance = (untilMs: number) => {
    while (processor.nextMs <= untilMs) finish(processor.nextMs);
  };
  const finish = (nowMs: number) => {
    processor.update(nowMs);
    for (const job of processor.done as TimedJob[]) job.tookMs = nowMs - job.beganMs;
    processor.done.length = 0;
    processor.recalled.length = 0;
  };
  for (const { atMs, group = 'a', ms } of arrivals) {
    advance(atMs);
    const job = new TimedJob(processor.groupNamed(group, atMs));
    job.beganMs = atMs;
    jobs.push(job);
    processor.begin(job, ms, atMs);
    finish(atMs);
  }
  while (processor.nextMs < Number.POSITIVE_INFINITY) finish(processor.nextMs);
  return jobs.map((job) => job.tookMs || job.endMs - job.beganMs);
}

function exponential(random: Random): number {
  return -Math.log(1 - random.next());
}

/** Returns requests that come at random times, as from many users. `load` is the part of the cores that they want. */
function* poisson(count: number, load: number, workMs: (random: Random) => number, meanMs = 1): Generator<Arrival> {
  const random = splitRandom(seedOf(7), 1, 2, 3);
  for (let i = 0, atMs = 0; i < count; i++) {
    atMs += (exponential(random) * meanMs) / load;
    yield { atMs, ms: workMs(random) };
  }
}

function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}

test.each([
  ['one core, exponential work', 1, exponential, 5],
  ['one core, constant work', 1, () => 1, 5],
  ['two cores, exponential work', 2, exponential, 1 / (1 - 0.64)],
])('at a load of 0.8, requests take as long as the theory says: %s', (_, cores, workMs, expected) => {
  const times = play(new SimulatedProcessor(cores, 0), poisson(100_000, 0.8 * cores, workMs));
  expect(mean(times) / expected).toBeGreaterThan(0.95);
  expect(mean(times) / expected).toBeLessThan(1.05);
});

function limited(quotaMs: number, cores = 8): SimulatedProcessor {
  const processor = new SimulatedProcessor(cores, 0);
  processor.setGroup('a', { weight: 100, quotaMs }, 0);
  return processor;
}

test.each([
  ['20 ms of work at 200m take 20 ms', 20, [20], [20]],
  ['60 ms of work at 200m take 220 ms', 20, [60], [220]],
  ['60 ms of work at 50m take 1,105 ms', 5, [60], [1105]],
  ['four requests of 50 ms at 1 CPU take 125 ms each', 100, [50, 50, 50, 50], [125, 125, 125, 125]],
])('in a fresh period %s', (_, quotaMs, work, expected) => {
  const times = play(
    limited(quotaMs),
    work.map((ms) => ({ atMs: 0, ms })),
  );
  for (const [i, time] of times.entries()) expect(time).toBeCloseTo(expected[i] as number, 1);
});

test.each([
  ['1 CPU, 50 %', 100, 0.5, 10, 10, 2],
  ['1 CPU, 80 %', 100, 0.8, 15, 98, 32],
  ['4 CPUs, 80 %', 400, 0.8, 10, 17, 11],
  ['200m, 50 %', 20, 0.5, 24, 217, 15],
])('requests of 10 ms under a limit wait as on Linux: %s', (_, quotaMs, load, meanMs, p99Ms, throttledPercent) => {
  const processor = limited(quotaMs, 1000);
  const rate = (load * quotaMs) / 100;
  const times = play(
    processor,
    poisson(50_000, rate, () => 10, 10),
  ).sort((a, b) => a - b);
  const { periods, throttledPeriods } = processor.usageOf('a', (50_000 * 10) / rate);
  expect(Math.abs(mean(times) - meanMs)).toBeLessThan(1 + meanMs * 0.05);
  expect(Math.abs((times[49_500] as number) - p99Ms)).toBeLessThan(2 + p99Ms * 0.06);
  expect(Math.abs((100 * throttledPeriods) / periods - throttledPercent)).toBeLessThan(3);
});

test('gives a load all that it wants again when a small one beside it ends', () => {
  const processor = new SimulatedProcessor(1, 0);
  processor.setLoad('large', 0.9, 0);
  processor.setLoad('small', 0.2, 0);
  processor.update(0);
  processor.setLoad('small', 0, 1000);
  processor.update(1000);
  expect(processor.usageOf('large', 2000).usedMs).toBeCloseTo(800 + 900);
});

test('follows a new weight at once where cores are short, and has nothing to do where they are not', () => {
  const processor = new SimulatedProcessor(2, 0);
  for (const name of ['a', 'b']) processor.setLoad(name, 0.5, 0);
  processor.setGroup('a', { weight: 50 }, 0);
  expect(processor.needsUpdate).toBe(false);
  for (const name of ['a', 'b']) processor.setLoad(name, 2, 0);
  processor.update(0);
  processor.setGroup('a', { weight: 300 }, 0);
  processor.update(0);
  expect(processor.usageOf('a', 1000).usedMs).toBeCloseTo(1500);
});
