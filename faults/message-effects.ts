/** Affects messages: some of those between two ends, or anywhere. */

import type { MessageVerdict } from '../engine/core/faults.ts';
import type { MessageMatch } from '../engine/core/message-matcher.ts';
import type { PathEnd, PathSelector } from '../engine/core/message-path.ts';
import { findByAnyName, groupResource } from '../protocol/kubernetes/resources.ts';
import { matchesSubject, podOf } from '../protocol/subjects.ts';
import { machinesOf } from './cluster-inventory.ts';
import type { ActiveFault, FaultContext } from './fault-context.ts';
import type { MessageChoice } from './fault-definition.ts';
import { FaultError } from './fault-error.ts';
import { addressesOf, type FaultLink, isPlace, isPod, type NamedTarget } from './fault-target.ts';
import { matchProcesses } from './match-targets.ts';

/** Decides on the chosen messages, and only on those that also match `more`. */
export function affectMessages(
  context: FaultContext,
  messages: MessageChoice,
  verdict: MessageVerdict,
  more: MessageMatch = {},
): ActiveFault {
  const { link, from, to, message, resource, share, skip, count, group } = messages;
  const kind = resource === undefined ? undefined : findByAnyName(resource);
  const path = link && findPath(context, link);
  const counter = (skip ?? count) === undefined ? undefined : context.counter;
  const match = {
    ...(from !== undefined && { from }),
    ...(to !== undefined && { to }),
    ...(message !== undefined && { type: message }),
    ...(resource !== undefined && { body: { resource: kind === undefined ? resource : groupResource(kind) } }),
    ...(share !== undefined && { probability: Number.parseFloat(share) / 100 }),
    ...(skip !== undefined && { skip }),
    ...(count !== undefined && { count }),
    ...(group !== undefined && { group }),
    ...(counter && { isCountShared: true }),
    ...(path && { between: path.between }),
    ...more,
  };
  const handle = context.engine.addMessageFault(match, verdict);
  counter?.countMessages(context.engine.faultCount - 1);
  return {
    targets: [],
    missingEnds: path?.missingEnds ?? [],
    affectedCount: () => handle.touched,
    end: () => void handle.heal(),
  };
}

/** The path of a link, and the names at its ends that no process has here. */
interface FoundPath {
  readonly between: PathSelector;
  readonly missingEnds: readonly string[];
}

/** Finds the path of a link. */
export function findPath(context: FaultContext, link: FaultLink): FoundPath {
  const missingEnds: string[] = [];
  const findEnds = (targets: readonly NamedTarget[]) => targets.flatMap((one) => endsAt(context, one, missingEnds));
  const isOneWay = 'from' in link;
  const [a, b] = (isOneWay ? [link.from, link.to] : link.between).map(findEnds) as [PathEnd[], PathEnd[]];
  const between = { a, b, ...(isOneWay && { isOneWay }), ...(isBetweenPods(a, b) && { isOfPackets: true }) };
  return { between, missingEnds };
}

/**
 * Returns whether a link is between pods. Its faults affect the traffic, and neither the runtime nor the kubelet.
 *
 * The link between two containers of one pod is none: both share a network.
 */
function isBetweenPods(a: readonly PathEnd[], b: readonly PathEnd[]): boolean {
  const pods = [...a, ...b].map((end) => (typeof end === 'string' ? undefined : podOf(end.process)));
  return !pods.includes(undefined) && new Set(pods).size > 1;
}

/** Returns the machines of a place, or the processes of another target. */
function endsAt(context: FaultContext, { target, title }: NamedTarget, missingEnds: string[]): PathEnd[] {
  if (target === '*') return ['*'];
  if (isPlace(target)) return machinesOf(context.inventory, target);
  const addresses = addressesOf(context.inventory.cluster, target) ?? [];
  // The containers of pods may be known from another host.
  const isKnown = isPod(target) && target.addresses !== undefined;
  const found = isKnown ? addresses : matchProcesses(context, target, { evenDown: true });
  if (found.length === 0) missingEnds.push(title);
  // The process at an address may run on another host.
  const ends = (found.length === 0 ? addresses : found).map((process) => ({ process }));
  if (addresses.length === 0 || context.inventory.hosts.length < 2) return ends;
  // Only its own host knows which actors are in a process.
  const actors = addresses.flatMap(actorPatterns);
  const unnamed = found.find((root) => !actors.some((pattern) => matchesSubject(pattern, root)));
  if (unnamed === undefined) return ends.map((end, i) => (i === 0 ? { ...end, actors } : end));
  const what = `${title} is only part of a process, and other hosts cannot tell which one`;
  throw new FaultError('fault.between', what, `name the process: ${unnamed}`);
}

/** Returns patterns for all actors in the processes at an address: those below it, and a kubelet's workers. */
function actorPatterns(address: string): string[] {
  if (address.endsWith('>')) return [address];
  const pods = `${address.slice(0, -'kubelet'.length)}pod.*`;
  const workers = address.endsWith('.kubelet') ? [pods, `${pods}.worker.*`] : [];
  return [address, `${address}.>`, ...workers];
}
