/**
 * The versions of Kubernetes that components can have, and the settings whose defaults differ between them.
 *
 * The API is that of the newest version in all of them. `docs/reference/kubernetes-upgrades.md` lists everything that a version changes.
 */

import { oldBehaviours } from './old-behaviours.ts';

const oldestMinor = 20;
const newestMinor = 36;

/** All versions, from the oldest to the newest. */
export const versions: readonly string[] = Array.from(
  { length: newestMinor - oldestMinor + 1 },
  (_, i) => `1.${oldestMinor + i}`,
);

/** The version of all components by default. */
export const newestVersion = `1.${newestMinor}`;

/** Returns the number that counts the versions: 24 for 1.24. */
export function minorOf(version: string): number {
  return Number(version.split('.')[1]);
}

/** Returns whether a component has a version before another one. Without a version it has the newest. */
export function isBefore(version: string | undefined, other: string): boolean {
  return version !== undefined && minorOf(version) < minorOf(other);
}

/** Returns the older one of two versions. */
export function olderOf(a: string, b: string): string {
  return isBefore(b, a) ? b : a;
}

/** Returns the name of a version's release, as components report it: `v1.24.0`. */
export function releaseOf(version = newestVersion): string {
  return `v${version}.0`;
}

/** Returns a version that a user has written, such as `1.24` or `v1.24`; undefined if it is not known here. */
export function readVersion(given: unknown): string | undefined {
  const version = String(given).replace(/^v/, '');
  return versions.find((known) => known === version);
}

/** Says why a version is not known, and what to write. */
export function explainVersion(given: unknown): { readonly what: string; readonly fix: string } {
  const known = `${versions[0]} to ${newestVersion}`;
  // YAML reads 1.30 as the number 1.3.
  const full = typeof given === 'number' ? versions.find((version) => version === `${given}0`) : undefined;
  const fix = full === undefined ? `write one from ${known}` : `write it in quotes: "${full}"`;
  return { what: `${JSON.stringify(given)} is not a known version`, fix };
}

/** A default of a component that a version has changed. */
interface DefaultChange {
  readonly component: string;
  readonly flag: string;
  /** The first version with the present default. For etcd, it is the version whose kubeadm installs such an etcd. */
  readonly since: string;
  readonly before: unknown;
}

/** The changes of defaults, from the sources of both versions. */
export const defaultChanges: readonly DefaultChange[] = [
  { component: 'kube-controller-manager', flag: 'node-monitor-grace-period', since: '1.32', before: '40s' },
  { component: 'etcd', flag: 'snapshot-count', since: '1.34', before: 100_000 },
];

/** Returns the settings of a component whose defaults are not those of the newest version. */
export function defaultsOfVersion(version: string | undefined, component: string): Readonly<Record<string, unknown>> {
  const changed = defaultChanges.filter((change) => change.component === component && isBefore(version, change.since));
  const behaviours = Object.entries(oldBehaviours).filter(
    ([, { components, mendedIn }]) => components.some((one) => one === component) && isBefore(version, mendedIn),
  );
  return {
    ...Object.fromEntries(changed.map(({ flag, before }) => [flag, before])),
    ...(behaviours.length > 0 && { 'old-behaviours': behaviours.map(([name]) => name) }),
  };
}
