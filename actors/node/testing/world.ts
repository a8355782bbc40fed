/** A test world of nodes without kubelets: runtimes, pause and app containers, networks and a registry. */

import type { ActorDefinition, AnyEvent, RequestOptions, StreamKey } from '../../../protocol/actor.ts';
import type { ContainerProgram, RegistryImage } from '../../../protocol/container-program.ts';
import { defaultsOf } from '../../../protocol/flags.ts';
import type { Message } from '../../../protocol/message.ts';
import type { ContainerConfig } from '../../../protocol/messages/cri.ts';
import type { ForwardingRule } from '../../../protocol/messages/forwarding-rules.ts';
import type { Packet } from '../../../protocol/messages/network.ts';
import { informer } from '../../client-go/informer/actor.ts';
import { registry } from '../../outside/registry/actor.ts';
import { flags as registryFlags } from '../../outside/registry/flags.ts';
import { container } from '../container/app/actor.ts';
import { pause } from '../container/pause/actor.ts';
import { network } from '../network/actor.ts';
import { flags as networkFlags } from '../network/flags.ts';
import { runtime } from '../runtime/actor.ts';
import { flags as runtimeFlags } from '../runtime/flags.ts';

const apiserver = 'c.master.apiserver';
const dns = 'c.master.dns';
/** A program that responds without any delay, so that tests can calculate times. */
export const instant: ContainerProgram = { startupMs: 100, startupCpuMs: 0, latencyMs: 0, cpuMsPerRequest: 0 };

/** The options of a world. */
export interface TestNodesOptions {
  nodes?: number;
  images?: readonly RegistryImage[];
  runtime?: object;
  seed?: number;
}

/** The options with which the engine is created. */
export interface TestEngineOptions {
  seed: number;
  definitions: readonly ActorDefinition[];
  freezeMessages: boolean;
}

/** The part of an external actor that is used here. */
interface TestExternalActor {
  received: Message[];
  send<M extends Message>(to: string, type: M['type'], body: M['body']): void;
  request<M extends Message>(to: string, type: M['type'], body: M['body'], options?: RequestOptions): number;
  reply<M extends Message>(message: Message, type: M['type'], body: M['body']): void;
  open<M extends Message>(to: string, type: M['type'], body: M['body']): number;
  close(stream: number): void;
  takeReceived(type?: string): Message[];
  push<M extends Message>(opening: StreamKey, type: M['type'], body: M['body']): void;
  end(opening: StreamKey, reason?: string): void;
}

// biome-ignore lint/suspicious/noExplicitAny: external actors of the engine have more methods than are used here.
type EngineExternalActor = any;

/** The part of the engine that is used here. */
interface TestEngine {
  now(): number;
  runFor(ms: number): void;
  runUntil(holds: () => boolean, options: { withinMs: number }): void;
  spawn(address: string, kind: string, input: unknown, options?: { machine: string }): void;
  addExternalActor(
    address: string,
    handler?: (event: Message, externalActor: EngineExternalActor) => void,
    options?: { machine?: string },
  ): EngineExternalActor;
  record(recorder: { delivered(message: Message): void }): () => void;
}

/** Nodes n1, n2... with addresses 192.168.0.1... and subnets 10.244.1.0/24... The test simulates everybody else. */
export class TestNodes<E extends TestEngine = TestEngine> {
  readonly engine: E;
  /** The external actor at the kubelet's address, by which the test sends and receives messages. */
  readonly kubelet: TestExternalActor;
  readonly #names = new Map<string, readonly string[]>();
  #flows = 0;

  constructor(open: (scene: TestEngineOptions) => E, options: TestNodesOptions = {}) {
    const { nodes = 1, images = [{ image: '*', workload: instant }] } = options;
    this.engine = open({
      seed: options.seed ?? 1,
      definitions: [runtime, network, pause, container, registry, informer],
      freezeMessages: true,
    });
    const objects = Array.from({ length: nodes }, (_, i) => nodeObject(i + 1));
    this.engine.addExternalActor(apiserver, (event, externalActor: TestExternalActor) =>
      replyApi(event, externalActor, objects),
    );
    this.engine.addExternalActor(dns, (event, externalActor: TestExternalActor) =>
      this.#answerName(event, externalActor),
    );
    this.engine.spawn('c.registry', 'registry', { images, config: defaultsOf(registryFlags) });
    for (let i = 1; i <= nodes; i++) {
      const machine = { machine: `n${i}` };
      const node = `n${i}`;
      const nodeIP = `192.168.0.${i}`;
      const config = { ...defaultsOf(runtimeFlags), ...options.runtime };
      const networkInput = { node, nodeIP, apiserver, dns, config: defaultsOf(networkFlags) };
      this.engine.spawn(`c.node.n${i}.network`, 'network', networkInput, machine);
      this.engine.spawn(`c.node.n${i}.runtime`, 'container-runtime', { node, registry: 'c.registry', config }, machine);
    }
    this.kubelet = this.engine.addExternalActor('c.node.n1.kubelet', undefined, { machine: 'n1' });
    this.engine.runFor(1000);
  }

  /** Sends a request as the kubelet, and returns the reply. */
  request(to: string, type: string, body: unknown, withinMs = 60_000): Message<string, AnyEvent> {
    const number = this.kubelet.request<Message>(to, type, body, {
      deadlineMs: withinMs + 1,
      retries: 20,
      retryMs: 3000,
    });
    const isAnswer = (message: Message) => message.request === number;
    this.engine.runUntil(() => this.kubelet.received.some(isAnswer), { withinMs });
    const answer = this.kubelet.received.find(isAnswer);
    this.kubelet.received = this.kubelet.received.filter((message) => !isAnswer(message));
    if (answer === undefined) throw new Error(`no answer to ${type}`);
    return answer as Message<string, AnyEvent>;
  }

  requestRuntime(type: string, body: unknown, node = 'n1'): Message<string, AnyEvent> {
    return this.request(`c.node.${node}.runtime`, type, body);
  }

  runSandbox(uid: string, options: { node?: string; attempt?: number; hostNetwork?: boolean } = {}) {
    const { node = 'n1', attempt = 0, hostNetwork = false } = options;
    const config = { podUid: uid, name: uid, namespace: 'default', attempt, hostNetwork, hostname: uid };
    const answer = this.requestRuntime('sandbox.run', config, node);
    expectReply(answer, 'sandbox.started');
    return answer.body as { sandboxId: string; ip: string };
  }

  startContainer(sandboxId: string, config: Partial<ContainerConfig>, node = 'n1'): string {
    const full = { name: 'web', attempt: 0, image: 'web:1', env: {}, ports: [], resources: {}, ...config };
    const pulled = this.requestRuntime('image.pull', { image: full.image }, node);
    expectReply(pulled, 'image.pulled');
    const created = this.requestRuntime('container.create', { sandboxId, container: full }, node);
    expectReply(created, 'container.created');
    const { containerId } = created.body;
    expectReply(this.requestRuntime('container.start', { containerId }, node), 'container.started');
    return containerId;
  }

  /** Starts a pod with one container that serves on port 80, and returns its address once it listens. */
  startPod(uid: string, config: Partial<ContainerConfig> = {}, node = 'n1') {
    const { sandboxId, ip } = this.runSandbox(uid, { node });
    const containerId = this.startContainer(sandboxId, { ports: [{ containerPort: 80 }], ...config }, node);
    this.engine.runFor(1000);
    return { sandboxId, ip, containerId };
  }

  containerStatus(containerId: string) {
    return this.requestRuntime('runtime.list', {}).body.containers.find(
      (one: AnyEvent) => one.containerId === containerId,
    );
  }

  addDnsName(name: string, ...addresses: string[]): void {
    this.#names.set(name, addresses);
  }

  applyRules(node: string, ...set: ForwardingRule[]): void {
    this.request(`c.node.${node}.network`, 'rules.apply', { replace: true, set, remove: [] });
  }

  /** Sends a request from outside the cluster by a node's network. Returns the response and how long it took. */
  sendRequest(
    ip: string,
    port: number,
    options: { node?: string; path?: string; from?: string; method?: string } = {},
  ) {
    const { node = 'n1', path = '/', from = '203.0.113.7', method = 'GET' } = options;
    const client: TestExternalActor = this.engine.addExternalActor('c.client.test');
    this.#flows += 1;
    const flow = `c.client.test#${this.#flows}`;
    const packet: Packet = {
      flow,
      protocol: 'TCP',
      src: { ip: from, port: 40000 },
      dst: { ip, port },
      origin: 'c.client.test',
      hops: 0,
      payload: { kind: 'request', method, path, host: ip, bytes: 100 },
    };
    const sentAt = this.engine.now();
    client.send<Message>(`c.node.${node}.network`, 'packet.forward', packet);
    const reply = () =>
      client.received.find((message: Message) => (message.body as Packet).flow === flow)?.body as Packet;
    this.engine.runUntil(() => reply() !== undefined, { withinMs: 5000 });
    const packetBack = reply();
    const { payload } = packetBack ?? { payload: undefined };
    const answer = payload?.kind === 'response' ? payload.status : payload?.kind === 'reset' ? payload.reason : 'none';
    return { answer, packet: packetBack, tookMs: this.engine.now() - sentAt };
  }

  /** Returns the source addresses of the requests that containers receive while a function runs. */
  collectSources(act: () => void): string[] {
    const seen: string[] = [];
    const end = this.engine.record({
      delivered: ({ type, to, body }) => {
        const { payload, src } = body as Packet;
        if (type === 'packet.forward' && to.includes('.container.') && payload.kind === 'request') seen.push(src.ip);
      },
    });
    act();
    end();
    return seen;
  }

  #answerName(event: Message, externalActor: TestExternalActor): void {
    const { name } = event.body as { name: string };
    const addresses = this.#names.get(name);
    if (addresses === undefined) externalActor.reply<Message>(event, 'name.refused', { name, code: 'NXDOMAIN' });
    else externalActor.reply<Message>(event, 'name.resolved', { name, addresses, ttlSeconds: 5 });
  }
}

/** @throws Error if the reply has another type */
function expectReply(answer: Message, type: string): void {
  if (answer.type !== type) throw new Error(`not ${type} but ${answer.type}: ${JSON.stringify(answer.body)}`);
}

function nodeObject(index: number) {
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name: `n${index}`, resourceVersion: '5' },
    spec: { podCIDR: `10.244.${index}.0/24` },
    status: { addresses: [{ type: 'InternalIP', address: `192.168.0.${index}` }] },
  };
}

function replyApi(event: Message, externalActor: TestExternalActor, nodes: readonly AnyEvent[]): void {
  if (event.type !== 'object.list') return;
  const { resource, fieldSelector } = event.body as { resource: string; fieldSelector?: string };
  const existing = resource === 'nodes' ? nodes : [];
  const items = existing.filter((node) => !fieldSelector || fieldSelector === `metadata.name=${node.metadata.name}`);
  const object = { apiVersion: 'v1', kind: 'NodeList', metadata: { resourceVersion: '5' }, items };
  externalActor.reply<Message>(event, 'request.succeeded', { code: 200, object });
}

/** Returns a rule of the forwarding table. */
export function rule(key: string, change: Partial<ForwardingRule>): ForwardingRule {
  return {
    key,
    protocol: 'TCP',
    clusterIP: '10.96.0.10',
    port: 80,
    nodePort: 0,
    externalIPs: [],
    balancing: 'random',
    affinitySeconds: 0,
    endpoints: [],
    ...change,
  };
}
