/**
 * Goal: a cluster goes on from a backup or from its last machine, also at other addresses, and the old machines stay out.
 *
 * Method: the built program on loopback. Each machine is a home folder of its own.
 */

import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { describeOnEachServer } from '../../engine/nats/testing/each-server.ts';
import { reservePort } from '../../engine/nats/testing/reserved-port.ts';
import { loopbackCluster } from './loopback-cluster.ts';

describeOnEachServer('three control machines', () => {
  const { root, start, run, host, startHost, kill, write, names, untilListed, formCluster } = loopbackCluster();
  const serve = async () => `up --serve-nats 127.0.0.1:${await reservePort()} --port 0`;
  const saved: string[] = [];

  test('are saved into a file that only its owner can read', async () => {
    await formCluster('a', 'b', 'c');
    saved.push(await write('b'));
    expect(await run('c', 'cluster backup one.backup')).toMatch(/^saved \d+ objects at revision \d+ in one.backup/);
    expect(statSync(join(root, 'one.backup')).mode & 0o777).toBe(0o600);
  });

  test('do not let the first found a second cluster when it has lost its folder', async () => {
    await kill('a');
    rmSync(join(root, 'a', 'data'), { recursive: true });
    const { code, text } = await startHost('a', host('a').line).ended;
    expect([code, text]).toEqual([1, expect.stringContaining('belongs to a cluster that still runs on 127.0.0.1')]);
  });

  test('go on from the folder of the last one, with all acknowledged writes', async () => {
    const acknowledged = [...saved, await write('b')];
    await kill('b', 'c');
    const restoring = `${await serve()} --restore b/data`;
    const printed = await startHost('b', restoring).until(/Ctrl-C/);
    expect(printed).toMatch(/warning: writes that the other members .* are lost/);
    expect(await names('b')).toEqual(expect.arrayContaining(acknowledged));
    await kill('b');
    expect((await startHost('b', restoring).ended).text).toContain('was already restored');
    await startHost('b', restoring.replace(' --restore b/data', '')).until(/Ctrl-C/);
    await write('b');
  });

  test('keep out an old machine until its folder is gone, and grow to three again', async () => {
    const line = await run('b', 'cluster token control');
    expect((await startHost('c', line).ended).text).toContain('has the NATS server of another cluster');
    rmSync(join(root, 'c', 'data'), { recursive: true });
    for (const name of ['c', 'd']) await startHost(name, line).until(/has caught up/);
    await untilListed('b', /survives the loss of any one host/);
    const before = await names('b');
    await kill('b');
    const later = await write('d');
    expect((await names('c')).sort()).toEqual([...before, later].sort());
    await kill('c', 'd');
  });

  test('refuse a damaged backup before anything changes', async () => {
    const bytes = readFileSync(join(root, 'one.backup'));
    writeFileSync(join(root, 'cut.backup'), bytes.subarray(0, -10));
    const before = readdirSync(join(root, 'd'));
    const { code, text } = await start('d', `${await serve()} --restore cut.backup --data-dir d/data`).ended;
    expect([code, text]).toEqual([1, expect.stringContaining('cut.backup: is damaged')]);
    expect(readdirSync(join(root, 'd'))).toEqual(before);
  });

  test('go on from the backup on a new machine, with the same keys', async () => {
    const restored = start('e', `${await serve()} --restore one.backup --data-dir e/data`);
    expect(await restored.until(/Ctrl-C/)).toContain('all changes since then are lost');
    expect(await names('e')).toEqual(saved);
    const keyOf = (name: string) => readFileSync(join(root, name, 'data', 'pki', 'sa.key'), 'utf8');
    expect(keyOf('e')).toBe(keyOf('d'));
    await write('e');
  });
});

describe('a cluster in one process', () => {
  const { root, start, run, write, names } = loopbackCluster();

  test('goes back to its backup, and keeps the folder that this replaces', async () => {
    const up = 'up --port 0 --data-dir p/data';
    const first = start('p', `${up} --nodes 2 --control-plane 3`);
    await first.until(/Ctrl-C/);
    const saved = await write('p');
    await run('p', 'cluster backup p.backup');
    await write('p');
    expect((await start('p', `${up} --restore p.backup`).ended).text).toContain('is in use by process');
    first.child.kill('SIGTERM');
    await first.ended;

    const printed = await start('p', `${up} --restore p.backup`).until(/2 nodes {2}etcd 3[\s\S]*Ctrl-C/);
    expect(await names('p')).toEqual([saved]);
    expect(existsSync(join(/is now in (.*)/.exec(printed)?.[1] ?? root, 'etcd'))).toBe(true);
    await write('p');
  });
});
