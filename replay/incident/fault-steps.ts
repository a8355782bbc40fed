/** Turns the faults of a trace, and the outages of its hosts, into steps. A story has no hosts: it names what ran on them. */

import { selectFields } from '../../faults/commands/apply-fault.ts';
import type { FaultSpec, LinkPlaces, MessageSelector } from '../../faults/commands/fault-command.ts';
import { componentTableOf } from '../../faults/component-table.ts';
import { FaultError } from '../../faults/fault-error.ts';
import { isPlace } from '../../faults/fault-target.ts';
import { faultCatalog, formOf } from '../../faults/kinds/fault-catalog.ts';
import { matchesSubject, nodeOf } from '../../protocol/subjects.ts';

import { listNames } from '../../protocol/text/lists.ts';
import type { Step } from '../../story/format/step.ts';
import type { LinkSide, NodeChoice, Target } from '../../story/format/target.ts';
import { formatMs } from '../../story/value-formats.ts';
import { withoutRepeats } from '../../trace/fault-repeats.ts';
import { stayingDownOf } from '../../trace/fault-reports.ts';
import { keepsActors } from '../../trace/outline/host-log.ts';
import type { HostAbsence, HostFault } from '../../trace/outline/outage.ts';
import type { FaultOrigin } from '../../trace/recorded-fault.ts';
import { failedPodOf, specOf } from './fault-specs.ts';
import { parseRecordedTarget, recordedReplicas, targetsOf } from './fault-targets.ts';
import type { Incident } from './incident.ts';
import { type NodeSilence, unexplainedSilences } from './node-silences.ts';

/** A fault of a trace. Times are ms since its beginning; `fromMs` is negative for one that was in force by then. */
export interface IncidentFault {
  readonly what: string;
  readonly fromMs: number;
  readonly toMs: number | undefined;
  /** Its steps, without their time. */
  readonly steps: readonly Step[];
  /** Why it has none. */
  readonly problem?: string;
}

/** How long before the trace begins, in ms, a story injects what was in force by then. Nodes are NotReady after that. */
export const earlierMs = 60_000;

/** How much later than the outage itself a host can notice it, in ms. */
const sameMomentMs = 6_000;

/** Why the outage of a host has no steps, and needs none. */
export const idleHost = 'it has no nodes and no replicas';

/** Returns all faults of a trace in order. */
export function faultsOf(incident: Incident): IncidentFault[] {
  const hasSteps = (origin: FaultOrigin) => injectedFault(incident, origin).problem === undefined;
  // What an external actor does in a handler, such as the cloud's hypervisor, is the work of the cluster.
  const origins = withoutRepeats(incident.faults, hasSteps).filter(
    (origin) => origin.input?.during === undefined && !endsCrash(incident, origin) && !announcesCrash(incident, origin),
  );
  const faults = [
    ...origins.map((origin) => injectedFault(incident, origin)),
    ...incident.hostFaults.map((outage) => outageFault(incident, outage)),
  ];
  const silences = unexplainedSilences(incident, faults).map((silence) => silenceFault(incident, silence));
  return [...faults, ...deadReplicas(incident), ...silences].sort((a, b) => a.fromMs - b.fromMs);
}

/** Returns whether a story on a live cluster starts a crashed process again. The step of the crash does that. */
function endsCrash({ faults, starts }: Incident, { input, fromMs }: FaultOrigin): boolean {
  if (input === undefined || !('do' in input.deed) || input.deed.do !== 'restart') return false;
  const [address] = input.deed.args;
  const startedMs = starts.get(address)?.findLast((atMs) => atMs < fromMs) ?? Number.NEGATIVE_INFINITY;
  return faults.some((one) => isCrashOf(one, address) && startedMs < one.fromMs && one.fromMs <= fromMs);
}

/** Returns whether a story on a live cluster says that a process stays down, whose crash is in the trace as well. */
function announcesCrash({ faults }: Incident, { what, fromMs }: FaultOrigin): boolean {
  return faults.some((one) => isCrashOf(one, stayingDownOf(what)) && Math.abs(one.fromMs - fromMs) < 1000);
}

function isCrashOf({ input }: FaultOrigin, address: string | undefined): boolean {
  return input !== undefined && 'do' in input.deed && input.deed.do === 'crash' && input.deed.args[0] === address;
}

function injectedFault(incident: Incident, origin: FaultOrigin): IncidentFault {
  const { what, toMs } = origin;
  const fromMs = Math.max(origin.fromMs, -earlierMs);
  const spec = specOf(origin);
  const failedPod = failedPodOf(origin);
  try {
    if (failedPod !== undefined) {
      const steps = targetsOf(incident, failedPod, fromMs).map((failPod) => ({ failPod, ...lengthOf(fromMs, toMs) }));
      return { what, fromMs, toMs, steps: steps as Step[] };
    }
    if (spec === undefined) throw new FaultError('', 'the trace has only its description', '');
    return { what, fromMs, toMs, steps: stepsOf(incident, spec, fromMs, toMs) };
  } catch (error) {
    if (!(error instanceof FaultError)) throw error;
    return { what, fromMs, toMs, steps: [], problem: error.what };
  }
}

/** An outage is one fault, with a step for each host that it hit at once. The moments in which hosts move later are left out. */
function outageFault(incident: Incident, { what, toMs, absences, ...outage }: HostFault): IncidentFault {
  const fromMs = Math.max(outage.fromMs, -earlierMs);
  const steps = [...Map.groupBy(absences, ({ host }) => host).values()].flatMap(([first, ...later]) => {
    if (first === undefined || first.fromMs > fromMs + sameMomentMs) return [];
    // A host that was away for long is still fenced off when it returns.
    const untilMs = later.reduce(
      (until, one) => (until !== undefined && one.fromMs <= until ? one.toMs && Math.max(until, one.toMs) : until),
      first.toMs,
    );
    const spec = specOfAbsence(incident, first);
    return spec === undefined ? [] : stepsOf(incident, spec, fromMs, untilMs);
  });
  const distinct = [...new Map(steps.map((step) => [JSON.stringify(step), { say: what, ...step }])).values()];
  return { what, fromMs, toMs, steps: distinct, ...(steps.length === 0 && { problem: idleHost }) };
}

function specOfAbsence(
  { hosts, flows }: Incident,
  { host, how, fromMs, toMs, others }: HostAbsence,
): FaultSpec | undefined {
  const placesOf = (names: readonly string[]) =>
    names.filter((name) => Object.values(hosts.partOf(name)).flat().length > 0).map((name) => `host/${name}`);
  const [whom] = placesOf([host]);
  if (whom === undefined) return undefined;
  if (how === 'unwritable') return { kind: 'disk', whom, full: true };
  if (!keepsActors({ how })) return { kind: 'crash', whom };
  // In a story, all traffic comes from one machine, which is on the side of "everything else".
  const sendsTraffic = (name: string) =>
    flows.some((flow) => flow.host === name && flow.fromMs < (toMs ?? Infinity) && fromMs < (flow.toMs ?? Infinity));
  const lost = placesOf(others ?? hosts.hosts.filter((other) => other !== host));
  if (lost.length === 0 && (others !== undefined || sendsTraffic(host))) return undefined;
  if (sendsTraffic(host)) return { kind: 'cut', a: lost, b: '*' };
  // To all others, a stalled host looks like one that is cut off.
  return { kind: 'cut', a: whom, b: others === undefined || others.some(sendsTraffic) ? '*' : lost };
}

/** Returns crashes for the replicas of hosts that were dead throughout, if no other host is missing from the trace. */
function deadReplicas(incident: Incident): IncidentFault[] {
  const { hosts } = incident;
  const alive = hosts.hosts.flatMap((host) => hosts.partOf(host).replicas);
  const dead =
    hosts.deadHosts.length === 0 ? [] : recordedReplicas(incident).filter(({ address }) => !alive.includes(address));
  const what = `host ${hosts.deadHosts.join(' and ')} was dead`;
  const steps = dead.map(({ target }): Step => ({ say: what, crash: { ...target, silent: true } }));
  return steps.length === 0 ? [] : [{ what, fromMs: -earlierMs, toMs: undefined, steps }];
}

function silenceFault(incident: Incident, { nodes, hasCrashed, fromMs, toMs }: NodeSilence): IncidentFault {
  const what = `${listNames(nodes)} ${hasCrashed ? 'went down' : 'fell silent'}, going by the node status`;
  const fault = { what, fromMs: Math.max(fromMs, -earlierMs), toMs };
  const step = hasCrashed
    ? { crash: { node: nodeChoiceOf(nodes) } }
    : { cut: linkOf(incident, { kind: 'cut', a: nodes, b: '*' }, 0) };
  return { ...fault, steps: [{ say: what, ...step, ...lengthOf(fault.fromMs, toMs) } as Step] };
}

function nodeChoiceOf(nodes: readonly string[]): NodeChoice | undefined {
  return nodes.length > 1 ? { matching: `kubernetes.io/hostname in (${nodes.join(',')})`, pick: 'all' } : nodes[0];
}

function lengthOf(fromMs: number, toMs: number | undefined): Pick<Step, 'for'> {
  return toMs === undefined ? {} : { for: formatMs(Math.max(1, Math.round(toMs - fromMs))) };
}

/** @throws FaultError for a fault that a story cannot have */
function stepsOf(incident: Incident, spec: FaultSpec, fromMs: number, toMs: number | undefined): Step[] {
  const { kind } = spec;
  const { parameters, endedBy, aim } = faultCatalog[kind];
  const given = selectFields(spec, Object.keys(parameters));
  const length = endedBy === 'nothing' ? {} : lengthOf(fromMs, toMs);
  const stepWith = (action: unknown, lasts = length) => ({ [kind]: action, ...lasts }) as Step;
  const form = formOf(kind);
  if ('client' in spec) throw new FaultError('', 'a story has no clients outside the cluster', '');
  if ('is' in spec) return [stepWith(spec.is)];
  if (form === 'cloud' || form === 'zone') {
    const fields = { ...selectFields(spec, ['zone', 'group']), ...given };
    return [stepWith(Object.keys(fields).length === 0 ? 'everywhere' : fields)];
  }
  if (!('whom' in spec)) return [stepWith({ ...linkOf(incident, spec, fromMs), ...given })];

  const targets = targetsOf(incident, spec.whom, fromMs);
  const isOfMachines = isPlace(parseRecordedTarget(incident, spec.whom));
  const nodes = targets.flatMap(({ node, component }) => (typeof node === 'string' && !component ? [node] : []));
  const others = targets.filter(({ node, component }) => typeof node !== 'string' || component);
  const node = nodeChoiceOf(nodes);
  // One component of a control plane machine stands for the machine.
  const rest =
    aim === 'machines' || (aim === 'clocks' && others.every(({ pod }) => pod === undefined))
      ? others.filter((one, i) => others.findIndex(({ replica }) => replica === one.replica) === i)
      : others;
  return [...(node === undefined ? [] : [{ node }]), ...rest].map((target: Target) => {
    const container = target.pod !== undefined && spec.container !== undefined && { container: spec.container };
    const action = { ...target, ...container, ...given };
    if (kind !== 'crash' || (target.pod === undefined && target.component === undefined)) return stepWith(action);
    if (target.pod !== undefined) return stepWith(action, {});
    if (isOfMachines) return stepWith({ ...action, silent: true });
    // A live cluster restarts a crashed process by itself; a story says when.
    return stepWith(action, lengthOf(fromMs, restartOf(incident, target, fromMs)));
  });
}

function restartOf({ starts, header }: Incident, { component = '', node, replica }: Target, fromMs: number) {
  const { token } = componentTableOf(header.cluster.addons).get(component) ?? {};
  const isMeant = (address: string) =>
    replica === undefined
      ? address.endsWith(`.${token}`) && (typeof node !== 'string' || nodeOf(address) === node)
      : matchesSubject(`*.master.${token}.${replica === 'all' ? '*' : replica}`, address);
  const times = [...starts].flatMap(([address, all]) => (isMeant(address) ? all.filter((atMs) => atMs > fromMs) : []));
  return times.length === 0 ? undefined : Math.min(...times);
}

function linkOf(incident: Incident, spec: FaultSpec, atMs: number): object {
  const { from, to, between, oneWay, skip } = spec as MessageSelector;
  if (skip !== undefined) throw new FaultError('', 'a story cannot skip messages', '');
  const sideOf = (places: LinkPlaces): LinkSide => {
    if ([places].flat().some((text) => /^([*>]|[^.]+\.>)$/.test(text) && !/^(node|master)\./.test(text))) return '*';
    const targets = [places].flat().flatMap((text) => targetsOf(incident, text, atMs));
    const ends = targets.map((one) =>
      Object.keys(one).join() === 'node' && typeof one.node === 'string' ? one.node : one,
    );
    return ends.length === 1 ? (ends[0] as LinkSide) : ends;
  };
  const ends = ('a' in spec ? [spec.a, spec.b] : between)?.map(sideOf);
  const choice = selectFields(spec, ['message', 'resource', 'share', 'count']);
  if (ends === undefined) return { ...(from && { from: sideOf(from) }), ...(to && { to: sideOf(to) }), ...choice };
  if (oneWay) return { from: ends[0], to: ends[1], ...choice };
  return typeof ends[0] === 'string' && ends[0] !== '*' && ends[1] === '*'
    ? { node: ends[0], ...choice }
    : { between: ends, ...choice };
}
