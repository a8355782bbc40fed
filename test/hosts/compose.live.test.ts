/**
 * Goal: `troupe generate image` builds an image with which `deploy/compose/compose.yaml` starts a cluster that clients outside
 * can use. A host that dies comes back by its restart policy, and nothing acknowledged is missing then.
 */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import { builtProgram } from '../built.ts';
import { removeAtEnd, troupeImage } from './container-set.ts';
import { findDocker } from './docker.ts';
import { eventually, hangLimitMs } from './eventually.ts';
import { unusedPorts } from './network.ts';
import { KubeClient, RegisterClients } from './register-clients.ts';

vi.setConfig({ testTimeout: hangLimitMs, hookTimeout: hangLimitMs });

const project = `troupe-test-${process.pid}`;
const projectLabel = `com.docker.compose.project=${project}`;
const image = `${project}:latest`;
const controlHosts = ['control-1', 'control-2', 'control-3'];
const folder = mkdtempSync(join(tmpdir(), `${project}-`));
const apiClients: KubeClient[] = [];
const environment: NodeJS.ProcessEnv = {
  ...process.env,
  COMPOSE_PROJECT_NAME: project,
  COMPOSE_FILE: join(import.meta.dirname, '..', '..', 'deploy', 'compose', 'compose.yaml'),
  TROUPE_IMAGE: image,
  NATS_IMAGE: 'troupe-nats:latest',
  NODES_PER_HOST: '3',
  NATS_PASSWORD: '12e4567',
  NATS_ROUTE_PASSWORD: '76e5432',
  KUBECONFIG: join(folder, 'control-1'),
};

/** Runs a program, which must succeed, and returns its output. */
function run(program: string, ...args: string[]): string {
  const { status, stdout, stderr } = spawnSync(program, args, { encoding: 'utf8', env: environment });
  expect(status, `${program} ${args.join(' ')}: ${stderr}`).toBe(0);
  return stdout;
}

/** Returns what Docker knows about the containers of services. */
async function inspect(...services: string[]) {
  const docker = await findDocker();
  const containers = await docker.listContainers({ all: true, filters: { label: [projectLabel] } });
  const found = containers.filter(({ Labels }) => services.includes(Labels['com.docker.compose.service'] ?? ''));
  return await Promise.all(found.map(({ Id }) => docker.getContainer(Id).inspect()));
}

beforeAll(async () => {
  removeAtEnd(projectLabel);
  const [nats, ...api] = await unusedPorts(4);
  Object.assign(environment, { NATS_PORT: nats, API_PORT_1: api[0], API_PORT_2: api[1], API_PORT_3: api[2] });
  run(process.execPath, join(builtProgram(), 'cli', 'main.js'), 'generate', 'image', '--tag', image);
  run('docker-compose', 'up', '--detach');
});

afterEach(({ task }) => {
  if (task.result?.state === 'fail') process.stderr.write(run('docker-compose', 'logs', '--tail=40'));
});

afterAll(() => {
  for (const client of apiClients) client.close();
  run('docker-compose', 'down', '--volumes');
  // Another test may be building the same image from the cache. With their name on it too, only this name is removed.
  troupeImage();
  run('docker', 'image', 'rm', '--no-prune', image);
  rmSync(folder, { recursive: true });
});

test('all hosts become healthy, and a Deployment that kubectl creates becomes ready', async () => {
  await eventually('all are healthy', async () => {
    const containers = await inspect(...controlHosts, 'nodes');
    return containers.every(({ State }) => State.Health?.Status === 'healthy') || undefined;
  });
  for (const name of controlHosts) {
    const [container] = await inspect(name);
    const kubeconfig = run('docker', 'exec', container?.Id ?? '', 'cat', '/data/kubeconfig');
    apiClients.push(new KubeClient(kubeconfig));
    writeFileSync(join(folder, name), kubeconfig);
  }
  run('kubectl', 'create', 'deployment', 'web', '--image=nginx', '--replicas=4');
  expect(run('kubectl', 'rollout', 'status', 'deployment', 'web')).toContain('successfully rolled out');
  expect(run('kubectl', 'get', 'nodes', '--output=name').trim().split('\n')).toHaveLength(6);
});

test('a control-plane host that is killed comes back, and has all that was acknowledged', async () => {
  const clients = new RegisterClients(() => apiClients);
  await clients.start();
  const [before] = await inspect('control-1');
  // Docker does not restart what `docker kill` has ended. So another container ends the process.
  const kill = ['--entrypoint=node', image, '--eval', `process.kill(${before?.State.Pid}, 'SIGKILL')`];
  run('docker', 'run', '--rm', '--pid=host', '--user=0', ...kill);
  await eventually('it is started again', async () => {
    const [now] = await inspect('control-1');
    return (now?.State.Running && now.State.Pid !== before?.State.Pid) || undefined;
  });
  await eventually('its API server answers', () => apiClients[0]?.get('/readyz'));
  await clients.stop();
  expect(clients.notes.length).toBeGreaterThan(0);
  const kept = run('kubectl', 'get', 'configmaps', '--selector=note=yes', '--output=name').trim().split('\n');
  expect(kept).toEqual(expect.arrayContaining(clients.notes.map((name) => `configmap/${name}`)));
});

test('all hosts end in order when they are stopped', async () => {
  run('docker-compose', 'stop');
  const containers = await inspect(...controlHosts, 'nodes');
  expect(containers.map(({ State }) => State.ExitCode)).toEqual([0, 0, 0, 0, 0]);
});
