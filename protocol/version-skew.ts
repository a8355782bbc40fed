/** Kubernetes's version skew policy: which versions the components of one cluster may have side by side. */

import { isBefore, minorOf, olderOf } from './versions.ts';

/** The versions of a component: for each of its replicas, or of its nodes, by name. */
export type VersionsByPlace = Readonly<Record<string, string>>;

/** The versions of all components that the policy is about. */
export interface ComponentVersions {
  readonly 'kube-apiserver': VersionsByPlace;
  readonly 'kube-controller-manager': VersionsByPlace;
  readonly 'kube-scheduler': VersionsByPlace;
  readonly kubelet: VersionsByPlace;
  readonly 'kube-proxy': VersionsByPlace;
}

/**
 * Returns what the policy forbids of some versions, a sentence for each component.
 *
 * https://kubernetes.io/releases/version-skew-policy/
 */
export function skewProblems(versions: ComponentVersions): string[] {
  const servers = Object.values(versions['kube-apiserver']);
  const oldest = servers.reduce(olderOf) ?? '';
  const newest = servers.reduce((a, b) => (olderOf(a, b) === a ? b : a)) ?? '';
  const problems: string[] = [];
  if (minorOf(newest) - minorOf(oldest) > 1)
    problems.push(`kube-apiserver ${newest} cannot run beside ${oldest}: they may be at most one minor version apart`);
  const check = (component: keyof ComponentVersions, mayLag: (version: string) => number) => {
    for (const [place, version] of Object.entries(versions[component])) {
      const lag = minorOf(newest) - minorOf(version);
      if (isBefore(oldest, version)) {
        problems.push(`${component} ${version} of ${place} would be newer than kube-apiserver ${oldest}`);
      } else if (lag > mayLag(version)) {
        const most = mayLag(version) === 1 ? 'one minor version' : `${mayLag(version)} minor versions`;
        problems.push(`${component} ${version} of ${place} may be at most ${most} older than kube-apiserver ${newest}`);
      }
    }
  };
  check('kube-controller-manager', () => 1);
  check('kube-scheduler', () => 1);
  check('kubelet', nodeSkew);
  check('kube-proxy', nodeSkew);
  for (const [node, proxy] of Object.entries(versions['kube-proxy'])) {
    const kubelet = versions.kubelet[node];
    if (kubelet === undefined || Math.abs(minorOf(kubelet) - minorOf(proxy)) <= nodeSkew(proxy)) continue;
    const most = `${nodeSkew(proxy)} minor versions apart`;
    problems.push(`kube-proxy ${proxy} and kubelet ${kubelet} of ${node} may be at most ${most}`);
  }
  return problems;
}

/**
 * Returns why an upgrade may not be done; undefined if it may. `places` has the components that get the version. What is
 * wrong before it is no reason.
 */
export function refuseUpgrade(
  now: ComponentVersions,
  places: { readonly [Component in keyof ComponentVersions]?: readonly string[] },
  to: string,
): string | undefined {
  const after = { ...now };
  for (const [component, changed = []] of Object.entries(places) as [keyof ComponentVersions, readonly string[]][])
    after[component] = { ...now[component], ...Object.fromEntries(changed.map((place) => [place, to])) };
  for (const server of places['kube-apiserver'] ?? []) {
    const version = now['kube-apiserver'][server] ?? to;
    if (Math.abs(minorOf(version) - minorOf(to)) > 1)
      return `kube-apiserver ${version} cannot become ${to}: one minor version at a time`;
  }
  const known = skewProblems(now);
  return skewProblems(after).find((problem) => !known.includes(problem));
}

/** Returns how many minor versions the components of nodes may be older than an API server. */
function nodeSkew(version: string): number {
  return isBefore(version, '1.25') ? 2 : 3;
}
