/** The kubelet's status manager for one pod: it sends one patch at a time, with only what differs. */

import { deepEqual } from '../../../../protocol/deep-equal.ts';
import { qosClass } from '../../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import type { RequestRefused } from '../../../../protocol/messages/api.ts';
import type { Pod, PodStatus } from '../../../../protocol/objects.ts';
import { toRfc3339 } from '../../../../protocol/time.ts';
import { patchObject, reasonOf, targetOf } from '../../../client-go/api-calls.ts';
import { deviceStatuses } from '../claims/claimed-devices.ts';
import type { PodWorkerSelf, PodWorkerState } from '../state.ts';
import { composeStatus, rejectedStatus, statusPatch } from './status.ts';

/** Computes the status. If it has changed, the API is updated. */
export function refreshStatus(self: PodWorkerSelf): void {
  const { state } = self;
  const { input, pod } = state;
  if (input.source === 'orphan') return;
  const now = toRfc3339(self.now());
  const status =
    input.rejection !== undefined && state.reports.size === 0
      ? rejectedStatus(pod, input.rejection, state.startTime)
      : composeStatus({
          pod,
          before: state.status,
          observed: state.observed,
          podIP: state.podIP,
          nodeIP: input.place.nodeIP,
          hasSandbox: state.sandbox?.state === 'ready' && state.podIP !== '',
          startTime: state.startTime,
          isTerminal: state.isTerminal,
          end: state.end,
          keptPhase: state.keptPhase,
          qosClass: input.source === 'static' ? qosClass(pod) : undefined,
          resize: state.resize,
          actuated: state.actuated,
          isRestartingAll: state.isRestartingAll,
          ...(state.devices !== undefined || state.claims !== undefined
            ? { devices: deviceStatuses(pod, state.devices, state.claims?.prepared) }
            : {}),
          now,
        });
  if (state.status !== undefined && deepEqual(state.status, status)) return;
  state.status = status;
  self.raise({ type: 'status.changed' });
}

/** Returns whether the status in the API differs from the wanted one. */
export function isStatusOutdated({ state }: PodWorkerSelf): boolean {
  if (state.status === undefined || state.apiObject === undefined || state.isVanished) return false;
  return missingPatch(state, state.apiObject, state.status) !== undefined;
}

/** Returns the patch for an object's status. The last result is kept, since the same two are compared several times. */
function missingPatch(state: PodWorkerState, { status }: Pod, wanted: PodStatus): Record<string, unknown> | undefined {
  const last = state.compared;
  if (last?.shown === status && last?.wanted === wanted) return last.patch;
  const patch = statusPatch(status, wanted);
  state.compared = { shown: status, wanted, patch };
  return patch;
}

/** Returns whether there is a status that was not sent yet. */
export function isStatusNew(self: PodWorkerSelf): boolean {
  return self.state.status !== self.state.sentStatus && isStatusOutdated(self);
}

/** Sends the patch for the status. Its uid protects another pod of the same name. */
export function sendStatus(self: PodWorkerSelf): void {
  const { apiObject, status, input } = self.state;
  if (apiObject === undefined || status === undefined) return;
  self.state.sentStatus = status;
  const patch = {
    metadata: { uid: apiObject.metadata.uid },
    status: missingPatch(self.state, apiObject, status) ?? {},
  };
  // A lost message costs only one retry, not the whole timeout.
  const options = { retries: 5, note: { about: 'status' } } as const;
  patchObject(self, input.place.apiserver, targetOf('pods', apiObject, 'status'), patch, options);
}

/** Handles a refused patch. An object that is gone, or was replaced by another of that name, needs no status. */
export function handleStatusRefused(self: PodWorkerSelf, event: RequestRefused): void {
  const { state } = self;
  const reason = reasonOf(event);
  // The kubelet reports the actual deletion later. Until then there is nothing to patch.
  if (reason === 'NotFound' || (reason === 'Conflict' && state.apiObject !== undefined)) state.apiObject = undefined;
}
