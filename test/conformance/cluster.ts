/** The cluster on which specs run: `troupe up` with three nodes, in a folder of its own. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, openSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Specs name these images to stall a rollout or a pull. Troupe pulls any image unless it is told otherwise. */
const missingImages = [
  'foo:non-existent',
  'webserver:404',
  'gcr.io/google_samples/gb-redisslave:nonexistent',
  'localhost/some-image-that-doesnt-exist',
  'invalid.registry.k8s.io/invalid/alpine:3.1',
];

/** Specs start a private registry on each node. Nodes pull only from Troupe's registry, so that has its image. */
const privateImages = [{ image: 'localhost:5000/pause', credentials: 'user:password' }];

export interface SpecCluster {
  readonly kubeconfig: string;
  /** Stops it. Returns false if it had ended by itself. */
  stop(): Promise<boolean>;
}

/** Starts a cluster from the program `main`. Its log and its errors stay in the folder. @throws Error if it ends first */
export async function startCluster(main: string, folder: string): Promise<SpecCluster> {
  mkdirSync(folder, { recursive: true });
  const kubeconfig = join(folder, 'kubeconfig');
  const images = join(folder, 'images.json');
  writeFileSync(images, JSON.stringify(privateImages));
  const options = [
    ...['--nodes', '3', '--port', '0', '--kubeconfig', kubeconfig, '--json', '--no-page', '--end-with-stdin'],
    ...['--log', join(folder, 'troupe.log'), '--log-level', 'warn', '--images', images],
    ...missingImages.flatMap((image) => ['--missing-image', image]),
  ];
  const errors = join(folder, 'troupe.err');
  const child = spawn(process.execPath, [main, 'up', ...options], { stdio: ['pipe', 'pipe', openSync(errors, 'w')] });
  const ended = once(child, 'exit');
  const isUp = await Promise.race([once(child.stdout ?? child, 'data').then(() => true), ended.then(() => false)]);
  if (!isUp) throw new Error(`troupe up has ended: see ${errors}`);
  return {
    kubeconfig,
    async stop() {
      const wasRunning = child.exitCode === null && child.signalCode === null;
      child.stdin?.end();
      await ended;
      return wasRunning;
    },
  };
}
