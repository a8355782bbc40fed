/** What has happened on the nodes of a recorded run: the runs of containers, forwarding tables and load balancers. */

import type { AppContainerState } from '../../../actors/node/container/app/state.ts';
import {
  applyRules,
  emptyTable,
  findService,
  nodePortKey,
  type ServiceTable,
} from '../../../actors/node/network/services.ts';
import type { NetworkSelf } from '../../../actors/node/network/state.ts';
import { programOf } from '../../../actors/programs/process-plan.ts';
import type { SavedActor } from '../../../engine/core/saved-actor.ts';
import { adapterPort } from '../../../protocol/client-history.ts';
import type { ProgramPanic } from '../../../protocol/evidence.ts';
import type { ContainerInput, ProcessStatus, SignalSend } from '../../../protocol/messages/container.ts';
import type { ForwardingRule, RulesApply } from '../../../protocol/messages/forwarding-rules.ts';
import type { Packet } from '../../../protocol/messages/network.ts';
import type { PodTerminate } from '../../../protocol/messages/pod-worker.ts';
import { isProcess, podOf } from '../../../protocol/subjects.ts';
import type { RecordedMessage, TraceRecord } from '../../../protocol/trace/records.ts';
import type { RequestNotes } from '../../../protocol/trace/request-notes.ts';
import { workloadOf } from '../../../story/play/causes/wait-chain.ts';
import type { ObjectCourses } from './object-courses.ts';
import type { OutsideEvent } from './outside-events.ts';
import type { CurrentRecord, Sighting } from './sightings.ts';

/** Something that has happened, and the fault or change that led to it. */
export interface CausedEvent extends Sighting {
  readonly origin: OutsideEvent | undefined;
}

/** One run of a container. */
export interface ContainerRun extends Sighting {
  readonly address: string;
  readonly name: string;
  readonly input: ContainerInput;
  /** The ports that it has opened. */
  readonly ports: number[];
  /** The ports that its program has closed, and when it opened each again. */
  readonly closedPorts: (CausedEvent & { readonly port: number; untilMs: number })[];
  /** When it waited for the CPU. */
  readonly delays: (RequestNotes['cpu delayed'] & Sighting)[];
  /** When the kubelet began to stop it, when it got SIGTERM, and whether its node ran out of memory. */
  stopped?: Sighting;
  signalled?: Sighting;
  isNodeOutOfMemory?: boolean;
  /** When its writes first failed for lack of space. */
  diskFull?: Sighting;
  /** The exception or panic with which its program has crashed. */
  panic?: Sighting & Pick<ProgramPanic, 'text' | 'stack'>;
  /** When a thread of its program computed without a pause, until the latest note of each such time. */
  readonly busyTimes: (Sighting & RequestNotes['thread busy'])[];
  /** When it opened its first port. */
  listenedMs?: number;
  ended?: CausedEvent & { readonly status?: ProcessStatus };
}

/** A rule of a node's forwarding table, and why kube-proxy could not write later ones. */
export interface TableEntry {
  readonly rule: ForwardingRule;
  readonly refusal: string | undefined;
}

/** Returns the UID of the pod in an address; empty if it has none. */
export function uidOf(address: string): string {
  return podOf(address)?.split('.').at(-1) ?? '';
}

/** Returns the same for the kubelet's worker of a pod or of a container. */
export function uidOfWorker(address: string): string {
  return address.split('.')[4] ?? '';
}

/** Collects the courses. It handles the records of a trace in their order. */
export class ProcessCourses {
  /** By the UID of the pod. */
  readonly runs = new Map<string, ContainerRun[]>();
  /** When and why the kubelet decided to end each pod by itself, by its UID. */
  readonly terminations = new Map<string, Sighting & PodTerminate['body']>();
  /** The nodes that the load balancer of each Service was given. */
  readonly balancers = new Map<string, (CausedEvent & { readonly hosts: readonly string[] })[]>();
  /** The pod of each container, without what its controllers have added to its name. */
  readonly workloads = new Map<string, string>();
  /** The containers that run users' programs, and how often one was started. */
  readonly programs = new Set<string>();
  programStarts = 0;
  /** The containers with the clients of an adapter or a rule. */
  readonly clients = new Set<string>();
  /** The machine of each process, and when those outside of pods started and ended. */
  readonly machines = new Map<string, string>();
  readonly lives = new Map<string, (CausedEvent & { readonly isUp: boolean })[]>();
  /** The flags of the controller manager. */
  controllerFlags: Readonly<Record<string, unknown>> = {};
  readonly #objects: ObjectCourses;
  readonly #current: CurrentRecord;
  readonly running = new Map<string, ContainerRun>();
  readonly #tables = new Map<
    string,
    { table: ServiceTable; asked?: RulesApply['body']; refusal?: string | undefined }
  >();

  constructor(objects: ObjectCourses, current: CurrentRecord) {
    this.#current = current;
    this.#objects = objects;
  }

  get hasPrograms(): boolean {
    return this.programs.size > 0;
  }

  /** Returns whether Troupe itself calls the script of the clients there. To users, that is no request. */
  isCallOfScript(client: string, host: string, port = adapterPort): boolean {
    return this.clients.has(client) && host === '127.0.0.1' && port === adapterPort;
  }

  handleRecord(record: TraceRecord, atMs: number, origin: OutsideEvent | undefined): void {
    if (record.what === 'message.sent') this.#handleSent(record.message, atMs, origin);
    else if (record.what === 'message.delivered' && record.message.type === 'rules.apply')
      this.#tableOf(record.receiver).asked = record.message.body as RulesApply['body'];
    else if (record.what === 'line.logged' && record.message === 'cpu delayed')
      this.running
        .get(record.address)
        ?.delays.push({ ...(record.fields as RequestNotes['cpu delayed']), ...this.#seen() });
    else if (record.what === 'line.logged' && record.message === 'thread busy')
      this.#addBusyTime(record.address, record.fields as RequestNotes['thread busy']);
    else if (record.what === 'evidence.reported' && record.evidence.type === 'program.panicked')
      this.#addPanic(record.address, record.evidence);
    else if (record.what === 'actor.spawned') this.#addActor(record, record, atMs);
    else if (record.what === 'actor.saved') {
      const saved = record.state as SavedActor;
      if (saved.kind === 'network')
        this.#tableOf(record.address).table = structuredClone((saved.memory as NetworkSelf['state']).services);
      if (!this.running.has(record.address)) this.#addActor(record, saved, Number.NEGATIVE_INFINITY);
    } else if (record.what === 'actor.ended') {
      const run = this.running.get(record.address);
      if (run !== undefined) run.ended ??= { ...this.#seen(run), origin };
      this.lives.get(record.address)?.push({ ...this.#seen(), origin, isUp: false });
      this.running.delete(record.address);
      this.#tables.delete(record.address);
    }
  }

  /** Returns the rule that a node's network has now for the destination of a packet. */
  entryFor(network: string, packet: Packet): TableEntry | undefined {
    const known = this.#tables.get(network);
    if (known === undefined || packet.originalDst !== undefined) return undefined;
    const { table, refusal } = known;
    const found = findService(table, packet) ?? table.byNodePort.get(nodePortKey(packet.dst.port, packet.protocol));
    return found && { rule: found.rule, refusal };
  }

  #addPanic(address: string, { text, stack, isAssertion }: ProgramPanic): void {
    const run = this.running.get(address);
    if (run !== undefined && !isAssertion) run.panic ??= { ...this.#seen(run), text, stack };
  }

  #addBusyTime(address: string, note: RequestNotes['thread busy']): void {
    const run = this.running.get(address);
    if (run === undefined) return;
    if (note.forMs > (run.busyTimes.at(-1)?.forMs ?? Infinity)) {
      const earlier = run.busyTimes.pop()!;
      run.busyTimes.push({ ...earlier, ...note });
    } else run.busyTimes.push({ ...this.#seen(run), ...note });
  }

  #addActor(
    { address }: { address: string },
    { kind, input, machine, memory }: { memory?: unknown; kind: string; machine: string; input: unknown },
    atMs: number,
  ): void {
    if (isProcess(address)) this.machines.set(address, machine);
    if (
      (isProcess(address) || kind === 'registry') &&
      podOf(address) === undefined &&
      (atMs >= 0 || !this.lives.has(address))
    )
      this.lives.getOrInsert(address, []).push({
        ...this.#seen(undefined, atMs),
        origin: undefined,
        isUp: true,
      });
    if (kind === 'kube-controller-manager')
      this.controllerFlags = (input as { config: Record<string, unknown> }).config;
    else if (kind === 'pause' && atMs >= 0)
      this.#objects.addAddress(uidOf(address), (input as { ip: string }).ip, atMs);
    else if (kind === 'container') {
      const own = input as ContainerInput;
      const seen = this.#seen({ address, input: own }, atMs);
      const { name } = own.config;
      const run: ContainerRun = {
        address,
        name,
        ...seen,
        input: own,
        ports: [],
        closedPorts: [],
        delays: [],
        busyTimes: [],
      };
      const { program, node, executables, clients } = programOf(own.config, own.workload);
      if (clients !== undefined) this.clients.add(address);
      if (program ?? node ?? executables) {
        this.programs.add(address);
        this.programStarts++;
      }
      this.workloads.set(address, workloadOf(own));
      if (atMs < 0) run.listenedMs = atMs;
      run.ports.push(...((memory as AppContainerState | undefined)?.plan?.ports ?? []));
      this.running.set(address, run);
      this.runs.getOrInsert(uidOf(address), []).push(run);
    }
  }

  #handleSent({ type, from, to, body }: RecordedMessage, atMs: number, origin: OutsideEvent | undefined): void {
    if (type === 'port.listen' || type === 'process.exited') {
      const run = this.running.get(from);
      if (run === undefined) return;
      if (type === 'port.listen') {
        run.listenedMs ??= atMs;
        const { port } = body as { port: number };
        run.ports.push(port);
        for (const closed of run.closedPorts) if (closed.port === port) closed.untilMs = Math.min(closed.untilMs, atMs);
      } else run.ended ??= { ...this.#seen(run), origin, status: body as ProcessStatus };
    } else if (type === 'port.close') {
      const run = this.running.get(from);
      const { port } = body as { port?: number };
      if (port !== undefined) run?.closedPorts.push({ ...this.#seen(run), origin, port, untilMs: Infinity });
    } else if (type === 'signal.send') {
      const run = this.running.get(to);
      if (run === undefined || run.ended !== undefined) return;
      if ((body as SignalSend['body']).reason === 'OOMKilled') run.isNodeOutOfMemory = true;
      else run.signalled ??= this.#seen(run);
    } else if (type === 'event.occurred' && (body as { reason: string }).reason === 'Killing') {
      const run = this.running.get(from.replace('.worker.', '.container.'));
      if (run !== undefined) run.stopped ??= this.#seen(run);
    } else if (type === 'pod.terminate')
      this.terminations.getOrInsertComputed(uidOfWorker(to), () => ({
        ...this.#seen(),
        ...(body as PodTerminate['body']),
      }));
    else if (type === 'disk.filled') {
      const run = this.running.get(to);
      if (run !== undefined) run.diskFull ??= this.#seen(run);
    } else if (type === 'balancer.set') {
      const { service, hosts } = body as { service: string; hosts: readonly string[] };
      const all = this.balancers.getOrInsert(service, []);
      if (String(hosts) !== String(all.at(-1)?.hosts)) all.push({ ...this.#seen(), origin, hosts });
    } else if (type === 'rules.applied' || type === 'rules.refused') {
      const known = this.#tableOf(from);
      known.refusal = (body as { message?: string }).message;
      if (type === 'rules.applied' && known.asked !== undefined) applyRules(known.table, known.asked);
    }
  }

  #seen(run?: Pick<ContainerRun, 'address' | 'input'>, atMs?: number): Sighting {
    const about = run && { object: `pod/${run.input.pod}`, uid: uidOf(run.address), container: run.input.config.name };
    return this.#current.sighting(about, atMs);
  }

  #tableOf(network: string) {
    return this.#tables.getOrInsertComputed(network, () => ({ table: emptyTable() }));
  }
}
