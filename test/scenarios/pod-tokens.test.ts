/** The tokens in pods: what they say, who accepts them, and when they change. */

import { createLocalJWKSet, decodeJwt, type JWK, jwtVerify } from 'jose';
import { beforeAll, expect, test } from 'vitest';
import type { Pod } from '../../protocol/objects.ts';
import { simulatedKey } from '../../protocol/rest/authentication/jwt.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

const folder = '/var/run/secrets/kubernetes.io/serviceaccount';
let cluster: TestCluster;

function startPod(name: string): Pod {
  const volumeMounts = [{ name: 'vault', mountPath: '/vault' }];
  const container = { image: 'curlimages/curl', command: ['sleep', 'infinity'], volumeMounts };
  const sources = [{ serviceAccountToken: { path: 'jwt', audience: 'vault', expirationSeconds: 600 } }];
  const containers = ['one', 'two'].map((name) => ({ name, ...container }));
  const spec = { serviceAccountName: name, containers, volumes: [{ name: 'vault', projected: { sources } }] };
  cluster.create({ apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name } });
  cluster.create<Pod>({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec });
  cluster.until('it runs', () => cluster.readyPods().some(({ metadata }) => metadata.name === name));
  return cluster.get('pods', name);
}

const run = (pod: string, script: string, container?: string) =>
  cluster.exec(pod, ['sh', '-c', script], container).output;

beforeAll(() => {
  cluster = startTestCluster({ nodes: 1 });
});

test('a token is signed, and names its account, pod and node', async () => {
  const { metadata, spec } = startPod('named');
  const keys = createLocalJWKSet({ keys: [simulatedKey as JWK] });
  const token = run('named', `cat ${folder}/token`);
  const { payload } = await jwtVerify(token, keys, { currentDate: new Date(metadata.creationTimestamp ?? '') });
  expect(payload).toMatchObject({
    sub: 'system:serviceaccount:default:named',
    aud: ['https://kubernetes.default.svc.cluster.local'],
    'kubernetes.io': {
      pod: { name: 'named', uid: metadata.uid },
      node: { name: spec.nodeName, uid: cluster.list('nodes')[0]?.metadata.uid },
      serviceaccount: { name: 'named', uid: cluster.get('serviceaccounts', 'named').metadata.uid },
    },
  });
  expect(run('named', `cat ${folder}/token`, 'two')).toBe(token);
});

test('a projected token has its audience, and is renewed after 80 % of its lifetime', () => {
  startPod('renewed');
  const read = (container?: string) => decodeJwt(run('renewed', 'cat /vault/jwt', container));
  const { aud, iat = 0, exp } = read();
  expect([aud, exp]).toEqual([['vault'], iat + 600]);
  cluster.advance(450_000);
  expect(read().iat).toBe(iat);
  cluster.advance(30_000);
  expect([read().iat, read('two').iat]).toEqual([iat + 480, iat + 480]);
});
