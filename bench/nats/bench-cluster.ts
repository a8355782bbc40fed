/** A live cluster for a benchmark, in one process or on several hosts, and the calls to its API. */

import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'yaml';
import type { Lease } from '../../protocol/objects.ts';
import { delay, HostProcess } from './host-process.ts';
import { type BenchServer, startNats } from './server.ts';

/** The processes of a cluster. */
export interface ClusterLayout {
  /** The nodes of each host. The first has the control plane too, and the others join at once. */
  readonly nodes: readonly number[];
  readonly hasNats: boolean;
  /** More options for each host. */
  readonly options?: readonly string[];
  /** The flags of components, as for `--set`. */
  readonly settings?: readonly string[];
  /** The `main.js` of another version. */
  readonly program?: string | undefined;
}

/** A Deployment of a small server. */
export interface BenchApp {
  readonly name: string;
  readonly pods: number;
  readonly hasProbes?: boolean;
}

interface DeploymentProgress {
  readonly metadata: { readonly generation: number };
  readonly spec: { readonly replicas: number };
  readonly status: Readonly<Record<string, number>>;
}

/** By default, a controller creates 20 pods a second. */
const usualSettings = rateLimits('kube-controller-manager', 200);
/** With the defaults of Kubernetes, moving the pods of 2,500 nodes would take seven hours. */
export const quickEvictions = [
  'kube-controller-manager.node-eviction-rate=500',
  'kube-apiserver.default-unreachable-toleration-seconds=20',
];
const deployments = '/apis/apps/v1/namespaces/default/deployments';
const waitMsMax = 3_600_000;

/** A running cluster. */
export class BenchCluster {
  readonly hosts: HostProcess[] = [];
  nats: BenchServer | undefined;
  /** In memory, so that the disk is not measured. */
  readonly folder = mkdtempSync(join(existsSync('/dev/shm') ? '/dev/shm' : tmpdir(), 'troupe-bench-'));

  /** Starts the hosts h0, h1 and so on, and returns when all nodes are Ready. */
  async startHosts({ nodes, hasNats, options = [], settings = usualSettings, program }: ClusterLayout): Promise<void> {
    if (hasNats) this.nats = await startNats(join(this.folder, 'jetstream'));
    const first = ['up', '--port', '0', '--seed', '1', '--kubeconfig', join(this.folder, 'kubeconfig')];
    first.push(...settings.flatMap((one) => ['--set', one]));
    for (const [i, count] of nodes.entries()) {
      const own = ['--nodes', String(count), ...(hasNats ? ['--name', `h${i}`] : []), ...this.natsOption, ...options];
      this.hosts.push(new HostProcess(this.folder, [...(i === 0 ? first : ['cluster', 'join']), ...own], program));
      if (i === 0) await this.hosts[0]?.says('Ctrl-C ends it');
    }
    await Promise.all(this.hosts.map((host) => host.says('Ctrl-C ends it')));
  }

  async deploy({ name, pods, hasProbes }: BenchApp): Promise<void> {
    const labels = { app: name };
    const probe = { httpGet: { path: '/', port: 8080 } };
    const server = { name: 'server', image: 'registry.example/server:1.0', ports: [{ containerPort: 8080 }] };
    const containers = [hasProbes ? { ...server, readinessProbe: probe, livenessProbe: probe } : server];
    const template = { metadata: { labels }, spec: { containers } };
    const spec = { replicas: pods, selector: { matchLabels: labels }, template };
    await this.call(deployments, 'POST', { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name }, spec });
  }

  /** Creates the Service of a Deployment. */
  async expose(name: string): Promise<void> {
    const spec = { selector: { app: name }, ports: [{ port: 80, targetPort: 8080 }] };
    const service = { apiVersion: 'v1', kind: 'Service', metadata: { name }, spec };
    await this.call('/api/v1/namespaces/default/services', 'POST', service);
  }

  /** Begins to replace the pods of a Deployment. */
  async restart(name: string): Promise<void> {
    const template = { metadata: { annotations: { restarted: 'true' } } };
    await this.call(`${deployments}/${name}`, 'PATCH', { spec: { template } });
  }

  /** Waits until a Deployment has only new pods, and all are Ready. */
  awaitRollout(name: string): Promise<void> {
    return until(`the rollout of ${name}`, async () => {
      const { metadata, spec, status } = await this.call<DeploymentProgress>(`${deployments}/${name}`);
      const counts = [status.replicas, status.updatedReplicas, status.readyReplicas];
      return status.observedGeneration === metadata.generation && counts.every((count) => count === spec.replicas);
    });
  }

  /** Counts the ready pods of all Deployments, after a pause that keeps a poll cheap. */
  async readyPods(): Promise<number> {
    await delay(5);
    const { items } = await this.call<{ items: DeploymentProgress[] }>(deployments);
    return items.reduce((sum, { status }) => sum + (status.readyReplicas ?? 0), 0);
  }

  /** Waits until the cluster has made up its lag. Before that, a minute holds more than a minute of its work. */
  awaitClock(): Promise<void> {
    return until('the cluster to catch up', async () => {
      const { spec } = await this.call<Lease>(
        '/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-scheduler',
      );
      return Date.now() - Date.parse(spec?.renewTime ?? '') < 2_500;
    });
  }

  async stop(): Promise<void> {
    await Promise.all(this.hosts.slice(1).map((host) => host.stop()));
    await this.hosts[0]?.stop();
    await this.nats?.stop();
    rmSync(this.folder, { recursive: true, force: true });
  }

  get natsOption(): string[] {
    return this.nats === undefined ? [] : ['--nats', this.nats.url];
  }

  /** Sends a request to the API server. @throws Error with its refusal */
  call<Answer>(path: string, method = 'GET', body?: object): Promise<Answer> {
    const { clusters, users } = parse(readFileSync(join(this.folder, 'kubeconfig'), 'utf8'));
    const { cluster } = clusters[0];
    const { user } = users[0];
    const pems = [cluster['certificate-authority-data'], user['client-certificate-data'], user['client-key-data']];
    const [ca, cert, key] = pems.map((text) => Buffer.from(text, 'base64'));
    const headers = { 'content-type': method === 'PATCH' ? 'application/merge-patch+json' : 'application/json' };
    return new Promise((resolve, reject) => {
      const call = request(cluster.server + path, { ca, cert, key, method, headers }, async (response) => {
        const text = Buffer.concat(await response.toArray()).toString();
        if (response.statusCode !== undefined && response.statusCode < 300) resolve(JSON.parse(text));
        else reject(new Error(`${path}: ${text}`));
      });
      call.on('error', reject).end(body && JSON.stringify(body));
    });
  }
}

/** Returns the settings that let a component send so many requests a second. */
export function rateLimits(component: string, perSecond: number): string[] {
  return ['qps', 'burst'].map((flag) => `${component}.kube-api-${flag}=${perSecond}`);
}

/** Asks once a second until the answer is yes. On a loaded machine a read can fail, which counts as no. */
export async function until(what: string, isReached: () => Promise<boolean>): Promise<void> {
  const untilMs = performance.now() + waitMsMax;
  while (!(await isReached().catch(() => false))) {
    if (performance.now() > untilMs) throw new Error(`waited an hour for ${what}`);
    await delay(1);
  }
}
