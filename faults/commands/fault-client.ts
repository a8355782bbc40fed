/** A client that sends fault requests to all hosts of a cluster, and merges their answers. */

import { formOf } from '../kinds/fault-catalog.ts';
import { localHost } from '../make-inventory.ts';
import { parsePods } from '../parse-target.ts';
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

/** Completes a command with what only all hosts together know: pods, and a counter. */
export async function prepareCommand<Command extends Pick<FaultCommand, 'fault'>>(
  hosts: FaultClient,
  command: Command,
): Promise<Command> {
  const fault = await withFoundPods(hosts, command.fault);
  const mayCount = 'client' in fault || 'count' in fault || 'skip' in fault;
  const names = mayCount ? await hosts.hostNames() : [];
  if (names.length === 1 && names[0] === localHost) return { ...command, fault };
  for (const name of names) {
    const answer = await hosts.request(name, { do: 'prepare', fault });
    // A refusal comes again when the command is sent.
    if (answer !== undefined)
      return { ...command, fault, ...(answer.did === 'prepare' && answer.counter && { counter: answer.counter }) };
  }
  return { ...command, fault };
}

/** Returns the refusal that says most: one of a host that has found the target. */
export function mainRefusal(answers: readonly FaultAnswer[]): Extract<FaultAnswer, { did: 'refused' }> | undefined {
  const refusals = answers.filter((answer) => answer.did === 'refused');
  return refusals.find(({ field }) => field !== 'fault.whom') ?? refusals[0];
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
