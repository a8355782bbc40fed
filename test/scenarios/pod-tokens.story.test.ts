/** The tokens in pods: what they say, who accepts them, and when they change. */

import { createLocalJWKSet, decodeJwt, type JWK, jwtVerify } from 'jose';
import { beforeAll, expect, test } from 'vitest';
import type { JsonFields } from '../../protocol/kubernetes/kubectl/requests.ts';
import type { Pod } from '../../protocol/objects.ts';
import { simulatedKey } from '../../protocol/rest/authentication/jwt.ts';
import { nodeAddress } from '../../protocol/subjects.ts';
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
  expect(run('named', `read token < ${folder}/token; printf %s $token`, 'two')).toBe(token);
});

test("only a pod's own node gets its token", () => {
  const { metadata, spec } = startPod('guarded');
  const body = { namespace: 'default', pod: 'guarded', uid: metadata.uid, expirationSeconds: 600, audience: '' };
  const askFrom = (node = '') => {
    const asker = cluster.engine.addExternalActor(nodeAddress('c', node, 'asker'));
    asker.request(cluster.cluster.apiserver, 'token.project', body);
    cluster.advance(1000);
    return asker.received.at(-1)?.body;
  };
  expect(askFrom(spec.nodeName)).toHaveProperty('claims');
  expect(askFrom('another-node')).toEqual({});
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

/** Calls the API with curl, and returns the body and the status. */
function call(pod: string, path: string, token = `$(cat ${folder}/token)`, more = ''): [JsonFields, number] {
  const header = token === '' ? '' : `-H "Authorization: Bearer ${token}"`;
  const url = `https://kubernetes.default.svc${path}`;
  const output = run(pod, `curl -s --cacert ${folder}/ca.crt ${header} ${more} -w '%{http_code}' '${url}'`);
  return [JSON.parse(output.slice(0, -3)), Number(output.slice(-3))];
}

function bind(name: string, role: string): void {
  cluster.create({
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'ClusterRoleBinding',
    metadata: { name },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: role },
    subjects: [{ kind: 'ServiceAccount', name, namespace: 'default' }],
  });
}

const pods = '/api/v1/namespaces/default/pods';

test('the API server answers a pod by its token and its permissions', () => {
  startPod('client');
  const refusal = (user: string) => [
    { message: expect.stringContaining(`User "${user}" cannot list resource "pods"`) },
    403,
  ];
  expect(call('client', pods, '')).toMatchObject(refusal('system:anonymous'));
  expect(call('client', pods)).toMatchObject(refusal('system:serviceaccount:default:client'));
  bind('client', 'cluster-admin');
  expect(call('client', `${pods}?fieldSelector=metadata.name=client`)).toMatchObject([
    { kind: 'PodList', items: [{}] },
    200,
  ]);
  const [header, claims] = run('client', `cat ${folder}/token`).split('.');
  const otherSignature = run('client', 'cat /vault/jwt').split('.')[2];
  for (const token of ['guess', '$(cat /vault/jwt)', `${header}.${claims}.${otherSignature}`])
    expect(call('client', pods, token)).toMatchObject([{ reason: 'Unauthorized' }, 401]);
  const post = `-H 'Content-Type: application/yaml' -d 'metadata: { name: made }'`;
  expect(call('client', '/api/v1/namespaces/default/configmaps', undefined, post)).toMatchObject([
    { kind: 'ConfigMap' },
    201,
  ]);
  expect(call('client', `${pods}?watch=true`)).toMatchObject([
    { message: expect.stringContaining('does not simulate a watch') },
    501,
  ]);
  expect(run('client', 'curl -sS https://kubernetes.default/version; echo $?')).toMatch(
    /SSL certificate problem.*60\n|60\n.*SSL/s,
  );
  expect(run('client', 'wget -qO- https://kubernetes.default/readyz')).toBe('ok');
});

test('a token is refused once its pod or its account is gone', () => {
  startPod('reviewer');
  bind('reviewer', 'system:auth-delegator');
  const review = (token: string) => {
    const post = `--json '${JSON.stringify({ spec: { token, audiences: ['vault'] } })}'`;
    return call('reviewer', '/apis/authentication.k8s.io/v1/tokenreviews', undefined, post)[0].status;
  };
  const [first = '', second = ''] = ['first', 'second'].map((name) =>
    run(startPod(name).metadata.name, 'cat /vault/jwt'),
  );
  expect(review(first)).toMatchObject({
    authenticated: true,
    user: { username: 'system:serviceaccount:default:first' },
  });
  cluster.delete('pods', 'first', { gracePeriodSeconds: 0 });
  cluster.delete('serviceaccounts', 'second');
  expect([review(first).error, review(second).error]).toEqual([
    'pod has been deleted',
    'service account has been deleted',
  ]);
});

test("the kubelet's port refuses clients without a token, and those without the permission", () => {
  const url = `https://${startPod('scraper').status?.hostIP}:10250/metrics`;
  expect(run('scraper', `curl -sk ${url}`)).toBe('Unauthorized');
  expect(run('scraper', `curl -sk -H "Authorization: Bearer $(cat ${folder}/token)" ${url}`)).toBe(
    'Forbidden (user=system:serviceaccount:default:scraper, verb=get, resource=nodes, subresource(s)=[metrics])',
  );
  const apiVersion = 'rbac.authorization.k8s.io/v1';
  const metadata = { name: 'scraper' };
  const rules = [{ apiGroups: [''], resources: ['nodes/proxy'], verbs: ['get'] }];
  const subjects = [{ kind: 'ServiceAccount', name: 'scraper', namespace: 'default' }];
  cluster.create({ apiVersion, kind: 'ClusterRole', metadata, rules });
  cluster.create({
    apiVersion,
    kind: 'ClusterRoleBinding',
    metadata,
    subjects,
    roleRef: { kind: 'ClusterRole', ...metadata },
  });
  const healthz = url.replace('metrics', 'healthz');
  expect(run('scraper', `curl -sk -H "Authorization: Bearer $(cat ${folder}/token)" ${healthz}`)).toBe('ok');
});
