/**
 * Goal: the commands of Troupe work with real images, and run none for a trace or a check unless the user allows it.
 *
 * Method: an image with a shell that prints its version. Each machine has a cache of its own.
 */

import { once } from 'node:events';
import { existsSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { currentContextOf } from '../../../cli/live/kubeconfig-contexts.ts';
import { hasNatsServer, NatsServer } from '../../../engine/nats/testing/server.ts';
import { RestClient } from '../../../gateway/live/rest-client.ts';
import type { Pod } from '../../../protocol/objects.ts';
import { ociLayout, tarOf } from '../../../runtimes/linux/images/testing/archives.ts';
import { loadStory } from '../../../story/load-story.ts';
import { writtenStory } from '../../../story/story-addons.ts';
import { eventually } from '../../hosts/eventually.ts';
import { layerOf, pathsOf, usrLinks } from './debian-layers.ts';
import { hasImages } from './has-images.ts';
import { UserFolder } from './user-folder.ts';

const script = 'read version </version || version=none; echo "version $version"; : >/ready; exec sleep 1000';

function archiveOf(version: string): Buffer {
  const shell = layerOf(pathsOf(['dash'], ['/bin/sleep', '/bin/test']), usrLinks);
  const config = { Entrypoint: ['dash', '-c'], Cmd: [script] };
  return tarOf(ociLayout([{ layers: [shell, tarOf({ version: `${version}\n` })], config }]));
}

function podOf(name: string, nodeName: string, container = {}) {
  const readinessProbe = { exec: { command: ['test', '-e', '/ready'] }, periodSeconds: 1 };
  const containers = [{ name: 'app', image: 'app:1', readinessProbe, ...container }];
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec: { nodeName, containers } };
}

/** Returns a folder with the archive, a Docker that has it too, and a story that gets it from `linux`. */
function project(linux: string): UserFolder {
  const folder = new UserFolder();
  const images = [{ image: 'app:1', workload: { linux } }];
  const isMachine = linux === '/';
  folder.write('app.tar', archiveOf('1'));
  folder.installDocker({ 'app:1': join(folder.path, 'app.tar') });
  folder.write('images.yaml', images);
  folder.write('story.yaml', {
    name: 'a real image',
    cluster: { nodes: 1, images },
    manifests: [podOf('app', 'node-1', isMachine ? { command: ['sh', '-c', script] } : {})],
    end: '10s',
    expect: [{ ready: 'all' }, { log: { line: `version ${isMachine ? 'none' : 1}` } }],
  });
  return folder;
}

describe.skipIf(!hasImages)('a real image', { timeout: 300_000 }, () => {
  test('gives its workload its defaults, which a story that is written again does not have', () => {
    const folder = project('app.tar');
    const written = { linux: 'app.tar', cmd: ['true'], files: { '/etc/motd': 'Hello' } };
    folder.write('story.yaml', { name: 'a', cluster: { images: [{ image: 'app:1', workload: written }] }, end: '1s' });
    const { story } = loadStory([join(folder.path, 'story.yaml')]);
    const files = { '/etc/motd': 'Hello', '/etc/passwd': '' };
    const loaded = { linux: 'linux:app:1', entrypoint: ['dash', '-c'], cmd: ['true'], user: '0', files, ports: [] };
    expect(story.cluster?.images?.[0]?.workload).toMatchObject(loaded);
    expect(writtenStory(story, folder.path)).toHaveProperty('cluster', {
      images: [{ image: 'app:1', workload: written }],
    });
  });

  test.each(['./app.tar', 'docker', '/'])('from %s runs again from a trace only with consent', async (source) => {
    const folder = project(source);
    expect(await folder.run('run story.yaml --record run.troupe')).toContain('PASSED');
    rmSync(join(folder.path, 'docker-calls'), { force: true });
    for (const line of ['trace rerun run.troupe', 'trace replay run.troupe', 'import run.troupe --output new.yaml'])
      expect(await folder.run(line)).toContain(`if you trust the trace, add --addon linux:${source}\n`);
    expect(existsSync(join(folder.path, 'docker-calls'))).toBe(false);
    expect(await folder.run(`trace rerun run.troupe --addon linux:${source}`, 'b')).toContain('SAME');
  });

  test('that has changed or moved since its trace is named', async () => {
    const folder = project('app.tar');
    await folder.run('run story.yaml --record run.troupe');
    renameSync(join(folder.path, 'app.tar'), join(folder.path, 'old.tar'));
    expect(await folder.run('trace rerun run.troupe')).toContain('linux:app:1=PATH');
    expect(await folder.run('import run.troupe --output new.yaml --addon linux:app:1=old.tar')).toContain('new.yaml');
    expect(readFileSync(join(folder.path, 'new.yaml'), 'utf8')).toContain('linux: old.tar');
    folder.write('app.tar', archiveOf('2'));
    const changed = /app:1: the image has the digest sha256:\w+, but the trace was recorded with sha256:\w+/;
    expect(await folder.run('trace rerun run.troupe --addon linux:app.tar')).toMatch(changed);
    const walk = 'trace walk run.troupe --addon linux:app.tar actors';
    expect(await folder.run(walk)).toContain('The recorded one runs');
    expect(await folder.run(walk, 'b')).toContain('only replay and rerun can try a changed one');
  });

  test('is not pulled for a check, whatever the manifests say', async () => {
    const folder = project('docker');
    const { metadata, spec } = podOf('app', '');
    const annotations = { 'troupe/workload': '{ "linux": "docker" }' };
    folder.write('pod.yaml', { apiVersion: 'v1', kind: 'Pod', metadata: { ...metadata, annotations }, spec });
    await folder.run('check .');
    expect(existsSync(join(folder.path, 'docker-calls'))).toBe(false);
  });

  async function startHost(folder: UserFolder, line: string, machine: string) {
    const host = folder.start(line, machine);
    await eventually(`${machine} is ready`, () => host.output.includes('Ctrl-C') || (host.child.exitCode ?? undefined));
    expect(host.output).toContain('Ctrl-C');
    return host;
  }

  async function expectReadyPod(folder: UserFolder, name: string, node: string): Promise<void> {
    const { server, tls } = currentContextOf(join(folder.path, 'kubeconfig'));
    const client = new RestClient({ url: server, ca: String(tls.ca), cert: String(tls.cert), key: String(tls.key) });
    onTestFinished(() => client.close());
    const pods = '/api/v1/namespaces/default/pods';
    await eventually('the pod', () => client.create(pods, podOf(name, node)));
    const isReady = async () => (await client.get<Pod>(`${pods}/${name}`)).status?.containerStatuses?.[0]?.ready;
    await eventually('the pod is ready', async () => (await isReady()) || undefined);
  }

  const up = 'up --port 0 --kubeconfig kubeconfig --speed 5';

  test('runs in a live cluster that starts from its data', async () => {
    const folder = project('docker');
    const { child } = await startHost(folder, `${up} --data-dir data --nodes 1 --images images.yaml`, 'a');
    child.kill('SIGTERM');
    await once(child, 'exit');
    folder.write('new.tar', archiveOf('2'));
    folder.installDocker({ 'app:1': join(folder.path, 'new.tar') });
    const second = await startHost(folder, `${up} --data-dir data`, 'a');
    expect(second.output).toContain('app:1 has changed since the last start');
    await expectReadyPod(folder, 'app', 'node-1');
  });

  test.skipIf(!hasNatsServer)('runs on a host that joins', async () => {
    const folder = project('app.tar');
    const server = await NatsServer.start({ jetstream: true });
    onTestFinished(() => server.dispose());
    await startHost(
      folder,
      `up --port 0 --kubeconfig kubeconfig --nats ${server.url} --name a --nodes 1 --images images.yaml`,
      'a',
    );
    const line = `cluster join --nats ${server.url} --name b --nodes 1`;
    expect(await folder.run(line, 'b')).toMatch(/which this host lacks\n +fix: .*linux:app:1=PATH/);
    folder.write('new.tar', archiveOf('2'));
    expect(await folder.run(`${line} --addon linux:app:1=new.tar`, 'b')).toContain('new.tar has the hash');
    await startHost(folder, `${line} --addon linux:app:1=app.tar`, 'b');
    await expectReadyPod(folder, 'app', 'node-2');
  });

  test.skipIf(!hasNatsServer)("runs on a lab's worker, which fetches each layer once", async () => {
    const folder = project('app.tar');
    const server = await NatsServer.start({ jetstream: true });
    onTestFinished(() => server.dispose());
    const lab = 'lab run story.yaml --seeds 1..2';
    await folder.run(`${lab} --jobs 1 --output alone.jsonl`);
    const worker = folder.start(`lab worker --nats ${server.url} --jobs 1`, 'worker');
    for (const name of ['first', 'second']) {
      expect(await folder.run(`${lab} --nats ${server.url} --output ${name}.jsonl`)).toContain('PASSED');
      const [alone, far] = ['alone', name].map((one) => readFileSync(join(folder.path, `${one}.jsonl`), 'utf8'));
      expect(far).toBe(alone);
    }
    expect(worker.output.match(/fetching the layer/g)).toHaveLength(2);
  });
});
