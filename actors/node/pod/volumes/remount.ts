/** The repeated mount of volumes whose files can change: ConfigMaps, Secrets and the downward API. */

import { deepEqual } from '../../../../protocol/deep-equal.ts';
import type { ContainerRemount } from '../../../../protocol/messages/pod-worker.ts';
import { type PodWorkerSelf, recordPodEvent } from '../state.ts';
import { withChangingFiles } from './changing-files.ts';
import { makeVolumes } from './volumes.ts';

/** kubelet's --sync-frequency, to which it adds up to a half by chance (`workerResyncIntervalJitterFactor`). */
const syncFrequencyMs = 60_000;

/** Returns whether the pod has volumes whose files can change. */
export function hasChangingFiles({ state }: PodWorkerSelf): boolean {
  return state.input.source === 'api' && withChangingFiles(state.pod).spec.volumes?.length !== 0;
}

/** Draws the time until the kubelet's next sync of the pod. Nobody knows how long ago the last one was. */
export function planRemount(self: PodWorkerSelf): void {
  self.state.remountMs = self.random() * syncFrequencyMs * (1 + self.random() * 0.5);
}

/** Gives the new files to all containers, if there are any. If a source is gone, the old files stay. */
export function remountVolumes(self: PodWorkerSelf): void {
  const { state } = self;
  const { pod, input } = state;
  const result = makeVolumes(withChangingFiles(pod), input.place, state.mounted ?? new Map());
  if ('failure' in result) {
    recordPodEvent(self, 'Warning', 'FailedMount', result.failure.message);
    self.raise({ type: 'files.outdated' });
    return;
  }
  self.raise({ type: 'files.current' });
  const volumes = { ...state.volumes, ...result.volumes };
  if (deepEqual(volumes, state.volumes)) return;
  state.volumes = volumes;
  for (const worker of state.workers.values()) self.send<ContainerRemount>(worker, 'container.remount', { volumes });
}
