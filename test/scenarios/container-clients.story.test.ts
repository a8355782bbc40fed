/** Clients in containers resolve, connect, log in, wait and retry as the originals do. */

import { beforeAll, expect, test } from 'vitest';
import type { Pod } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

const env = (variables: object) => Object.entries(variables).map(([name, value]) => ({ name, value }));
const servers: Record<string, [port: number, container: object]> = {
  pg: [5432, { image: 'postgres:16', env: env({ POSTGRES_PASSWORD: 'pw' }) }],
  my: [3306, { image: 'mysql:8', env: env({ MYSQL_ROOT_PASSWORD: 'pw' }) }],
  cache: [6379, { image: 'redis:7', args: ['--requirepass', 'pw'] }],
  scripted: [6379, { image: 'redis:7', command: ['sh', '-c', 'P=pw; exec redis-server --requirepass $P'] }],
  open: [6379, { image: 'redis:7', env: env({ REDIS_PASSWORD: 'unused' }) }],
  docs: [27_017, { image: 'mongo:7' }],
  pooler: [5432, { image: 'example.com/pooler' }],
  slow: [80, { image: 'example.com/slow' }],
};

/** A script, with its image, its exit code, a part of its output, and the seconds that it takes. */
const scripts: [image: string, script: string, exitCode: number, output?: string, seconds?: number][] = [
  ['postgres:16', 'pg_isready -h pg', 0, 'pg:5432 - accepting connections'],
  ['postgres:16', 'pg_isready -h nobody', 2, 'nobody:5432 - no response'],
  ['postgres:16', 'PGHOST=empty pg_isready', 2],
  ['postgres:16', 'pg_isready -h pg -p 5433', 2],
  ['postgres:16', 'pg_isready -h cache -p 6379', 2],
  ['postgres:16', 'pg_isready', 2],
  ['postgres:16', 'pg_isready -h $UNSET -p 5432', 3],
  ['postgres:16', 'pg_isready -d postgres://pooler/app', 0],
  ['postgres:16', 'PGPASSWORD=pw psql -h pg -U postgres -tAc "SELECT 1"', 0, '1'],
  ['postgres:16', 'psql postgres://postgres:no@pg/postgres -c "SELECT 1"', 2, 'password authentication failed'],
  ['postgres:16', 'psql "host=pg user=other" -f schema.sql', 0],
  ['postgres:16', 'pg_dump -h nobody', 1, 'could not translate host name'],
  ['mysql:8', 'mysqladmin ping -h my -ppw', 0, 'mysqld is alive'],
  ['mysql:8', 'mysqladmin ping -h my', 0, 'Access denied'],
  ['mysql:8', 'mysqladmin ping -hempty --silent', 1],
  ['mysql:8', 'mysql -h my -uroot -pno -e "SELECT 1"', 1, 'ERROR 1045'],
  ['mariadb:11', 'mysqladmin ping -h my', 127],
  ['redis:7', 'redis-cli -h nobody ping', 1, 'Could not connect to Redis at nobody:6379'],
  ['redis:7', 'redis-cli -h cache ping', 0, 'NOAUTH'],
  ['redis:7', 'redis-cli -e -h scripted -a no ping', 1, 'WRONGPASS'],
  ['redis:7', 'REDISCLI_AUTH=pw redis-cli -h scripted ping', 0, 'PONG'],
  ['redis:7', 'redis-cli -u redis://default:pw@cache ping', 0, 'PONG'],
  ['redis:7', 'redis-cli -h open ping', 0, 'PONG'],
  ['mongo:7', `mongosh --host docs --eval 'db.adminCommand("ping")'`, 0, '{ ok: 1 }'],
  ['mongo:7', 'mongosh mongodb://empty/app --eval 1', 1],
  ['apache/kafka', 'kafka-topics.sh --bootstrap-server nobody:9092 --list', 1],
  ['curlimages/curl', 'curl -f slow', 0, '', 8],
  ['curlimages/curl', 'curl -m 1 --retry 2 slow', 28, '', 6],
  ['curlimages/curl', 'curl --retry 2 localhost:1', 7, '', 0],
  ['curlimages/curl', 'curl --retry 2 --retry-connrefused localhost:1', 7, '', 3],
  ['curlimages/curl', 'curl --retry 9 --retry-max-time 2 nobody', 6, '', 3],
  ['curlimages/curl', 'curl --retry 2 --retry-delay 2 --retry-all-errors localhost:1', 7, '', 4],
  ['busybox', 'wget -O- slow', 0, '', 8],
  ['busybox', 'wget -T 1 -t 3 slow', 1, 'timed out', 1],
  ['busybox', 'wget --retry-connrefused slow', 1, 'unrecognized option'],
  ['debian:12', 'apt-get install wget; wget -T 1 -t 3 slow', 4, '', 6],
  ['debian:12', 'apt-get install wget; wget --retry-connrefused -t 4 localhost:1', 4, '', 6],
  ['busybox:1.35', 'nslookup pg', 1, 'Name:\tpg.default.svc.cluster.local'],
  ['alpine:3.22', 'nslookup pg.default', 1],
  ['busybox:1.35', 'nslookup pg.default.svc.cluster.local', 0],
  ['busybox:1.28', 'nslookup pg', 0],
];

let cluster: TestCluster;

function createPod(name: string, container: object): void {
  const spec = { restartPolicy: 'Never', containers: [{ name: 'c', ...container }] };
  cluster.create({ apiVersion: 'v1', kind: 'Pod', metadata: { name, labels: { app: name } }, spec });
}

function createService(name: string, port: number): void {
  const spec = { selector: { app: name }, ports: [{ port }] };
  cluster.create({ apiVersion: 'v1', kind: 'Service', metadata: { name }, spec });
}

beforeAll(() => {
  const images = [{ image: 'example.com/slow', workload: { cpuMsPerRequest: 8000, latencyMs: 0 } }];
  cluster = startTestCluster({ nodes: 2, images });
  for (const [name, [port, container]] of Object.entries(servers)) {
    createPod(name, { ...container, ports: [{ containerPort: port }] });
    createService(name, port);
  }
  createService('empty', 5432);
  cluster.advance(40_000);
});

let count = 0;

test.for(scripts)('in %s, %s', ([image, script, exitCode, output = '', seconds]) => {
  const name = `client-${++count}`;
  createPod(name, { image, command: ['sh', '-c', script] });
  const ended = () => cluster.get<Pod>('pods', name).status?.containerStatuses?.[0]?.state?.terminated;
  cluster.advance(90_000);
  expect(ended()?.exitCode).toBe(exitCode);
  expect(cluster.logs(name).join('\n')).toContain(output);
  const tookSeconds = (Date.parse(ended()?.finishedAt ?? '') - Date.parse(ended()?.startedAt ?? '')) / 1000;
  // The status has whole seconds.
  if (seconds !== undefined) expect(tookSeconds).toBeOneOf([seconds, seconds + 1]);
});

test('a client without a host reaches the server of its container', () => {
  expect(cluster.exec('pg', ['psql', '-U', 'postgres', '-tAc', 'select 1'])).toEqual({ exitCode: 0, output: '1\n' });
  expect(cluster.exec('pg', ['pg_isready', '-p', '5433']).exitCode).toBe(2);
  expect(cluster.exec('cache', ['redis-cli', 'ping']).output).toContain('NOAUTH');
});
