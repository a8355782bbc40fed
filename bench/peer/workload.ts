/** What one client does to a cluster, phase by phase, and what each phase costs the cluster's processes. */

import type { ClientHttp2Session } from 'node:http2';
import { createInterface } from 'node:readline';
import { hollowLabel } from '../../protocol/hollow-nodes.ts';
import { isReady } from '../../protocol/kubernetes/conditions.ts';
import type { Node, Pod } from '../../protocol/objects.ts';
import { type Client, measureRequestRate } from '../https/client.ts';
import { Http2Client, openSession } from '../https/http2-client.ts';
import type { ServerAccess } from '../https/live-server.ts';
import { delay, residentMiB, usedSeconds } from '../nats/host-process.ts';

/** A running cluster without nodes. */
export interface MeasuredCluster {
  readonly access: ServerAccess;
  readonly pids: readonly number[];
  /** Aborted when one of its processes ends. */
  readonly signal: AbortSignal;
  stop(): Promise<void>;
}

/** The cost of a phase. */
export interface PhaseCost {
  readonly name: string;
  readonly processorSeconds: number;
  readonly wallSeconds: number;
  /** Resident memory at its end. */
  readonly memoryMiB: number;
}

const count = 1000;
const replicas = 200;
const restSeconds = 60;
const phaseTimeoutMs = 1_200_000;
const nodesPath = '/api/v1/nodes';
const podsPath = '/api/v1/namespaces/default/pods';
const deploymentsPath = '/apis/apps/v1/namespaces/default/deployments';

/** Runs all phases. The start of the cluster is not one of them. @throws Error where a request fails or a phase hangs */
export async function runWorkload({ access, pids, signal }: MeasuredCluster, isHollow = false): Promise<PhaseCost[]> {
  const session = await openSession(access);
  const costs: PhaseCost[] = [];
  const sum = (read: (pid: number) => number) => pids.reduce((total, pid) => total + read(pid), 0);
  try {
    const failure = new AbortController();
    session.on('error', (error) => failure.abort(error));
    const nodes = watch<Node>(session, nodesPath);
    const pods = watch<Pod>(session, podsPath);
    let deadline = AbortSignal.abort();
    const until = async (isDone: () => boolean) => {
      for (; !isDone(); await delay(0.05)) for (const one of [signal, failure.signal, deadline]) one.throwIfAborted();
    };
    for (const [name, run] of Object.entries(phasesOf(new Http2Client(session), nodes, pods, until, isHollow))) {
      deadline = AbortSignal.timeout(phaseTimeoutMs);
      const usedBefore = sum(usedSeconds);
      const startedAt = performance.now();
      await run();
      const wallSeconds = (performance.now() - startedAt) / 1000;
      costs.push({ name, processorSeconds: sum(usedSeconds) - usedBefore, wallSeconds, memoryMiB: sum(residentMiB) });
      process.stderr.write(`  ${name}: ${wallSeconds.toFixed(1)} s\n`);
    }
    return costs;
  } finally {
    session.destroy();
  }
}

/** Each phase lasts until its watches show the result. */
function phasesOf(
  client: Client,
  nodes: ReadonlyMap<string, Node>,
  pods: ReadonlyMap<string, Pod>,
  until: (isDone: () => boolean) => Promise<void>,
  isHollow: boolean,
): Record<string, () => Promise<unknown>> {
  const readyPods = (image: string) =>
    [...pods.values()].filter((pod) => pod.spec.containers[0]?.image === image && isReady(pod)).length;
  const deploy = async (method: string, path: string, image: string) => {
    await client.request(method, path, deploymentOf(image));
    await until(() => pods.size === count + replicas && readyPods(image) === replicas);
  };
  return {
    'create 1,000 nodes': async () => {
      await measureRequestRate(count, (i) => client.request('POST', nodesPath, nodeOf(i, isHollow)));
      await until(
        () => [...nodes.values()].filter((node) => isReady(node) && !node.spec?.taints?.length).length === count,
      );
    },
    'create 1,000 pods': async () => {
      await measureRequestRate(count, (i) => client.request('POST', podsPath, podOf(i)));
      await until(() => readyPods('example.com/app') === count);
    },
    'deploy 200 replicas, and roll out a new image': async () => {
      await deploy('POST', deploymentsPath, 'example.com/web:1');
      await deploy('PUT', `${deploymentsPath}/web`, 'example.com/web:2');
    },
    'rest for a minute': () => {
      const endMs = performance.now() + restSeconds * 1000;
      return until(() => performance.now() >= endMs);
    },
    'delete the pods': async () => {
      await client.request('DELETE', `${deploymentsPath}/web`);
      await measureRequestRate(count, (i) => client.request('DELETE', `${podsPath}/pod-${i}`));
      await until(() => pods.size === 0);
    },
    'delete the nodes': async () => {
      await measureRequestRate(count, (i) => client.request('DELETE', `${nodesPath}/node-${i}`));
      await until(() => nodes.size === 0);
    },
  };
}

/** Returns the objects of a collection by name, and keeps them up to date. It watches again when a watch ends. */
function watch<Item extends Node | Pod>(session: ClientHttp2Session, path: string): Map<string, Item> {
  const objects = new Map<string, Item>();
  let version = '0';
  const open = () => {
    const stream = session.request({ ':path': `${path}?watch=1&resourceVersion=${version}` }, { endStream: true });
    stream.on('close', () => session.destroyed || open());
    const lines = createInterface(stream).on('error', () => {});
    lines.on('line', (line) => {
      const { type, object } = JSON.parse(line) as { type?: string; object: Item };
      if (type === undefined || type === 'ERROR')
        return session.destroy(new Error(`the watch of ${path} failed: ${line}`));
      version = object.metadata.resourceVersion ?? '';
      if (type === 'DELETED') objects.delete(object.metadata.name);
      else objects.set(object.metadata.name, object);
    });
  };
  open();
  return objects;
}

/** As `kwokctl scale node` creates them. */
function nodeOf(i: number, isHollow: boolean): object {
  const name = `node-${i}`;
  const capacity = { cpu: '32', memory: '256Gi', pods: '110' };
  const labels = {
    'kubernetes.io/arch': 'amd64',
    'kubernetes.io/hostname': name,
    'kubernetes.io/os': 'linux',
    ...(isHollow && { [hollowLabel]: 'true' }),
  };
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name, labels, annotations: { 'kwok.x-k8s.io/node': 'fake' } },
    spec: { podCIDR: `10.${128 + (i >> 8)}.${i & 255}.0/24` },
    status: { capacity, allocatable: capacity },
  };
}

function podOf(i: number): object {
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name: `pod-${i}` }, spec: podSpecOf('example.com/app') };
}

function podSpecOf(image: string): object {
  return { containers: [{ name: 'app', image, resources: { requests: { cpu: '100m', memory: '64Mi' } } }] };
}

function deploymentOf(image: string): object {
  const labels = { app: 'web' };
  const template = { metadata: { labels }, spec: podSpecOf(image) };
  const spec = { replicas, selector: { matchLabels: labels }, template };
  return { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec };
}
