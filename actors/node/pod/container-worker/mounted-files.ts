/** The files of a running container that change with their ConfigMap, Secret or pod. */

import type { VolumeWrite } from '../../../../protocol/messages/container.ts';
import type { ContainerRemount } from '../../../../protocol/messages/pod-worker.ts';
import { clusterOf, containerAddress } from '../../../../protocol/subjects.ts';
import { withChangingFiles } from '../volumes/changing-files.ts';
import { mountsOf } from '../volumes/mounts.ts';
import { type ContainerWorkerSelf, type ContainerWorkerState, specOf } from './state.ts';

/** Stores the new contents of volumes, and writes the changed files into the container if it runs. */
export function updateVolumes(self: ContainerWorkerSelf, event: ContainerRemount): void {
  const { state } = self;
  const before = changingFilesOf(state);
  state.volumes = event.body.volumes;
  if (state.latest?.state === 'running') writeFiles(self, before);
}

/** Writes all files into a container that this worker takes over. They may have changed while no kubelet was running. */
export function restoreFiles(self: ContainerWorkerSelf): void {
  if (self.state.latest?.state === 'running') writeFiles(self, {});
}

/**
 * Returns the mounted files that can change, by absolute path. A file that is mounted with `subPath` keeps its content
 * until the container restarts, as in Kubernetes.
 */
function changingFilesOf(state: ContainerWorkerState): Record<string, string> {
  const spec = specOf(state);
  if (spec.volumeMounts === undefined) return {};
  const names = new Set(withChangingFiles(state.pod).spec.volumes?.map(({ name }) => name));
  const volumeMounts = spec.volumeMounts.filter(
    ({ name, subPath, subPathExpr }) => !subPath && !subPathExpr && names.has(name),
  );
  return mountsOf({ ...spec, volumeMounts }, state.volumes).files;
}

/** Writes the files that differ from those before, and removes those that are gone. */
function writeFiles(self: ContainerWorkerSelf, before: Readonly<Record<string, string>>): void {
  const now = changingFilesOf(self.state);
  for (const path of new Set([...Object.keys(before), ...Object.keys(now)])) {
    if (before[path] !== now[path]) writeFile(self, path, now[path]);
  }
}

/** Writes a file that is mounted by its absolute path, and is in none of the pod's writable volumes. */
function writeFile(self: ContainerWorkerSelf, path: string, content: string | undefined): void {
  const { input, pod } = self.state;
  const address = containerAddress(clusterOf(self.address), input.place.node, pod.metadata.uid ?? '', input.name);
  const body: VolumeWrite['body'] = content === undefined ? { volume: '', path } : { volume: '', path, content };
  self.forget(self.request<VolumeWrite>(address, 'volume.write', body, { retries: 3 }));
}
