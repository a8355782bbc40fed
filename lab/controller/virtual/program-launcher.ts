/**
 * Runs a whole program as the controller of a run. Like a real process it is outside the cluster: its container has no
 * Pod and no node, so the workload never sees it, and the test starts it in place of a kubelet.
 */

import { readableLine } from '../../../actors/node/container/app/request-line.ts';
import type { AppContainerState } from '../../../actors/node/container/app/state.ts';
import { isToServer, resetOf } from '../../../actors/node/network/packet.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { externalMachine } from '../../../cluster/cluster-part.ts';
import { type AddonModule, goDefaults } from '../../../cluster/extensions/typescript/addon-module.ts';
import type { ExternalActor, ExternalActorHandler } from '../../../engine/external-actor.ts';
import { type Omission, omissionMessage } from '../../../protocol/assumptions.ts';
import type { ContainerInput, PauseInput, ProcessStart } from '../../../protocol/messages/container.ts';
import type { Packet, PacketForward } from '../../../protocol/messages/network.ts';
import { childAddress, clientAddress, controlPlaneGroup } from '../../../protocol/subjects.ts';
import { findLeftOutFiles } from '../../assumptions/addon-scopes.ts';
import type { StoredObjects } from '../../invariants/cluster/stored-objects.ts';
import { type ControllerCommand, expandVariables } from '../controller-command.ts';
import { ControllerOutput } from '../controller-output.ts';
import { connectionError, errorRestMs, loggedError } from '../logged-error.ts';
import { type ApiAccess, type AskServer, createAccess } from './api-access.ts';
import { replicaAddress } from './controller-process.ts';
import type { Launcher, LoggedOutput } from './launcher.ts';

/** A controller that is the only program of a module. It is plain data. */
export interface ControllerProgram extends ControllerCommand {
  readonly module: AddonModule;
}

interface LoggedLine {
  readonly at: number;
  readonly text: string;
}

/** From the range for documentation, which no cluster uses. */
const ip = '192.0.2.1';
const logMaxBytes = 10 * 1024 * 1024;
/** How much of the log a finding shows. */
const [shownLines, shownLength] = [5, 200];

/** Starts the containers of a program. */
export class ProgramLauncher implements Launcher {
  readonly definitions = [];
  readonly #controller: ControllerProgram;
  readonly #objects: StoredObjects;
  /** What any run has met that is not simulated. */
  readonly #omissions = new Set<string>();
  /** Stands in for the container runtime and the network of a node. */
  private node!: ExternalActor;
  private access!: ApiAccess;
  /** The input of each replica's last container. */
  private readonly inputs = new Map<string, ContainerInput>();
  private readonly running = new Set<string>();
  /** The lines of containers that have ended, and the marks of what happened to them. */
  private earlierLines: readonly LoggedLine[] = [];
  private lastLines: readonly string[] = [];

  constructor(controller: ControllerProgram, objects: StoredObjects) {
    this.#controller = controller;
    this.#objects = objects;
  }

  prepare({ engine, spec, apiserver }: Cluster, ask: AskServer): void {
    this.access = createAccess(ask, this.#objects);
    const handle: ExternalActorHandler = ({ type, body }, node) => {
      if (type === 'packet.forward') routePacket(node, body as Packet, this.access.host, apiserver);
    };
    this.node = engine.addExternalActor(clientAddress(spec.name, 'node'), handle, { machine: externalMachine });
    this.node.keepsReceived = false;
    const { program, module } = this.#controller;
    for (const { text = '' } of findLeftOutFiles({ ...module, names: [program] })) this.#omissions.add(text);
    engine.record({
      logged: (address, _level, message, fields) => {
        // One without a text says only that this is a Go program.
        const { text } = (fields?.omission ?? {}) as Omission;
        if (message === omissionMessage && text !== undefined && this.inputs.has(address)) this.#omissions.add(text);
      },
    });
  }

  addressOf(cluster: Cluster, replica: number): string {
    return childAddress(podAddress(cluster, replica), 'container', 'controller');
  }

  start(cluster: Cluster, replica: number): void {
    const { engine, spec } = cluster;
    const { node, access } = this;
    const [pod, runtime] = [`controller-${replica}`, node.address];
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
    const workload = { ...goDefaults, go: name, program: name, startupMs: 0 };
    const dns = controlPlaneGroup(spec.name, 'dns');
    const place = { runtime, pause, dns, namespace: 'default', pod, hostname: env.HOSTNAME ?? pod, ip };
    const address = this.addressOf(cluster, replica);
    this.#spawn(cluster, address, { ...place, config, workload, logMaxBytes });
  }

  startAgain(cluster: Cluster, address: string): void {
    const input = this.inputs.get(address) as ContainerInput;
    this.#spawn(cluster, address, { ...input, config: { ...input.config, attempt: input.config.attempt + 1 } });
  }

  note(cluster: Cluster, address: string, event: string): void {
    const hasEnded = (event === 'killed' || event === 'exited') && this.running.delete(address);
    const lines = hasEnded ? linesOf(cluster, address) : [];
    this.earlierLines = [...this.earlierLines, ...lines, { at: cluster.engine.now(), text: `--- ${event}` }];
    if (event !== 'exited') return;
    const output = new ControllerOutput();
    for (const { text } of lines) output.add('log', `${text}\n`);
    this.lastLines = output.lines;
  }

  canBeSaved(): boolean {
    return true;
  }

  read(cluster: Cluster, lastWriteMs: number, faultMs: number | undefined): LoggedOutput {
    const present = [...this.running].flatMap((address) => linesOf(cluster, address));
    const lines = [...this.earlierLines, ...present].sort((a, b) => a.at - b.at);
    const since = (ms: number) => lines.filter(({ at }) => at >= ms).map(({ text }) => text);
    const output = since(0);
    const firstError = findIn(output, loggedError);
    const lastError = findIn(since(lastWriteMs + errorRestMs).reverse(), connectionError);
    return {
      output,
      lastLines: this.lastLines,
      omissions: [...this.#omissions],
      ...(firstError !== undefined && { firstError }),
      ...(lastError !== undefined && { connectionError: lastError }),
      ...(faultMs !== undefined && { log: since(faultMs).slice(-shownLines).map(shorten) }),
    };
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

function linesOf({ engine }: Cluster, address: string): LoggedLine[] {
  return ((engine.selfOf(address).state as AppContainerState).log ?? []).map(readableLine);
}

function findIn(lines: readonly string[], errorOf: (line: string) => string | undefined): string | undefined {
  const line = lines.find((one) => errorOf(one) !== undefined);
  return line && errorOf(line);
}

function shorten(line: string): string {
  return line.length > shownLength ? `${line.slice(0, shownLength)}…` : line;
}
