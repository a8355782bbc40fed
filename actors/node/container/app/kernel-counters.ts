/** The counters behind `cpu.stat`, `/proc/meminfo` and the like. The runtime is asked for them only when one is read. */

import { reportOmission } from '../../../../protocol/assumptions.ts';
import { hasRealImage } from '../../../../protocol/container-program.ts';
import type { WithNote } from '../../../../protocol/message.ts';
import type { CgroupsList, CgroupsListed, NodeMeasure, NodeMeasured } from '../../../../protocol/messages/container.ts';
import { clusterOf, nodeAddress, nodeOf } from '../../../../protocol/subjects.ts';
import { cgroupMountsOf } from '../../../programs/shell/sessions/counter-reads.ts';
import { continueProgram, type Kernel } from './kernel.ts';
import type { Purpose } from './purpose.ts';
import type { AppContainerSelf, CountersNote, KernelCounters } from './state.ts';

/** How long counters are used, and the age from which they are named among the assumptions. */
const freshMs = 50;
const staleMs = 1000;

const idle = { usedMs: 0, waitedMs: 0, stalledMs: 0, periods: 0, throttledPeriods: 0, throttledMs: 0 };
const unmeasured: KernelCounters = {
  atMs: 0,
  loads: [],
  cpu: idle,
  processes: 1,
  nodeCpu: idle,
  nodeProcesses: 1,
  nodeMemoryBytes: 0,
};

/** Asks for new counters, unless it just has. Returns whether it asks: the program then gets `onSynced`. */
export function fetchCounters(self: AppContainerSelf, purpose?: Purpose): boolean {
  const { state } = self;
  const now = self.monotonic();
  if (now < (state.countersAskedMs ?? Number.NEGATIVE_INFINITY) + freshMs && (!purpose || isFresh(self))) return false;
  state.countersAskedMs = now;
  const { runtime, containerId } = state.input;
  const note: CountersNote = { counters: purpose };
  self.request<NodeMeasure>(runtime, 'node.measure', { containerId }, { deadlineMs: 200, note });
  return true;
}

function isFresh(self: AppContainerSelf): boolean {
  return self.monotonic() < (self.state.counters?.atMs ?? Number.NEGATIVE_INFINITY) + staleMs;
}

/** Stores the counters. The load averages take the node's mean load since the last ones as steady. */
export function storeCounters(kernel: Kernel, { body, note }: WithNote<NodeMeasured, CountersNote>): void {
  const { self } = kernel;
  const atMs = self.monotonic();
  const last = self.state.counters ?? unmeasured;
  const ms = Math.max(1, atMs - last.atMs);
  const load =
    Math.max(0, body.nodeCpu.usedMs + body.nodeCpu.waitedMs - last.nodeCpu.usedMs - last.nodeCpu.waitedMs) / ms;
  const loads = [1, 5, 15].map(
    (minutes, i) => load + ((last.loads[i] ?? 0) - load) * Math.exp(-ms / (minutes * 60_000)),
  );
  self.state.counters = { ...body, atMs, loads };
  if (cgroupMountsOf(self.state.input.config).length > 0) {
    const kubelet = nodeAddress(clusterOf(self.address), nodeOf(self.address) ?? '', 'kubelet');
    self.request<CgroupsList>(kubelet, 'cgroups.list', undefined, { deadlineMs: 200, note });
  } else if (note.counters !== undefined) continueProgram(kernel, 'onSynced', note.counters);
}

/** Stores the files of the node's cgroups under the paths at which the container mounts them. */
export function storeCgroups(kernel: Kernel, { body, note }: WithNote<CgroupsListed, CountersNote>): void {
  const { self } = kernel;
  const files: Record<string, string> = {};
  for (const { mount, folder } of cgroupMountsOf(self.state.input.config)) {
    for (const [path, text] of Object.entries(body.files)) {
      const whole = `/sys/fs/cgroup/${path}`;
      if (whole.startsWith(`${folder}/`)) files[mount + whole.slice(folder.length)] = text;
    }
    const text = `of the node's cgroups, which the container ${self.state.input.config.name} mounts, only the limits of pods are simulated`;
    reportOmission(self, { name: 'commands', subject: folder, text });
  }
  self.state.nodeCgroups = files;
  if (note.counters !== undefined) continueProgram(kernel, 'onSynced', note.counters);
}

/** Returns the latest counters for a file. A reader that has not waited for new ones gets them next time. */
export function countersFor(self: AppContainerSelf, path: string): KernelCounters {
  if (!isFresh(self)) {
    const text = `${path} in the container ${self.state.input.config.name} shows the counters of its previous read, or none at first`;
    // Servers read them for their metrics, and have got the first ones before their start.
    const isMinor = hasRealImage(self.state.input.workload);
    reportOmission(self, { name: 'commands', subject: path, text, ...(isMinor && { isMinor }) });
  }
  fetchCounters(self);
  return self.state.counters ?? unmeasured;
}
