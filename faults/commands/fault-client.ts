/** A client that sends fault requests to all hosts of a cluster, and merges their answers. */

import { ownField } from '../../protocol/copy-object.ts';
import { FaultError } from '../fault-error.ts';
import { controlPlaneComponents } from '../fault-target.ts';
import { formOf } from '../kinds/fault-catalog.ts';
import { localHost } from '../make-inventory.ts';
import { parsePods, placeKinds } from '../parse-target.ts';
import type { FaultCommand, FaultSpec, FoundPods, LinkSpec, MessageSelector } from './fault-command.ts';
import type { FaultAnswer, FaultReport, FaultRequest } from './fault-requests.ts';

/** A client for the hosts of one cluster. */
export interface FaultClient {
  readonly cluster: string;
  /** Returns the hosts that are known to be alive. */
  hostNames(): Promise<readonly string[]>;
  /** Sends a request to one host. Returns undefined where no answer comes in time. */
  request(host: string, request: FaultRequest): Promise<FaultAnswer | undefined>;
}

/** The answers of all hosts. */
export interface HostAnswers {
  readonly answers: readonly FaultAnswer[];
  /** The hosts that did not answer. */
  readonly unansweredHosts: readonly string[];
}

/** Sends a request to all hosts at once. */
export async function askAllHosts(hosts: FaultClient, request: FaultRequest): Promise<HostAnswers> {
  const names = await hosts.hostNames();
  const answers = await Promise.all(names.map((name) => hosts.request(name, request)));
  return {
    answers: answers.filter((answer) => answer !== undefined),
    unansweredHosts: names.filter((_, i) => answers[i] === undefined),
  };
}

/** A fault with the merged reports of all hosts. */
export interface ClusterFault extends FaultReport {
  /** The hosts that the fault is in force on. */
  readonly hosts: readonly string[];
}

/** Merges the reports of hosts: affected counts are added up, and the longest remaining time counts. */
export function mergeFaults(
  answers: readonly { readonly host: string; readonly faults: readonly FaultReport[] }[],
): ClusterFault[] {
  const byId = new Map<string, ClusterFault>();
  for (const { host, faults } of answers) {
    for (const report of faults) {
      const clusterFault = byId.get(report.id);
      byId.set(
        report.id,
        clusterFault === undefined ? { ...report, hosts: [host] } : mergeReport(clusterFault, report, host),
      );
    }
  }
  return [...byId.values()].sort((a, b) => a.at - b.at);
}

function mergeReport(clusterFault: ClusterFault, report: FaultReport, host: string): ClusterFault {
  const longest = (a = 0, b = 0) => Math.max(a, b);
  return {
    ...clusterFault,
    touched: clusterFault.touched + report.touched,
    met: [...new Set([...clusterFault.met, ...report.met])],
    hosts: [...clusterFault.hosts, host],
    ...(clusterFault.leftMs !== undefined && { leftMs: longest(clusterFault.leftMs, report.leftMs) }),
    ...(clusterFault.leaseLeftMs !== undefined && {
      leaseLeftMs: longest(clusterFault.leaseLeftMs, report.leaseLeftMs),
    }),
  };
}

/**
 * Completes a command with what only all hosts together know: addresses, pods, and a counter.
 *
 * @throws FaultError if the fault needs a counter, and all hosts run an earlier release
 */
export async function prepareCommand<Command extends Pick<FaultCommand, 'fault'>>(
  hosts: FaultClient,
  command: Command,
): Promise<Command> {
  const fault = await withFoundPods(hosts, await withComponentAddresses(hosts, command.fault));
  if (formOf(fault.kind) === 'client' && 'whom' in fault) await checkAllKnow(hosts, fault);
  const mayCount = 'client' in fault || 'count' in fault || 'skip' in fault;
  const names = mayCount ? await hosts.hostNames() : [];
  if (names.length === 1 && names[0] === localHost) return { ...command, fault };
  let older: string | undefined;
  for (const name of names) {
    const answer = await hosts.request(name, { do: 'prepare', fault });
    if (answer?.did === 'refused' && answer.field === 'do') older ??= name;
    // Any other refusal comes again when the command is sent.
    else if (answer !== undefined)
      return { ...command, fault, ...(answer.did === 'prepare' && answer.counter && { counter: answer.counter }) };
  }
  if (older === undefined) return { ...command, fault };
  throw olderHostError(older);
}

/** Hosts up to 0.3 know no clients in pods. @throws FaultError if only some hosts can read a fault */
async function checkAllKnow(hosts: FaultClient, fault: FaultSpec): Promise<void> {
  if ((await hosts.hostNames()).length < 2) return;
  const { answers } = await askAllHosts(hosts, { do: 'prepare', fault });
  const older = answers.find(({ did }) => did === 'refused');
  if (older !== undefined && answers.some(({ did }) => did === 'prepare')) throw olderHostError(older.host);
}

function olderHostError(host: string): FaultError {
  const what = `host ${host} runs an earlier release of Troupe, which cannot apply this fault to the whole cluster`;
  return new FaultError('hosts', what, 'upgrade the hosts first');
}

/** Returns the refusal that says most: one that names an older host, else one of a host that has found the target. */
export function mainRefusal(answers: readonly FaultAnswer[]): Extract<FaultAnswer, { did: 'refused' }> | undefined {
  const refusals = answers.filter((answer) => answer.did === 'refused');
  return (
    refusals.find(({ field }) => field === 'hosts') ??
    refusals.find(({ field }) => field !== 'fault.whom') ??
    refusals[0]
  );
}

/** The address patterns of the components that hosts of earlier releases can run. They never run users' add-ons. */
const earlierPatterns: Readonly<Record<string, string>> = {
  ...Object.fromEntries(Object.entries(controlPlaneComponents).map(([name, token]) => [name, `master.${token}.*`])),
  'metrics-server': 'master.metrics-server.*',
  'cluster-autoscaler': 'master.cluster-autoscaler.*',
  cloud: 'host.*.cloud',
};

/**
 * Replaces the names of components by address patterns, if the cluster has several hosts. Hosts of earlier releases do
 * not know these names, and would skip their own replicas.
 */
export async function withComponentAddresses(hosts: FaultClient, fault: FaultSpec): Promise<FaultSpec> {
  const patterns = new Map<unknown, string>();
  for (const name of 'whom' in fault ? [fault.whom] : endsOf(fault)) {
    const pattern = ownField(earlierPatterns, name);
    if (pattern === undefined || (await hosts.hostNames()).length < 2) continue;
    // A place with the same name comes first.
    const asked = await Promise.all(
      placeKinds.map((kind) => askAllHosts(hosts, { do: 'find', pods: [`${kind}/${name}`] })),
    );
    if (!asked.some(({ answers }) => answers.some(({ did }) => did === 'find'))) patterns.set(name, pattern);
  }
  const replace = (end: unknown): unknown => (Array.isArray(end) ? end.map(replace) : (patterns.get(end) ?? end));
  const ends = Object.entries(fault).filter(([name]) => ['whom', 'a', 'b', 'between'].includes(name));
  return { ...fault, ...Object.fromEntries(ends.map(([name, end]) => [name, replace(end)])) };
}

/** Returns a fault with the containers of the pods that are its clients or the ends of its link, if the cluster has several hosts. */
export async function withFoundPods(hosts: FaultClient, fault: FaultSpec): Promise<FaultSpec> {
  const places = formOf(fault.kind) === 'client' && 'whom' in fault ? [fault.whom] : endsOf(fault);
  const pods = places.filter((place) => parsePods(place) !== undefined);
  if (pods.length === 0 || (await hosts.hostNames()).length < 2) return fault;
  const { answers } = await askAllHosts(hosts, { do: 'find', pods });
  const found = new Map<string, string[]>();
  for (const answer of answers) {
    for (const [pod, processes] of Object.entries(answer.did === 'find' ? answer.found : {}))
      if (processes.length > 0) found.set(pod, [...(found.get(pod) ?? []), ...processes]);
  }
  return { ...fault, pods: Object.fromEntries(found) as FoundPods } as FaultSpec;
}

function endsOf(fault: FaultSpec): string[] {
  const { a, b, between = [], from, to } = fault as Partial<LinkSpec> & MessageSelector;
  return [a, b, ...between, from, to].flatMap((end) => end ?? []);
}
