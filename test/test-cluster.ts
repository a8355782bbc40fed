/**
 * A whole cluster for a test: the test acts as a user, injects faults, and lets virtual time pass until a condition
 * holds.
 */

import { containerWith } from '../actors/node/container/app/actor.ts';
import type { BuiltInProgram } from '../actors/programs/built-in-program.ts';
import { Cluster } from '../cluster/cluster.ts';
import { externalMachine } from '../cluster/cluster-part.ts';
import {
  type ClusterSpec,
  type ControlPlane,
  type NodeGroup,
  nodeAddressOf,
  nodesOf,
  singleControlPlane,
} from '../cluster/cluster-spec.ts';
import { actorDefinitions, type Settings } from '../cluster/components.ts';
import { Engine } from '../engine/engine.ts';
import type { ExternalActor } from '../engine/external-actor.ts';
import type { ChartFactory } from '../engine/statechart/chart.ts';
import { findKind, findResource, groupResource } from '../protocol/kubernetes/resources.ts';
import type { Message } from '../protocol/message.ts';
import type { DeleteOptions, KubernetesList, RequestRefused, RequestSucceeded } from '../protocol/messages/api.ts';
import type { ContainerExec, ContainerExeced, CriRefused } from '../protocol/messages/cri.ts';
import type { LogRead, LogWritten } from '../protocol/messages/streaming.ts';
import type {
  FailureKind,
  TrafficAnswered,
  TrafficAsk,
  TrafficInput,
  TrafficNodesChanged,
  TrafficReport,
  TrafficReported,
} from '../protocol/messages/traffic.ts';
import type { NodeConfig } from '../protocol/node-config.ts';
import type { KubernetesEvent, KubernetesObject, Node, Pod, Status } from '../protocol/objects.ts';
import { clientAddress, cloudSubject, containerAddress, nodeAddress } from '../protocol/subjects.ts';

/** The options of a test cluster; all but the seed have a default. */
export interface TestClusterOptions {
  seed?: number;
  /** The number of nodes of the default size, or groups of nodes; 3 by default. */
  nodes?: number | readonly NodeGroup[];
  controlPlane?: Partial<ControlPlane>;
  settings?: Settings;
  images?: ClusterSpec['images'];
  nodeGroups?: ClusterSpec['nodeGroups'];
  charts?: ChartFactory;
  /** Whether the run has a fingerprint. By default it has none: hashing every message takes a tenth of the time. */
  fingerprint?: boolean;
  fastForward?: boolean;
  /** More programs that images can name. */
  programs?: readonly BuiltInProgram[];
}

const clusterName = 'c';

/** Starts a cluster and waits until its nodes are Ready. */
export function startTestCluster(options: TestClusterOptions = {}): TestCluster {
  const built = new TestCluster(options);
  const first = objectReference('namespaces', 'default');
  built.until('the API server serves', () => built.call('object.get', first).type === 'request.succeeded');
  built.until('all nodes are Ready', () => built.readyNodes().length === built.cluster.nodes.length);
  return built;
}

/** A running cluster, and the actions of a test. Times are in ms of virtual time. */
export class TestCluster {
  readonly engine: Engine;
  readonly cluster: Cluster;
  readonly #user: ExternalActor;
  readonly #probe = clientAddress(clusterName, 'probe');

  constructor(options: TestClusterOptions) {
    const { nodes = 3, seed = 1, programs } = options;
    const groups = typeof nodes === 'number' ? [{ count: nodes }] : nodes;
    this.engine = new Engine({
      seed,
      definitions: actorDefinitions.map((one) =>
        programs && one.kind === 'container' ? containerWith(programs) : one,
      ),
      freezeMessages: true,
      fingerprint: options.fingerprint ?? false,
      ...(options.charts === undefined ? {} : { charts: options.charts }),
    });
    this.cluster = new Cluster(this.engine, {
      name: clusterName,
      nodes: nodesOf(groups),
      controlPlane: { ...singleControlPlane, ...options.controlPlane },
      settings: options.settings ?? {},
      images: options.images ?? [],
      nodeGroups: options.nodeGroups ?? [],
      ...(options.fastForward && { fastForward: true }),
    });
    this.cluster.start();
    this.#user = this.engine.addExternalActor(clientAddress(clusterName, 'user'), undefined, {
      machine: externalMachine,
    });
    this.traffic('probe', { target: '-', ratePerSecond: 0 });
  }

  // Actions of the user.

  /** Creates an object and returns it as stored. @throws Error with the Status of a refusal */
  create<T extends KubernetesObject>(object: T): T {
    return this.#ok(this.call('object.create', { ...this.#place(object), object })) as T;
  }

  get<T extends KubernetesObject>(resource: string, key: string): T {
    return this.#ok(this.call('object.get', objectReference(resource, key))) as T;
  }

  /** Returns an object, or undefined when it does not exist. */
  find<T extends KubernetesObject>(resource: string, key: string): T | undefined {
    const reply = this.call('object.get', objectReference(resource, key));
    return reply.type === 'request.refused' && reply.body.status.code === 404 ? undefined : (this.#ok(reply) as T);
  }

  list<T extends KubernetesObject>(
    resource: string,
    selection: { namespace?: string; labelSelector?: string; fieldSelector?: string } = {},
  ): T[] {
    return [
      ...((this.#ok(this.call('object.list', { resource, ...selection })) as unknown as KubernetesList).items as T[]),
    ];
  }

  pods(labelSelector?: string): Pod[] {
    return this.list<Pod>('pods', labelSelector === undefined ? {} : { labelSelector });
  }

  /** Changes an object by a JSON merge patch. */
  patch<T extends KubernetesObject>(resource: string, key: string, patch: unknown, subresource?: string): T {
    const body = { ...objectReference(resource, key), patchType: 'merge', patch, ...(subresource && { subresource }) };
    return this.#ok(this.call('object.patch', body)) as T;
  }

  scale(resource: string, key: string, replicas: number): void {
    this.patch(resource, key, { spec: { replicas } }, 'scale');
  }

  delete(resource: string, key: string, options: DeleteOptions = {}): void {
    this.#ok(this.call('object.delete', { ...objectReference(resource, key), options }));
  }

  /** Calls the API server and returns the Status of its refusal. @throws Error when the call succeeds */
  refusal(type: string, body: object): Status {
    const reply = this.call(type, body);
    if (reply.type !== 'request.refused') throw new Error(`${type} was not refused: ${JSON.stringify(reply.body)}`);
    return reply.body.status;
  }

  /** Returns the events about the object with this name, as `reason: message`, in the order they were created. */
  events(about: string): string[] {
    return this.list<KubernetesEvent>('events')
      .filter(({ involvedObject }) => involvedObject.name === about)
      .sort((a, b) => Number(a.metadata.resourceVersion) - Number(b.metadata.resourceVersion))
      .map(({ reason, message }) => `${reason}: ${message}`);
  }

  /**
   * Runs a command in a pod's container (the first by default), as `kubectl exec` does.
   *
   * @throws Error when it cannot run
   */
  exec(pod: string, command: readonly string[], container?: string): { exitCode: number; output: string } {
    const { spec, status } = this.get<Pod>('pods', pod);
    const running = status?.containerStatuses?.find((one) => container === undefined || one.name === container);
    const containerId = running?.containerID?.replace(/^.*:\/\//, '') ?? '';
    const body: ContainerExec['body'] = { containerId, command, timeoutSeconds: 60 };
    const runtime = nodeAddress(clusterName, spec.nodeName ?? '', 'runtime');
    const reply = this.#ask<ContainerExeced | CriRefused>(runtime, 'container.exec', body);
    if (reply.type === 'container.execed') return reply.body;
    throw new Error(`${command.join(' ')} in ${pod}: ${reply.body.message}`);
  }

  /** Returns the log of a pod's first container. */
  logs(pod: string): string[] {
    const { metadata, spec, status } = this.get<Pod>('pods', pod);
    const { name = '', containerID = '', state } = status?.containerStatuses?.[0] ?? {};
    const node = spec.nodeName ?? '';
    const keeper = state?.running
      ? containerAddress(clusterName, node, metadata.uid ?? '', name)
      : nodeAddress(clusterName, node, 'runtime');
    const body = { containerId: containerID.replace(/^.*:\/\//, ''), follow: false };
    this.#user.open<LogRead>(keeper, 'log.read', body);
    this.advance(50);
    return this.#user
      .takeReceived('log.written')
      .flatMap((one) => (one as LogWritten).body.lines.map(({ text }) => text));
  }

  // Traffic.

  /** Starts a traffic generator, which sends requests from now on. */
  traffic(called: string, input: Partial<TrafficInput> & { target: string }): void {
    const full: TrafficInput = {
      name: called,
      ratePerSecond: 10,
      nodes: this.cluster.nodes.map((node) => ({ name: node.name, address: node.address })),
      dns: `${clusterName}.master.dns`,
      startAt: this.engine.now(),
      ...input,
    };
    this.engine.spawn(clientAddress(clusterName, called), 'traffic', full, { machine: externalMachine });
  }

  /** Returns the measurements of a traffic generator so far. */
  trafficReport(called: string): TrafficReported['body'] {
    return this.#ask<TrafficReported>(clientAddress(clusterName, called), 'traffic.report', undefined).body;
  }

  /** Sends one request over the simulated network and returns its result. */
  sendRequest(to: string, node?: string): { ok: boolean; failure?: FailureKind; servedBy: string } {
    const body: TrafficAsk['body'] = node === undefined ? { target: to } : { target: to, node };
    return this.#ask<TrafficAnswered>(this.#probe, 'traffic.ask', body).body;
  }

  // Machines.

  /** Starts another machine, which joins as a node with this name. */
  join(node: string, group: Omit<NodeGroup, 'count' | 'prefix'> = {}): void {
    const [like] = nodesOf([{ ...group, count: 1 }]) as [NodeConfig];
    this.cluster.addNode({ ...like, name: node, address: nodeAddressOf(this.cluster.nodes.length) });
    const nodes = this.cluster.nodes.map(({ name, address }) => ({ name, address }));
    this.#user.send<TrafficNodesChanged>(this.#probe, 'traffic.nodes-changed', { nodes });
  }

  // Time and conditions.

  /**
   * Lets time pass until a condition holds, checked every `everyMs`.
   *
   * @throws Error when it does not within `withinMs`
   */
  until(description: string, holds: () => boolean, options: { withinMs?: number; everyMs?: number } = {}): number {
    const { withinMs = 120_000, everyMs = 250 } = options;
    const from = this.engine.now();
    while (!holds()) {
      if (this.engine.now() - from >= withinMs) throw new Error(`not within ${withinMs} ms: ${description}`);
      this.engine.runFor(everyMs);
    }
    return this.engine.now() - from;
  }

  /** Lets time pass and checks every `everyMs` that a condition still holds. @throws Error when it does not */
  during(ms: number, description: string, holds: () => boolean, everyMs = 1000): void {
    const end = this.engine.now() + ms;
    while (this.engine.now() < end) {
      if (!holds()) throw new Error(`${this.engine.now() - (end - ms)} ms on, no more: ${description}`);
      this.engine.runFor(everyMs);
    }
  }

  advance(ms: number): void {
    this.engine.runFor(ms);
  }

  /** Returns the names of the nodes whose condition Ready is True. */
  readyNodes(): string[] {
    const reply = this.call('object.list', { resource: 'nodes' });
    if (reply.type !== 'request.succeeded') return [];
    const nodes = (reply.body.object as unknown as KubernetesList).items as readonly Node[];
    return nodes.filter((node) => conditionOf(node, 'Ready') === 'True').map((node) => node.metadata.name);
  }

  /** Returns the pods that match the selector, are Ready and are not being deleted. */
  readyPods(labelSelector?: string): Pod[] {
    return this.pods(labelSelector).filter(
      (pod) => conditionOf(pod, 'Ready') === 'True' && pod.metadata.deletionTimestamp === undefined,
    );
  }

  // Calls.

  /** Calls the API server and returns its reply, also a refusal. */
  call(type: string, body: object): RequestSucceeded | RequestRefused {
    return this.#ask<RequestSucceeded | RequestRefused>(this.cluster.apiserver, type, body);
  }

  /** Sends an actor a message without a body. */
  tell(to: string, type: string): void {
    this.#user.send<Message>(to, type, undefined);
  }

  /** Sends a request to the cloud and returns its reply, also a refusal. */
  askCloud<Answer extends Message>(type: string, body: unknown): Answer {
    return this.#ask<Answer>(cloudSubject(clusterName), type, body);
  }

  #ask<Answer extends Message>(to: string, type: string, body: unknown): Answer {
    const request = this.#user.request<TrafficReport | Message>(to, type, body as undefined, { deadlineMs: 60_000 });
    const isAnswer = (message: Message) => message.request === request;
    this.engine.runUntil(() => this.#user.received.some(isAnswer), { withinMs: 61_000 });
    const reply = this.#user.received.find(isAnswer);
    this.#user.received = this.#user.received.filter((message) => !isAnswer(message));
    if (reply === undefined) throw new Error(`${type} to ${to} was never answered`);
    return reply as Answer;
  }

  #ok(reply: RequestSucceeded | RequestRefused): KubernetesObject {
    if (reply.type === 'request.succeeded') return reply.body.object;
    throw new Error(`refused: ${JSON.stringify(reply.body)}`);
  }

  #place(object: KubernetesObject): { resource: string; namespace?: string } {
    const kind = findKind(object.apiVersion, object.kind);
    if (kind === undefined) throw new Error(`there is no kind ${object.apiVersion} ${object.kind}`);
    const resource = groupResource(kind);
    return kind.namespaced ? { resource, namespace: object.metadata.namespace ?? 'default' } : { resource };
  }
}

/** Returns the status of an object's condition, or undefined when it has none of that type. */
export function conditionOf(object: Pod | Node, type: string): string | undefined {
  return object.status?.conditions?.find((condition) => condition.type === type)?.status;
}

/** Returns the reference for a key, `name` or `namespace/name`; the namespace is `default` when the key has none. */
function objectReference(resource: string, key: string): { resource: string; namespace?: string; name: string } {
  const slash = key.indexOf('/');
  if (slash >= 0) return { resource, namespace: key.slice(0, slash), name: key.slice(slash + 1) };
  return findResource(resource)?.namespaced === false
    ? { resource, name: key }
    : { resource, namespace: 'default', name: key };
}
