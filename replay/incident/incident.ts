/** Reads a trace once, and collects all that a story needs of it. All times are ms since the beginning of the trace. */

import type { EtcdMemberState } from '../../actors/control-plane/etcd/state.ts';
import type { TrafficState } from '../../actors/outside/traffic/state.ts';
import type { SavedActor } from '../../engine/core/saved-actor.ts';
import { componentTableOf } from '../../faults/component-table.ts';
import { isKubeletKind } from '../../protocol/hollow-nodes.ts';
import { getOrCreate } from '../../protocol/memoize.ts';
import type { TrafficInput, TrafficSecond } from '../../protocol/messages/traffic.ts';
import type { NodeConfig } from '../../protocol/node-config.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import type { RunHeader } from '../../trace/format/header.ts';
import { type LeftOutFields, leftOutLine, resultsLine } from '../../trace/left-out.ts';
import type { HostLog } from '../../trace/outline/host-log.ts';
import type { HostFault } from '../../trace/outline/outage.ts';
import { outlineOf } from '../../trace/outline/trace-outline.ts';
import type { FaultOrigin, FaultSpan } from '../../trace/recorded-fault.ts';
import type { TraceReader } from '../../trace/trace-reader.ts';
import { TraceCursor } from '../walk/trace-cursor.ts';
import { clientMatcher } from '../whatif/outside-inputs.ts';
import { type LoggedChange, ObjectLog } from './object-log.ts';

/** A traffic generator, and its results by second. */
export interface RecordedFlow {
  readonly input: TrafficInput;
  readonly host: string;
  readonly fromMs: number;
  /** Undefined where it ran to the end. */
  readonly toMs: number | undefined;
  /** Undefined where they cannot be read from the trace. */
  readonly seconds: readonly Pick<TrafficSecond, 'at' | 'ok' | 'failed'>[] | undefined;
}

/** What happened in a trace. */
export interface Incident {
  readonly header: RunHeader;
  readonly endMs: number;
  readonly changes: readonly LoggedChange[];
  readonly objects: Pick<ObjectLog, 'hasStore' | 'statusWrites'>;
  /** The nodes whose kubelets are in the trace, or that its header has. */
  readonly nodeConfigs: ReadonlyMap<string, NodeConfig>;
  readonly hosts: HostLog;
  readonly faults: readonly FaultOrigin[];
  readonly hostFaults: readonly HostFault[];
  /** When the components were started, by address. */
  readonly starts: ReadonlyMap<string, readonly number[]>;
  readonly flows: readonly RecordedFlow[];
}

/** A generator while the trace is read, with the position after its last record. */
interface OpenFlow {
  readonly address: string;
  readonly input: TrafficInput;
  readonly host: string;
  readonly fromMs: number;
  lastMs: number;
  position: number;
  hasEnded: boolean;
  /** The results that a flight recorder has logged in place of its packets, by second on the common clock. */
  logged?: Map<number, Pick<TrafficSecond, 'at' | 'ok' | 'failed'>>;
}

// A generator that has done nothing for so long has ended with its host. In ms, and in intervals between requests.
const flowIdleMs = 3_000;
const flowIdleIntervals = 20;

/** Reads a trace with messages. Its times count from `beginMs`, in ms since the Unix epoch. */
export function readIncident(reader: TraceReader, header: RunHeader, beginMs = reader.beginMs): Incident {
  const objects = new ObjectLog(beginMs, clientMatcher([...componentTableOf(header.cluster.addons).values()]));
  const { hosts, origins, hostFaults } = outlineOf(reader);
  const nodeConfigs = new Map(header.cluster.nodes.map((node) => [node.name, node]));
  const starts = new Map<string, number[]>();
  const flows = [] as OpenFlow[];
  const running = new Map<string, OpenFlow>();
  const cursor = new TraceCursor(reader, header);
  let endMs = 0;

  const handleActor = (address: string, kind: string, input: unknown, { host, what }: TraceRecord, atMs: number) => {
    const { node } = Object(input) as { node: NodeConfig };
    if (isKubeletKind(kind)) nodeConfigs.set(node.name, node);
    if (
      kind !== 'traffic' ||
      (what !== 'actor.spawned' && running.get(address)?.input.startAt === Object(input).startAt)
    )
      return;
    const fromMs = what !== 'actor.spawned' ? Math.min(atMs, (input as TrafficInput).startAt - beginMs) : atMs;
    const flow = { address, input: input as TrafficInput, host, fromMs, lastMs: atMs, position: 0, hasEnded: false };
    running.set(address, flow);
    if (flow.input.ratePerSecond > 0) flows.push(flow);
  };

  for (const { position, record } of cursor.records.from(0)) {
    const atMs = record.clockMs - beginMs;
    if (record.what !== 'records.lost') endMs = Math.max(endMs, atMs);
    if (record.what === 'message.sent' || record.what === 'message.delivered')
      objects.handleMessage(record.message, atMs);
    else if (record.what === 'actor.spawned') {
      handleActor(record.address, record.kind, record.input, record, atMs);
      if (record.parent === '') getOrCreate(starts, record.address, () => []).push(atMs);
    } else if (record.what === 'actor.saved') {
      const { kind, input, memory } = record.state as SavedActor;
      handleActor(record.address, kind, input, record, atMs);
      if (kind === 'etcd') objects.handleStore((memory as EtcdMemberState).store.mvcc, atMs);
    } else if (record.what === 'line.logged' && [leftOutLine, resultsLine].includes(record.message)) {
      const { input, seconds = [] } = record.fields as LeftOutFields;
      if (input !== undefined) handleActor(record.address, 'traffic', input, record, atMs);
      const flow = running.get(record.address);
      if (flow !== undefined) flow.logged ??= new Map();
      for (const { at, ok, failed } of seconds) flow?.logged?.set(at, { at: at - record.atMs + atMs, ok, failed });
    }
    const flow = running.get('receiver' in record ? record.receiver : 'address' in record ? record.address : '');
    if (flow === undefined || flow.hasEnded) continue;
    Object.assign(flow, { lastMs: atMs, position, hasEnded: record.what === 'actor.ended' });
  }

  const sinceBegin = <Fault extends Omit<FaultSpan, 'what'>>(fault: Fault): Fault => ({
    ...fault,
    fromMs: fault.fromMs - beginMs,
    toMs: fault.toMs === undefined ? undefined : fault.toMs - beginMs,
  });
  return {
    header,
    endMs,
    changes: objects.changes(),
    objects,
    nodeConfigs,
    hosts,
    faults: origins.map(sinceBegin),
    hostFaults: hostFaults.map((fault) => sinceBegin({ ...fault, absences: fault.absences.map(sinceBegin) })),
    starts,
    flows: flows.map((flow) => finishFlow(flow, cursor, beginMs, endMs)),
  };
}

/** Replays a generator to its last record, and reads what it has measured. */
function finishFlow(flow: OpenFlow, cursor: TraceCursor, beginMs: number, endMs: number): RecordedFlow {
  const { address, input, host, fromMs, lastMs, position, hasEnded } = flow;
  const idleMs = Math.max(flowIdleMs, (flowIdleIntervals * 1000) / input.ratePerSecond);
  const toMs = hasEnded || endMs - lastMs > idleMs ? lastMs : undefined;
  if (flow.logged !== undefined) {
    const seconds = [...flow.logged.values()].filter(({ at }) => at > -1000).sort((a, b) => a.at - b.at);
    return { input, host, fromMs, toMs, seconds };
  }
  const replayed = cursor.actor(address);
  const state = replayed.at(position)?.state as TrafficState | undefined;
  const seconds = state?.measurements.seconds
    .map(({ at, ok, failed }) => ({ at: at - replayed.aheadMs - beginMs, ok, failed }))
    .filter(({ at }) => at > -1000);
  return {
    input,
    host,
    fromMs,
    toMs,
    seconds: replayed.difference === undefined ? seconds : undefined,
  };
}
