/** Replies to requests for the resource usage of containers, and for what is left on the node. */

import type { WithNote } from '../../../protocol/message.ts';
import type { UsageDescribe, UsageDescribed } from '../../../protocol/messages/container.ts';
import type { ContainerUsage, RuntimeStats, RuntimeUsage } from '../../../protocol/messages/cri.ts';
import type { ProcessorMeasured } from '../../../protocol/messages/system.ts';
import { filesOf, hasImageDisk, observeDisk } from './file-systems/file-systems.ts';
import { continueMeasurement } from './node-measurement.ts';
import { observeMemory } from './node-memory.ts';
import { observeProcesses, processesOf } from './processes.ts';
import type { MeasurementNote, NoteWith, RuntimeContainer, RuntimeSelf } from './state.ts';

/** Requests the resource usage of all running containers, of one pod or of all. */
export function requestContainerUsage(self: RuntimeSelf, event: RuntimeStats): void {
  const { state } = self;
  const { podUid } = event.body ?? {};
  state.readingCount += 1;
  const query = { question: event, missing: 0, usages: [], cpu: undefined };
  const number = state.readingCount;
  for (const container of containersOf(self, podUid)) {
    if (container.record.status.state !== 'running') continue;
    query.missing += 1;
    const note = { usage: number, containerId: container.record.status.containerId };
    self.request<UsageDescribe>(container.address, 'usage.describe', undefined, { deadlineMs: 2000, note });
  }
  if (podUid === undefined) {
    query.missing += 1;
    self.processor.measure('', number);
  }
  state.readings.set(number, query);
  finishQuery(self, number);
}

function containersOf({ state }: RuntimeSelf, podUid: string | undefined): Iterable<RuntimeContainer> {
  if (podUid === undefined) return state.containers.values();
  const ids = (state.byPod.get(podUid) ?? []).flatMap((id) => [...(state.sandboxes.get(id)?.containers ?? [])]);
  return ids.flatMap((id) => state.containers.get(id) ?? []);
}

/** Handles a container's resource usage. Without a body the container did not reply. */
export function handleContainerUsage(
  self: RuntimeSelf,
  note: NoteWith<'usage' | 'containerId'>,
  body: UsageDescribed['body'] | undefined,
): void {
  const { usage, containerId } = note;
  const query = self.state.readings.get(usage);
  if (query === undefined) return;
  query.missing -= 1;
  const container = self.state.containers.get(containerId);
  if (container !== undefined && body !== undefined) {
    const { podUid, name, startedAt } = container.record.status;
    const processes = processesOf(self, container);
    const used: ContainerUsage = { containerId, podUid, name, startedAt, ...body, processes };
    const files = filesOf(self, podUid, containerId, name);
    if (files !== undefined) used.files = files;
    query.usages.push(used);
  }
  finishQuery(self, usage);
}

/** Handles the processor time of the whole node. */
export function handleNodeUsage(self: RuntimeSelf, event: WithNote<ProcessorMeasured, number | MeasurementNote>): void {
  const { note, body } = event;
  if (typeof note !== 'number') {
    continueMeasurement(self, note, event);
    return;
  }
  const query = self.state.readings.get(note);
  if (query === undefined) return;
  query.missing -= 1;
  query.cpu = body;
  finishQuery(self, note);
}

function finishQuery(self: RuntimeSelf, number: number): void {
  const query = self.state.readings.get(number);
  if (query === undefined || query.missing > 0) return;
  self.state.readings.delete(number);
  const observations = { ...observeMemory(self), ...observeProcesses(self), ...observeDisk(self) };
  const body: RuntimeUsage['body'] = { containers: query.usages, observations };
  if (query.cpu !== undefined) body.cpu = query.cpu;
  if (hasImageDisk(self)) body.hasImageDisk = true;
  self.reply<RuntimeUsage>(query.question, 'runtime.usage', body);
}
