/** What the node's kernel counts for a container that reads it from `/proc` or `/sys/fs/cgroup`. */

import type { NodeMeasure, NodeMeasured } from '../../../protocol/messages/container.ts';
import type { ProcessorMeasured } from '../../../protocol/messages/system.ts';
import { sumMemory } from './node-memory.ts';
import { observeProcesses, processesOf } from './processes.ts';
import type { MeasurementNote, RuntimeSelf } from './state.ts';

/** Measures the CPU time of the container, and then that of the node. */
export function measureNode(self: RuntimeSelf, question: NodeMeasure): void {
  self.processor.measure(question.body.containerId, { question });
}

/** Handles one of these two measurements, and replies after the second. */
export function continueMeasurement(
  self: RuntimeSelf,
  { question, cpu }: MeasurementNote,
  { body }: ProcessorMeasured,
): void {
  if (cpu === undefined) {
    self.processor.measure('', { question, cpu: body });
    return;
  }
  const container = self.state.containers.get(question.body.containerId);
  const { capacity = 0, available = 0 } = observeProcesses(self)['pid.available'] ?? {};
  self.reply<NodeMeasured>(question, 'node.measured', {
    cpu,
    processes: container === undefined ? 1 : processesOf(self, container),
    nodeCpu: body,
    nodeProcesses: capacity - available,
    nodeMemoryBytes: Math.round(sumMemory(self.state.memory, self.monotonic()).usedBytes),
  });
}
