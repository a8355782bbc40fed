/** A server sees of Troupe's clients what it sees of real ones, also through an ingress. */

import { describe, expect, onTestFinished, test } from 'vitest';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { testKeys } from '../../runtimes/clients/testing/test-keys.ts';
import { beginFaultIn } from '../fault-words.ts';
import { ingressTo } from './ingress.ts';
import { NodePods } from './pods.ts';
import { killedWithUnreadData, servedCases, servedScript } from './served-cases.ts';

function startServer(fields: object = {}) {
  const pods = new NodePods(servedScript);
  const { cluster } = pods;
  onTestFinished(() => pods.release());
  pods.start(['served.mjs', 'serve'], fields, {}, 'server');
  pods.create('Service', 'server', { spec: { selector: { app: 'server' }, ports: [{ port: 8080 }] } });
  cluster.advance(10_000);
  const startClient = (...args: string[]) => pods.start(['served.mjs', ...args], {}, {}, 'client');
  return {
    cluster,
    omissions: pods.omissions,
    startClient,
    linesOf: (pod: string) => cluster.logs(pod).filter((line) => line !== 'listening'),
  };
}

test.each(Object.entries(servedCases))('%s', (_, { client, probe, path, lines: expected }) => {
  const readinessProbe = probe && {
    [probe]: { port: 8080, ...(path && { path }) },
    initialDelaySeconds: 2,
    periodSeconds: 2,
  };
  const { cluster, linesOf } = startServer({ readinessProbe });
  const traffic = { target: `server:8080${path}`, ratePerSecond: 0.1, steady: true, timeoutMs: 300 };
  if (probe === undefined) cluster.traffic('one', { ...traffic, client: { like: 'go', ...client } });
  cluster.advance(15_000);
  expect(linesOf('server').slice(0, expected.length)).toEqual(expected);
});

test('traffic reuses its connection, until a fault resets it', () => {
  const { cluster, linesOf } = startServer();
  cluster.traffic('one', { target: 'server:8080', ratePerSecond: 5, steady: true, client: 'go' });
  cluster.advance(3000);
  beginFaultIn(cluster, 'reset pod/server');
  cluster.advance(3000);
  expect(linesOf('server').filter((line) => line !== 'GET /')).toEqual([
    'connection',
    'ECONNRESET',
    'close',
    'connection',
  ]);
});

test.each([
  ['grpc', [expect.stringContaining('speaks HTTP/1.1 to a program')]],
  ['go', []],
] as const)('the run says if the client %s does not speak its real protocol', (client, expected) => {
  const { cluster, omissions } = startServer();
  cluster.traffic('one', { target: 'server:8080', ratePerSecond: 5, steady: true, client });
  cluster.advance(1000);
  expect([...new Set(omissions)]).toEqual(expected);
});

test('a paused server passes a TCP probe', () => {
  const { cluster } = startServer({ readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 1 } });
  beginFaultIn(cluster, 'pause pod/server --for 1m');
  cluster.advance(30_000);
  expect(cluster.readyPods()).toHaveLength(1);
});

test('a server that is killed with unread data resets its connection', () => {
  const { cluster, startClient, linesOf } = startServer();
  beginFaultIn(cluster, 'pause pod/server --for 1m');
  startClient('write', 'server');
  cluster.advance(10_000);
  beginFaultIn(cluster, 'crash pod/server');
  cluster.advance(5000);
  expect(linesOf('client')).toEqual([killedWithUnreadData]);
});

test('a server of HTTPS gets TLS from a probe and from traffic with https, and fails other traffic', () => {
  const { cluster } = startServer({
    command: ['node', 'served.mjs', 'serveSecurely'],
    env: Object.entries(testKeys.ecdsa).map(([name, value]) => ({ name, value })),
    readinessProbe: { httpGet: { port: 8080, scheme: 'HTTPS' }, periodSeconds: 1 },
  });
  const answers = ['https', 'http'].map((scheme) => cluster.sendRequest(`${scheme}://server:8080/`).ok);
  expect(answers).toEqual([true, false]);
});

describe('through ingress-nginx', () => {
  function play(role: string, forMs = 10_000) {
    const { cluster, startClient, linesOf } = startServer();
    for (const object of ingressTo('server', 8080)) cluster.create(object as KubernetesObject);
    cluster.advance(20_000);
    startClient(role, 'ingress', '80');
    cluster.advance(forMs);
    return { client: linesOf('client'), server: linesOf('server') };
  }

  test('a WebSocket carries bytes both ways, and its end', () => {
    expect(play('webSocket')).toEqual({ client: ['hi'], server: ['connection', 'frame of 5', 'end', 'close'] });
  });

  test('a silent WebSocket ends after the read timeout', () => {
    expect(play('silentWebSocket', 80_000).client).toEqual(['closed with 1006 after 60 s']);
  });

  test('an endless response arrives in pieces, until its client leaves', () => {
    const { client, server } = play('events');
    expect([client, server.includes('aborted')]).toEqual([['event', 'event'], true]);
  });

  test('the server sees a client give up', () => {
    const { client, server } = play('giveUp');
    expect([client, server.includes('aborted')]).toEqual([['TimeoutError'], true]);
  });
});
