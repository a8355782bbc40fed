/** A cluster on an engine: starts every component on its machine, and adds and removes nodes later. */

import { type Addon, type Placement, placeOf, tokenOf } from '../actors/addons/addon.ts';
import { enabledReconcilers } from '../actors/control-plane/controller-manager/reconcilers.ts';
import { registrationEveryMs } from '../actors/node/hollow/state.ts';
import type { Engine } from '../engine/engine.ts';
import { copyWith } from '../protocol/copy-object.ts';
import { hollowNodeKind, isHollow } from '../protocol/hollow-nodes.ts';
import { byteCount, cpuMilli } from '../protocol/kubernetes/quantity.ts';
import type { NodeConfig } from '../protocol/node-config.ts';
import {
  clientAddress,
  controlPlaneAddress,
  controlPlaneGroup,
  hostAddress,
  nodeAddress,
  registryAddress,
} from '../protocol/subjects.ts';
import { newestVersion, olderOf } from '../protocol/versions.ts';
import { addonInput } from './addon-input.ts';
import { ApiServers } from './api-servers.ts';
import { CertificateGuard } from './certificate-guard.ts';
import {
  type ClusterPart,
  controlPlaneMachine,
  externalMachine,
  type hostActors,
  outsideAddonsOf,
  runsOutsideAddons,
} from './cluster-part.ts';
import { type ClusterSpec, type ControlPlane, replicaCountOf } from './cluster-spec.ts';
import { type ComponentConfigs, type Components, componentsOf, parseSettings } from './components.ts';
import { markControlPlane } from './control-plane-marks.ts';
import { findDisturbance } from './fast-forward.ts';
import { startHypervisor } from './hypervisor.ts';
import { versionAt } from './upgrades.ts';

/** The cores of each machine of the control plane, which are as many as those of a node by default. */
const controlPlaneCores = 4;
/** Up to so many nodes, each kube-proxy gets each change of an EndpointSlice in a message of its own. */
const smallNodesMax = 100;

const nodesAtOnce = 200;
const bootEveryMs = 8;

/** A cluster on an engine, as a whole or as one host's part of it. Nodes can join later. */
export class Cluster {
  readonly engine: Engine;
  readonly spec: ClusterSpec;
  readonly #components: Components;
  readonly #part: ClusterPart | undefined;
  /** By version. */
  readonly #configs = new Map<string, ComponentConfigs>();
  /** It follows from the specification, and is worked out when the first hollow node starts. */
  #sharesRenewals: boolean | undefined;
  /** By name. It changes during a run, and a run can go back to an earlier state, so it is not private. */
  readonly nodesByName = new Map<string, NodeConfig>();
  /** When the next hollow node may register, in ms since the Unix epoch. It is saved with the run too. */
  nextHollowTurnMs = 0;

  /**
   * Creates a cluster from its specification. `part` is what runs on this engine: by default all of it. Nothing runs
   * yet.
   *
   * @throws FlagError when a setting is unknown or has an invalid value
   */
  constructor(engine: Engine, spec: ClusterSpec, part?: ClusterPart) {
    this.engine = engine;
    this.spec = spec;
    this.#part = part;
    this.#components = componentsOf(spec.addons);
    this.configsOf(spec.version);
  }

  /** Its components, with those of its add-ons. */
  get components(): Components {
    return this.#components;
  }

  /** Returns the name of the add-on that takes the place of a built-in component; undefined if none does. */
  replacementOf(component: string): string | undefined {
    return this.#components.addons.find(({ replaces }) => replaces === component)?.name;
  }

  /** Returns the settings of all components in a version of Kubernetes. */
  configsOf(version = newestVersion): ComponentConfigs {
    return this.#configs.getOrInsertComputed(version, () =>
      parseSettings(this.spec.settings, version, this.#components.flags),
    );
  }

  /** The version of the oldest API server, which new nodes get. */
  get version(): string {
    const { name, controlPlane, version = newestVersion } = this.spec;
    const servers = Array.from({ length: controlPlane.apiserver }, (_, i) => controlPlaneAddress(name, 'apiserver', i));
    return servers.map((server) => versionAt(this.engine, server) ?? version).reduce(olderOf);
  }

  /** Returns the nodes that were started and not removed, in that order, whether they run or not. */
  get nodes(): readonly NodeConfig[] {
    return [...this.nodesByName.values()];
  }

  /** Returns the queue group of the API servers. */
  get apiserver(): string {
    return controlPlaneGroup(this.spec.name, 'apiserver');
  }

  /** Returns the address of metrics-server. */
  get metricsServer(): string {
    return controlPlaneAddress(this.spec.name, 'metrics-server', 0);
  }

  /**
   * Returns a reading of an add-on that runs outside the cluster, such as the `cost` of the `cloud`; undefined where it
   * does not run on this host.
   */
  read(addon: string, reading: string): unknown {
    return this.engine.read(this.outsideAddress(addon), reading);
  }

  /** Returns the address of a host's actor, such as the gateway. In a cluster of several hosts each has its own. */
  hostActorAddress(name: (typeof hostActors)[number]): string {
    return this.#part === undefined && name === 'registry'
      ? registryAddress(this.spec.name)
      : this.outsideAddress(name);
  }

  /** Returns the address of a story's user or traffic. */
  clientAddress(name: string): string {
    return clientAddress(this.spec.name, name);
  }

  /** Returns the address of an actor outside the cluster on this host, such as the cloud. */
  outsideAddress(name: string): string {
    const { spec } = this;
    return this.#part === undefined ? clientAddress(spec.name, name) : hostAddress(spec.name, this.#part.host, name);
  }

  /** Starts all components. The cluster comes up by their messages while the engine runs. */
  start(nodes = this.#part?.nodes ?? this.spec.nodes): void {
    const guard = new CertificateGuard(this.engine, this.spec.certificates);
    this.engine.setGuard(guard, guard.firstEndMs());
    this.engine.keepConnections(new ApiServers(this.spec, this.#replicas('apiserver')));
    if (this.spec.fastForward) this.engine.enableFastForward(this.outsideAddress('fast-forward'), findDisturbance);
    this.engine.placeMachine(externalMachine, {});
    const replicas = Math.max(
      ...Object.values(this.spec.controlPlane),
      ...this.#addonsOn('control-plane').map(({ replicas = 1 }) => replicas),
    );
    for (let i = 0; i < replicas; i++) {
      const zone = this.spec.masterZones?.[i % this.spec.masterZones.length];
      this.#placeMachine(controlPlaneMachine(i), zone, controlPlaneCores);
    }
    this.#startControlPlane();
    const registry = { images: this.spec.images, config: this.configsOf().registry };
    // The registry keeps no state, so every host has one, as a mirror near its nodes.
    this.engine.spawn(this.hostActorAddress('registry'), 'registry', registry, { machine: externalMachine });
    this.#startOutside();
    for (const [i, node] of nodes.entries()) this.bootNode(node, i);
  }

  /**
   * Starts the n-th node of the set-up. Those of a large new host boot one after the other: thousands that register in
   * the same instant are refused by the API server, and all try again in the same instant.
   */
  bootNode(node: NodeConfig, index: number): void {
    const inMs = this.#part?.isNew && !isHollow(node) ? (index - nodesAtOnce) * bootEveryMs : 0;
    if (inMs > 0) this.engine.after(inMs, this.hostActorAddress('registry'), () => this.addNode(node));
    else this.addNode(node);
  }

  /**
   * Starts a machine that joins the cluster as a node: a hollow one, or one with its network, container runtime, kubelet
   * and kube-proxy. They have the version of the API servers by default.
   *
   * @throws Error when a node of that name was started before
   */
  addNode(node: NodeConfig, version = this.version): void {
    if (this.nodesByName.has(node.name)) throw new Error(`a node named "${node.name}" is already in the cluster`);
    this.nodesByName.set(node.name, node);
    const cores = cpuMilli(node.capacity.cpu) / 1000;
    this.#placeMachine(node.name, node.zone, cores);
    if (isHollow(node)) this.#startHollowNode(node, version);
    else this.#startAgents(node, version, cores);
  }

  #startHollowNode(node: NodeConfig, version: string): void {
    const nowMs = this.engine.now();
    const turnMs = Math.max(nowMs, this.nextHollowTurnMs);
    this.nextHollowTurnMs = turnMs + registrationEveryMs;
    const input = {
      nodesAhead: Math.round((turnMs - nowMs) / registrationEveryMs),
      node: markControlPlane(node, version),
      apiserver: this.apiserver,
      registry: this.hostActorAddress('registry'),
      ...this.#versionInput('kubelet', version),
    };
    this.#sharesRenewals ??= this.#mayShareRenewals();
    if (this.#sharesRenewals) this.engine.shareRenewals();
    this.engine.spawn(nodeAddress(this.spec.name, node.name, 'kubelet'), hollowNodeKind, input, { machine: node.name });
  }

  /** Only Troupe's own node controller understands a shared renewal, and certificates end for each node by itself. */
  #mayShareRenewals(): boolean {
    const { kubelet, 'kube-controller-manager': manager } = this.configsOf(this.spec.version);
    const isOwnController =
      this.spec.controlPlane['controller-manager'] > 0 &&
      this.replacementOf('kube-controller-manager') === undefined &&
      enabledReconcilers(manager).some(({ kind }) => kind === 'node-lifecycle-controller');
    return isOwnController && !kubelet['send-all-renewals'] && this.spec.certificates === undefined;
  }

  #startAgents(node: NodeConfig, version: string, cores: number): void {
    const { name } = this.spec;
    const nodeInput = { node: node.name, nodeIP: node.address, apiserver: this.apiserver };
    const start = (component: string, kind: string, input: object) => {
      if (this.replacementOf(kind) !== undefined) return;
      const ownInput = copyWith(input, this.#versionInput(kind, version));
      this.engine.spawn(nodeAddress(name, node.name, component), kind, ownInput, { machine: node.name });
    };
    start('network', 'network', copyWith(nodeInput, { dns: controlPlaneGroup(name, 'dns'), cores }));
    const registry = this.hostActorAddress('registry');
    const machine = { cores, memoryBytes: byteCount(node.capacity.memory) };
    start('runtime', 'container-runtime', { node: node.name, registry, machine, ...this.#ownEgress() });
    start('kubelet', 'kubelet', { node: markControlPlane(node, version), apiserver: this.apiserver });
    start('kube-proxy', 'kube-proxy', this.#mayBeLarge() ? copyWith(nodeInput, { acceptsBatches: true }) : nodeInput);
    for (const addon of this.#addonsOn('nodes'))
      this.#startAddon(addon, nodeAddress(name, node.name, tokenOf(addon)), node.name, { node });
  }

  /** Removes a machine with all that runs on it. Its Node object stays. */
  removeNode(name: string): void {
    if (this.nodesByName.delete(name)) this.engine.removeMachine(name);
  }

  /** Returns whether the cluster may have many nodes. One of several hosts knows only its own. */
  #mayBeLarge(): boolean {
    return this.#part !== undefined || Math.max(this.spec.nodes.length, this.nodesByName.size) > smallNodesMax;
  }

  /** Starts the hypervisor, which starts machines, and the add-ons that run outside the cluster. */
  #startOutside(): void {
    const hypervisor = this.outsideAddress('hypervisor');
    if (this.#part === undefined || runsOutsideAddons(this.#part)) startHypervisor(this, hypervisor);
    for (const addon of outsideAddonsOf(this.#part, this.#components.addons))
      this.#startAddon(addon, this.outsideAddress(addon.name), externalMachine, { hypervisor });
  }

  #startControlPlane(): void {
    const { name, controlPlane } = this.spec;
    const members = Array.from({ length: controlPlane.etcd }, (_, i) => controlPlaneAddress(name, 'etcd', i));
    const start = (component: keyof ControlPlane, kind: string, input: object) => {
      if (this.replacementOf(kind) !== undefined) return;
      for (const i of this.#replicas(component)) {
        const address = controlPlaneAddress(name, component, i);
        const ownInput = { ...input, ...this.#versionInput(kind, this.spec.version) };
        this.engine.spawn(address, kind, ownInput, { machine: controlPlaneMachine(i) });
      }
    };
    const here = this.#replicas('etcd');
    const ownMember = here.length === 1 && members.length > 1 && { ownMember: here[0] };
    start('etcd', 'etcd', { members });
    start('apiserver', 'kube-apiserver', { etcd: members, ...this.#ownEgress(), ...ownMember });
    start('controller-manager', 'kube-controller-manager', { apiserver: this.apiserver });
    start('scheduler', 'kube-scheduler', { apiserver: this.apiserver, ...this.#pluginInput() });
    start('dns', 'dns', { apiserver: this.apiserver });
    for (const addon of this.#addonsOn('control-plane')) {
      const token = tokenOf(addon);
      for (const i of this.#replicas(token, addon.replicas))
        this.#startAddon(addon, controlPlaneAddress(name, token, i), controlPlaneMachine(i));
    }
  }

  #addonsOn(place: Addon['on']): Addon[] {
    return this.#components.addons.filter((addon) => addon.actor !== undefined && placeOf(addon) === place);
  }

  /** Starts the actor of an add-on, unless the add-on has nothing to do at this place. */
  #startAddon(addon: Addon, address: string, machine: string, at: Pick<Placement, 'node' | 'hypervisor'> = {}): void {
    const site = { hasSeveralHosts: this.#part !== undefined, ...at };
    const input = addonInput(addon, this.spec, this.configsOf(this.spec.version), site, address);
    if (input !== undefined && addon.actor !== undefined)
      this.engine.spawn(address, addon.actor.kind, input, { machine });
  }

  /** Returns what a component gets by its version: its settings, and the version unless it is the newest. */
  #versionInput(kind: string, version = newestVersion): object {
    const config = this.configsOf(version)[kind];
    return version === newestVersion ? { config } : { config, version };
  }

  /** Returns the flags of the add-ons that have plugins for the scheduler, if there are any. */
  #pluginInput(): object {
    const configs = this.configsOf(this.spec.version);
    const names = this.#components.addons.flatMap(({ name, schedulerPlugins }) => (schedulerPlugins ? [name] : []));
    return names.length === 0
      ? {}
      : { pluginConfigs: Object.fromEntries(names.map((name) => [name, { ...configs[name] }])) };
  }

  /** Returns the egress of this host for its components. In a cluster of one host they know its address. */
  #ownEgress(): { egress?: string } {
    return this.#part === undefined ? {} : { egress: this.hostActorAddress('egress') };
  }

  /** Returns the indices of a component's replicas that run here. */
  #replicas(component: string, count = 1): readonly number[] {
    if (this.#part !== undefined) return this.#part.masters[component] ?? [];
    return Array.from({ length: replicaCountOf(this.spec.controlPlane, component, count) }, (_, i) => i);
  }

  #placeMachine(machine: string, zone: string | undefined, cores: number): void {
    this.engine.placeMachine(machine, zone === undefined ? { cores } : { zone, cores });
  }
}
