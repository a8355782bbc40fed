/** Goal: a fault of one outside client changes what this client sees and gets, and nothing for the others. */

import { beforeEach, describe, expect, test } from 'vitest';
import { newestRevision } from '../../deploy/live/newest-revision.ts';
import { ClientFaults } from '../../faults/client-faults.ts';
import { describeWrite } from '../../faults/client-write.ts';
import { parseWriteSelector, type WriteSelector } from '../../protocol/kubernetes/client-requests.ts';
import type { HttpResponse } from '../../protocol/rest/http.ts';
import { requestOf, VirtualGateway } from '../testing/virtual-gateway.ts';
import { faultyClient } from './faulty-client.ts';

const configMaps = '/api/v1/namespaces/default/configmaps';
const manager = { 'user-agent': 'manager/v1 (linux/amd64)' };

let gateway: VirtualGateway;
let faults: ClientFaults;

beforeEach(() => {
  const spec = { name: 'c', controlPlane: { etcd: 1 } } as never;
  faults = new ClientFaults(() => newestRevision({ engine: gateway.engine, spec }));
  gateway = new VirtualGateway({
    parts: (link) => ({ clientFor: (...sent) => faultyClient(link, faults, ...sent) }),
  });
});

function create(name: string): Promise<unknown> {
  const body = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } };
  return gateway.request('POST', configMaps, { body, headers: { 'user-agent': 'kubectl/v1' } });
}

async function namesIn(query: string, headers: Record<string, string>): Promise<string[]> {
  const { json } = await gateway.request('GET', `${configMaps}${query}`, { headers });
  const names: string[] = json.items.map((item: { metadata: { name: string } }) => item.metadata.name);
  return names.filter((name) => name !== 'kube-root-ca.crt');
}

/** Opens a watch of the manager, and returns a function that reads its next events. */
async function watch(from: string): Promise<() => Promise<string[]>> {
  const url = `${configMaps}?watch=1&resourceVersion=${from}`;
  const response: HttpResponse = await gateway.settle(gateway.door.handle(requestOf('GET', url, { headers: manager })));
  const chunks = (response.body as AsyncIterable<Uint8Array>)[Symbol.asyncIterator]();
  return async () => {
    let text = '';
    while (text === '') text = new TextDecoder().decode((await gateway.settle(chunks.next())).value);
    const events = text
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    return events.map(({ type, object }) => `${type} ${object.metadata?.name ?? object.reason}`);
  };
}

const versionNow = () => String(faults.revision());

describe('a frozen kind', () => {
  test('a list from the cache shows one client the past, and others the present', async () => {
    await create('a');
    const end = faults.freeze('manager', 'configmaps');
    await create('b');
    expect(await namesIn('?resourceVersion=0', manager)).toEqual(['a']);
    expect(await namesIn('', manager)).toEqual(['a', 'b']);
    expect(await namesIn('?resourceVersion=0', { 'user-agent': 'other/v1' })).toEqual(['a', 'b']);
    end();
    expect(await namesIn('?resourceVersion=0', manager)).toEqual(['a', 'b']);
  });

  test('a watch waits, and goes on with all that was hidden', async () => {
    const next = await watch(versionNow());
    const end = faults.freeze('manager', 'cm');
    await create('a');
    await create('b');
    const first = next();
    end();
    const events = await first;
    while (events.length < 2) events.push(...(await next()));
    expect(events).toEqual(['ADDED a', 'ADDED b']);
  });

  test('a skipped past cannot be watched any more: the client has to list again', async () => {
    const before = versionNow();
    const next = await watch(before);
    const end = faults.freeze('manager', 'configmaps', { isSkipped: true });
    await create('a');
    const events = next();
    await gateway.settle(gateway.request('DELETE', `${configMaps}/a`));
    end();
    expect(await events).toEqual(['ERROR Expired']);
    expect(await (await watch(before))()).toEqual(['ERROR Expired']);
    await create('b');
    expect(await namesIn('?resourceVersion=0', manager)).toEqual(['b']);
  });
});

test('a frozen kind tells which old and present objects its client has read, and which changes it does not get', async () => {
  await create('a');
  const seen: string[] = [];
  faults.freeze('manager', 'configmaps', {
    observe: (event, includes) => {
      for (const name of ['a', 'b']) if (includes(`default/${name}`)) seen.push(`${event} ${name}`);
    },
  });
  const next = await watch(versionNow());
  await create('b');
  void next();
  while (seen.length === 0) await gateway.settle(Promise.resolve());
  await namesIn('?resourceVersion=0', manager);
  await gateway.request('GET', `${configMaps}/b`, { headers: manager });
  await gateway.request('DELETE', `${configMaps}/a`, { headers: manager });
  await gateway.request('GET', `${configMaps}/a`, { headers: { 'user-agent': 'other/v1' } });
  expect(seen).toEqual(['withheld b', 'old a', 'present b', 'write a']);
});

describe('a withheld answer', () => {
  const select = (text: string) => parseWriteSelector(text) as WriteSelector;

  test('the write is done, and its answer comes when the fault ends', async () => {
    await create('a');
    await create('b');
    let done = 0;
    const onDone = () => {
      done++;
    };
    const end = faults.withhold({ client: 'manager', ...select('delete configmaps/* #2'), onDone });
    await gateway.request('DELETE', `${configMaps}/a`, { headers: manager });
    const answer = gateway.request('DELETE', `${configMaps}/b`, { headers: manager });
    while (done === 0) await gateway.settle(Promise.resolve());
    expect(await namesIn('', manager)).toEqual([]);
    end();
    expect((await answer).status).toBe(200);
  });

  test('a write that changes nothing is not counted', async () => {
    const writes: string[] = [];
    faults.onWrite = (_, { verb, name }) => writes.push(`${verb} ${name}`);
    await create('a');
    const patch = { headers: manager, body: { data: { x: '1' } } };
    await gateway.request('PATCH', `${configMaps}/a`, patch);
    await gateway.request('PATCH', `${configMaps}/a`, patch);
    await gateway.request('PATCH', `${configMaps}/a?dryRun=All`, { headers: manager, body: { data: { x: '2' } } });
    expect(writes).toEqual(['create a', 'patch a']);
  });
});

describe('the writes of a client', () => {
  const writes: string[] = [];
  const send = async (method: string, url: string, body?: object) => {
    const { status, json } = await gateway.request(method, url, { headers: manager, ...(body && { body }) });
    expect([url, status]).toEqual([url, status < 300 ? status : json]);
  };
  const apply = { 'content-type': 'application/apply-patch+yaml', ...manager };
  const finalizers = ['example.com/held'];

  beforeEach(() => {
    writes.length = 0;
    faults.onWrite = (_, write) => writes.push(describeWrite(write));
  });

  test('one that ends an object is among them, whichever verb it has', async () => {
    for (const name of ['a', 'b', 'c']) {
      const metadata = { name, ...(name !== 'c' && { finalizers }) };
      await send('POST', configMaps, { apiVersion: 'v1', kind: 'ConfigMap', metadata });
    }
    const applied = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'd', finalizers } };
    await gateway.request('PATCH', `${configMaps}/d?fieldManager=m`, { headers: apply, body: applied });
    for (const name of ['a', 'b', 'c', 'd']) await send('DELETE', `${configMaps}/${name}`);
    writes.length = 0;
    const { json } = await gateway.request('GET', `${configMaps}/a`);
    await send('PUT', `${configMaps}/a`, { ...json, metadata: { ...json.metadata, finalizers: [] } });
    await send('PATCH', `${configMaps}/b`, { metadata: { finalizers: null } });
    const released = { ...applied, metadata: { name: 'd' } };
    await gateway.request('PATCH', `${configMaps}/d?fieldManager=m`, { headers: apply, body: released });
    expect(writes).toEqual(['update configmaps/a', 'patch configmaps/b', 'patch configmaps/d']);
    expect(await namesIn('', manager)).toEqual([]);
  });

  test('a deletion of a collection is one, unless there is nothing to delete', async () => {
    await create('a');
    writes.length = 0;
    for (let i = 0; i < 2; i++) await send('DELETE', `${configMaps}?fieldSelector=metadata.name%3Da`);
    expect(writes).toEqual(['deletecollection configmaps/']);
  });

  test('an eviction and a new status are some; a dry run, a review and a token are none', async () => {
    const pods = '/api/v1/namespaces/default/pods';
    const containers = [{ name: 'c', image: 'example/c:1' }];
    const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name: 'p' } };
    await send('POST', pods, { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'p' }, spec: { containers } });
    await send('PATCH', `${pods}/p/status`, { status: { message: 'new' } });
    await send('POST', `${pods}/p/eviction`, { ...eviction, deleteOptions: { dryRun: ['All'] } });
    await send('POST', `${pods}/p/eviction`, eviction);
    await send('POST', '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews', {
      apiVersion: 'authorization.k8s.io/v1',
      kind: 'SelfSubjectAccessReview',
      spec: { resourceAttributes: { verb: 'get', resource: 'pods' } },
    });
    await send('POST', '/api/v1/namespaces/default/serviceaccounts/default/token', {
      apiVersion: 'authentication.k8s.io/v1',
      kind: 'TokenRequest',
      spec: {},
    });
    expect(writes).toEqual(['create pods/p', 'patch pods/p status', 'create pods/p eviction']);
  });
});

describe('a write that fails', () => {
  const failWrite = (text: string, isCarriedOut: boolean) => {
    const selector = parseWriteSelector(text) as WriteSelector;
    return faults.failWrite({ client: 'manager', ...selector, error: 409, isCarriedOut, onDone: () => {} });
  };
  const patch = (x: string) => gateway.request('PATCH', `${configMaps}/a`, { headers: manager, body: { data: { x } } });

  test('only the selected one is refused, and one that changes nothing is not counted', async () => {
    await create('a');
    failWrite('patch configmaps/a #2', false);
    const codes: number[] = [];
    for (const x of ['1', '1', '2', '2']) codes.push((await patch(x)).status);
    expect(codes).toEqual([200, 200, 409, 200]);
  });

  test('it can be carried out all the same', async () => {
    await create('a');
    failWrite('patch configmaps/a', true);
    expect((await patch('1')).status).toBe(409);
    const { json } = await gateway.request('GET', `${configMaps}/a`);
    expect(json.data).toEqual({ x: '1' });
  });

  test('without an error, it is told of right before it is done', async () => {
    await create('a');
    const selector = parseWriteSelector('patch configmaps/a') as WriteSelector;
    const revisions: number[] = [];
    const onDone = () => void revisions.push(faults.revision());
    faults.failWrite({ client: 'manager', ...selector, error: undefined, isCarriedOut: false, onDone });
    const answer = await patch('1');
    expect([answer.status, revisions.length]).toEqual([200, 1]);
    expect(Number(answer.json.metadata.resourceVersion)).toBeGreaterThan(revisions[0] ?? Number.POSITIVE_INFINITY);
  });
});

test('a client without streaming lists has to list', async () => {
  faults.listingClient = 'manager';
  const url = `${configMaps}?watch=1&sendInitialEvents=true&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan`;
  const answer = await gateway.settle(gateway.door.handle(requestOf('GET', url, { headers: manager })));
  expect(answer.status).toBe(422);
});
