/** The subcommands of `agnhost` that serve and test the network. */

import { describe, expect, test } from 'vitest';
import { startTestCluster } from '../test-cluster.ts';
import { exitCodeOf, startPod } from './image-cluster.ts';

const cluster = startTestCluster({ nodes: 1 });
const client = startPod(cluster, 'client').status?.podIP;
const sh = (script: string) => cluster.exec('client', ['sh', '-c', script]).output;
const get = (url: string) => sh(`curl -s '${url}'`);

/** Starts a pod behind a Service of its name. */
function serve(name: string, port: number, ...args: string[]): void {
  const ports = ['TCP', 'UDP'].map((protocol) => ({ name: protocol.toLowerCase(), port, protocol }));
  cluster.create({ apiVersion: 'v1', kind: 'Service', metadata: { name }, spec: { selector: { app: name }, ports } });
  startPod(cluster, name, { args });
  cluster.advance(3000);
}

describe('netexec', () => {
  serve('net', 80, 'netexec', '--http-port=80', '--udp-port=80');

  test('answers on its endpoints', () => {
    expect(get('net/clientip')).toMatch(new RegExp(`^${client}:\\d+$`));
    expect(sh(`curl -s -w ' %{http_code}' 'net/echo?msg=a&code=418'`)).toBe('a 418');
    expect(sh('echo echo Hi | nc -u -w 1 net 80')).toBe('hi');
  });

  test.each(['http', 'udp'])('dials others over %s', (protocol) => {
    const dial = (target: string) =>
      JSON.parse(get(`net/dial?request=hostname&protocol=${protocol}&tries=2&${target}`));
    expect(dial('host=net&port=80')).toEqual({ responses: ['net', 'net'] });
    expect(dial('host=127.0.0.1&port=1')).toEqual({ errors: Array(2).fill(expect.stringContaining('refused')) });
  });

  test('exits on request', () => {
    get('net/exit?code=3');
    expect(exitCodeOf(cluster, 'net')).toBe(3);
  });
});

test('serve-hostname speaks first over TCP, and connect tells an open port from a closed one', () => {
  serve('name', 9376, 'serve-hostname', '--tcp', '--http=false');
  expect(sh('nc name 9376; /agnhost connect name:9376 && /agnhost connect localhost:1')).toBe('nameREFUSED\n');
});

test('nettest counts who has written to it', () => {
  serve('count', 8080, 'nettest');
  sh(`wget -qO- --post-data '{"Source": "me"}' count:8080/write`);
  expect(JSON.parse(get('count:8080/read')).Received).toEqual({ me: 1 });
});

test('the guestbook reads from a replica what it has written to the primary', () => {
  serve('agnhost-primary', 6379, 'guestbook', '--http-port', '6379');
  serve('agnhost-replica', 6379, 'guestbook', '--http-port', '6379', '--replicaof', 'agnhost-primary');
  serve('front', 80, 'guestbook');
  expect(get('front/guestbook?cmd=set&key=a&value=b')).toBe('{"message":"Updated"}');
  expect(get('front/guestbook?cmd=get&key=a')).toBe('{"data":"b"}');
});

test('port-forward-tester goes on sending after its client has finished', () => {
  const variables = {
    BIND_ADDRESS: '0.0.0.0',
    BIND_PORT: 80,
    EXPECTED_CLIENT_DATA: 'abc',
    CHUNKS: 3,
    CHUNK_SIZE: 2,
    CHUNK_INTERVAL: 100,
  };
  const env = Object.entries(variables).map(([name, value]) => ({ name, value: `${value}` }));
  const ip = startPod(cluster, 'chunks', { args: ['port-forward-tester'], env }).status?.podIP;
  expect(sh(`printf abc | nc -N ${ip} 80`)).toBe('xxxxxx');
  expect(exitCodeOf(cluster, 'chunks')).toBe(0);
});
