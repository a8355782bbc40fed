/** Which sysctls the kubelet lets a pod set (pkg/kubelet/sysctl). */

import { dottedSysctl } from '../../../../protocol/kubernetes/sysctl-name.ts';
import type { PodSpec } from '../../../../protocol/objects.ts';

/** Those that cannot affect other pods. */
const safeSysctl =
  /^(kernel\.shm_rmid_forced|net\.ipv4\.(ip_(local_port_range|local_reserved_ports|unprivileged_port_start)|ping_group_range|tcp_(syncookies|fin_timeout|keepalive_(time|intvl|probes)|[rw]mem)))$/;

/** Returns why a pod's sysctls are forbidden, if they are. `allowed` has names, and prefixes that end in `*`. */
export function findForbiddenSysctl(spec: PodSpec, allowed: readonly string[] = []): string | undefined {
  for (const sysctl of spec.securityContext?.sysctls ?? []) {
    const name = dottedSysctl(sysctl.name);
    const isAllowed = (one: string) => (one.endsWith('*') ? name.startsWith(one.slice(0, -1)) : name === one);
    if (!safeSysctl.test(name) && !allowed.map(dottedSysctl).some(isAllowed)) return `"${name}" not allowlisted`;
    const isOfNetwork = name.startsWith('net.');
    if (isOfNetwork ? spec.hostNetwork : spec.hostIPC)
      return `"${name}" not allowed with host ${isOfNetwork ? 'Net' : 'IPC'} enabled`;
  }
  return undefined;
}
