/** Names the fields of a pod, and of its programs' descriptions, by which it could end otherwise on a full node. */

import { reportOmission } from '../../../protocol/assumptions.ts';
import { canRestartAll } from '../../../protocol/kubernetes/kinds/core/pod/restart-policy.ts';
import type { Container, Pod } from '../../../protocol/objects.ts';
import { containerResources } from '../pod/container-worker/config/container-config.ts';
import { environmentSources } from '../pod/volumes/sources.ts';
import type { HollowContainer, HollowSelf } from './state.ts';

/** Says that a field is not simulated, once for each node. */
export function reportField(self: HollowSelf, subject: string): void {
  const { state } = self;
  state.reported ??= new Set();
  if (state.reported.has(subject)) return;
  state.reported.add(subject);
  reportOmission(self, { name: 'hollow-nodes', subject, text: `hollow nodes do not simulate ${subject}` });
}

/** Returns whether a container mounts more than the token that every pod gets. */
export function hasOwnMounts({ volumeMounts = [] }: Container): boolean {
  return volumeMounts.some(({ name = '' }) => !name.startsWith('kube-api-access-'));
}

/** Names the fields of a pod that have no effect here. */
export function reportPodOmissions(self: HollowSelf, { spec }: Pod): void {
  for (const field of ['ephemeralContainers', 'imagePullSecrets', 'resourceClaims'] as const)
    if (spec[field]?.length) reportField(self, field);
  if (canRestartAll(spec)) reportField(self, 'RestartAllContainers');
  for (const container of [...(spec.initContainers ?? []), ...spec.containers]) {
    for (const probe of ['startupProbe', 'readinessProbe', 'livenessProbe'] as const)
      if (container[probe] !== undefined) reportField(self, probe);
    const { postStart, preStop } = container.lifecycle ?? {};
    if (postStart !== undefined) reportField(self, 'postStart');
    if (preStop !== undefined && preStop.sleep === undefined) reportField(self, 'preStop');
    if (hasOwnMounts(container)) reportField(self, 'volumeMounts');
    if (environmentSources(container).length > 0) reportField(self, container.envFrom ? 'envFrom' : 'valueFrom');
  }
}

/** The fields of a description by which a program can exit or be evicted. */
const endingFields = ['applies', 'writes', 'memoryGrowthBytesPerSecond', 'processGrowthPerSecond'] as const;

/** Names what could end a running container earlier than its times say. */
export function reportProgramOmissions(
  self: HollowSelf,
  { spec, times }: HollowContainer,
  all: readonly HollowContainer[],
): void {
  if (times === undefined) return;
  const { program, ports, isGuessed } = times;
  for (const field of endingFields) if (program[field]) reportField(self, field);
  // The second server on a port would exit.
  if (all.some((one) => one.spec !== spec && one.times?.ports.some((port) => ports.includes(port))))
    reportField(self, 'containerPort');
  if (program.memoryBytes !== undefined) {
    const { memoryLimitBytes = Number.POSITIVE_INFINITY } = containerResources(spec, {});
    if (program.memoryBytes > memoryLimitBytes) reportField(self, 'limits.memory');
  }
  if (!isGuessed) return;
  const text = `the command of the container ${spec.name} is not run on a hollow node, so its end and exit code are guessed`;
  reportOmission(self, { name: 'commands', subject: spec.name, text });
}
