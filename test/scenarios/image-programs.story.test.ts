/**
 * Goal: what an image's description says happens in its containers: objects are made, commands answer, files are there.
 *
 * Method: pods of described images run in a small cluster, and a user looks at what they did.
 */

import { expect, test } from 'vitest';
import type { RegistryImage } from '../../protocol/container-program.ts';
import type { Pod, Secret } from '../../protocol/objects.ts';
import { startTestCluster } from '../test-cluster.ts';

const secret = {
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: '$(secret-name)' },
  stringData: { owner: '$(OWNER)' },
};
const password = {
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: 'password', annotations: { 'troupe/command': 'make password' } },
};
const images: readonly RegistryImage[] = [
  { image: 'certgen', workload: { exitAfterMs: 1000, applies: [secret, password] } },
  { image: 'patient', workload: { exitAfterMs: 1000, applies: [secret], mayBeRefused: true } },
  {
    image: 'database',
    workload: {
      ports: [80],
      replies: [
        { onPath: '/info', content: '{"version":"17"}' },
        { onPath: '/old', status: 404 },
      ],
      commands: [{ match: 'ask version', output: '17\n' }],
      files: { '/etc/motd': 'hi\n' },
    },
  },
  { image: 'broken', failure: 'not-found' },
];

function podOf(name: string, image: string, more: object = {}, spec: object = {}): Pod {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name },
    spec: { ...spec, containers: [{ name: 'main', image, ...more }] },
  };
}

test('a job makes the Secret that its flags and variables name, with the rights of its service account', () => {
  const cluster = startTestCluster({ nodes: 1, images });
  const env = [{ name: 'OWNER', value: 'web' }];
  const args = ['create', '--secret-name=tls'];
  const job = podOf('job', 'certgen', { args, env }, { restartPolicy: 'Never' });
  cluster.create(job);
  const phase = (name = 'job') => cluster.get<Pod>('pods', name).status?.phase;
  cluster.until('it is refused', () => phase() === 'Failed');
  cluster.create(podOf('patient', 'patient', { args, env }, { restartPolicy: 'Never' }));
  cluster.until('a program that may be refused goes on', () => phase('patient') === 'Succeeded');

  const rule = { apiGroups: [''], resources: ['secrets'], verbs: ['create'] };
  const access = { apiGroup: 'rbac.authorization.k8s.io', kind: 'Role', name: 'secrets' };
  const apiVersion = 'rbac.authorization.k8s.io/v1';
  cluster.create({ apiVersion, kind: 'Role', metadata: { name: 'secrets' }, rules: [rule] } as never);
  const subjects = [{ kind: 'ServiceAccount', name: 'default', namespace: 'default' }];
  cluster.create({
    apiVersion,
    kind: 'RoleBinding',
    metadata: { name: 'secrets' },
    subjects,
    roleRef: access,
  } as never);
  cluster.delete('pods', 'job');
  cluster.until('it is gone', () => cluster.find('pods', 'job') === undefined);
  cluster.create(job);
  cluster.until('it has succeeded', () => phase() === 'Succeeded');
  expect(cluster.get<Secret>('secrets', 'tls').data).toEqual({ owner: 'd2Vi' });
  expect(cluster.find('secrets', 'password')).toBeUndefined();
  cluster.create(podOf('other', 'certgen', { args: ['make', 'password'] }, { restartPolicy: 'Never' }));
  cluster.until('another command makes another object', () => cluster.find('secrets', 'password') !== undefined);
});

test('commands answer what the image says, and its files are there and in volumes', () => {
  const cluster = startTestCluster({ nodes: 1, images });
  cluster.create(podOf('db', 'database'));
  const volumes = [{ name: 'data', image: { reference: 'database', pullPolicy: 'IfNotPresent' } }];
  const volumeMounts = [{ name: 'data', mountPath: '/data' }];
  cluster.create(podOf('reader', 'example.com/tools', { command: ['sleep', 'infinity'], volumeMounts }, { volumes }));
  cluster.until('both run', () => cluster.readyPods().length === 2);
  expect(cluster.exec('db', ['psql', 'ask', 'for', 'version'])).toEqual({ exitCode: 0, output: '17\n' });
  expect(cluster.exec('db', ['sh', '-c', 'ask version && cat /etc/motd']).output).toBe('17\nhi\n');
  expect(cluster.exec('reader', ['cat', '/data/etc/motd']).output).toBe('hi\n');
  const ip = cluster.get<Pod>('pods', 'db').status?.podIP;
  cluster.advance(1000);
  expect(cluster.exec('reader', ['sh', '-c', `curl -s ${ip}/info | jq -r .version`]).output).toBe('17\n');
  expect(cluster.exec('reader', ['curl', '-sf', `${ip}/old/page`]).exitCode).toBe(22);
});

test('a volume whose image does not exist keeps the container waiting', () => {
  const cluster = startTestCluster({ nodes: 1, images });
  const volumes = [{ name: 'data', image: { reference: 'broken:1' } }];
  cluster.create(podOf('reader', 'busybox', { volumeMounts: [{ name: 'data', mountPath: '/data' }] }, { volumes }));
  const waiting = () => cluster.get<Pod>('pods', 'reader').status?.containerStatuses?.[0]?.state?.waiting?.reason;
  cluster.until('it waits', () => waiting() === 'ImagePullBackOff');
});
