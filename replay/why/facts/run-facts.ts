/** All that one reading of a trace finds out, and the names in which it is told. */

import { inPlainWords, nameActor } from '../../../deploy/log/actor-names.ts';
import { componentTableOf } from '../../../faults/component-table.ts';
import { isReady } from '../../../protocol/kubernetes/conditions.ts';
import type { KeyEvent, KvRanged } from '../../../protocol/messages/etcd.ts';
import { clusterOf, isComponent, nodeOf, unescapeToken } from '../../../protocol/subjects.ts';
import type { TraceRecord } from '../../../protocol/trace/records.ts';
import type { TraceHeader } from '../../../trace/format/header.ts';
import type { TraceOutline } from '../../../trace/outline/trace-outline.ts';
import { SecretMask } from '../../../trace/secret-mask.ts';
import { RunLog } from '../../log/run-log.ts';
import { clientMatcher } from '../../whatif/outside-inputs.ts';
import { ApiOutcomes } from './api-outcomes.ts';
import { ComplaintLog } from './complaint-log.ts';
import { ObjectCourses } from './object-courses.ts';
import { Origins } from './origins.ts';
import { type OutsideEvent, OutsideEvents } from './outside-events.ts';
import { ProcessCourses, uidOf } from './process-courses.ts';
import { RequestTimes } from './request-times.ts';
import { CurrentRecord } from './sightings.ts';
import { SourceLines } from './source-lines.ts';
import { TryLog } from './try-log.ts';
import { WorkerWaits } from './worker-waits.ts';

/** What the start of a user's program costs, and a step of one, in messages. */
const programStartCost = 3000;
const programStepCost = 5;

/** The facts of a run. */
export class RunFacts {
  readonly #current = new CurrentRecord();
  readonly objects = new ObjectCourses(this.#current);
  readonly processes = new ProcessCourses(this.objects, this.#current);
  readonly tries = new TryLog(this.processes, this.#current);
  readonly times = new RequestTimes(this.processes, this.tries);
  readonly complaints = new ComplaintLog(this.#current);
  readonly api: ApiOutcomes;
  /** What was logged and called since the first program of a user started. */
  readonly log: RunLog;
  readonly header: TraceHeader | undefined;
  readonly waits: WorkerWaits;
  readonly sources: SourceLines;
  /** When the run began, in ms since the Unix epoch, and the time of its last record. */
  readonly beginMs: number;
  endMs = 0;
  messageCount = 0;
  #programSteps = 0;
  /** Whether it has every packet of the run. Only then does it show that something has not happened. */
  isWhole: boolean;
  /** Unset by the reader of a trace that is too old to have them. */
  hasCpuNotes = true;
  readonly events: OutsideEvents;
  readonly origins: Origins;
  /** The first token of all addresses. */
  cluster = '';
  /** The faults by the address or the machine that they were aimed at; under '' those on messages. */
  readonly #faults = new Map<string, OutsideEvent[]>();
  readonly #outline: TraceOutline | undefined;
  readonly #known = new Map<string, unknown>();
  #setUpEndMs = 0;
  readonly isClient: (address: string) => boolean;

  /** Times count from `beginMs`. A run that is read while it plays has no outline, and needs none. */
  constructor(header: TraceHeader | undefined, beginMs: number, outline?: TraceOutline) {
    this.header = header;
    this.beginMs = beginMs;
    this.#outline = outline;
    this.log = new RunLog(beginMs, { hide: (text) => this.hideSecrets(text), lengthMax: 120 });
    this.isWhole = !header?.leavesOutPackets && header?.source !== 'hosts';
    this.objects.handleOpening(outline?.openingObjects ?? []);
    this.waits = new WorkerWaits(header, beginMs);
    this.sources = new SourceLines(header?.story);
    this.events = new OutsideEvents(beginMs);
    this.isClient = clientMatcher([...componentTableOf(header?.cluster?.addons).values()]);
    this.origins = new Origins(this.events, this.isClient);
    this.api = new ApiOutcomes(this.tries, this.isClient);
  }

  /** What it costs to play the run so far, in messages. Unlike CPU time, that is the same on each machine. */
  get cost(): number {
    return this.messageCount + programStartCost * this.processes.programStarts + programStepCost * this.#programSteps;
  }

  /** Returns a text of a program without the values of the run's Secrets. */
  hideSecrets(text: string): string {
    const mask = this.remember('mask', () => {
      const made = new SecretMask({ isForExport: true });
      for (const kind of ['Secret', 'Service', 'Pod'])
        for (const { value } of this.objects.versions.ofKind(kind).flatMap(({ versions }) => versions))
          made.addObject(value);
      return made;
    });
    return mask.hideIn(text, true);
  }

  /** When the set-up was over; 0 if it never was. */
  get setUpEndMs(): number {
    return Number.isFinite(this.#setUpEndMs) ? this.#setUpEndMs : 0;
  }

  /** Ends the reading. Only then are the faults known. Each part drops what it needed only to read: `why` keeps many runs. */
  finish(): this {
    this.events.finish();
    this.times.finish();
    this.tries.finish();
    this.origins.finish();
    this.#setUpEndMs = this.tries.firstServedMs;
    if (!Number.isFinite(this.#setUpEndMs))
      for (const { versions } of this.objects.pods.values())
        this.#setUpEndMs = Math.min(
          this.#setUpEndMs,
          versions.find(({ value }) => isReady(value))?.atMs ?? Number.POSITIVE_INFINITY,
        );
    for (const event of this.events.all) {
      if (event.kind !== 'fault' || event.what === '') continue;
      const isOnMessages = ['cut', 'fault', 'loseNext'].includes(event.command?.do ?? '');
      const target = isOnMessages ? '' : String(event.command?.args[0]);
      if (isComponent(target)) event.what = event.what.replace(target, this.#targetNameOf(target));
      event.what = inPlainWords(event.what);
      if (this.#faults.get(target)?.push(event) === undefined) this.#faults.set(target, [event]);
    }
    for (const fault of this.#outline?.hostFaults ?? []) this.events.addHostFault(fault);
    return this;
  }

  /** Returns the faults on an actor or a machine that began in a period and had not ended before it, the latest last. */
  faultsOn(target: string, fromMs: number, toMs: number, sinceMs = Number.NEGATIVE_INFINITY): OutsideEvent[] {
    return (this.#faults.get(target) ?? []).filter(
      ({ atMs, untilMs }) => atMs >= sinceMs && atMs <= toMs && untilMs >= fromMs,
    );
  }

  /** Returns the host on which an actor ran; undefined in a run of one process. */
  hostOf(address: string): string | undefined {
    return this.#outline?.hosts.hostOf(address);
  }

  /** Returns whether an event came before any request was served, or without requests any pod was ready, and so belongs to the set-up. */
  isSetUp({ kind, momentMs }: OutsideEvent): boolean {
    return kind === 'change' && momentMs < this.#setUpEndMs;
  }

  /** Returns the latest event after the set-up whose consequences had reached an actor by a time. */
  lastToReach(address: string, atMs: number): OutsideEvent | undefined {
    const event = this.origins.lastToReach(address, atMs);
    return event === undefined || this.isSetUp(event) || event.what === '' ? undefined : event;
  }

  /** Computes something once. Many requests fail for the same reason. */
  remember<Value>(key: string, compute: () => Value): Value {
    if (!this.#known.has(key)) this.#known.set(key, compute());
    return this.#known.get(key) as Value;
  }

  #targetNameOf(address: string): string {
    if (uidOf(address) === '') return nameActor(address).name;
    const [, , , , , role, name = role] = address.split('.');
    return `${name === undefined ? '' : `container ${unescapeToken(name)} of `}${this.podNameOf(address) ?? address}`;
  }

  podNameOf(address: string): string | undefined {
    return this.objects.pods.get(uidOf(address))?.pod.metadata.name;
  }

  /** Names an actor as its user does: a pod, a flow of traffic, a component. */
  nameOf(address: string): string {
    const [, role, name = '', , controller] = address.split('.');
    const client = nameOfClient(address);
    if (client !== undefined) return client;
    if (role === 'master' && controller !== undefined && name === 'controller-manager')
      return unescapeToken(controller);
    if (role === 'master') return name === 'dns' ? "the cluster's DNS" : (nameActor(address).component ?? name);
    const worker = /\.pod\.[^.]+(\.worker\.[^.]+)?$/.test(address) ? `the kubelet of ${nodeOf(address)}` : undefined;
    return this.podNameOf(address) ?? worker ?? `the ${name === '' ? role : nameActor(address).name}`;
  }

  /** Names the writer of an object. */
  writerOf(address: string): string {
    if (this.isClient(address)) return 'a client';
    const name = this.nameOf(address);
    return address.split('.')[1] === 'master' ? `the ${name}` : name;
  }

  /** Handles the next record. */
  handleRecord(record: TraceRecord): void {
    const atMs = record.clockMs - this.beginMs;
    if (this.cluster === '' && record.what === 'message.sent') this.cluster = clusterOf(record.message.from);
    this.#current.handleRecord(record, atMs);
    this.origins.handleRecord(record, atMs);
    if (record.what === 'message.sent' && record.message.type === 'key.changed')
      this.objects.handleEvents((record.message.body as { events: readonly KeyEvent[] }).events, atMs);
    else if (record.what === 'message.sent' && record.message.type === 'kv.ranged')
      this.objects.handleList((record.message.body as KvRanged['body']).kvs, atMs);
    this.processes.handleRecord(record, atMs, this.origins.current);
    this.tries.handleRecord(record, atMs);
    this.times.handleRecord(record, atMs);
    this.waits.handleRecord(record, atMs);
    this.api.handleRecord(record, atMs, this.origins.current);
    this.complaints.handleRecord(record);
    if (this.processes.hasPrograms) this.log.handleRecord(record);
    if (record.what === 'records.lost') this.isWhole = false;
    if (record.what === 'message.delivered' && this.processes.programs.has(record.receiver)) this.#programSteps++;
    if (record.what === 'message.sent') {
      this.messageCount++;
      this.objects.versions.handleSent(record, this.#current);
    }
    this.endMs = Math.max(this.endMs, atMs);
  }
}

/** Returns the name of a client outside the cluster, such as a flow of traffic; undefined for other actors. */
export function nameOfClient(address: string): string | undefined {
  const tokens = address.split('.');
  const name =
    tokens[1] === 'host' ? tokens.at(-1) : tokens[1] === 'client' || tokens[1] === 'actor' ? tokens[2] : undefined;
  // A flow that a host has started has only numbers after the prefix.
  return name === undefined ? undefined : unescapeToken(name).replace(/^traffic_(?!\d+_\d+$)/, '');
}
