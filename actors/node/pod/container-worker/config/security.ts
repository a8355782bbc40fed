/** What the runtime gets of the security contexts of a container and its pod. */

import { memoizeByPair } from '../../../../../protocol/memoize.ts';
import type { ContainerSecurity } from '../../../../../protocol/messages/cri.ts';
import type { Container, PodSpec } from '../../../../../protocol/objects.ts';

type PodContext = NonNullable<PodSpec['securityContext']>;
const noContext = {};

/** Returns the settings, or undefined if there are none, as for most containers. */
export function securityOf(pod: PodSpec, container: Container): ContainerSecurity | undefined {
  return mergeContexts(container.securityContext ?? noContext, pod.securityContext ?? noContext) || undefined;
}

const mergeContexts = memoizeByPair((own: NonNullable<Container['securityContext']>, ofPod: PodContext) => {
  const { runAsUser, runAsGroup, runAsNonRoot, seccompProfile } = { ...ofPod, ...own };
  const groups = [ofPod.fsGroup ?? [], ofPod.supplementalGroups ?? []].flat();
  const entries = Object.entries({
    runAsUser,
    runAsGroup,
    groups: groups.length > 0 && groups,
    isStrict: ofPod.supplementalGroupsPolicy === 'Strict',
    isNonRoot: runAsNonRoot,
    isRootReadOnly: own.readOnlyRootFilesystem,
    isPrivileged: own.privileged,
    noNewPrivileges: own.allowPrivilegeEscalation === false,
    capabilities: own.capabilities,
    seccomp: seccompProfile?.type,
  }).filter(([, value]) => value !== undefined && value !== false);
  return entries.length > 0 && (Object.fromEntries(entries) as ContainerSecurity);
});
