/** The scripts that the kernel is held to give the answers of Linux in a pod too: on its volume, and through its network. */

import { expect, test } from 'vitest';
import { defineBuiltIn } from '../actors/programs/built-in-program.ts';
import { recordedScripts } from '../kernel/linux/testing/recorded-scripts.ts';
import { ScriptPlayer } from '../kernel/linux/testing/script-player.ts';
import type { KubernetesObject } from '../protocol/objects.ts';
import { ContainerHost } from '../runtimes/process/container-host.ts';
import { kernelProgram } from '../runtimes/process/kernel-program.ts';
import { initialState, type UnchangedState } from '../runtimes/process/process-state.ts';
import { type Runtime, step } from '../runtimes/process/steps.ts';
import { startTestCluster } from './test-cluster.ts';

/** Returns the transcripts of some scripts, each of which runs in a pod of its own. */
function playInPods(scripts: readonly (readonly string[])[]): string[][] {
  const players = scripts.map((lines) => new ScriptPlayer(lines));
  let endedCount = 0;
  const runtime: Runtime<UnchangedState> = {
    sleepMsMin: 0.001,
    start(process) {
      process.state = initialState(process);
      step(runtime, process);
    },
    run(process) {
      const { state, args } = process;
      const nextMs = players[Number(args[0])]?.step(new ContainerHost(process), state);
      state.wakeNs = ((nextMs ?? 0) - state.startedMs) * 1e6;
      if (nextMs !== undefined) return;
      state.hasEnded = true;
      endedCount++;
      process.exit(0);
    },
  };
  const images = [{ image: 'script', workload: { program: 'script', ports: [] } }];
  const cluster = startTestCluster({ nodes: 2, images, programs: [defineBuiltIn(kernelProgram('script', runtime))] });
  for (const i of players.keys()) {
    const volumeMounts = [{ name: 'data', mountPath: '/data' }];
    const containers = [{ name: 'main', image: 'script', args: [`${i}`], workingDir: '/data', volumeMounts }];
    const spec = { restartPolicy: 'Never', containers, volumes: [{ name: 'data', emptyDir: {} }] };
    cluster.create({ apiVersion: 'v1', kind: 'Pod', metadata: { name: `script-${i}` }, spec } as KubernetesObject);
  }
  cluster.until('all scripts have ended', () => endedCount === players.length, { withinMs: 300_000 });
  return players.map(({ transcript }) => transcript);
}

test.each(recordedScripts())('a program in a pod gets the answers of Linux in %s', (_, scripts) => {
  const played = playInPods([...scripts.values()]);
  expect(new Map(scripts.keys().map((title, i) => [title, played[i]]))).toEqual(scripts);
});
