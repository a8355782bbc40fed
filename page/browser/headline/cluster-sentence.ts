/** What matters most in a cluster at one moment, in one sentence. It follows from the moment alone, and counts with it. */

import { listWords } from '../../../protocol/text/lists.ts';
import { type ShownNode, type ShownReplica, unknownRole } from '../../snapshot/cluster-change.ts';
import { addonAt } from '../shown-addons.ts';
import { byName, formatCount, isOut, leads, programs, shortenList } from '../words.ts';
import { describeFailures, failsOn } from './failing-requests.ts';
import { countHomeless, type DescribedCluster, describeUnreadyPods } from './unready-pods.ts';

/** A leader may be missing this long, in ms: elections are short. */
const electionMs = 2_000;

/** The page and the cluster do not measure a node's silence from quite the same moment, in ms. */
const reactionMs = 5_000;

/**
 * Describes a cluster at a moment, in ms since the start of the run. The first that applies is what matters most.
 * `failedClaim` is an expectation that has just failed: the cluster is not called healthy then.
 */
export function describeCluster(cluster: DescribedCluster, atMs: number, failedClaim?: string): string {
  if (isStarting(cluster)) return 'The cluster is starting';
  const failures = describeFailures(cluster, atMs);
  const cause =
    describeEtcd(cluster, atMs) ??
    describeApiServers(cluster) ??
    describeUnnoticedNodes(cluster, atMs) ??
    describeLostNodes(cluster, atMs);
  if (cause !== undefined) return failures === undefined ? cause : `${cause}; ${failures}`;
  const trouble =
    describeControllers(cluster, atMs) ?? describeUnreadyPods(cluster, atMs) ?? describeDeadReplicas(cluster);
  const claim = failedClaim && `“${failedClaim}” does not hold`;
  if (failures === undefined) return trouble ?? claim ?? describeHealth(cluster, atMs);
  const { ready, starting } = cluster.podCounts;
  const isRiddle = trouble === undefined && cluster.reasons.size === 0 && ready > 0 && starting === 0;
  return `${failures.charAt(0).toUpperCase()}${failures.slice(1)}${isRiddle ? ', though all pods are ready' : ''}`;
}

/** Returns whether no node has been ready yet: nothing runs then, and none has lost its power. */
function isStarting({ nodes, pods }: DescribedCluster): boolean {
  return (
    pods.size === 0 && [...nodes.values()].every(({ status, power }) => power === 'on' && !status.startsWith('Ready'))
  );
}

function isJoining({ power, joinsUntilMs = 0 }: ShownNode, atMs: number): boolean {
  return power === 'on' && atMs < joinsUntilMs;
}

function replicasOf({ replicas }: DescribedCluster, component: string): ShownReplica[] {
  return [...replicas.values()].filter((replica) => replica.component === component);
}

function works({ role }: ShownReplica): boolean {
  return !isOut(role);
}

function describeEtcd(cluster: DescribedCluster, atMs: number): string | undefined {
  const members = replicasOf(cluster, 'etcd');
  const running = members.filter(works).length;
  if (members.length > 0 && running <= members.length / 2) {
    if (members.length === 1) return `etcd is ${members[0]?.role}: the cluster cannot be changed`;
    return 'etcd has lost its quorum, so the cluster cannot be changed';
  }
  const leaderless = leaderlessMs(members, atMs);
  return leaderless === undefined
    ? undefined
    : `etcd has had no leader${describeSpan(leaderless)}: the cluster cannot be changed`;
}

/** Returns for how long no replica has led; undefined where one does, or an election may still be going on. */
function leaderlessMs(replicas: readonly ShownReplica[], atMs: number): number | undefined {
  // An add-on need not elect a leader.
  if (replicas.length === 0 || replicas.some(({ role, address }) => leads(role) || addonAt(address))) return undefined;
  const passedMs = atMs - Math.max(...replicas.map(({ sinceMs = Number.NEGATIVE_INFINITY }) => sinceMs));
  const isOpen = replicas.some(({ role }) => role === 'starting' || role === unknownRole);
  return passedMs < electionMs || isOpen ? undefined : passedMs;
}

function describeApiServers(cluster: DescribedCluster): string | undefined {
  const servers = replicasOf(cluster, 'apiserver');
  if (servers.length === 0 || servers.some(works)) return undefined;
  return 'No API server is running: kubectl and all controllers get no response';
}

/** Describes nodes that are dead or silent while the API calls them Ready. */
function describeUnnoticedNodes({ nodes, requests }: DescribedCluster, atMs: number): string | undefined {
  const unnoticed = [...nodes.values()].filter(
    ({ status, power, silentFromMs }) => status.startsWith('Ready') && (power !== 'on' || silentFromMs !== undefined),
  );
  const [first] = unnoticed;
  if (first === undefined) return undefined;
  const leftMs = Math.max(...unnoticed.map(({ silentToMs = 0 }) => silentToMs - atMs));
  const isOne = unnoticed.length === 1;
  const left = leftMs > 0 ? ` for ${isOne ? '' : 'up to '}${formatSpan(leftMs)}` : '';
  const isAsked = unnoticed.some(({ name }) => failsOn(name, requests, atMs));
  const visitors = isAsked ? `, so clients are still sent ${isOne ? 'to it' : 'to them'}` : '';
  return `${nameNodes(unnoticed)} ${describePower(unnoticed)} and still ${isOne ? 'counts' : 'count'} as Ready${left}${visitors}`;
}

/** Describes dead nodes that the API knows of, and what becomes of their pods. */
function describeLostNodes(cluster: DescribedCluster, atMs: number): string | undefined {
  const lost = [...cluster.nodes.values()].filter((node) => !node.status.startsWith('Ready') && !isJoining(node, atMs));
  if (lost.length === 0) return undefined;
  const isOne = lost.length === 1;
  const leftMs = Math.max(...lost.map(({ silentToMs = 0 }) => silentToMs - atMs));
  const state = lost.every(({ power }) => power === 'on')
    ? isOne
      ? 'is not ready'
      : 'are not ready'
    : describePower(lost);
  const text = `${nameNodes(lost)} ${state}`;
  if (leftMs > 0) return `${text}; ${isOne ? 'its' : 'their'} pods will be replaced in ${formatSpan(leftMs)}`;
  const homeless = countHomeless(
    cluster,
    Math.min(...lost.map(({ silentToMs = Number.POSITIVE_INFINITY }) => silentToMs)) - reactionMs,
  );
  if (homeless > 0)
    return `${text}, and the ${homeless === 1 ? 'replacement for a pod fits' : `replacements for ${formatCount(homeless)} pods fit`} on no node`;
  const unready = describeUnreadyPods(cluster, atMs, new Set(lost.map(({ name }) => name)));
  return unready === undefined ? text : `${text}; ${unready}`;
}

const namedNodesMax = 3;

function nameNodes(nodes: readonly ShownNode[]): string {
  const names = nodes.map(({ name }) => name).sort(byName);
  if (names.length > namedNodesMax) return `${formatCount(names.length)} nodes`;
  return listWords(names);
}

function describePower(nodes: readonly ShownNode[]): string {
  const [is, has] = nodes.length === 1 ? ['is', 'has'] : ['are', 'have'];
  if (nodes.every(({ power }) => power === 'no power')) return `${is} dead`;
  if (nodes.every(({ power }) => power === 'no kubelet')) return `${has} no kubelet`;
  return `${is} silent`;
}

const controllers: readonly (readonly [component: string, consequence: string])[] = [
  ['controller-manager', 'nothing is replaced, scaled or rolled out'],
  ['scheduler', 'new pods are not scheduled'],
];

function describeControllers(cluster: DescribedCluster, atMs: number): string | undefined {
  for (const [component, consequence] of controllers) {
    const leaderless = leaderlessMs(replicasOf(cluster, component), atMs);
    if (leaderless !== undefined)
      return `${programs[component]} has had no leader${describeSpan(leaderless)}: ${consequence}`;
  }
  return undefined;
}

function describeDeadReplicas({ replicas }: DescribedCluster): string | undefined {
  const stopped = [...replicas.values()].filter((replica) => !works(replica));
  const [first] = stopped;
  if (first === undefined) return undefined;
  const names = stopped.map(({ component, index }) => `${programs[component] ?? component}-${index}`).sort(byName);
  const shown = names.length > namedNodesMax ? `${names.length} control plane processes` : names.join(' and ');
  const state = stopped.every(({ role }) => role === first.role) ? first.role : 'stopped';
  const isReplaced = stopped.every(({ component }) =>
    [...replicas.values()].some((replica) => replica.component === component && works(replica)),
  );
  const rest = isReplaced ? ', and the other replicas do the work' : '';
  return `${shown} ${names.length === 1 ? 'is' : 'are'} ${state}${rest}`;
}

/** Describes a cluster in which nothing is wrong. */
function describeHealth({ nodes, podCounts, replicas, requests, faults }: DescribedCluster, atMs: number): string {
  const { ready, starting } = podCounts;
  const joining = [...nodes.values()].filter((node) => isJoining(node, atMs));
  if (joining.length > 0) return `${nameNodes(joining)} ${joining.length === 1 ? 'is' : 'are'} joining the cluster`;
  const allNodes =
    nodes.size === 1 ? 'The node' : nodes.size === 2 ? 'Both nodes' : `All ${formatCount(nodes.size)} nodes`;
  const nodeCount = `${allNodes} ${nodes.size === 1 ? 'is' : 'are'} ready`;
  if (starting > 0)
    return `${nodeCount}; ${starting === 1 ? 'a pod is starting' : `${formatCount(starting)} pods are starting`}`;
  const own = [...replicas.values()].filter(({ address }) => addonAt(address) !== undefined);
  const addons = [...new Set(own.map(({ component }) => programs[component] ?? component))];
  if (ready === 0 && own.length > 0) return `${listWords(addons)} ${addons.length === 1 ? 'is' : 'are'} running`;
  if (ready === 0) return `${nodeCount}, and nothing is running on ${nodes.size === 1 ? 'it' : 'them'} yet`;
  const pods = ready === 1 ? 'the pod' : `${formatCount(ready)} pods`;
  const all = `${allNodes} and ${pods}`;
  const [fault] = faults.values();
  if (fault !== undefined) return `${all} are ready, despite this fault: ${shortenList(fault.text)}`;
  if (requests.size === 0) return `${all} are ready`;
  const isAgain = [...requests.values()].flat().some(({ failed }) => failed > 0);
  return `${all} are ready, and all requests are answered${isAgain ? ' again' : ''}`;
}

/** Says for how long something has lasted, where that is known. */
function describeSpan(ms: number): string {
  return Number.isFinite(ms) ? ` for ${formatSpan(ms)}` : '';
}

/** Writes a duration that counts: `41 s`, `4 min 12 s`. */
export function formatSpan(ms: number): string {
  const seconds = Math.ceil(ms / 1000);
  if (seconds < 100) return `${seconds} s`;
  const minutes = Math.floor(seconds / 60);
  const rest = seconds % 60;
  return minutes < 60
    ? `${minutes} min${rest === 0 ? '' : ` ${rest} s`}`
    : `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}
