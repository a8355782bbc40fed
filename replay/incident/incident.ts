/** Reads a trace once, and collects all that a story needs of it. All times are ms since the beginning of the trace. */

import type { SavedActor } from '../../engine/core/saved-actor.ts';
import { isKubeletKind } from '../../protocol/hollow-nodes.ts';
import type { NodeConfig } from '../../protocol/node-config.ts';
import type { RunHeader } from '../../trace/format/header.ts';
import type { HostLog } from '../../trace/outline/host-log.ts';
import type { HostFault } from '../../trace/outline/outage.ts';
import { outlineOf } from '../../trace/outline/trace-outline.ts';
import type { FaultOrigin, FaultSpan } from '../../trace/recorded-fault.ts';
import type { TraceReader } from '../../trace/trace-reader.ts';
import { CourseReader, type CourseSource } from './course-reader.ts';

/** What happened in a trace. */
export interface Incident extends CourseSource {
  readonly header: RunHeader;
  /** The nodes whose kubelets are in the trace, or that its header has. */
  readonly nodeConfigs: ReadonlyMap<string, NodeConfig>;
  readonly hosts: HostLog;
  readonly faults: readonly FaultOrigin[];
  readonly hostFaults: readonly HostFault[];
  /** When the components were started, by address. */
  readonly starts: ReadonlyMap<string, readonly number[]>;
}

/** Reads a trace with messages. */
export function readIncident(reader: TraceReader, header: RunHeader): Incident {
  const { beginMs } = reader;
  const course = new CourseReader(header, beginMs);
  const { hosts, origins, hostFaults } = outlineOf(reader);
  const nodeConfigs = new Map(header.cluster.nodes.map((node) => [node.name, node]));
  const starts = new Map<string, number[]>();

  const handleActor = ({ kind, input }: Pick<SavedActor, 'kind' | 'input'>) => {
    const { node } = Object(input) as { node: NodeConfig };
    if (isKubeletKind(kind)) nodeConfigs.set(node.name, node);
  };

  for (const record of reader.records()) {
    course.handleRecord(record);
    if (record.what === 'actor.saved') handleActor(record.state as SavedActor);
    else if (record.what === 'actor.spawned') {
      handleActor(record);
      if (record.parent === '') starts.getOrInsert(record.address, []).push(record.clockMs - beginMs);
    }
  }

  const sinceBegin = <Fault extends Omit<FaultSpan, 'what'>>(fault: Fault): Fault => ({
    ...fault,
    fromMs: fault.fromMs - beginMs,
    toMs: fault.toMs === undefined ? undefined : fault.toMs - beginMs,
  });
  return {
    ...course.finish(),
    header,
    nodeConfigs,
    hosts,
    faults: origins.map(sinceBegin),
    hostFaults: hostFaults.map((fault) => sinceBegin({ ...fault, absences: fault.absences.map(sinceBegin) })),
    starts,
  };
}
