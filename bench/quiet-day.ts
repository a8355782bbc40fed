/** The rows `fast-forward` and `quiet-day`: 100 nodes, 500 pods with probes and three control-plane machines, where nothing happens. */

import { fileURLToPath } from 'node:url';
import type { Figures } from './shared/measure.ts';
import { secondsOfProgram, withStory } from './shared/program-time.ts';

const ownProgram = fileURLToPath(new URL('../cli/main.js', import.meta.url));

const labels = { app: 'shop' };
const probe = { httpGet: { path: '/', port: 80 } };
const container = {
  name: 'shop',
  image: 'registry.example/shop',
  ports: [{ containerPort: 80 }],
  readinessProbe: probe,
  livenessProbe: probe,
};
const template = { metadata: { labels }, spec: { containers: [container] } };
const spec = { replicas: 500, selector: { matchLabels: labels }, template };
const story = {
  name: 'a quiet day',
  cluster: {
    nodes: 100,
    controlPlane: { etcd: 3, 'kube-apiserver': 3, 'kube-scheduler': 3, 'kube-controller-manager': 3 },
  },
  manifests: [{ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'shop' }, spec }],
  expect: [{ ready: 'all' }],
};

/** Returns the CPU time of `troupe run` for some minutes of the story. */
export function secondsOfQuietCluster(program: string, minutes: number, fastForward = false): number {
  const options = fastForward ? ['--set', 'cluster.fastForward=true'] : [];
  return withStory({ ...story, end: `${minutes}m` }, (file) =>
    secondsOfProgram(program, 'run', file, '--quiet', ...options),
  );
}

/** Measures a whole day with `fastForward`. */
export function measureFastDay(): Figures {
  return { daySeconds: secondsOfQuietCluster(ownProgram, 24 * 60, true) };
}

/** Measures some hours with `fastForward` and without. */
export function measureQuietDay(hours: number): Figures {
  const minutes = Math.round(hours * 60);
  const fastSeconds = secondsOfQuietCluster(ownProgram, minutes, true);
  const fullSeconds = secondsOfQuietCluster(ownProgram, minutes);
  return { hours, fastSeconds, fullSeconds, speedup: fullSeconds / fastSeconds };
}
