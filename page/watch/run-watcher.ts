/** Watches a run through the hooks of a recorder, and tells what the page shows of it. It changes nothing in the run. */

import { inPlainWords } from '../../deploy/log/actor-names.ts';
import type { RecordedInput } from '../../engine/core/engine-input.ts';
import type { Recorder } from '../../engine/core/recorder.ts';
import type { Engine } from '../../engine/engine.ts';
import { renewedNodes } from '../../protocol/hollow-nodes.ts';
import { resourceOfKey } from '../../protocol/kubernetes/storage/storage-keys.ts';
import type { Message } from '../../protocol/message.ts';
import type { KeyValue } from '../../protocol/messages/etcd.ts';
import type { PacketForward } from '../../protocol/messages/network.ts';
import type { FastForwardSwitched, SendFailed } from '../../protocol/messages/system.ts';
import type { TrafficInput } from '../../protocol/messages/traffic.ts';
import type { EndpointSlice, KubernetesEvent, KubernetesObject, Node, Pod, Service } from '../../protocol/objects.ts';
import { nodeAddress, nodeOf, podAddress, unescapeToken } from '../../protocol/subjects.ts';
import type { FaultRecorded, InputEntered, TraceRecord } from '../../protocol/trace/records.ts';
import type { AddonComponent } from '../../runtimes/modules/addon-module.ts';
import { slicesResource } from '../../story/play/cluster-view.ts';
import type { HostFault } from '../../trace/outline/outage.ts';
import { storedVersionsIn } from '../../trace/stored-versions.ts';
import type { ShownPod, TrackLine } from '../snapshot/cluster-change.ts';
import { ChangeCollector, type ChangeSink } from './change-collector.ts';
import { HostReplicas } from './host-replicas.ts';
import { PlacedMessageCounter } from './message-counter.ts';
import { type NodeUseReader, nodeUseReader } from './node-use.ts';
import { reasonResources, WatchedReasons } from './reasons/watched-reasons.ts';
import { RecentKeys } from './recent-keys.ts';
import { RequestCounter } from './request-counter.ts';
import { WatchedFaults } from './watched-faults.ts';
import { type NodePatience, WatchedNodes } from './watched-nodes.ts';
import { podOrContainer, WatchedPods } from './watched-pods.ts';
import { WatchedReplicas } from './watched-replicas.ts';

/** The options of a watcher. */
export interface RunWatcherOptions extends NodePatience {
  /** When the run began, in ms since the Unix epoch. */
  readonly epochMs: number;
  readonly addons?: readonly AddonComponent[];
  readonly hasDnsPods?: boolean;
  /** Set for a trace whose clients have not noted their failed requests. */
  readonly lacksNotes?: boolean;
  /** Called with each version of a Secret, before anything that can quote it. */
  readonly onSecret?: ((secret: unknown) => void) | undefined;
}

/** Called with the new and the old version of an object, and the ms since the start. */
export type ObjectWriteListener = (
  resource: string,
  now: KubernetesObject | undefined,
  before: KubernetesObject | undefined,
  atMs: number,
) => void;

interface StoredVersion {
  readonly revision: number;
  /** Undefined once it is deleted. */
  readonly object: KubernetesObject | undefined;
}

/** The resources that the page shows something of. */
const watchedResources: ReadonlySet<string> = new Set([
  ...reasonResources,
  slicesResource,
  'leases.coordination.k8s.io',
]);

/** Matches the address of a container of a pod. */
const containerAddress = /^[^.]+\.node\.[^.]+\.pod\.([^.]+)\.container\.[^.]+$/;
/** Matches the address of a component of a node. */
const nodeComponentAddress = /^[^.]+\.node\.[^.]+\.([^.]+)$/;
/** The messages with which a look-up can end. */
const lookupEnds: ReadonlySet<string> = new Set(['name.resolved', 'name.refused', 'request.expired']);
/** In a cluster of more nodes, messages are counted by zone. */
const countedNodesMax = 200;

/** How often it is read what is used on the nodes, in ms. */
const usesEveryMs = 5000;

/** The deleted objects whose revisions are remembered. */
const deletedMax = 10_000;

/** Watches a run. */
export class RunWatcher implements Recorder {
  readonly #epochMs: number;
  readonly #onSecret: RunWatcherOptions['onSecret'];
  readonly #lacksNotes: boolean | undefined;
  readonly #collector: ChangeCollector;
  readonly #pods: WatchedPods;
  readonly #nodes: WatchedNodes;
  readonly #replicas: WatchedReplicas;
  readonly hostReplicas = new HostReplicas((address, role, atMs) => {
    this.#moveTo(atMs);
    this.#replicas.infer(address, role);
  });
  readonly #reasons: WatchedReasons;
  readonly #requests = new RequestCounter({
    podOf: (client) => this.#podOf(client),
    isSidecar: (client) => {
      const [, uid, container = ''] = podOrContainer.exec(client) ?? [];
      return uid !== undefined && this.#pods.isSidecar(unescapeToken(uid), container);
    },
    serviceAt: (address) => this.#pods.serviceAt(address),
  });
  readonly #messages: PlacedMessageCounter;
  readonly #faults: WatchedFaults;
  /** The watched objects by their keys, with their revisions: several API servers are told of every change. */
  readonly #stored = new Map<string, StoredVersion>();
  readonly #deletedKeys = new RecentKeys<string>(deletedMax);
  #secondMs = 0;
  /** Called with each write of a watched object: its new and its old version. */
  onWrite: ObjectWriteListener = () => {};
  #readUse: NodeUseReader | undefined;

  constructor(options: RunWatcherOptions, sink: ChangeSink) {
    const { epochMs, addons, hasDnsPods, lacksNotes, onSecret, ...patience } = options;
    this.#epochMs = epochMs;
    this.#onSecret = onSecret;
    this.#lacksNotes = lacksNotes;
    this.#collector = new ChangeCollector(sink);
    this.#faults = new WatchedFaults(epochMs, (fault) =>
      this.#collector.addFault({ ...fault, text: inPlainWords(this.#pods.withNames(fault.text)) }),
    );
    this.#pods = new WatchedPods(this.#collector);
    this.#nodes = new WatchedNodes(this.#collector, patience);
    this.#replicas = new WatchedReplicas(this.#collector, addons, hasDnsPods);
    this.#reasons = new WatchedReasons(this.#collector, {
      epochMs,
      pod: (uid) => this.#pods.shown(uid),
      node: (name) => this.#nodes.shown(name),
      listensFrom: (uid, container) => this.#pods.listensFrom(uid, container),
      hasLeader: (component) => this.#replicas.hasLeader(component),
    });
    this.#messages = new PlacedMessageCounter((node) =>
      this.#nodes.size > countedNodesMax ? `zone/${this.#nodes.zoneOf(node)}` : `node/${node}`,
    );
  }

  /** Reads from the run itself, where it is at hand, what its records lack: the use of nodes. */
  readFrom(engine: Engine, cluster: string): void {
    this.#readUse = nodeUseReader(engine, cluster);
  }

  #podOf(container: string): ShownPod | undefined {
    return this.#pods.shown(unescapeToken(containerAddress.exec(container)?.[1] ?? ''));
  }

  /** Adds a sentence of what happened. */
  addLine(line: TrackLine): void {
    this.#collector.addLine({ ...line, text: this.#pods.withNames(line.text) });
  }

  /** Hands on what was collected until a time, in ms since the Unix epoch. `isSettled` says that no command is half done. */
  flush(atMs: number, isSettled = false): void {
    this.#reasons.settle(this.#moveTo(atMs));
    if (isSettled) this.#faults.moveTo(Number.POSITIVE_INFINITY);
    this.#collector.flush();
  }

  /** Begins to watch a cluster that runs already, at a time in ms since the Unix epoch. */
  begin(atMs: number): void {
    this.#secondMs = Math.floor((atMs - this.#epochMs) / 1000) * 1000;
    this.#replicas.beganMs = this.#moveTo(atMs);
    this.#nodes.beganMs = this.#replicas.beganMs;
  }

  /** Handles an object as etcd has it, which is how a watcher that joins a running cluster begins. */
  handleStored({ key, value, modRevision, version }: KeyValue, atMs: number): void {
    const resource = resourceOfKey(key);
    const before = this.#stored.get(key);
    if (resource === 'secrets' && version > 0) this.#onSecret?.(value);
    if (resource === 'events' && version > 0) {
      this.#moveTo(atMs);
      this.#reasons.addEvent(value as KubernetesEvent);
    }
    if (resource === undefined || !watchedResources.has(resource) || (before?.revision ?? 0) >= modRevision) return;
    const object = version > 0 ? (value as KubernetesObject) : undefined;
    const elapsedMs = this.#moveTo(atMs);
    this.#stored.set(key, { revision: modRevision, object });
    if (object === undefined) this.#forgetDeleted(key);
    this.#setObject(resource, key, object, before?.object, elapsedMs);
    const { namespace = '', name = '' } = (object ?? before?.object)?.metadata ?? {};
    if (reasonResources.has(resource)) this.#reasons.set(resource, namespace, name, object);
    if (resource === slicesResource && object !== undefined) this.#reasons.setSlice(object as EndpointSlice);
    this.onWrite(resource, object, before?.object, elapsedMs);
  }

  /** Forgets the oldest of too many deleted objects. Its name may have been taken by a new one. */
  #forgetDeleted(key: string): void {
    const oldest = this.#deletedKeys.add(key);
    if (oldest !== undefined && this.#stored.get(oldest)?.object === undefined) this.#stored.delete(oldest);
  }

  /** Returns the address of the kubelet's worker for a shown pod, or of its hollow node; undefined for a pod that is gone. */
  podActor(id: number, cluster: string): string | undefined {
    const pod = this.#pods.find(id);
    if (pod && this.#nodes.shown(pod.node)?.isHollow) return nodeAddress(cluster, pod.node, 'kubelet');
    return pod && podAddress(cluster, pod.node, pod.uid);
  }

  readonly spawned: NonNullable<Recorder['spawned']> = ({ address, kind, input }, atMs) => {
    this.setProcess(address, true, atMs);
    this.#faults.handleSpawned(address, atMs);
    // What ran before the recording began comes without its input.
    if (input === undefined) return;
    if (address.endsWith('.node-lifecycle-controller')) this.#nodes.beginChecks(atMs - this.#epochMs);
    if (kind === 'traffic' && !this.#lacksNotes) this.#requests.handleGenerator(address, input as TrafficInput);
    this.#setListening(address, Number.POSITIVE_INFINITY);
  };

  readonly ended: NonNullable<Recorder['ended']> = ({ address }, atMs) => {
    this.setProcess(address, false, atMs);
    this.#messages.forget(address);
    this.#requests.causes.forget(address);
    this.#faults.handleEnded(address, atMs);
  };

  readonly stepped: NonNullable<Recorder['stepped']> = (address, _event, _isAnswered, state, atMs) => {
    this.#moveTo(atMs);
    this.#replicas.step(address, state);
  };

  readonly logged: NonNullable<Recorder['logged']> = (address, _level, text, fields, atMs) =>
    this.#requests.handleLine(address, text, fields, this.#moveTo(atMs));

  readonly sent = (message: Message, atMs: number): void => {
    if (message.type === 'port.listen') this.#setListening(message.from, atMs);
    this.#requests.handleSent(message, atMs - this.#epochMs);
    if (message.type !== 'object.create' && message.type !== 'object.patch') return;
    this.#moveTo(atMs);
    this.#reasons.handleMessage(message);
  };

  #setListening(address: string, fromMs: number): void {
    const [, uid = '', container] = podOrContainer.exec(address) ?? [];
    if (container !== undefined) this.#pods.setListening(unescapeToken(uid), unescapeToken(container), fromMs);
  }

  readonly delivered = (message: Message, receiver: string, atMs: number): void => {
    const elapsedMs = this.#moveTo(atMs);
    if (message.type === 'packet.forward') {
      const sentMs = message.sentAt - this.#epochMs;
      this.#requests.handleDelivered((message as PacketForward).body, receiver, sentMs, elapsedMs);
      return;
    }
    this.#requests.causes.handleMessage(receiver, message.type);
    if (lookupEnds.has(message.type)) this.#requests.handleLookupEnd(message, receiver, elapsedMs);
    if (message.type === 'request.refused') this.#reasons.handleRefusal(message, elapsedMs);
    if (message.type === 'send.failed') this.#handleFailure(message as SendFailed, elapsedMs);
    if (message.type === 'fast-forward.switched')
      this.#nodes.switchFastForward((message as FastForwardSwitched).body, elapsedMs);
    this.#messages.countWay(message, receiver);
    // A reply to a write can overtake the changes before it.
    if (message.type !== 'kv.committed') for (const { kv } of storedVersionsIn(message)) this.handleStored(kv, atMs);
  };

  #handleFailure({ body: { type, to, body } }: SendFailed, atMs: number): void {
    if (type === 'packet.forward') this.#requests.handleDropped(body as PacketForward['body'], to, atMs);
  }

  readonly dropped = (message: Message, receiver: string, _why: string, atMs: number): void => {
    if (message.type !== 'packet.forward') return;
    const elapsedMs = this.#moveTo(atMs);
    const { body } = message as PacketForward;
    // What TCP carries is sent again. If that is in vain, its sender gets `send.failed`.
    const { resends, via = [] } = message.options ?? {};
    if (resends === undefined) this.#requests.handleDropped(body, receiver, elapsedMs);
    else this.#requests.handleLost(body, [...via, receiver], message.sentAt - this.#epochMs);
  };

  readonly input: NonNullable<Recorder['input']> = (input) => {
    const atMs = this.#epochMs + input.atUs / 1000;
    this.handleFaultRecord({ what: 'input.entered', input, atMs, clockMs: atMs, host: '' });
  };

  readonly faultReported = (fault: string, atMs: number): void => {
    this.handleFaultRecord({ what: 'fault.told', fault, atMs, clockMs: atMs, host: '' });
  };

  /** Handles an input or the words for a fault. Only its record has the time: an input counts from its host's start. */
  handleFaultRecord(record: InputEntered | FaultRecorded): void {
    const deed = record.what === 'input.entered' ? (record.input as RecordedInput).deed : undefined;
    const command = deed && 'do' in deed ? deed : undefined;
    if (command?.do === 'pause' || command?.do === 'resume')
      this.pause(command.args[0], command.args[1], record.clockMs);
    if (record.what === 'fault.told' || command?.do === 'tellFault') this.#moveTo(record.clockMs);
    this.#faults.handleRecord(record);
  }

  /** Handles the record of a host, after the hooks. A packet to a host that is gone neither arrives nor is dropped. */
  handleHostRecord(record: TraceRecord): void {
    this.hostReplicas.handleRecord(record);
    if (record.what === 'message.sent' && record.message.type === 'packet.forward')
      this.#requests.expectAnswer(record.message as unknown as PacketForward, record.clockMs - this.#epochMs);
  }

  /** Adds what is going to happen to the hosts of a trace. Each fault is shown when its time has come. */
  expectHostFaults(faults: readonly HostFault[]): void {
    this.#faults.expect(faults);
  }

  /** Handles the pause of a process for some ms from a time on, in ms since the Unix epoch. */
  pause(address: string, ms: number, atMs: number): void {
    this.#replicas.pause(address, this.#moveTo(atMs) + ms);
  }

  /** Adds a lasting fault that began before the run was watched, at a time in ms since the Unix epoch. */
  addFault(id: string, what: string, beganMs: number): void {
    const atUs = (beganMs - this.#epochMs) * 1000;
    this.input({ atUs, events: 0, deed: { do: 'tellFault', args: [what, { id, is: 'begin' }] } });
  }

  /** Moves to a time in ms since the Unix epoch. Returns the ms since the start. */
  #moveTo(atMs: number): number {
    const elapsedMs = atMs - this.#epochMs;
    this.#faults.moveTo(atMs);
    while (elapsedMs >= this.#secondMs + 1000) this.#endSecond();
    if (elapsedMs > this.#collector.atMs) this.#reasons.settle(this.#collector.atMs);
    this.#collector.moveTo(elapsedMs);
    return elapsedMs;
  }

  #endSecond(): void {
    const fromMs = this.#secondMs;
    this.#secondMs += 1000;
    this.#reasons.settle(this.#collector.atMs);
    this.#collector.moveTo(this.#secondMs);
    this.#nodes.findSilent(this.#secondMs);
    this.#replicas.passSecond();
    this.#reasons.passSecond(this.#secondMs);
    if (this.#secondMs % usesEveryMs === 0) this.readUses();
    this.#collector.addSecond(
      this.#requests.endSecond(fromMs, (node) => this.#nodes.shown(node)?.power === 'no power'),
      this.#messages.endSecond(),
    );
  }

  /** Reads what is used on all nodes. The CPU is known from the second time on. */
  readUses(): void {
    if (this.#readUse !== undefined) this.#nodes.readUses(this.#readUse);
  }

  /** Handles the start or the end of a process. */
  setProcess(address: string, runs: boolean, atMs: number): void {
    const elapsedMs = this.#moveTo(atMs);
    const pod = containerAddress.exec(address)?.[1];
    if (pod !== undefined) {
      if (runs) this.#pods.startContainer(unescapeToken(pod), address);
      else this.#pods.endContainer(unescapeToken(pod), address);
      return;
    }
    const component = nodeComponentAddress.exec(address)?.[1];
    if (component !== undefined) this.#nodes.setProcess(nodeOf(address) ?? '', component, runs, elapsedMs);
    else if (runs) this.#replicas.start(address);
    else this.#replicas.end(address);
  }

  #setObject(
    resource: string,
    key: string,
    now: KubernetesObject | undefined,
    before: KubernetesObject | undefined,
    atMs: number,
  ): void {
    const name = key.slice(key.lastIndexOf('/') + 1);
    const elapsedOf = (time: string | undefined) => Date.parse(time ?? '') - this.#epochMs;
    if (resource === 'pods') {
      // Another pod may have taken the name.
      if (before !== undefined && before.metadata.uid !== now?.metadata.uid)
        this.#pods.remove(before.metadata.uid ?? '');
      if (now !== undefined) this.#pods.set(now as Pod);
    } else if (resource === 'nodes') {
      if (now === undefined) this.#nodes.remove(name);
      else this.#nodes.set(now as Node, atMs, elapsedOf);
    } else if (resource === 'services') this.#setService(key, now as Service | undefined);
    else if (key.includes('/kube-node-lease/') && now !== undefined)
      for (const node of renewedNodes(now)) this.#nodes.renew(node, atMs, elapsedOf(Object(now).spec?.renewTime));
  }

  #setService(key: string, service: Service | undefined): void {
    const name = key.split('/').slice(-2).join('/');
    if (name === 'default/kubernetes') return;
    this.#requests.targets.setService(name, service);
    this.#pods.setService(name, service);
    const ports = (service?.spec.ports ?? []).map(({ port }) => port);
    this.#collector.setService(name, service && { key: name, ports });
  }
}
