/** Which single loss a cluster would not survive, from what runs now. All functions are pure. */

import { listWords } from '../../protocol/text/lists.ts';
import type { BucketReplicas } from '../nats/bucket-replicas.ts';
import type { HostReport } from './query-hosts.ts';

/** What a cluster needs, such as a majority of etcd. */
export interface ClusterNeed {
  readonly name: string;
  readonly needed: number;
  /** For each running replica, everything whose loss ends it: `host a`, `machine x`, `NATS server n`. */
  readonly replicas: readonly (readonly string[])[];
}

/** A cluster needs one replica of each of these. */
const components = ['apiserver', 'scheduler', 'controller-manager', 'dns'];

/** Returns the needs of a cluster that is meant to have so many members of etcd. */
export function needsOf(
  hosts: readonly HostReport[],
  members: number,
  buckets: readonly BucketReplicas[],
): ClusterNeed[] {
  const majorityOf = (count: number) => Math.floor(count / 2) + 1;
  const placesOf = ({ name, entry }: HostReport) => [
    `host ${name}`,
    ...(entry.parent === undefined ? [] : [`host ${entry.parent}`]),
    `machine ${entry.machine}`,
  ];
  const running = hosts.filter(({ status }) => status === 'joined');
  const replicasOf = (component: string) =>
    running.flatMap((host) => (host.entry.roles[component] ?? []).map(() => placesOf(host)));
  // A restored cluster has fewer voters until the others have joined.
  const known = running.flatMap(({ health }) => health?.etcd ?? []).map(({ voters }) => voters);
  const voters = Math.max(0, ...known) || members;
  const ofEtcd = running.flatMap((host) => countingMembersOf(host).map(() => placesOf(host)));
  const placesOfServer = (server: string) => {
    const host = hosts.find(({ health }) => health?.ownServer?.name === server);
    return host === undefined ? [`NATS server ${server}`] : placesOf(host);
  };
  return [
    ...buckets.map(({ current, count }) => ({
      name: 'NATS',
      needed: majorityOf(count),
      replicas: current.map(placesOfServer),
    })),
    { name: 'etcd', needed: majorityOf(voters), replicas: ofEtcd },
    ...components.map((name) => ({ name, needed: 1, replicas: replicasOf(name) })),
  ];
}

/** Returns the members of etcd on a host that can store a write and vote. */
function countingMembersOf({ entry, health }: HostReport): readonly number[] {
  const counts = (member: number) =>
    !health?.unwritable?.some((path) => path.endsWith(`/etcd/${member}`)) &&
    health?.etcd?.find(({ index }) => index === member)?.isVoter !== false;
  return (entry.roles.etcd ?? []).filter(counts);
}

/** Returns a warning for each disk of a host that takes no writes, and each member of etcd that has not caught up. */
export function describeStorage({ name, health }: HostReport): string[] {
  const { unwritable = [], etcd = [] } = health ?? {};
  const ofDisk = `the disk of host ${name} is full or failing (${unwritable.join(', ')}): free up some space, and the host recovers by itself`;
  const ofMembers = etcd
    .filter(({ isVoter }) => !isVoter)
    .map(
      ({ index }) => `etcd ${index} on host ${name} counts once it has caught up, which needs a majority of the others`,
    );
  return [...(unwritable.length > 0 ? [ofDisk] : []), ...ofMembers];
}

/** Returns the names of the needs that are met now, and would not be without a place. */
export function neededFor(needs: readonly ClusterNeed[], place: string): string[] {
  const lost = needs.filter(
    ({ needed, replicas }) =>
      replicas.length >= needed && replicas.filter((one) => !one.includes(place)).length < needed,
  );
  return [...new Set(lost.map(({ name }) => name))];
}

/** Says in a sentence where a cluster stands. */
export function describeSurvival(needs: readonly ClusterNeed[]): string {
  const lacks = needs
    .filter(({ needed, replicas }) => replicas.length < needed)
    .map(({ name, needed }) => (needed > 1 ? `a majority of ${name}` : name));
  if (lacks.length > 0) return `The cluster lacks ${listWords([...new Set(lacks)])}.`;
  const places = [...new Set(needs.flatMap(({ replicas }) => replicas.flat()))].sort();
  const fatal = places.filter((place) => neededFor(needs, place).length > 0);
  const describe = (some: string[]) =>
    some.map((place) => `${place} (${neededFor(needs, place).join(', ')})`).join(' or ');
  const processes = fatal.filter((place) => !place.startsWith('machine '));
  // A machine is named only if it takes more with it than one of those processes does.
  const ofProcesses = needs
    .flatMap(({ replicas }) => replicas)
    .filter((one) => one.some((at) => processes.includes(at)));
  const machines = fatal.filter((place) => !ofProcesses.some((one) => one.includes(place)));
  if (processes.length > 0)
    return `The cluster would not survive the loss of ${describe([...processes, ...machines])}.`;
  // Nothing tells on which machines the user's own servers run.
  const hasOtherServers = places.some((place) => place.startsWith('NATS '));
  const survived = hasOtherServers ? 'host or NATS server' : machines.length > 0 ? 'host' : 'machine';
  const exception = machines.length > 0 ? `, but not of ${machines.join(' or ')}, which runs several` : '';
  return `The cluster survives the loss of any one ${survived}${exception}.`;
}
