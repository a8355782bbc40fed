/** Short stories on live clusters of the built program: one process, and three hosts on NATS. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { hasNatsServer, NatsServer } from '../../engine/nats/testing/server.ts';
import { StoryCluster } from './story-cluster.ts';

const web = `
name: web
cluster:
  nodes: 3
  zones: [a, b]
  images: [{ image: "web:1", workload: { startupMs: 100 } }]
manifests:
  - apiVersion: v1
    kind: Pod
    metadata: { name: web, labels: { app: web } }
    spec: { nodeName: node-3, containers: [{ name: web, image: "web:1", ports: [{ containerPort: 80 }] }] }
  - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
traffic: [{ name: visitors, to: "http://web/", rate: 10/s, timeout: 5s }]
story:
  - when: { answers: all }
  - { after: 2s, crash: { pod: web } }
  - when: { pods: { restarts: 1 } }
expect:
  - { ready: all, within: 2m }
  - { say: the pod has not restarted, pods: { restarts: 0 } }
`;

let cluster: StoryCluster;
let server: NatsServer | undefined;

beforeEach(() => {
  cluster = new StoryCluster();
});

afterEach(async () => {
  await cluster.stop();
  await server?.dispose();
  server = undefined;
});

function write(name: string, text: string): string {
  writeFileSync(join(cluster.folder, name), text);
  return join(cluster.folder, name);
}

test.skipIf(!hasNatsServer)(
  'a story has the verdict of virtual time on three hosts, and a trace of all',
  async () => {
    const story = write('web.yaml', web);
    const trace = join(cluster.folder, 'run.troupe');
    server = await NatsServer.start({ jetstream: true });
    await cluster.startHosts(story, 'c', [server.url]);
    const run = cluster.on('run', story, '--json', '--record', trace, '--no-invariants');
    const outcome = await run.outcome();
    expect(
      outcome?.verdicts.map(({ holds }) => holds),
      run.output,
    ).toEqual([true, false]);
    expect(await run.ended).toBe(1);
    expect(outcome?.live?.hosts).toEqual(['a', 'b', 'c']);
    expect(outcome?.traffic.some(({ measured }) => measured.ok > 0)).toBe(true);
    const listing = cluster.troupe('trace', 'cat', trace, '--type', 'container.start');
    await listing.ended;
    expect(listing.output).toContain('node.node-3.runtime');
  },
  180_000,
);

test('the faults of a story end when its runner is killed, and the next story can play', async () => {
  const up = cluster.troupe('up', '--port', '0', '--speed', '5');
  await up.until(/Ctrl-C ends it/);
  const crash =
    'name: crash\nstory: [{ crash: { node: node-2 } }, { crash: kube-scheduler }, { after: 5s, say: x }]\nend: 1h';
  const check = write('check.yaml', 'name: check\nstory: [{ crash: kube-scheduler }, { crash: node.node-2.kubelet }]');
  const first = cluster.troupe('run', write('crash.yaml', crash), '--live');
  await first.until(/crash kube-scheduler/);
  const second = cluster.troupe('run', check, '--live');
  expect(await second.ended).toBe(1);
  expect(second.output).toContain('is running the story "crash"');
  first.child.kill('SIGKILL');
  await up.until(/its runner is gone/);
  // Only what runs can crash.
  const third = cluster.troupe('run', check, '--live', '--no-invariants');
  expect(await third.ended, third.output).toBe(0);
}, 180_000);
