/** What a pod's worker learns of its containers, and when the pod's status shows it. */

import type { ContainerChanged } from '../../../../protocol/messages/cri.ts';
import type { ContainerProbe, ContainerReported } from '../../../../protocol/messages/pod-worker.ts';
import { continueResize } from '../resize.ts';
import { containersOf, type PodWorkerSelf } from '../state.ts';
import { refreshStatus } from '../status/status-writer.ts';

/** Forwards a container's change to its worker, or keeps it until the container has one. */
export function forwardContainer(self: PodWorkerSelf, { body }: ContainerChanged): void {
  const { state } = self;
  const worker = state.workers.get(body.name);
  if (worker !== undefined) self.send<ContainerChanged>(worker, 'container.changed', body);
  else state.found = state.found.map((one) => (one.containerId === body.containerId ? body : one));
}

/** Keeps the report of a container's worker for the next sync. Only the results of probes show at once. */
export function handleContainerReport(self: PodWorkerSelf, { body }: ContainerReported): void {
  const { state } = self;
  state.reports.set(body.name, body);
  state.isSyncDue = true;
  showProbeResults(self, body);
  continueResize(self, body);
  self.raise({ type: body.isDone ? 'step.done' : 'containers.changed' });
}

/** As the status manager's `SetContainerReadiness` and `SetContainerStartup`, which do not wait for a sync. */
function showProbeResults(self: PodWorkerSelf, { name, probed }: ContainerReported['body']): void {
  const { observed } = self.state;
  const status = observed.get(name);
  if (probed === undefined || status?.state?.running === undefined) return;
  if (status.ready === probed.ready && status.started === probed.started) return;
  observed.set(name, { ...status, ready: probed.ready, started: probed.started });
  refreshStatus(self);
}

/** Writes the pod's status from all that has happened so far. Each sync begins with this. */
export function observePod(self: PodWorkerSelf): void {
  const { state } = self;
  state.isSyncDue = false;
  for (const [name, { status }] of state.reports) state.observed.set(name, status);
  refreshStatus(self);
  updateProbes(self);
}

/** Lets the probes follow the status. They end as soon as the kubelet has decided that the pod fails. */
function updateProbes(self: PodWorkerSelf): void {
  const { state } = self;
  for (const { name, startupProbe, livenessProbe, readinessProbe } of containersOf(state.pod)) {
    const worker = state.workers.get(name);
    if (worker === undefined || (startupProbe ?? livenessProbe ?? readinessProbe) === undefined) continue;
    const status = state.observed.get(name);
    const isRunning = status?.state?.running !== undefined && state.begun.has(name) && state.end === undefined;
    const containerId = isRunning ? status.containerID : undefined;
    if (containerId === state.probed?.get(name)) continue;
    state.probed ??= new Map();
    state.probed.set(name, containerId);
    self.send<ContainerProbe>(worker, 'container.probe', { isRunning });
  }
}
