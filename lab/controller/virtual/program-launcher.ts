/**
 * Runs a whole program as the controller of a run. Like a real process it is outside the cluster: its container has no
 * Pod and no node, so the workload never sees it, and the test starts it in place of a kubelet.
 */

import { isToServer, resetOf } from '../../../actors/node/network/packet.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { externalMachine } from '../../../cluster/cluster-part.ts';
import type { ExternalActor, ExternalActorHandler } from '../../../engine/external-actor.ts';
import type { ContainerInput, PauseInput, ProcessStart } from '../../../protocol/messages/container.ts';
import type { Packet, PacketForward } from '../../../protocol/messages/network.ts';
import { childAddress, clientAddress, controlPlaneGroup } from '../../../protocol/subjects.ts';
import { languageDefaults } from '../../../runtimes/modules/addon-module.ts';
import type { StoredObjects } from '../../../story/invariants/cluster/stored-objects.ts';
import { expandVariables } from '../controller-command.ts';
import { type ApiAccess, type AskServer, createAccess } from './api-access.ts';
import { replicaAddress } from './controller-process.ts';
import type { Launcher } from './launcher.ts';
import { type ControllerProgram, ProgramLog } from './program-log.ts';

/** From the range for documentation, which no cluster uses. */
const ip = '192.0.2.1';
const logMaxBytes = 10 * 1024 * 1024;

/** Starts the containers of a program. */
export class ProgramLauncher extends ProgramLog implements Launcher {
  readonly definitions = [];
  readonly #controller: ControllerProgram;
  readonly #objects: StoredObjects;
  /** Stands in for the container runtime and the network of a node. */
  private node!: ExternalActor;
  private access!: ApiAccess;
  /** The input of each replica's last container. */
  private readonly inputs = new Map<string, ContainerInput>();

  constructor(controller: ControllerProgram, objects: StoredObjects) {
    super(controller);
    this.#controller = controller;
    this.#objects = objects;
  }

  prepare(cluster: Cluster, ask: AskServer): void {
    const { engine, spec, apiserver } = cluster;
    this.access = createAccess(ask, this.#objects);
    const handle: ExternalActorHandler = ({ type, body }, node) => {
      if (type === 'packet.forward') routePacket(node, body as Packet, this.access.host, apiserver);
    };
    this.node = engine.addExternalActor(clientAddress(spec.name, 'node'), handle, { machine: externalMachine });
    this.node.keepsReceived = false;
    this.followOmissions(cluster);
  }

  addressOf(cluster: Cluster, replica: number): string {
    return childAddress(podAddress(cluster, replica), 'container', 'controller');
  }

  start(cluster: Cluster, replica: number): void {
    const { engine, spec } = cluster;
    const { node, access } = this;
    const pod = `controller-${replica}`;
    const runtime = node.address;
    const pause = childAddress(podAddress(cluster, replica), 'pause');
    const sandbox: PauseInput = { runtime, network: runtime, sandboxId: pod, ip, hostNetwork: false, setupMs: 0 };
    engine.spawn(pause, 'pause', sandbox, { machine: externalMachine });
    node.request<ProcessStart>(pause, 'process.start', { containerId: pod });
    const { program, module, args, env } = this.#controller;
    const config = {
      name: 'controller',
      attempt: 0,
      image: program,
      args,
      env: { ...access.env, ...expandVariables(env, access.env) },
      ports: [],
      resources: {},
      files: access.files,
    };
    const [name = ''] = module.names;
    const workload = { ...languageDefaults.go, go: name, program: name, startupMs: 0 };
    const dns = controlPlaneGroup(spec.name, 'dns');
    const place = { runtime, pause, dns, namespace: 'default', pod, hostname: env.HOSTNAME ?? pod, ip };
    const address = this.addressOf(cluster, replica);
    this.#spawn(cluster, address, { ...place, config, workload, logMaxBytes });
  }

  startAgain(cluster: Cluster, address: string): void {
    const input = this.inputs.get(address) as ContainerInput;
    this.#spawn(cluster, address, { ...input, config: { ...input.config, attempt: input.config.attempt + 1 } });
  }

  #spawn({ engine }: Cluster, address: string, fields: Omit<ContainerInput, 'containerId'>): void {
    // What a Go program draws while its packages are initialized depends on this alone.
    const input = { ...fields, containerId: `${fields.pod}-${engine.seed}-${fields.config.attempt}` };
    this.inputs.set(address, input);
    this.running.add(address);
    engine.spawn(address, 'container', input, { machine: externalMachine });
    this.node.request<ProcessStart>(address, 'process.start', { containerId: input.containerId });
  }
}

/** Plays the network, which reaches the API server and nothing else. */
function routePacket(network: ExternalActor, packet: Packet, host: string, apiserver: string): void {
  if (packet.dst.ip === host) network.send<PacketForward>(childAddress(apiserver, '0'), 'packet.forward', packet);
  else if (isToServer(packet))
    network.send<PacketForward>(packet.origin, 'packet.forward', resetOf(packet, 'unreachable'));
}

function podAddress({ spec }: Cluster, replica: number): string {
  return replicaAddress(spec.name, 'controller', replica);
}
