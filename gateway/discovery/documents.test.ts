import { beforeEach, describe, expect, it } from 'vitest';
import { type ResourceKind, resourceKinds } from '../../protocol/kubernetes/resources.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { customResources } from '../../protocol/rest/discovery/custom-resources.ts';
import type { ServerHealth } from '../../protocol/rest/discovery/health.ts';
import type { HttpResponse } from '../../protocol/rest/http.ts';
import { StatusError } from '../../protocol/rest/status-error.ts';
import { Documents } from './documents.ts';
import { RequestMetrics } from './request-metrics.ts';
import { cronTabs } from './testing/cron-tabs.ts';

const aggregated = (version: string) => `application/json;g=apidiscovery.k8s.io;v=${version};as=APIGroupDiscoveryList`;
const protobuf = 'application/com.github.proto-openapi.spec.v2@v1.0+protobuf';

let kinds: { generation: number; all: readonly ResourceKind[] };
let health: ServerHealth;
let documents: Documents;

beforeEach(() => {
  kinds = { generation: 0, all: resourceKinds };
  health = { isSynced: true, isDraining: false };
  documents = new Documents({
    readDocs: () => undefined,
    kinds,
    serverAddress: () => '127.0.0.1:6443',
    health: () => health,
    issuer: () => ({
      issuer: 'https://kubernetes.default.svc.cluster.local',
      keysUrl: 'https://127.0.0.1:6443/openid/v1/jwks',
      keys: [{ kty: 'RSA', kid: 'k1', alg: 'RS256', use: 'sig', n: 'AQAB', e: 'AQAB' }],
    }),
    metrics: new RequestMetrics(),
    processMetrics: () => [
      { name: 'process_resident_memory_bytes', type: 'gauge', help: 'Resident memory.', series: [[{}, 1024]] },
    ],
    startTimeSeconds: 1_700_000_000,
    flags: { 'secure-port': '6443', 'event-ttl': '1h0m0s' },
    nowSeconds: () => 1_700_003_723,
  });
});

function ask(url: string, headers: Record<string, string> = {}, method = 'GET'): Promise<HttpResponse | undefined> {
  const { pathname, searchParams } = new URL(url, 'https://host');
  return documents.respond(pathname, searchParams, { method, url, headers, body: new Uint8Array() });
}

// biome-ignore lint/suspicious/noExplicitAny: documents of every shape.
async function read(url: string, headers: Record<string, string> = {}): Promise<any> {
  const response = await ask(url, headers);
  expect(response?.status).toBe(200);
  return JSON.parse(Buffer.from(response?.body as Uint8Array).toString());
}

function addCronTabs(): void {
  kinds.all = [...resourceKinds, ...customResources(cronTabs as KubernetesObject)];
  kinds.generation++;
}

// biome-ignore lint/suspicious/noExplicitAny: documents of every shape.
const named = (list: any[], name: string) =>
  list.find((one) => (one.name ?? one.resource ?? one.metadata?.name) === name);

describe('discovery', () => {
  it('shows the core group and the address of the server', async () => {
    expect(await read('/api')).toEqual({
      kind: 'APIVersions',
      versions: ['v1'],
      serverAddressByClientCIDRs: [{ clientCIDR: '0.0.0.0/0', serverAddress: '127.0.0.1:6443' }],
    });
  });

  it('shows all groups by priority, custom ones after the built-in ones', async () => {
    addCronTabs();
    const list = await read('/apis');
    const names: string[] = list.groups.map(({ name }: { name: string }) => name);
    expect(list).toMatchObject({ kind: 'APIGroupList', apiVersion: 'v1' });
    expect(names).not.toContain('');
    expect(names.slice(0, 2)).toEqual(['apiregistration.k8s.io', 'apps']);
    expect(names.indexOf('batch')).toBeLessThan(names.indexOf('policy'));
    expect(names.at(-1)).toBe('stable.example.com');
    expect(named(list.groups, 'stable.example.com')).toEqual({
      name: 'stable.example.com',
      versions: [
        { groupVersion: 'stable.example.com/v1', version: 'v1' },
        { groupVersion: 'stable.example.com/v1beta1', version: 'v1beta1' },
      ],
      preferredVersion: { groupVersion: 'stable.example.com/v1', version: 'v1' },
    });
    expect(await read('/apis/apps')).toMatchObject({ kind: 'APIGroup', apiVersion: 'v1', name: 'apps' });
  });

  it('shows the resources of a version as Kubernetes does', async () => {
    const list = await read('/api/v1');
    expect(list).toMatchObject({ kind: 'APIResourceList', groupVersion: 'v1' });
    expect(list).not.toHaveProperty('apiVersion');
    expect(named(list.resources, 'pods')).toEqual({
      name: 'pods',
      singularName: 'pod',
      namespaced: true,
      kind: 'Pod',
      verbs: ['create', 'delete', 'deletecollection', 'get', 'list', 'patch', 'update', 'watch'],
      shortNames: ['po'],
      categories: ['all'],
      // The value of a real API server.
      storageVersionHash: 'xPOwRZ+Yhw8=',
    });
    expect(named(list.resources, 'nodes').storageVersionHash).toBe('XwShjMxG9Fs=');
    expect(named(list.resources, 'bindings')).toMatchObject({ verbs: ['create'] });
    expect(named(list.resources, 'bindings')).not.toHaveProperty('storageVersionHash');
    expect(named(list.resources, 'namespaces').verbs).not.toContain('deletecollection');
    const names = list.resources.map(({ name }: { name: string }) => name);
    expect(names).toEqual([...names].sort());
    expect(await read('/apis/apps/v1')).toMatchObject({ apiVersion: 'v1', groupVersion: 'apps/v1' });
  });

  it('shows subresources and their kinds', async () => {
    const { resources } = await read('/api/v1');
    expect(named(resources, 'pods/eviction')).toEqual({
      name: 'pods/eviction',
      singularName: '',
      namespaced: true,
      group: 'policy',
      version: 'v1',
      kind: 'Eviction',
      verbs: ['create'],
    });
    expect(named(resources, 'pods/status')).toEqual({
      name: 'pods/status',
      singularName: '',
      namespaced: true,
      kind: 'Pod',
      verbs: ['get', 'patch', 'update'],
    });
    expect(named(resources, 'pods/exec')).toMatchObject({ kind: 'PodExecOptions', verbs: ['create', 'get'] });
    expect(named(resources, 'pods/log')).toMatchObject({ kind: 'Pod', verbs: ['get'] });
    expect(named(resources, 'nodes/proxy')).toMatchObject({ kind: 'NodeProxyOptions', namespaced: false });
    expect(named((await read('/apis/apps/v1')).resources, 'deployments/scale')).toMatchObject({
      group: 'autoscaling',
      version: 'v1',
      kind: 'Scale',
    });
  });

  it('shows custom kinds while they are defined', async () => {
    expect(await ask('/apis/stable.example.com/v1')).toBeUndefined();
    addCronTabs();
    const { resources } = await read('/apis/stable.example.com/v1');
    expect(resources.map(({ name }: { name: string }) => name)).toEqual([
      'crontabs',
      'crontabs/status',
      'crontabs/scale',
    ]);
    expect(resources[0]).toMatchObject({
      kind: 'CronTab',
      singularName: 'crontab',
      shortNames: ['ct'],
      categories: ['all'],
    });
    expect(await ask('/apis/stable.example.com/v1alpha1')).toBeUndefined();
    // Both versions are stored as the same one.
    expect((await read('/apis/stable.example.com/v1beta1')).resources[0].storageVersionHash).toBe(
      resources[0].storageVersionHash,
    );
    kinds.all = resourceKinds;
    kinds.generation++;
    expect(await ask('/apis/stable.example.com')).toBeUndefined();
  });

  it('does not answer unknown paths', async () => {
    for (const path of ['/api/v2', '/apis/nowhere', '/apis/apps/v2', '/api/v1x', '/apisx'])
      expect(await ask(path)).toBeUndefined();
  });

  it('accepts a slash at the end of the path, and only GET and HEAD', async () => {
    expect((await ask('/api/v1/'))?.status).toBe(200);
    expect((await ask('/apis', {}, 'HEAD'))?.status).toBe(200);
    expect((await ask('/apis', {}, 'POST'))?.status).toBe(405);
  });

  it('answers in YAML on request', async () => {
    const response = await ask('/apis/apps', { accept: 'application/yaml' });
    expect(response?.headers['content-type']).toBe('application/yaml');
    expect(response?.body).toMatch(/^kind: APIGroup\n/);
  });

  it('is indented for human readers', async () => {
    expect((await ask('/apis/apps'))?.body).not.toContain('\n ');
    expect((await ask('/apis/apps?pretty=true'))?.body).toContain('\n  "kind": "APIGroup"');
    expect((await ask('/apis/apps', { 'user-agent': 'curl/8.0' }))?.body).toContain('\n  "kind"');
    expect((await ask('/apis/apps?pretty=0', { 'user-agent': 'curl/8.0' }))?.body).not.toContain('\n ');
  });

  it('refuses unsupported formats', async () => {
    const accepts = [
      'text/html',
      'constructor',
      'application/vnd.kubernetes.protobuf',
      'application/json;as=Table;g=meta.k8s.io;v=v1',
    ];
    for (const accept of accepts) {
      await expect(ask('/apis', { accept })).rejects.toThrow(StatusError);
    }
    expect((await ask('/apis', { accept: 'application/vnd.kubernetes.protobuf,application/json' }))?.status).toBe(200);
  });
});

describe('aggregated discovery', () => {
  it('shows all groups in one document', async () => {
    addCronTabs();
    const response = await ask('/apis', { accept: `${aggregated('v2')},${aggregated('v2beta1')},application/json` });
    expect(response?.headers).toMatchObject({
      'content-type': aggregated('v2'),
      vary: 'Accept',
      'cache-control': 'public',
      etag: expect.stringMatching(/^"[0-9A-F]{128}"$/),
    });
    const list = await read('/apis', { accept: aggregated('v2') });
    expect(list).toMatchObject({ kind: 'APIGroupDiscoveryList', apiVersion: 'apidiscovery.k8s.io/v2' });
    const [version] = named(list.items, 'apps').versions;
    expect(version).toMatchObject({ version: 'v1', freshness: 'Current' });
    expect(named(version.resources, 'deployments')).toEqual({
      resource: 'deployments',
      responseKind: { group: 'apps', version: 'v1', kind: 'Deployment' },
      scope: 'Namespaced',
      singularResource: 'deployment',
      verbs: ['create', 'delete', 'deletecollection', 'get', 'list', 'patch', 'update', 'watch'],
      shortNames: ['deploy'],
      categories: ['all'],
      subresources: [
        {
          subresource: 'scale',
          responseKind: { group: 'autoscaling', version: 'v1', kind: 'Scale' },
          verbs: ['get', 'patch', 'update'],
        },
        {
          subresource: 'status',
          responseKind: { group: 'apps', version: 'v1', kind: 'Deployment' },
          verbs: ['get', 'patch', 'update'],
        },
      ],
    });
    expect(named(list.items, 'stable.example.com').versions).toHaveLength(2);
  });

  it('shows the core group at its own root', async () => {
    const list = await read('/api', { accept: aggregated('v2beta1') });
    expect(list.apiVersion).toBe('apidiscovery.k8s.io/v2beta1');
    expect(list.items).toHaveLength(1);
    expect(list.items[0].metadata).toEqual({});
    expect(named(list.items[0].versions[0].resources, 'nodes').scope).toBe('Cluster');
  });

  it('answers 304 to a client that has the document, until the kinds change', async () => {
    const accept = aggregated('v2');
    const etag = String((await ask('/apis', { accept }))?.headers.etag);
    expect((await ask('/apis', { accept, 'if-none-match': etag }))?.status).toBe(304);
    addCronTabs();
    expect((await ask('/apis', { accept, 'if-none-match': etag }))?.status).toBe(200);
  });

  it('is not used for clients that do not name it, nor below the roots', async () => {
    expect((await read('/apis', { accept: 'application/json' })).kind).toBe('APIGroupList');
    expect((await read('/apis', { accept: `${aggregated('v3')},application/json` })).kind).toBe('APIGroupList');
    expect((await read('/apis', {})).kind).toBe('APIGroupList');
    expect((await read('/apis/apps', { accept: `${aggregated('v2')},application/json` })).kind).toBe('APIGroup');
    await expect(ask('/apis/apps', { accept: aggregated('v2') })).rejects.toThrow(StatusError);
  });
});

describe('the OpenAPI paths', () => {
  it('serve version 2 as JSON, and as protobuf on request', async () => {
    expect((await read('/openapi/v2')).swagger).toBe('2.0');
    const response = await ask('/openapi/v2', { accept: protobuf });
    expect(response?.headers['content-type']).toBe('application/com.github.proto-openapi.spec.v2.v1.0+protobuf');
    expect(response?.headers.etag).toBe((await ask('/openapi/v2'))?.headers.etag);
    expect(
      (await ask('/openapi/v2', { accept: protobuf, 'if-none-match': String(response?.headers.etag) }))?.status,
    ).toBe(304);
    expect((await ask('/openapi/v2', { accept: 'text/html' }))?.status).toBe(406);
  });

  it('compress large documents for clients that accept it', async () => {
    const response = await ask('/openapi/v2', { 'accept-encoding': 'br, gzip' });
    expect(response?.headers).toMatchObject({ 'content-encoding': 'gzip', vary: 'Accept, Accept-Encoding' });
    expect((await ask('/openapi/v2', { 'accept-encoding': 'gzip;q=0, br' }))?.headers).not.toHaveProperty(
      'content-encoding',
    );
  });

  it('link from the index of version 3 to each document, which clients may cache as long as its hash is the same', async () => {
    const { paths } = await read('/openapi/v3');
    expect(Object.keys(paths)).toEqual(
      expect.arrayContaining(['api', 'api/v1', 'apis', 'apis/apps', 'apis/apps/v1', 'version']),
    );
    for (const { serverRelativeURL } of Object.values(paths) as { serverRelativeURL: string }[]) {
      const response = await ask(serverRelativeURL);
      expect(response?.status).toBe(200);
      expect(response?.headers).toMatchObject({ 'cache-control': 'public, immutable', expires: expect.any(String) });
    }
  });

  it('redirect from an old hash to the new one', async () => {
    const response = await ask('/openapi/v3/apis/apps/v1?hash=00');
    expect(response?.status).toBe(301);
    expect((await ask(String(response?.headers.location)))?.status).toBe(200);
    expect((await ask('/openapi/v3/apis/apps/v1'))?.headers).not.toHaveProperty('cache-control');
    expect(await ask('/openapi/v3/apis/nowhere/v1')).toBeUndefined();
    expect(await ask('/openapi/v1')).toBeUndefined();
  });

  it('change only for the group that changed', async () => {
    const before = (await read('/openapi/v3')).paths;
    addCronTabs();
    const after = (await read('/openapi/v3')).paths;
    const added = Object.keys(after).filter((path) => !(path in before));
    expect(added).toEqual(['apis/stable.example.com', 'apis/stable.example.com/v1', 'apis/stable.example.com/v1beta1']);
    expect(after).toMatchObject(before);
  });
});

describe('the information about the server', () => {
  it('includes its version', async () => {
    expect(await read('/version')).toMatchObject({
      major: '1',
      minor: '36',
      gitVersion: 'v1.36.0',
      platform: expect.any(String),
    });
  });

  it('includes its paths', async () => {
    const { paths } = await read('/');
    expect(paths).toEqual(
      expect.arrayContaining([
        '/api',
        '/api/v1',
        '/apis/apps/v1',
        '/healthz/etcd',
        '/metrics',
        '/openapi/v2',
        '/version',
      ]),
    );
    for (const path of paths.filter((one: string) => !one.endsWith('/')))
      expect([path, (await ask(path))?.status]).toEqual([path, 200]);
  });

  it('includes its health', async () => {
    expect((await ask('/readyz'))?.body).toBe('ok');
    health = { isSynced: false, isDraining: false };
    expect((await ask('/readyz'))?.status).toBe(500);
    expect((await ask('/livez/ping'))?.body).toBe('ok');
  });

  it('includes the issuer of its tokens', async () => {
    expect(await read('/.well-known/openid-configuration')).toEqual({
      issuer: 'https://kubernetes.default.svc.cluster.local',
      jwks_uri: 'https://127.0.0.1:6443/openid/v1/jwks',
      response_types_supported: ['id_token'],
      subject_types_supported: ['public'],
      id_token_signing_alg_values_supported: ['RS256'],
    });
    expect((await ask('/openid/v1/jwks'))?.headers['content-type']).toBe('application/jwk-set+json');
    expect((await read('/openid/v1/jwks')).keys).toHaveLength(1);
  });

  it('includes its metrics', async () => {
    const body = String((await ask('/metrics'))?.body);
    expect(body).toContain('# TYPE process_resident_memory_bytes gauge\nprocess_resident_memory_bytes 1024\n');
  });

  it('includes the results of its health checks as metrics', async () => {
    health = { isSynced: true, isDraining: false, etcd: 'context deadline exceeded' };
    const body = String((await ask('/metrics/slis'))?.body);
    expect(body).toContain('\nkubernetes_healthcheck{name="etcd",type="livez"} 0\n');
    expect(body).toContain('\nkubernetes_healthcheck{name="ping",type="readyz"} 1\n');
    expect(body).toContain('\nkubernetes_healthchecks_total{name="etcd",status="error",type="healthz"} 1\n');
  });

  it('includes the status and the flags of the server, for people and for programs', async () => {
    const text = String((await ask('/statusz', { accept: '*/*' }))?.body);
    expect(text).toContain('\nkube-apiserver statusz\n');
    expect(text).toContain('\nUp: 1 hr 02 min 03 sec\n');
    expect(text).toContain('/livez /metrics /readyz');
    expect(String((await ask('/flagz'))?.body)).toContain('\nevent-ttl=1h0m0s\nsecure-port=6443\n');
    const accept = 'application/json;v=v1beta1;g=config.k8s.io;as=Flagz';
    expect(JSON.parse(String((await ask('/flagz', { accept }))?.body))).toEqual({
      kind: 'Flagz',
      apiVersion: 'config.k8s.io/v1beta1',
      metadata: { name: 'kube-apiserver' },
      flags: { 'event-ttl': '1h0m0s', 'secure-port': '6443' },
    });
    await expect(ask('/flagz', { accept: 'application/json' })).rejects.toThrow(StatusError);
  });
});
