/** What can fail a probe that has passed for a while, and a run of one node in which that happens. */

import { nodeAddressOf } from '../cluster/cluster-spec.ts';
import type { Settings } from '../cluster/components.ts';
import type { Engine } from '../engine/engine.ts';
import { type ContainerProgram, programAnnotation } from '../protocol/container-program.ts';
import type { EventOccurred } from '../protocol/messages/pod-worker.ts';
import type { Container, Pod, Probe, Service } from '../protocol/objects.ts';
import { containerAddress, nodeAddress, pauseAddress } from '../protocol/subjects.ts';
import { startTestCluster } from './test-cluster.ts';

/** A pod with a readiness probe, and what fails it. */
interface ProbeFailure {
  /** The first event about it, with `IP` for the pod's address. */
  readonly says: string;
  /** By default an HTTP request. */
  readonly probe?: Probe;
  readonly workload?: ContainerProgram;
  readonly container?: Partial<Container>;
  readonly spec?: Partial<Pod['spec']>;
  /** The program or the command of a second pod, `other`, which has a Service too. */
  readonly other?: ContainerProgram | { readonly command: string[] };
  readonly settings?: Settings;
  /** Requests per second to a Service, from the time of the failure on. */
  readonly traffic?: readonly [service: string, rate: number];
  readonly fault?: Fault;
  /** Its packets are not left out with `fastForward`. */
  readonly isAlwaysSent?: true;
}

type Fault = (engine: Engine, at: Record<'network' | 'pause' | 'container', string>) => void;

const get = 'Get "http://IP:80/ready": ';
const timeout = `${get}context deadline exceeded (Client.Timeout exceeded while awaiting headers)`;
const refused = 'dial tcp IP:80: connect: connection refused';
const tcp = { tcpSocket: { port: 80 } };
const status = (code: number) => `HTTP probe failed with statuscode: ${code}`;
const hang: Fault = (engine, { container }) => engine.inject(container, 'container.hang', undefined);
const terminate: Fault = (engine, { container }) => {
  const { containerId } = engine.inputOf(container) as { containerId: string };
  engine.inject(container, 'signal.send', { containerId, signal: 'SIGTERM' });
};

/** Returns the failures by their names. Those without a fault begin after `quietMs`. */
export function probeFailures(quietMs: number): Record<string, ProbeFailure> {
  const failProbes = [{ match: '/', fromMs: quietMs }];
  const script = (text: string) => ({ command: ['sh', '-c', text.replace('QUIET', `sleep ${quietMs / 1000}`)] });
  const stock = 'nginx:1.27';
  const failures: Record<string, ProbeFailure> = {
    'a planned failure': { workload: { failProbes }, says: status(500) },
    'a planned failure on the host network': {
      workload: { failProbes },
      spec: { hostNetwork: true },
      says: status(500),
    },
    'a planned failure behind a host port': {
      isAlwaysSent: true,
      workload: { failProbes },
      container: { ports: [{ containerPort: 80, hostPort: 8080 }] },
      probe: { httpGet: { host: nodeAddressOf(0), port: 8080 } },
      says: status(500),
    },
    'a planned failure of gRPC': {
      workload: { failProbes },
      probe: { grpc: { port: 80 } },
      says: 'service unhealthy (responded with "NOT_SERVING")',
    },
    'the fault failProbes': {
      fault: (engine, { container }) => engine.inject(container, 'probe.fail', { match: '/ready' }),
      says: status(500),
    },
    'a program that hangs': { fault: hang, says: timeout },
    'a command in a program that hangs': {
      isAlwaysSent: true,
      fault: hang,
      probe: { exec: { command: ['redis-cli', 'ping'] } },
      says: 'command "redis-cli ping" timed out',
    },
    'a port that closes': { workload: { shutdownMs: 60_000 }, fault: terminate, says: get + refused },
    'a port that closes for TCP': { workload: { shutdownMs: 60_000 }, fault: terminate, probe: tcp, says: refused },
    'a listener that a script ends': {
      isAlwaysSent: true,
      container: { image: 'busybox', ...script('nc -lk -p 80 -e echo hi & QUIET; kill $!; sleep 9999') },
      probe: tcp,
      says: refused,
    },
    'a page that a script writes and removes': {
      isAlwaysSent: true,
      container: {
        image: stock,
        ...script('cd /usr/share/nginx/html; echo > ready; (QUIET; rm ready) & exec nginx -g "daemon off;"'),
      },
      says: status(404),
    },
    'a page that a script removes': {
      container: { image: stock, ...script('(QUIET; rm /usr/share/nginx/html/index.html) & exec nginx') },
      probe: { httpGet: { port: 80 } },
      says: status(403),
    },
    'a dependency that ends': {
      isAlwaysSent: true,
      workload: { dependencies: [{ target: 'other', onPath: '/ready', timeoutMs: 500 }] },
      other: { exitAfterMs: quietMs },
      says: status(502),
    },
    'a full queue': { workload: { concurrency: 1, latencyMs: 20 }, traffic: ['app', 100], says: timeout },
    'too many connections': { workload: { connections: { max: 1 } }, traffic: ['app', 20], says: timeout },
    'a CPU limit': {
      container: { resources: { limits: { cpu: '50m' } } },
      traffic: ['app', 100],
      says: timeout,
    },
    'a neighbour that takes the CPU': {
      workload: { cpuMsPerRequest: 60 },
      other: { cpuMsPerRequest: 5000 },
      traffic: ['other', 20],
      says: timeout,
    },
    'a neighbour in endless loops': {
      workload: { cpuMsPerRequest: 60 },
      other: script('QUIET; for i in 1 2 3; do while :; do :; done & done; wait'),
      says: timeout,
    },
    'a conntrack table that is full': {
      isAlwaysSent: true,
      settings: { network: { 'conntrack-min': 200, 'conntrack-max-per-core': 0 } },
      other: { closesConnections: true },
      traffic: ['other', 50],
      says: timeout,
    },
    'a network that crashes': { fault: (engine, { network }) => engine.crash(network), says: timeout },
  };
  for (const hop of ['network', 'pause', 'container'] as const) {
    failures[`a frozen ${hop}`] = { fault: (engine, at) => engine.pause(at[hop], 20_000), says: timeout };
    for (const end of ['from', 'to'])
      failures[`packets lost ${end} the ${hop}`] = {
        fault: (engine, at) => engine.addMessageFault({ type: 'packet.forward', [end]: at[hop] }, 'drop'),
        says: timeout,
      };
  }
  failures['slow packets'] = {
    fault: (engine, { pause }) => engine.addMessageFault({ type: 'packet.forward', from: pause }, { delayMs: 600 }),
    says: timeout,
  };
  return failures;
}

/** Returns the first event about the probe after the quiet time, its time, and the packets of the 10 s before that. */
export function playFailure(failure: ProbeFailure, quietMs: number, fastForward = false) {
  const { probe = { httpGet: { path: '/ready', port: 80 } }, workload, other, traffic, settings = {} } = failure;
  const cluster = startTestCluster({ nodes: [{ count: 1, capacity: { cpu: '2' } }], settings, fastForward });
  const { engine } = cluster;
  const create = (name: string, program: ContainerProgram | undefined, container: object, spec: object = {}) => {
    const labels = { app: name };
    const metadata = { name, labels, annotations: program ? { [programAnnotation]: JSON.stringify(program) } : {} };
    const containers = [{ name: 'main', image: 'example.com/app', ports: [{ containerPort: 80 }], ...container }];
    const ports = [{ port: 80 }];
    cluster.create<Service>({ apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: labels, ports } });
    cluster.create<Pod>({ apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers, ...spec } });
  };
  const failsAt = engine.now() + quietMs;
  const resources = { requests: { cpu: '1' } };
  if (other && 'command' in other) create('other', undefined, { resources, image: 'busybox', ...other });
  else if (other) create('other', other, { resources }, { restartPolicy: 'Never' });
  create(
    'app',
    workload,
    { readinessProbe: { periodSeconds: 1, initialDelaySeconds: 3, ...probe }, ...failure.container },
    failure.spec,
  );
  if (traffic)
    cluster.traffic('load', { target: `http://${traffic[0]}.default/`, ratePerSecond: traffic[1], startAt: failsAt });
  cluster.until('the probe passes', () => cluster.readyPods('app=app').length === 1);
  const { metadata, status } = cluster.get<Pod>('pods', 'app');

  const seen = { packets: 0, says: '', afterMs: 0 };
  engine.record({
    delivered: (message, _receiver, atMs) => {
      if (message.type === 'packet.forward' && atMs < failsAt && atMs >= failsAt - 10_000) seen.packets++;
      if (message.type !== 'event.occurred' || seen.says !== '') return;
      const { body } = message as EventOccurred;
      if (body.reason !== 'Unhealthy') return;
      seen.says = body.message.replace('Readiness probe failed: ', '').replaceAll(status?.podIP ?? '', 'IP');
      seen.afterMs = atMs - failsAt;
    },
  });
  engine.runUntil(failsAt);
  const pod = ['c', 'node-1', metadata.uid ?? ''] as const;
  const network = nodeAddress('c', 'node-1', 'network');
  failure.fault?.(engine, { network, pause: pauseAddress(...pod), container: containerAddress(...pod, 'main') });
  engine.runUntil(() => seen.says !== '', { withinMs: 60_000 });
  return seen;
}
