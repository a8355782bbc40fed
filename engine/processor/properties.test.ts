/** What holds for every processor, whatever its groups and its work are: tried with random ones. */

import { expect, test } from 'vitest';
import { type Random, seedOf, splitRandom } from '../hash/random.ts';
import { SavedState } from '../saved-state.ts';
import { type ControlGroup, ProcessorJob } from './control-group.ts';
import { SimulatedProcessor } from './processor.ts';
import { readTotals } from './reading.ts';

const leaves = ['a', 'b', 'c', 'd', 'e', 'f'];

/** A processor with random groups, random work, and a random load. */
class RandomRun {
  readonly random: Random;
  readonly processor: SimulatedProcessor;
  nowMs = 0;
  begunMs = 0;
  readonly jobs: ProcessorJob[] = [];

  constructor(seed: number) {
    this.random = splitRandom(seedOf(seed), 1, 2, 3);
    this.processor = new SimulatedProcessor(1 + this.random.below(4), 0);
    for (const name of ['x', 'y']) this.#setGroup(name, '');
    for (const name of leaves) this.#setGroup(name, ['', 'x', 'y'][this.random.below(3)] as string);
  }

  #setGroup(name: string, parent: string): void {
    const { random } = this;
    const quota = random.below(3) === 0 ? { quotaMs: 5 + random.below(150) } : {};
    this.processor.setGroup(name, { parent, weight: 1 + random.below(200), ...quota }, this.nowMs);
  }

  /** Begins work, cancels some or changes a group, and lets time pass. */
  act(check: () => void): void {
    const { random, processor } = this;
    const group = leaves[random.below(leaves.length)] as string;
    const kind = random.below(20);
    if (kind === 0) this.#setGroup(group, ['', 'x', 'y'][random.below(3)] as string);
    else {
      const ms = 1 + random.below(60);
      const job = new ProcessorJob(processor.groupNamed(group, this.nowMs));
      processor.begin(job, ms, this.nowMs);
      this.jobs.push(job);
      this.begunMs += ms;
    }
    this.advance(random.below(30), check);
  }

  advance(ms: number, check: () => void): void {
    const untilMs = this.nowMs + ms;
    for (;;) {
      this.processor.update(this.nowMs);
      this.processor.done.length = 0;
      this.processor.recalled.length = 0;
      check();
      if (this.processor.nextMs > untilMs) break;
      this.nowMs = this.processor.nextMs;
    }
    this.nowMs = untilMs;
  }
}

/** Returns the groups that wanted cores at the last division, by the group that they are in. */
function siblings(group: ControlGroup): ControlGroup[][] {
  const members = group.members ?? [];
  return [members, ...members.filter((one) => one.threads + one.load === 0).flatMap(siblings)];
}

test('nobody gets more than its part while others beside it want theirs', () => {
  for (let seed = 0; seed < 40; seed++) {
    const run = new RandomRun(seed);
    const check = () => {
      for (const beside of siblings(run.processor.root)) {
        const waiting = beside.filter(({ granted, demand }) => granted < demand - 1e-9);
        const least = Math.min(...waiting.map(({ granted, weight }) => granted / weight));
        for (const { granted, weight } of beside) expect(granted / weight).toBeLessThanOrEqual(least + 1e-9);
      }
    };
    for (let i = 0; i < 60; i++) run.act(check);
  }
});

test('all work is done in the end, with neither more nor less processor time than it needs', () => {
  for (let seed = 0; seed < 40; seed++) {
    const run = new RandomRun(seed);
    const { processor } = run;
    let sinceMs = 0;
    let usedMs = 0;
    const check = () => {
      const used = processor.usageOf('', run.nowMs).usedMs;
      expect(used - usedMs).toBeLessThanOrEqual((run.nowMs - sinceMs) * processor.cores + 0.01);
      sinceMs = run.nowMs;
      usedMs = used;
    };
    for (let i = 0; i < 60; i++) run.act(check);
    run.advance(1_000_000, check);
    expect(run.jobs.every(({ endMs }) => endMs <= run.nowMs)).toBe(true);
    expect(Math.abs(processor.usageOf('', run.nowMs).usedMs - run.begunMs)).toBeLessThan(0.01 * run.jobs.length);
  }
});

test('a limit holds in every period', () => {
  for (let seed = 0; seed < 20; seed++) {
    const run = new RandomRun(seed);
    run.processor.setGroup('a', { parent: 'x', weight: 50, quotaMs: 30 }, 0);
    run.processor.setGroup('x', { weight: 100, quotaMs: 40 }, 0);
    let a = 0;
    let x = 0;
    for (let period = 0; period < 30; period++) {
      for (const name of ['a', 'a', 'b', 'c']) {
        const job = new ProcessorJob(run.processor.groupNamed(name, run.nowMs));
        run.processor.begin(job, 1 + run.random.below(40), run.nowMs);
      }
      run.advance(100, () => {});
      const used = ['a', 'x'].map((name) => run.processor.usageOf(name, run.nowMs).usedMs) as [number, number];
      expect(used[0] - a).toBeLessThan(30.01);
      expect(used[1] - x).toBeLessThan(40.01);
      [a, x] = used;
    }
  }
});

test('a saved processor goes on as if nothing had happened', () => {
  for (let seed = 0; seed < 20; seed++) {
    const run = new RandomRun(seed);
    for (let i = 0; i < 20; i++) run.act(() => {});
    const saved = new SavedState([run]);
    const goOn = () => {
      for (let i = 0; i < 20; i++) run.act(() => {});
      return run.jobs.map(({ endMs }) => endMs);
    };
    const first = goOn();
    saved.restore();
    expect(goOn()).toEqual(first);
  }
});

test('a reader of the totals gets the measured ones, and leaves no mark', () => {
  for (let seed = 0; seed < 40; seed++) {
    const run = new RandomRun(seed);
    const twin = new RandomRun(seed);
    for (const { processor } of [run, twin]) processor.setLoad('a', seed % 4, 0);
    for (let i = 0; i < 60; i++) {
      run.act(() => readTotals(run.processor, run.nowMs));
      twin.act(() => {});
    }
    const { usedMs, waitedMs, throttledPeriods } = readTotals(run.processor, run.nowMs);
    const measured = twin.processor.usageOf('', twin.nowMs);
    expect(usedMs).toBeCloseTo(measured.usedMs, 6);
    expect(waitedMs).toBeCloseTo(measured.waitedMs, 6);
    for (const name of ['x', 'y', ...leaves])
      expect(throttledPeriods.get(name) ?? 0).toBe(twin.processor.usageOf(name, twin.nowMs).throttledPeriods);
    expect(run.processor.usageOf('', run.nowMs)).toEqual(measured);
    expect(run.jobs.map(({ endMs }) => endMs)).toEqual(twin.jobs.map(({ endMs }) => endMs));
  }
});

test('new weights and loads have the same effect as with a division after each change', () => {
  for (let seed = 0; seed < 40; seed++) {
    const run = new RandomRun(seed);
    const twin = new RandomRun(seed);
    for (let i = 0; i < 60; i++) {
      for (const one of [run, twin]) {
        const { processor, random, nowMs } = one;
        const group = processor.groupNamed(['x', 'y', ...leaves][random.below(8)] as string, nowMs);
        const quota = group.quota && { quotaMs: group.quota.quotaMs };
        if (i % 2 === 0) processor.setGroup(group.name, { weight: 1 + random.below(300), ...quota }, nowMs);
        else processor.setLoad(leaves[random.below(leaves.length)] as string, random.below(3) * 0.375, nowMs);
        if (one === twin) processor.setCores(processor.cores);
        processor.update(nowMs);
        one.act(() => {});
      }
    }
    for (const name of leaves)
      expect(run.processor.usageOf(name, run.nowMs).usedMs).toBeCloseTo(
        twin.processor.usageOf(name, twin.nowMs).usedMs,
        4,
      );
  }
});
