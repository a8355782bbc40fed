/** Labs and workers on a real NATS server: what happens to the seeds when workers, labs and NATS come and go. */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { formatMetrics } from '../../../deploy/metrics/prometheus-text.ts';
import { jetStreamManager } from '../../../deploy/nats/kv-bucket.ts';
import { connectNats, type NatsClient } from '../../../engine/nats/nats-client.ts';
import { until } from '../../../engine/nats/testing/hosts.ts';
import { hasNatsServer, NatsServer } from '../../../engine/nats/testing/server.ts';
import { InputError } from '../../../protocol/text/input-error.ts';
import { parseStory } from '../../../story/parse-story.ts';
import type { Trial } from '../trial/run-trial.ts';
import { lostTrial } from '../trial/worker-process.ts';
import { LabQueue, labsOn } from './lab-queue.ts';
import { type LabWorkerOptions, runLabWorker } from './lab-worker.ts';
import { runSeedsOnWorkers, type WorkersOptions } from './run-on-workers.ts';
import type { SeedPlayer } from './seed-player.ts';
import { WorkerCounts } from './worker-counts.ts';

const story = parseStory('{ name: short, cluster: { nodes: 1 } }', { file: 'a.yaml', folder: '' });
const job = { script: story, isWatched: true };

/** A result as a run would have it; no JSON could carry all of it. */
function trialOf(seed: number): Trial {
  const traffic = [{ name: 'none', requests: 0, success: Number.NaN }];
  const rest = { reasons: [], violations: [], virtualMs: 1, messages: seed, faults: [], claims: [], coverage: {} };
  return { seed, passed: true, fingerprint: `f${seed}`, measures: { traffic }, ...rest };
}

/** Plays each seed in the time that `msOf` says. A seed that never ends is lost when the player is ended. */
class TestPlayer implements SeedPlayer {
  readonly #msOf: (seed: number) => number;
  #end = () => {};

  constructor(msOf: (seed: number) => number = () => 1) {
    this.#msOf = msOf;
  }

  async play(_: object, seed: number): Promise<Trial> {
    const ended = new Promise<void>((resolve) => {
      this.#end = resolve;
    });
    const ms = this.#msOf(seed);
    await Promise.race([ended, ms === Number.POSITIVE_INFINITY ? ended : sleep(ms)]);
    return trialOf(seed);
  }

  end(): void {
    this.#end();
  }
}

/** Returns players that never end a seed, and the seeds that they have begun. */
function stuckPlayers() {
  const begun: number[] = [];
  const begin = (seed: number) => {
    begun.push(seed);
    return Number.POSITIVE_INFINITY;
  };
  return { begun, makePlayer: () => new TestPlayer(begin) };
}

/** Returns the seeds of a range. */
const seeds = (from: number, to: number) => Array.from({ length: to - from + 1 }, (_, i) => from + i);

/** As at hosted NATS services, every stream needs a size limit. */
const strictAccount = `accounts { LAB: { jetstream: { max_bytes_required: true }, users: [{ user: lab, password: p }] } }
no_auth_user: lab`;

/** A NATS server with the workers and labs of one test; all of them end with the test. */
class Scene {
  readonly server: NatsServer;
  readonly #endings: (() => Promise<unknown>)[] = [];

  static async begin(onEnd: (end: () => Promise<void>) => void): Promise<Scene> {
    const scene = new Scene(await NatsServer.start({ jetstream: true, config: strictAccount }));
    onEnd(async () => {
      for (const end of scene.#endings.reverse()) await end();
      await scene.server.dispose();
    });
    return scene;
  }

  private constructor(server: NatsServer) {
    this.server = server;
  }

  async connect(): Promise<NatsClient> {
    const client = await connectNats({ servers: [this.server.url], name: 'test' });
    this.#endings.push(() => client.close());
    return client;
  }

  async startWorker(options: Partial<LabWorkerOptions> = {}) {
    const client = await this.connect();
    const over = new AbortController();
    const notices: string[] = [];
    const running = runLabWorker(client, {
      name: 'w',
      cores: 2,
      signal: over.signal,
      onNotice: (text) => notices.push(text),
      makePlayer: () => new TestPlayer(),
      ...options,
    });
    const end = () => {
      over.abort();
      return running;
    };
    this.#endings.push(end);
    return { client, notices, end };
  }

  /** Runs a lab; `trials` has the results in the order in which they came. */
  startLab(range: readonly number[], options: Partial<WorkersOptions> = {}) {
    const trials: Trial[] = [];
    const notices: string[] = [];
    const over = new AbortController();
    const ended = runSeedsOnWorkers(job, range, {
      nats: { servers: [this.server.url], name: 'lab' },
      included: [],
      signal: over.signal,
      onTrial: (trial) => void trials.push(trial),
      onNotice: (text) => void notices.push(text),
      player: new TestPlayer(),
      redeliverMs: 500,
      ...options,
    });
    const stop = () => {
      over.abort();
      return ended;
    };
    this.#endings.push(stop);
    return { trials, notices, ended, stop };
  }

  /** Returns the labs that have something in NATS. */
  async labsLeft(): Promise<string[]> {
    return labsOn(await jetStreamManager((await this.connect()).nats));
  }
}

// Most of each test is waiting.
describe.skipIf(!hasNatsServer).concurrent('seeds on workers', () => {
  it('have their results in the order of the seeds, and leave nothing in NATS', async ({ onTestFinished }) => {
    const scene = await Scene.begin(onTestFinished);
    // No seed is played twice because the machine is slow.
    const lab = scene.startLab(seeds(1, 150), { redeliverMs: 20_000 });
    const slowFirst = () => new TestPlayer((seed) => (seed % 7 === 1 ? 60 : 20));
    const workers = [
      await scene.startWorker({ name: 'a', makePlayer: slowFirst }),
      await scene.startWorker({ makePlayer: slowFirst }),
    ];
    await lab.ended;
    expect(lab.trials).toEqual(seeds(1, 150).map(trialOf));
    expect(await scene.labsLeft()).toEqual([]);
    expect(lab.notices.join()).toContain('worker a joined with 2 cores');
    await until(() => workers.every(({ notices }) => notices.some((one) => one.includes('has finished'))), 'the end');
    const played = workers.flatMap(({ notices }) => notices.map((one) => Number(/ran (\d+)/.exec(one)?.[1] ?? 0)));
    expect(played.reduce((sum, count) => sum + count, 0)).toBe(150);
  });

  it('are given back by a worker that ends, and played by another one', async ({ onTestFinished }) => {
    const scene = await Scene.begin(onTestFinished);
    const lab = scene.startLab(seeds(1, 6), { redeliverMs: 600_000 });
    const { begun, makePlayer } = stuckPlayers();
    const stuck = await scene.startWorker({ name: 'stuck', makePlayer });
    await until(() => begun.length === 2, 'two seeds that are played');
    await stuck.end();
    expect(lab.notices).toContain('worker stuck has left; no worker is left');
    await scene.startWorker();
    await lab.ended;
    expect(lab.trials.map(({ seed }) => seed)).toEqual(seeds(1, 6));
  });

  it('of a worker that dies are played by another one', async ({ onTestFinished }) => {
    const scene = await Scene.begin(onTestFinished);
    const lab = scene.startLab(seeds(1, 6));
    const { begun, makePlayer } = stuckPlayers();
    const dead = await scene.startWorker({ makePlayer });
    await until(() => begun.length === 2, 'two seeds that are played');
    await dead.client.nats.close();
    await scene.startWorker();
    await lab.ended;
    expect(lab.trials.map(({ seed }) => seed)).toEqual(seeds(1, 6));
  });

  it.for(['its data', 'nothing'])(
    'count once each when NATS is killed and comes back with %s',
    async (left, { onTestFinished }) => {
      const scene = await Scene.begin(onTestFinished);
      const { server } = scene;
      const lab = scene.startLab(seeds(1, 60));
      await scene.startWorker({ makePlayer: () => new TestPlayer(() => 30) });
      await until(() => lab.trials.length > 10, 'some results');
      await server.kill();
      if (left === 'nothing') rmSync(join(server.folder, 'streams'), { recursive: true });
      await server.start();
      await lab.ended;
      expect(lab.trials).toEqual(seeds(1, 60).map(trialOf));
      expect(await scene.labsLeft()).toEqual([]);
    },
  );

  it('are played by another worker when the process of the first is lost, and fail when it is lost again', async ({
    onTestFinished,
  }) => {
    const scene = await Scene.begin(onTestFinished);
    const lab = scene.startLab([1, 2]);
    const losses: number[] = [];
    class LosingPlayer extends TestPlayer {
      override async play(_: object, seed: number): Promise<Trial> {
        if (seed === 2 && losses.length > 0) return trialOf(seed);
        losses.push(seed);
        return lostTrial(seed, 'SIGKILL');
      }
    }
    const counts = new WorkerCounts();
    await scene.startWorker({ cores: 1, makePlayer: () => new LosingPlayer(), counts });
    await lab.ended;
    expect(losses).toEqual([1, 1, 1]);
    expect(lab.trials).toEqual([lostTrial(1, 'SIGKILL'), trialOf(2)]);
    expect(formatMetrics(counts.metrics()).match(/^\w.*$/gm)).toEqual([
      'troupe_lab_seeds_total{result="failed"} 0',
      'troupe_lab_seeds_total{result="incomplete"} 0',
      'troupe_lab_seeds_total{result="lost"} 3',
      'troupe_lab_seeds_total{result="passed"} 1',
      'troupe_lab_seeds_running 0',
    ]);
  });

  it('of several labs are played in turn', async ({ onTestFinished }) => {
    const scene = await Scene.begin(onTestFinished);
    await scene.startWorker({ cores: 1, makePlayer: () => new TestPlayer(() => 10) });
    const long = scene.startLab(seeds(1, 400));
    await until(() => long.trials.length > 0, 'the first lab');
    const short = scene.startLab(seeds(5, 10));
    await short.ended;
    expect(short.trials.map(({ seed }) => seed)).toEqual(seeds(5, 10));
    expect(long.trials.length).toBeLessThan(400);
    await long.stop();
    expect(await scene.labsLeft()).toEqual([]);
  });

  it('end with the result that is enough', async ({ onTestFinished }) => {
    const scene = await Scene.begin(onTestFinished);
    const over = new AbortController();
    const trials: Trial[] = [];
    const onTrial = (trial: Trial) => {
      trials.push(trial);
      if (trial.seed === 3) over.abort();
    };
    const lab = scene.startLab(seeds(1, 50), { signal: over.signal, onTrial });
    await scene.startWorker({ cores: 8 });
    await lab.ended;
    expect(trials.map(({ seed }) => seed)).toEqual([1, 2, 3]);
  });

  it('wait for a worker, and say how to start one', async ({ onTestFinished }) => {
    const scene = await Scene.begin(onTestFinished);
    const lab = scene.startLab([1]);
    const hint = `no workers yet: start one on any machine with  troupe lab worker --nats ${scene.server.url}`;
    await until(() => lab.notices.includes(hint), 'the hint');
    await lab.stop();
    expect(lab.trials).toEqual([]);
    expect(await scene.labsLeft()).toEqual([]);
  });

  it('are not for workers with other code', async ({ onTestFinished }) => {
    const scene = await Scene.begin(onTestFinished);
    const lab = scene.startLab([1]);
    const code = { version: '0.0.1', fingerprint: 'abc' };
    const worker = await scene.startWorker({ name: 'old', report: { code } });
    await until(() => worker.notices.length > 0, 'the refusal');
    expect(worker.notices[0]).toMatch(
      /^lab \w+ rejected this worker: it runs Troupe 0\.0\.1 \(abc\), but this lab runs .*\n {4}fix: install the same version/,
    );
    expect(lab.notices.join()).toContain('worker old was rejected: it runs Troupe 0.0.1 (abc), but this lab runs ');
    await lab.stop();
  });

  it('are for workers on another platform that play the same', async ({ onTestFinished }) => {
    const scene = await Scene.begin(onTestFinished);
    const platform = { node: 'v1.2.3', v8: '1', arch: 'other' };
    const lab = scene.startLab(seeds(1, 3), { patienceMs: 600_000 });
    class OddPlayer extends TestPlayer {
      override async play(_: object, seed: number): Promise<Trial> {
        return { ...trialOf(seed), fingerprint: 'odd' };
      }
    }
    await scene.startWorker({ name: 'odd', report: { platform }, makePlayer: () => new OddPlayer() });
    await until(() => lab.notices.some((one) => one.includes('odd')), 'the refusal');
    expect(lab.notices.join()).toMatch(
      /worker odd was rejected: it gets a different result for seed 1 than the lab's machine; it has Node v1\.2\.3 on other, /,
    );
    await scene.startWorker({ name: 'even', report: { platform } });
    await lab.ended;
    expect(lab.trials).toEqual(seeds(1, 3).map(trialOf));
  });

  it('are taken from a worker that can no longer run their programs', async ({ onTestFinished }) => {
    const scene = await Scene.begin(onTestFinished);
    class ChangedPlayer extends TestPlayer {
      override async play(_: object, seed: number): Promise<Trial> {
        if (seed === 1) return trialOf(seed);
        throw new InputError([{ file: 'db', what: 'its packages have changed', fix: 'restore them' }]);
      }
    }
    await scene.startWorker({ name: 'changed', cores: 1, makePlayer: () => new ChangedPlayer() });
    const lab = scene.startLab(seeds(1, 3), { patienceMs: 600_000 });
    const refusal = 'worker changed was rejected: it cannot run db (its packages have changed); restore them';
    await until(() => lab.notices.includes(refusal), 'the refusal');
    await scene.startWorker();
    await lab.ended;
    expect(lab.trials).toEqual(seeds(1, 3).map(trialOf));
  });

  it('whose lab has died are removed by any worker', async ({ onTestFinished }) => {
    const scene = await Scene.begin(onTestFinished);
    const { nats } = await scene.connect();
    const queue = new LabQueue(nats, await jetStreamManager(nats), 'dead');
    await queue.create('a lab', 500, 0);
    await queue.restore(new Uint8Array(10), [1, 2]);
    expect(await scene.labsLeft()).toEqual(['dead']);
    await scene.startWorker({ abandonedMs: 100 });
    const manager = await jetStreamManager(nats);
    let left = ['dead'];
    while (left.length > 0) left = await labsOn(manager);
  });
});
