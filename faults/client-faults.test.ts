/** Tests which requests of which outside clients meet a fault, and which of their writes count. */

import { describe, expect, test } from 'vitest';
import type { Message } from '../protocol/message.ts';
import { accountFolder } from '../protocol/messages/tokens.ts';
import { type ApiError, apiErrorDecision, apiErrors, statusOf } from './api-errors.ts';
import { ClientFaults, isAbout, isClient } from './client-faults.ts';
import { type ClientWrite, describeWrite, hasChanged, revisionOfUpdate } from './client-write.ts';
import type { SharedCounter } from './fault-context.ts';
import { refusalOf, SmallHost } from './testing/small-host.ts';

const manager = { user: 'alice', userAgent: 'manager/v1' };
const kubectl = { user: 'bob', userAgent: 'kubectl/v1' };
const write: ClientWrite = { verb: 'update', resource: 'pods', namespace: 'default', name: 'web', subresource: '' };

function gateway(counter?: SharedCounter) {
  const cluster = { revision: 10 };
  const clients = new ClientFaults(() => cluster.revision);
  return { cluster, clients, host: new SmallHost({ clientFaults: clients, counter }) };
}

test.each([
  ['alice', true],
  ['manager', true],
  ['man*', true],
  ['v1', false],
])('the name %s means a client by its user or its program: %s', (name, isMeant) => {
  expect(isClient(name, manager)).toBe(isMeant);
});

test.each([
  [{}, ['a/x', 'a/y', 'ab/x', 'x']],
  [{ namespace: 'a' }, ['a/x', 'a/y']],
  [{ namespace: 'a', name: 'x' }, ['a/x']],
  [{ name: 'x' }, ['x']],
])('the request %j is about %j', (request, keys) => {
  expect(['a/x', 'a/y', 'ab/x', 'x'].filter(isAbout(request))).toEqual(keys);
});

test('only the listing client has to list', () => {
  const { clients } = gateway();
  expect(clients.hasToList(manager)).toBe(false);
  clients.listingClient = 'manager';
  expect([clients.hasToList(manager), clients.hasToList(kubectl)]).toEqual([true, false]);
});

test.each([
  ['', 10, 0],
  ['--revision 4', 4, 0],
  ['--skip', 10, 20],
])('freeze %s shows one kind to one client at revision %i, until it ends', async (options, revision, skippedBefore) => {
  const { cluster, clients, host } = gateway();
  const fault = host.apply(`freeze manager --resource po ${options}`);
  const frozen = clients.frozenKind(manager, 'pods');
  expect(frozen).toMatchObject({ revision, isSkipped: skippedBefore > 0 });
  expect([clients.frozenKind(kubectl, 'pods'), clients.frozenKind(manager, 'nodes')]).toEqual([undefined, undefined]);
  for (const later of [20, 30]) {
    cluster.revision = later;
    fault.end();
  }
  expect(await hasEnded(frozen?.ended)).toBe(true);
  expect(clients.frozenKind(manager, 'pods')).toBeUndefined();
  expect([clients.skippedBefore(manager, 'pods'), clients.skippedBefore(kubectl, 'pods')]).toEqual([skippedBefore, 0]);
});

async function hasEnded(end: Promise<void> | undefined): Promise<boolean> {
  return (await Promise.race([end, Promise.resolve('waiting')])) !== 'waiting';
}

describe.each(['by itself', 'with other hosts'])('a gateway that counts %s', (how) => {
  function counting() {
    let next = 0;
    return gateway(how === 'by itself' ? undefined : { take: async () => next++, countMessages: () => {} });
  }

  /** Sends a write as the gateway does, and says what came of it. */
  async function send(clients: ClientFaults, client = manager, sent = write, isChange = true): Promise<string> {
    const refusal = await clients.refusalOf(client, sent, async () => isChange);
    if (refusal !== undefined) return `refused with ${refusal}`;
    const { held, error } = isChange ? await clients.noteWrite(client, sent) : {};
    return held ? 'withheld' : error ? `done with ${error}` : 'done';
  }

  test.each([
    ['withhold', '', 'withheld'],
    ['fail-write', '--error 409', 'refused with 409'],
    ['fail-write', '--error 500 --done', 'done with 500'],
  ])('lets %s %s meet only the second of the selected writes that change something', async (verb, options, outcome) => {
    const { clients, host } = counting();
    const line = `${verb} manager --write 'update pods/web #2' ${options}`;
    host.apply(line).end();
    const fault = host.apply(line);
    const outcomes: string[] = [];
    for (let i = 0; i < 3; i++) {
      expect(await send(clients, kubectl)).toBe('done');
      expect(await send(clients, manager, { ...write, name: 'db' })).toBe('done');
      expect(await send(clients, manager, write, false)).toBe('done');
      outcomes.push(await send(clients));
    }
    expect([outcomes, fault.affectedCount()]).toEqual([['done', outcome, 'done'], 1]);
  });

  test('refuses only one of two writes that are under way together', async () => {
    const { clients, host } = counting();
    host.apply("fail-write manager --write 'update pods/web' --error 409");
    expect(await Promise.all([send(clients), send(clients)])).toEqual(['refused with 409', 'done']);
  });

  test('releases a withheld answer when the fault ends', async () => {
    const { clients, host } = counting();
    const noted: ClientWrite[] = [];
    clients.onWrite = (_, one) => noted.push(one);
    const fault = host.apply("withhold manager --write 'update pods/web'");
    const { held } = await clients.noteWrite(manager, write);
    expect([await hasEnded(held), noted]).toEqual([false, [write]]);
    fault.end();
    expect(await hasEnded(held)).toBe(true);
  });
});

test.each([
  ['operator', true, true],
  ['robot', true, true],
  ['kubectl', true, false],
  ['operator', false, false],
])('the name %s is refused only if it means a Go program in a pod', (name, isGo, isRefused) => {
  const { host } = gateway();
  const config = { command: ['/bin/operator'], files: { [`${accountFolder}/token`]: 'robot\0secret' } };
  host.startPod('n1', 'web', { config, workload: isGo ? { go: 'example.com/operator' } : {} });
  expect(refusalOf(() => host.apply(`freeze ${name} --resource pods`))).toEqual(
    isRefused ? expect.stringContaining('name the pod: default/pod/web') : undefined,
  );
});

test('without a gateway there are no outside clients', () => {
  expect(refusalOf(() => new SmallHost().apply('freeze kubectl --resource pods'))).toContain('need a live cluster');
});

describe('a write after revision 10', () => {
  const deleted = { deletionTimestamp: '2026-01-01T00:00:00Z' };
  const at = (resourceVersion: string | undefined, metadata = {}) => ({ metadata: { resourceVersion, ...metadata } });

  test.each<[ClientWrite['verb'], object | undefined, boolean, number | undefined]>([
    ['update', at('11'), true, 11],
    ['patch', at('10'), false, 10],
    ['create', at('11'), true, undefined],
    ['patch', at('9', deleted), true, undefined],
    ['update', at(undefined), true, undefined],
    ['update', undefined, false, undefined],
    ['deletecollection', { items: [at('9', deleted), at('9')] }, true, undefined],
    ['deletecollection', { items: [at('9', deleted)] }, false, undefined],
  ])('a %s that returns %j has changed something: %s', (verb, object, isChange, revision) => {
    const reply = { type: object ? 'request.succeeded' : 'request.refused', body: { object } } as Message;
    expect(hasChanged({ ...write, verb }, reply, 10)).toBe(isChange);
    expect(revisionOfUpdate({ ...write, verb }, reply)).toBe(revision);
  });
});

test.each(['', 'default'])('the description of a write omits the namespace "%s"', (namespace) => {
  expect(describeWrite({ ...write, namespace, resource: 'jobs.batch' })).toBe('update jobs/web');
});

test.each(apiErrors)('the error %i refuses requests and ends watches, and rounds its delay up', (code: ApiError) => {
  expect(statusOf(code)).toMatchObject({ code });
  const status = { code, details: { retryAfterSeconds: 3 } };
  expect(apiErrorDecision(code, 2001)).toMatchObject({
    answer: { body: { status } },
    last: { body: { object: status } },
  });
});
