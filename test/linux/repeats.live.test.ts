/** Goal: a seed is a run with real programs too, also from a checkpoint, and none of their processes is left behind. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { keptOf, SavedState } from '../../engine/saved-state.ts';
import { runTrial } from '../../lab/runs/trial/run-trial.ts';
import { withBeginnings } from '../../lab/runs/trial/trial-job.ts';
import { TrialPlayer } from '../../lab/runs/trial/trial-player.ts';
import { StepOutput } from '../../runtimes/process/output.ts';
import { parseStory } from '../../story/parse-story.ts';
import { eventually } from '../hosts/eventually.ts';
import { hasImages } from './images/has-images.ts';
import { LinuxPods } from './pod.ts';

/** Threads race for a list, and a child counts in shared memory. The main thread spins until that begins. It shows random numbers, addresses and the time. */
const racing = `
import mmap, os, random, threading, time
order, shared = [], mmap.mmap(-1, 1)
if os.fork() == 0:
    while True: time.sleep(0.3); shared[0] += 1
while not shared[0]: pass
def work(name):
    for turn in range(20): time.sleep(0.25); order.append(name); os.getppid()
threads = [threading.Thread(target=work, args=[name]) for name in "abc"]
for thread in threads: thread.start()
for thread in threads: thread.join()
print("".join(order), shared[0], random.random(), hash("a"), id(order), time.time_ns())`;
const command = ['python3', '-c', racing];

function childrenOf(pid: number | undefined): string[] {
  return readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean);
}

function play(seed: number, between?: (pods: LinuxPods) => void): string[] {
  using pods = new LinuxPods({ seed, fingerprint: true });
  const name = pods.start('', { command });
  for (let turn = 0; turn < 20; turn++) {
    between?.(pods);
    pods.cluster.engine.runFor(613);
  }
  return [...pods.cluster.logs(name), pods.cluster.engine.fingerprint()];
}

describe.skipIf(!hasImages)('a run with real programs', { timeout: 120_000 }, () => {
  test('is the same with the same seed, and switches threads elsewhere with another', () => {
    const [order] = play(1)[0]?.split(' ') ?? [];
    expect(order).toMatch(/^[abc]{60}$/);
    expect(play(1)).toEqual(play(1));
    expect(play(2)[0]).not.toContain(order);
  });

  test('has another fingerprint if only its log differs, as it might on another machine', () => {
    const fingerprint = () => {
      using pods = new LinuxPods({ fingerprint: true });
      // The log of a container that has ended is in a message.
      pods.start('echo a; sleep 99');
      pods.cluster.engine.runFor(10_000);
      return pods.cluster.engine.fingerprint();
    };
    const usual = fingerprint();
    const { add } = StepOutput.prototype;
    using _ = vi.spyOn(StepOutput.prototype, 'add').mockImplementation(function (this: StepOutput, stream, text) {
      add.call(this, stream, text.toUpperCase());
    });
    expect(fingerprint()).not.toBe(usual);
  });

  test('is the same if it goes back to a checkpoint again and again, which leaves no process behind', () => {
    const straight = play(1);
    const children = childrenOf(process.pid);
    const rewound = play(1, ({ cluster: { engine } }) => {
      const saved = new SavedState([engine, keptOf(engine)]);
      engine.runFor(900);
      engine.release();
      saved.restore();
      saved.release();
    });
    expect(rewound).toEqual(straight);
    expect(childrenOf(process.pid)).toEqual(children);
  });

  test('starts the trials of a lab from a checkpoint, also with a condition on the log', () => {
    const containers = [
      { name: 'main', image: 'machine', command: ['sh', '-c', 'echo begun; while sleep 1; do echo tick; done'] },
    ];
    const jobs = withBeginnings(
      ['20s', '25s'].map((at) => {
        const story = {
          name: at,
          cluster: { nodes: 1, images: [{ image: 'machine', workload: { linux: '/' } }] },
          manifests: [{ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'app' }, spec: { containers } }],
          story: [{ at, crash: { pod: 'app', container: 'main' } }],
          end: '45s',
          expect: [{ log: { line: 'begun', count: 2 } }],
        };
        return { script: parseStory(JSON.stringify(story), { file: 'story.yaml', folder: '.' }), isWatched: true };
      }),
    );
    const player = new TrialPlayer();
    for (const job of [...jobs, ...jobs]) {
      const trial = player.play(job, 1);
      expect(trial).toEqual({ ...runTrial({ ...job.script, seed: 1 }, job), passed: true });
      expect(player.checkpointOf(job, 1)).toBeDefined();
    }
  });

  test('takes its processes along when Troupe is killed', async () => {
    const script = `const { LinuxPods } = await import(${JSON.stringify(join(import.meta.dirname, 'pod.ts'))});
      const pods = new LinuxPods();
      pods.finish(pods.start('sleep 999 & sleep 999'), 10_000);
      console.log('running');
      process.stdin.resume();`;
    const troupe = spawn(process.execPath, ['--input-type=module', '--eval', script]);
    await once(troupe.stdout, 'data');
    const children = childrenOf(troupe.pid);
    expect(children.length).toBeGreaterThanOrEqual(3);
    troupe.kill('SIGKILL');
    const isAlive = (pid: string) => existsSync(`/proc/${pid}/exe`);
    await eventually('the end of its processes', () => (children.some(isAlive) ? undefined : true));
  });
});
