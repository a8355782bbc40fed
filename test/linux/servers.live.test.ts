/**
 * Goal: real servers survive a kill and a power cut, and a database whose syncs are off does not.
 *
 * Method: images of Debian's packages, whose entrypoints set up a volume and change the user, and their own clients.
 */

import { describe, expect, test } from 'vitest';
import { hasImages } from './images/has-images.ts';
import { UserFolder } from './images/user-folder.ts';
import { kill, powerCut, serverStory, storeStory, type TestServer } from './servers-stories.ts';

function play(story: object): Promise<string> {
  const folder = new UserFolder();
  folder.write('story.yaml', story);
  return folder.run('run story.yaml');
}

const redis = ['redis-server', '--protected-mode', 'no', '--appendonly', 'yes', '--appendfsync'];
const databases: (TestServer & { withoutSyncs: readonly string[] })[] = [
  { image: 'postgres', port: 5432, withoutSyncs: ['postgres', '-c', 'fsync=off'] },
  { image: 'redis', port: 6379, args: [...redis, 'always'], withoutSyncs: [...redis, 'no'] },
  {
    image: 'mariadb',
    port: 3306,
    data: '/var/lib/mysql',
    env: { MARIADB_DATABASE: 'test', MARIADB_USER: 'test', MARIADB_PASSWORD: 'test' },
    withoutSyncs: ['mariadbd', '--innodb-flush-log-at-trx-commit=2', '--innodb-flush-log-at-timeout=60'],
  },
];

describe.skipIf(!hasImages)('real servers', { timeout: 600_000 }, () => {
  test.each(databases)('$image keeps its entries through a kill and a power cut', async (server) => {
    expect(await play(storeStory(server, [kill, powerCut]))).toContain('PASSED');
  });

  test.each(databases)('$image loses entries in a power cut if its syncs are off', async (server) => {
    const story = storeStory({ ...server, args: server.withoutSyncs }, [powerCut]);
    expect(await play({ ...story, expect: [{ log: { line: 'LOST' } }] })).toContain('PASSED');
  });

  test('three NATS servers keep a stream through a kill and a power cut', async () => {
    expect(await play(storeStory({ image: 'nats', port: 4222, replicas: 3 }, [kill, powerCut]))).toContain('PASSED');
  });

  test('nginx answers again after a kill and a power cut', async () => {
    const started = (count: number) => ({ when: { log: { line: 'start worker processes', count } }, within: '2m' });
    const story = [started(1), { after: '5s', ...kill }, started(2), { after: '5s', ...powerCut }, started(3)];
    const fields = { story, expect: [{ answers: 'all', within: '1m' }] };
    expect(await play(serverStory({ image: 'nginx', port: 80 }, fields))).toContain('PASSED');
  });

  test('a program on musl has its threads, its resolver and its file after a kill and a power cut', async () => {
    const line = (start: number) => ({ log: { line: `start ${start}: the sum is 400, and the API is at 10.96.0.1` } });
    const story = [kill, powerCut].map((fault, i) => ({ when: line(i + 1), within: '2m', ...fault }));
    const fields = { story, expect: [{ ...line(3), within: '2m' }] };
    expect(await play(serverStory({ image: 'musl', port: 0 }, fields))).toContain('PASSED');
  });
});
