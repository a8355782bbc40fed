/**
 * Goal: a cluster with Node.js programs is served, joined and restored as the messages say.
 *
 * Method: the built program on loopback. The package has no name, and one image includes a hidden file.
 */

import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { describeOnEachServer } from '../../engine/nats/testing/each-server.ts';
import { reservePort } from '../../engine/nats/testing/reserved-port.ts';
import { loopbackCluster } from './loopback-cluster.ts';

describeOnEachServer('a cluster with two Node.js programs', () => {
  const { root, start, run, startHost } = loopbackCluster();
  const serve = async () => `up --serve-nats 127.0.0.1:${await reservePort()} --port 0`;
  const addons = '--addon node:app/web.js --addon node:app/jobs.js';

  test('starts, and takes a host that names their scripts', async () => {
    mkdirSync(join(root, 'app'));
    for (const name of ['web.js', 'jobs.js', '.env']) writeFileSync(join(root, 'app', name), '');
    const images = [
      { image: 'web', workload: { node: './web.js', include: ['.env'] } },
      { image: 'jobs', workload: { node: './jobs.js' } },
    ];
    writeFileSync(join(root, 'app/images.yaml'), JSON.stringify(images));
    await startHost('a', `${await serve()} --nodes 1 --zones x --images app/images.yaml`).until(/Ctrl-C/);
    const [line] = (await run('a', 'cluster token nodes')).split('\n');
    await startHost('b', `${line} ${addons}`).until(/Ctrl-C/);
    await run('a', 'cluster backup one.backup');
  });

  test('names both before anything is restored, and is restored with them', async () => {
    const restoring = `${await serve()} --restore one.backup --data-dir c/data`;
    expect((await start('c', restoring).ended).text).toContain('add --addon node:web.js --addon node:jobs.js');
    expect(existsSync(join(root, 'c/data'))).toBe(false);
    await start('c', `${restoring} ${addons}`).until(/Ctrl-C/);
  });

  test('is restored with its images, and without its other options', async () => {
    await start('d', `${await serve()} --restore one.backup --data-dir d/data --images app/images.yaml`).until(
      /Ctrl-C/,
    );
  });
});
