/** Goal: TCP and UDP carry bytes through the cluster's network, and meet HTTP as they do on Linux. */

import { describe, expect, test } from 'vitest';
import type { Node, Pod, Service } from '../../protocol/objects.ts';
import { startTestCluster } from '../test-cluster.ts';

const cluster = startTestCluster({ nodes: 2 });
const omissions: string[] = [];
cluster.engine.record({
  reported: (_address, evidence) => {
    if (evidence.type === 'omission.found' && evidence.omission.name === 'protocols')
      omissions.push(evidence.omission.text ?? '');
  },
});

function start(name: string, container: object, spec: object = {}, app = name): Pod {
  const containers = [{ name: 'main', image: 'busybox', ...container }];
  const metadata = { name, labels: { app } };
  cluster.create({ apiVersion: 'v1', kind: 'Pod', metadata, spec: { nodeName: 'node-2', containers, ...spec } });
  cluster.until(`${name} runs`, () => cluster.get<Pod>('pods', name).status?.phase === 'Running');
  cluster.advance(1000);
  return cluster.get<Pod>('pods', name);
}

function expose(name: string, port: object, spec: object = {}): Service {
  const metadata = { name };
  const service = cluster.create({
    apiVersion: 'v1',
    kind: 'Service',
    metadata,
    spec: { selector: { app: name }, ports: [port], ...spec },
  });
  cluster.advance(3000);
  return service as Service;
}

const script = (text: string) => ({ command: ['sh', '-c', text] });
const sh = (text: string, pod = 'client') => cluster.exec(pod, ['sh', '-c', text]);
const isReady = (pod: string) => cluster.get<Pod>('pods', pod).status?.containerStatuses?.[0]?.ready;
const agnhost = (...args: string[]) => ({ image: 'registry.k8s.io/e2e-test-images/agnhost:2.63.0', args });

start('client', script('sleep 99999'), { nodeName: 'node-1' });
start('openbsd', agnhost('pause'), { nodeName: 'node-1' });
start('shop', { image: 'example.com/shop', ports: [{ containerPort: 8080 }] });
const shop = expose('shop', { port: 80, targetPort: 8080 }).spec?.clusterIP;

describe('nc', () => {
  test('talks to a listener behind a Service, in both directions, and is a server for a TCP probe', () => {
    const readinessProbe = { tcpSocket: { port: 7300 } };
    start('pong', { ...script('while true; do echo pong | nc -l -p 7300; done'), readinessProbe });
    cluster.until('it is ready', () => isReady('pong') === true);
    expose('pong', { port: 7, targetPort: 7300 });
    expect(sh('echo ping | nc pong 7; echo é | nc pong 7')).toEqual({ exitCode: 0, output: 'pong\npong\n' });
    expect(cluster.logs('pong')).toEqual(['ping', 'é']);
  });

  test('names the address that it has called, in the words of its image', () => {
    expect(sh('nc -zv shop 80').output).toBe(`shop (${shop}:80) open\n`);
    expect(sh('nc -zv shop 80', 'openbsd').output).toBe(`Connection to shop (${shop}) 80 port [tcp/http] succeeded!\n`);
    expect(sh('nc -v localhost 1')).toEqual({ exitCode: 1, output: '' });
    expect(sh('nc -v 127.0.0.1 1', 'openbsd').output).toContain('port 1 (tcp) failed: Connection refused');
    expect(sh('nc nowhere 1')).toEqual({ exitCode: 1, output: "nc: bad address 'nowhere'\n" });
  });

  test('gives each connection to a command, and frees its port when it is killed', () => {
    const talk = 'nc -lk -p 70 -e tr a-z A-Z & sleep 0.1; echo a | nc localhost 70; echo b | nc localhost 70';
    const again = 'nc -l -p 70; kill $!; sleep 0.1; nc -z localhost 70';
    expect(sh(`${talk}; ${again}`)).toEqual({ exitCode: 1, output: 'A\nB\nnc: bind: Address in use\n' });
  });

  test('cannot have the port of another container, and is not reached from outside at a loopback address', () => {
    const containers = [
      { name: 'main', image: 'busybox', ...script('sleep 999') },
      { name: 'other', image: 'busybox', ...script('nc -lk -s 127.0.0.1 -p 70 -e echo hi') },
    ];
    const ip = start('local', {}, { containers }).status?.podIP;
    expect(sh('nc -l -p 70; nc localhost 70', 'local').output).toBe('nc: bind: Address in use\nhi\n');
    expect(sh(`nc ${ip} 70`).exitCode).toBe(1);
    expect(sh('netstat -ltn', 'local').output).toMatch(/\ntcp +0 +0 127.0.0.1:70 +0.0.0.0:\* +LISTEN/);
  });

  test('sees the end of a connection when the process of its server ends', () => {
    const ip = start('brief', script('sleep 60 | nc -l -p 70 & sleep 4'), { restartPolicy: 'Never' }).status?.podIP;
    expect(sh(`nc ${ip} 70 && echo ended`, 'openbsd').output).toBe('ended\n');
  });
});

test('/dev/tcp tests a port in bash, and does not exist in other shells', () => {
  const run = (shell: string) =>
    cluster.exec('openbsd', [shell, '-c', `(echo > /dev/tcp/127.0.0.1/1) 2>/dev/null; echo $?; : </dev/tcp/shop/80`]);
  expect(run('bash')).toEqual({ exitCode: 0, output: '1\n' });
  expect(run('sh').exitCode).toBe(1);
});

describe('bytes and HTTP', () => {
  test('a request in bytes reaches an HTTP server, also several on one connection', () => {
    expect(sh(String.raw`printf 'GET /a HTTP/1.0\r\n\r\n' | nc shop 80`).output).toMatch(
      /^HTTP\/1.1 200 OK\r\n.*Connection: close\r\n\r\nHostname: shop\n.*GET \/a\n/s,
    );
    const post = String.raw`POST /b HTTP/1.1\r\nHost: x\r\nContent-Length: 2\r\n\r\né`;
    expect(sh(`printf '${post}${post}' | nc shop 80`).output.match(/POST \/b\nHost: x\n\né/g)).toHaveLength(2);
    expect(omissions).toEqual([]);
  });

  test('other bytes get 400 or what the description says, and the run names what it has guessed', () => {
    const ip = start('redis', { image: 'redis' }).status?.podIP;
    expect(sh(`echo ping | nc ${ip} 6379`).output).toBe('+PONG\r\n');
    expect(omissions).toEqual([]);
    expect(sh(`echo GET a | nc ${ip} 6379`).output).toBe('');
    expect(sh('echo hello | nc shop 80').output).toMatch(/^HTTP\/1.1 400 Bad Request\r\n/);
    expect(omissions).toEqual([
      expect.stringContaining('get no answer on port 6379 of redis'),
      expect.stringContaining('400 on port 8080 of example.com/shop'),
    ]);
  });

  test('clients, probes and traffic get what a listener writes', () => {
    const server = script(String.raw`while true; do echo -e 'HTTP/1.1 200 OK\n\nhi' | nc -l -p 8080; done`);
    start('tiny', { ...server, readinessProbe: { httpGet: { port: 8080, path: '/ready' } } });
    cluster.until('it is ready', () => isReady('tiny') === true);
    expose('tiny', { port: 80, targetPort: 8080 });
    expect(sh('wget -qO- tiny/a')).toEqual({ exitCode: 0, output: 'hi\n' });
    expect(cluster.sendRequest('http://tiny.default').ok).toBe(true);
    expect(cluster.logs('tiny').map((line) => line.trim())).toEqual(
      expect.arrayContaining(['GET /ready HTTP/1.1', 'GET /a HTTP/1.1']),
    );
  });

  test('an HTTP probe fails on a listener that writes something else', () => {
    start('odd', { ...script('nc -lk -p 80 -e echo pong'), readinessProbe: { httpGet: { port: 80 } } });
    cluster.advance(11_000);
    expect(cluster.events('odd').join()).toContain('malformed HTTP response "pong"');
  });
});

describe('UDP', () => {
  test('a Service keeps the endpoint of a source port, and hides the client behind the port of another node', () => {
    for (const name of ['udp-a', 'udp-b']) start(name, agnhost('netexec'), {}, 'udp');
    const { spec } = expose('udp', { port: 90, targetPort: 8081, protocol: 'UDP' }, { type: 'NodePort' });
    const ask = (options: string) =>
      new Set(
        sh(`for i in $(seq 12); do echo hostname | nc -u -w 0.05 ${options} udp 90; echo; done`).output.split('\n'),
      );
    expect(ask('')).toEqual(new Set(['udp-a', 'udp-b', '']));
    expect(ask('-p 4000').size).toBe(2);
    const nodeIp = cluster.get<Node>('nodes', 'node-2').status?.addresses?.[0]?.address;
    expect(sh(`echo clientip | nc -u -w 1 -p 4001 ${nodeIp} ${spec?.ports?.[0]?.nodePort}`).output).toBe(
      `${nodeIp}:4001`,
    );
  });

  test('a closed port refuses, and a policy drops', () => {
    const ip = cluster.get<Pod>('pods', 'udp-a').status?.podIP;
    const connect = (port: number) => sh(`/agnhost connect ${ip}:${port} --protocol udp --timeout 1s`, 'openbsd');
    expect(connect(8081).exitCode).toBe(0);
    expect(connect(8080).output).toMatch(/^REFUSED/);
    const spec = { podSelector: { matchLabels: { app: 'udp' } }, ingress: [{ ports: [{ protocol: 'TCP' }] }] };
    cluster.create({ apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: { name: 'tcp' }, spec });
    cluster.advance(2000);
    expect(connect(8081).output).toMatch(/^TIMEOUT/);
    expect(sh(`/agnhost connect ${ip}:8080`, 'openbsd').exitCode).toBe(0);
  });

  test('a host refuses only six datagrams at once', () => {
    const ip = cluster.get<Pod>('pods', 'client').status?.podIP;
    const tries = `for i in $(seq 8); do /agnhost connect ${ip}:1 --protocol udp --timeout 10ms; done 2>&1 | cut -c1`;
    expect(sh(tries, 'openbsd').output.replaceAll('\n', '')).toBe('RRRRRRTT');
  });

  test('nc listens for datagrams', () => {
    expect(sh('echo a | nc -lu -p 53 & sleep 0.1; echo b | nc -u -w 1 localhost 53; kill $!').output).toBe('b\na\n');
  });
});

test('pods share a host port on different addresses and with different protocols', () => {
  const nodeIp = cluster.get<Node>('nodes', 'node-2').status?.addresses?.[0]?.address;
  const ports = (more: object) => ({
    ...agnhost('netexec'),
    ports: [{ containerPort: 8080, hostPort: 7070, ...more }],
  });
  start('on-loopback', ports({ hostIP: '127.0.0.1' }));
  start('on-node', ports({ hostIP: nodeIp }));
  start('on-udp', ports({ containerPort: 8081, protocol: 'UDP' }));
  start('host', script('sleep 999'), { hostNetwork: true });
  const ask = (ip = '') =>
    sh(`wget -qO- ${ip}:7070/hostname; echo; echo hostname | nc -u -w 1 ${ip} 7070`, 'host').output;
  expect([ask('127.0.0.1'), ask(nodeIp)]).toEqual(['on-loopback\non-udp', 'on-node\non-udp']);
});
