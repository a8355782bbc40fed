/** A server of this machine stands in only for its official image, with that image's port, command and volume. */

import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { folderWithCache, writeFiles } from '../testing/own-cache.ts';
import { findInstalledServer } from './installed-server.ts';
import { findOfficialImage } from './official-images.ts';

test.each([
  ['postgres:17-alpine', 'postgres 5432/tcp /var/lib/postgresql/data SIGINT'],
  ['pgvector/pgvector:pg17', 'postgres 5432/tcp /var/lib/postgresql/data SIGINT'],
  ['public.ecr.aws/docker/library/redis:7', 'redis-server 6379/tcp /data'],
  ['valkey/valkey', 'valkey-server 6379/tcp /data'],
  ['mysql/mysql-server', 'mysqld mariadbd 3306/tcp /var/lib/mysql'],
  ['mariadb', 'mariadbd 3306/tcp /var/lib/mysql'],
  ['mongo', 'mongod 27017/tcp /data/db'],
  ['nats', 'nats-server 4222/tcp 6222/tcp 8222/tcp'],
  ['memcached', 'memcached 11211/tcp'],
  ['docker.io/library/nginx', 'nginx 80/tcp SIGQUIT'],
  ['bitnami/redis', ''],
  ['mongo-express', ''],
  ['example.com/postgres', ''],
])('%s', (image, facts) => {
  const { programs = [], config = {} } = findOfficialImage(image) ?? {};
  const words = [...programs, ...Object.keys({ ...config.ExposedPorts, ...config.Volumes }), config.StopSignal];
  expect(words.join(' ').trim()).toBe(facts);
});

test('a link in PATH leads to the installation, whose folders the container sees', () => {
  const folder = writeFiles(folderWithCache(), { 'db/bin/mariadbd': '1', 'db/bin/healthcheck.sh': '', 'links/a': '' });
  symlinkSync(join(folder, 'db/bin/mariadbd'), join(folder, 'links/mysqld'));
  vi.stubEnv('PATH', join(folder, 'links'));
  const server = findInstalledServer('mysql:8');
  const entrypoint = '/usr/local/bin/docker-entrypoint.sh';
  expect(server).toMatchObject({
    program: 'mariadbd',
    config: {
      Cmd: ['mysqld'],
      Entrypoint: [entrypoint],
      Env: [expect.stringContaining(`PATH=${folder}/db/bin:/usr/`)],
    },
    scripts: { [entrypoint]: expect.stringMatching(/^#!/) },
    shownFolders: ['bin', 'lib', 'lib64', 'share'].map((name) => join(folder, 'db', name)),
    emptyFolders: ['/var/lib/mysql'],
  });
  expect(server?.missingClients).not.toContain('healthcheck.sh');
  writeFiles(folder, { 'db/bin/mariadbd': 'a later version' });
  expect(findInstalledServer('mysql:8')?.digest).not.toBe(server?.digest);
  expect(findInstalledServer('example.com/app')).toBeUndefined();
});
