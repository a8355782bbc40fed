/** A whole cluster: from empty machines until all pods are Ready, then at rest, then with traffic. */

import { maxRetries } from '../actors/client-go/rest.ts';
import { Cluster } from '../cluster/cluster.ts';
import { externalMachine } from '../cluster/cluster-part.ts';
import { nodesOf, singleControlPlane } from '../cluster/cluster-spec.ts';
import { actorDefinitions, type Settings } from '../cluster/components.ts';
import { Engine, type EngineOptions } from '../engine/engine.ts';
import type { KubernetesList, ObjectCreate, ObjectList, RequestSucceeded } from '../protocol/messages/api.ts';
import type { TrafficInput, TrafficReport, TrafficReported } from '../protocol/messages/traffic.ts';
import type { ReplicationController, Service } from '../protocol/objects.ts';
import { clientAddress, controlPlaneGroup } from '../protocol/subjects.ts';
import { withLargePodNetwork } from '../story/story-cluster.ts';

/** The size of a cluster. */
export interface Size {
  nodes: number;
  pods: number;
  /** The CPU time of a request to one of the pods. */
  cpuMsPerRequest?: number;
}

const replicas = 100;
const serverImage = 'registry.example/server:1.0';

/** Starts a cluster without any pods. */
export function startEmpty(size: Size, options: Partial<EngineOptions> = {}, settings: Settings = {}): Cluster {
  const engine = new Engine({ seed: 1, definitions: actorDefinitions, ...options });
  const cluster = new Cluster(engine, {
    name: 'bench',
    nodes: nodesOf([{ count: size.nodes, zones: ['a', 'b', 'c'] }]),
    controlPlane: singleControlPlane,
    settings: withLargePodNetwork(settings),
    images:
      size.cpuMsPerRequest === undefined
        ? []
        : [{ image: serverImage, workload: { cpuMsPerRequest: size.cpuMsPerRequest } }],
  });
  cluster.start();
  return cluster;
}

/**
 * Creates the pods with ReplicationControllers of 100 replicas, and runs until all are Ready. Returns the virtual
 * seconds that this took.
 */
export function startPods(cluster: Cluster, size: Size): number {
  const { engine } = cluster;
  engine.addExternalActor(clientAddress('bench', 'user'), undefined, { machine: externalMachine });
  const from = engine.now();
  engine.runFor(5000);
  for (let i = 0; i < size.pods / replicas; i++) {
    const object = controllerOf(`load-${i}`);
    sendRequest<ObjectCreate>(cluster, 'object.create', {
      resource: 'replicationcontrollers',
      namespace: 'default',
      object,
    });
  }
  while (readyPods(cluster) < size.pods) {
    engine.runFor(5000);
    if (engine.now() - from > 24 * 3_600_000) throw new Error(`only ${readyPods(cluster)} pods are Ready after a day`);
  }
  return (engine.now() - from) / 1000;
}

/**
 * Creates a Service for each ReplicationController, and sends `ratePerSecond` requests to each Service from outside.
 */
export function startTraffic(cluster: Cluster, size: Size, ratePerSecond: number): void {
  const { engine, nodes } = cluster;
  const names = Array.from({ length: size.pods / replicas }, (_, i) => `load-${i}`);
  for (const name of names) {
    const object = serviceOf(name);
    sendRequest<ObjectCreate>(cluster, 'object.create', { resource: 'services', namespace: 'default', object });
  }
  engine.runFor(5000); // until every node knows the Services
  for (const name of names) {
    const input: TrafficInput = {
      name,
      target: `http://${name}.default/`,
      ratePerSecond,
      nodes: nodes.map((node) => ({ name: node.name, address: node.address })),
      dns: controlPlaneGroup('bench', 'dns'),
      startAt: engine.now(),
    };
    engine.spawn(clientAddress('bench', name), 'traffic', input, { machine: externalMachine });
  }
  engine.runFor(5000); // until DNS has answered all clients
}

/**
 * Returns how many requests were served since the traffic began.
 *
 * @throws Error where any failed, since then the figures mean nothing
 */
export function countServedRequests(cluster: Cluster, size: Size): number {
  const { engine } = cluster;
  const user = engine.addExternalActor(clientAddress('bench', 'user'));
  for (let i = 0; i < size.pods / replicas; i++) {
    user.request<TrafficReport>(clientAddress('bench', `load-${i}`), 'traffic.report', undefined);
  }
  engine.runFor(1000);
  const reports = user.takeReceived().filter(({ type }) => type === 'traffic.reported') as TrafficReported[];
  const seconds = reports.flatMap(({ body }) => body.seconds);
  const failed = seconds.reduce((sum, second) => sum + second.failed, 0);
  if (failed > 0) throw new Error(`${failed} requests failed`);
  return seconds.reduce((sum, { ok }) => sum + ok, 0);
}

function serviceOf(name: string): Service {
  const spec = { selector: { app: name }, ports: [{ port: 80, targetPort: 8080 }] };
  return { apiVersion: 'v1', kind: 'Service', metadata: { name, namespace: 'default' }, spec };
}

function controllerOf(name: string): ReplicationController {
  const labels = { app: name };
  return {
    apiVersion: 'v1',
    kind: 'ReplicationController',
    metadata: { name, namespace: 'default' },
    spec: {
      replicas,
      selector: labels,
      template: {
        metadata: { labels },
        spec: {
          containers: [
            {
              name: 'server',
              image: serverImage,
              ports: [{ containerPort: 8080 }],
              resources: { requests: { cpu: '50m', memory: '64Mi' } },
            },
          ],
        },
      },
    },
  };
}

/**
 * Returns the number of Ready pods, as their controllers count them. To list the pods themselves would take much
 * longer.
 */
function readyPods(cluster: Cluster): number {
  const body = { resource: 'replicationcontrollers', resourceVersion: '0' };
  const { items } = sendRequest<ObjectList>(cluster, 'object.list', body) as KubernetesList;
  return items.reduce((sum, item) => sum + ((item as ReplicationController).status?.readyReplicas ?? 0), 0);
}

/**
 * Sends a request to the API server, and waits for the answer. While many nodes register, the server may ask for a
 * retry.
 */
function sendRequest<M extends ObjectCreate | ObjectList>(cluster: Cluster, type: M['type'], body: M['body']): unknown {
  const { engine, apiserver } = cluster;
  const user = engine.addExternalActor(clientAddress('bench', 'user'));
  const request = user.request<M>(apiserver, type, body, { retriesWhenTold: maxRetries });
  engine.runUntil(() => user.received.some((message) => message.request === request), { withinMs: 30_000 });
  const answer = user.takeReceived().find((message) => message.request === request);
  if (answer?.type !== 'request.succeeded') throw new Error(`the API server answered ${type} with ${answer?.type}`);
  return (answer.body as RequestSucceeded['body']).object;
}
