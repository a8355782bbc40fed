/** Troupe on itself: two of its hosts run as Node.js programs, on a simulated NATS server. */

import { cpSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { runOnce } from '../../lab/runs/trial/run-once.ts';
import { parseStory } from '../../story/parse-story.ts';
import { silentReporter } from '../../story/play/run-reporter.ts';
import { builtProgram } from '../built.ts';
import { hasGo } from '../go/has-go.ts';

const root = join(import.meta.dirname, '..', '..');

/** A host is ready once its nodes are, while it holds its lease and an API server responds. */
const hostPod = (name: string, command: string) => `
  - apiVersion: v1
    kind: Pod
    metadata: { name: ${name}, labels: { app: host } }
    spec:
      containers:
        - name: host
          image: troupe
          args: [${command}, --nats, "nats://nats:4222", --name, ${name}, --nodes, "1", --metrics, "0.0.0.0:9464"]
          readinessProbe: { httpGet: { path: /readyz, port: 9464 }, periodSeconds: 1 }`;

const story = `
name: two hosts form a cluster, and outlive a long pause of NATS
cluster:
  nodes: 3
  images:
    - { image: nats, workload: { go: ${JSON.stringify(join(root, 'examples', 'nats', 'server'))} } }
    - { image: troupe, workload: { node: ./dist/cli/main.js } }
manifests:
  - { apiVersion: v1, kind: Service, metadata: { name: nats }, spec: { selector: { app: nats }, ports: [{ port: 4222 }] } }
  - apiVersion: v1
    kind: Pod
    metadata: { name: nats, labels: { app: nats } }
    spec: { containers: [{ name: nats, image: nats, args: [--jetstream, --store_dir=/tmp] }] }
${hostPod('first', 'up')}
${hostPod('second', 'cluster, join, --prefix, second-')}
story:
  - { when: { ready: all }, within: 1m, pause: { pod: nats }, for: 30s }
  - { when: { pods: { matching: app=host, ready: false, count: 2 } }, within: 30s }
expect:
  - { ready: all, within: 2m }
`;

test.skipIf(!hasGo)('two hosts form a cluster, and outlive a long pause of NATS', { timeout: 900_000 }, () => {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-hosts-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  cpSync(builtProgram(), join(folder, 'dist'), { recursive: true });
  cpSync(join(root, 'package.json'), join(folder, 'package.json'));
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'));
  const { outcome, error } = runOnce(parseStory(story, { file: 'hosts.yaml', folder }), silentReporter);
  expect(error).toBeUndefined();
  expect(outcome?.stop).toBeUndefined();
  expect(outcome?.verdicts).toMatchObject([{ holds: true }]);
});
