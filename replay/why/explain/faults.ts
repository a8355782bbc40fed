/** Finds the faults that have hit a message, a process, a component or a node. */

import { programOf } from '../../../actors/programs/process-plan.ts';
import type { MessageMatch } from '../../../engine/core/message-matcher.ts';
import { type MessagePath, makePathMatcher } from '../../../engine/core/message-path.ts';
import { isUnder } from '../../../engine/core/subscription-table.ts';
import { formatDuration } from '../../../protocol/flags.ts';
import { pastCauses } from '../../../protocol/reasons/cause-words.ts';
import type { AwaitedComponent } from '../../../protocol/reasons/reason.ts';
import { matchesPattern } from '../../../protocol/star-pattern.ts';
import { nodeAddress, nodeOf } from '../../../protocol/subjects.ts';
import { formatElapsed } from '../../../protocol/text/text-output.ts';
import { entryAt } from '../facts/object-versions.ts';
import type { OutsideEvent } from '../facts/outside-events.ts';
import { type ContainerRun, uidOf } from '../facts/process-courses.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import { apiLane, editsOfObjects, explainEdits, explainEvent } from './edits.ts';
import {
  asSuspect,
  chain,
  type DiagramEvent,
  type Explanation,
  inRole,
  noExplanation,
  say,
  sayCause,
} from './explanation.ts';
import { explainAbsence, outageAt } from './host-outages.ts';
import { at, formatRough } from './phrases.ts';

/** What has happened to a message. */
interface MessageHarm {
  /** The addresses that it, or its reply, has passed. */
  readonly way: readonly string[];
  readonly fromMs: number;
  readonly toMs: number;
  /** A shorter delay does not explain it; Infinity if it was lost. */
  readonly delayMs: number;
  /** Set for a message between components, which is no packet of the pods' network. */
  readonly isControl?: true;
}

/** The size by which a bandwidth is compared with a delay. */
const usualBytes = 10_000;

const packetTypes = ['packet.forward', 'name.resolve', 'name.resolved'];

/** Names the faults on messages that can have done a harm. */
export function explainMessageFaults(facts: RunFacts, harm: MessageHarm): Explanation {
  const found = facts.faultsOn('', harm.fromMs, harm.toMs).flatMap((event) => {
    const { command } = event;
    const [match, verdict] = command?.do === 'fault' ? command.args : [{}, 'drop'];
    const isLoss = verdict === 'drop' || verdict === 'corrupt';
    const { delayMs = Number.MAX_VALUE, duplicateAfterMs, bytesPerSecond } = Object(verdict);
    const canDo = isLoss || (duplicateAfterMs === undefined && delayMs >= harm.delayMs);
    // TCP sends a lost packet again within about a second.
    const weight =
      Math.min(bytesPerSecond ? (1000 * usualBytes) / bytesPerSecond : delayMs, 1000) * (match.probability ?? 1);
    return canDo && isOnWay(facts, event, harm) ? [{ event, weight }] : [];
  });
  const most = Math.max(...found.map(({ weight }) => weight));
  // Faults add up. One step can have a fault for each end of the way.
  const heavy = found.filter(({ weight }) => weight >= most / 3).sort((a, b) => b.weight - a.weight);
  const steps = Map.groupBy(heavy, ({ event: { momentMs, command } }) => JSON.stringify([momentMs, command?.args[1]]));
  return chain(...[...steps.values()].map(([first]) => explainEvent(facts, first?.event)));
}

function isOnWay(facts: RunFacts, { command }: OutsideEvent, { way, isControl }: MessageHarm): boolean {
  if (command?.do !== 'fault' && command?.do !== 'cut') return way.includes(String(command?.args[0]));
  const { type, from, to, between, body } =
    command.do === 'fault'
      ? command.args[0]
      : ({ between: { a: [command.args[0]], b: [command.args[1]] } } as MessageMatch);
  const isOfPackets =
    between?.isOfPackets || (type !== undefined && packetTypes.some((one) => matchesPattern(type, one)));
  if (isControl ? isOfPackets : type !== undefined && !isOfPackets) return false;
  // Nothing waits for an Event.
  if (body !== undefined && (!isControl || String(body.resource).startsWith('events'))) return false;
  const machineOf = (address: string) => {
    const name = facts.processes.machines.get(address) ?? nodeOf(address);
    return facts.remember(`machine ${name}`, () => ({ name })) as MessagePath['from'];
  };
  const isBetween = between && makePathMatcher({ rootOf: (address) => address }, between);
  const isHit = (sender: string, receiver: string) =>
    (from === undefined || isUnder(from, sender) || from.startsWith(`${sender}.`)) &&
    (to === undefined || isUnder(to, receiver)) &&
    (isBetween === undefined ||
      isBetween(sender, { from: machineOf(sender), to: machineOf(receiver), receiver }) !== undefined);
  return way.some((one, i) => way.slice(i + 1).some((other) => isHit(one, other) || isHit(other, one)));
}

/** Returns the faults that are in force in a process, since it was last started. */
export function faultsIn(facts: RunFacts, address: string, atMs: number): OutsideEvent[] {
  const startedMs = facts.processes.lives.get(address)?.findLast((one) => one.isUp && one.atMs <= atMs)?.atMs;
  return facts.faultsOn(address, atMs, atMs, startedMs).filter(({ command }) => command?.do !== 'restart');
}

/** Explains a container that hangs, is paused or only computes at some time of a period. */
export function explainStall(
  facts: RunFacts,
  run: ContainerRun,
  fromMs: number,
  toMs: number,
): Explanation | undefined {
  const fault = facts
    .faultsOn(run.address, fromMs, toMs, run.atMs)
    .findLast(({ command }) => command?.do === 'pause' || command?.args[1] === 'container.hang');
  const { pod } = run.input;
  const course = facts.objects.pods.get(uidOf(run.address));
  const said =
    fault?.command?.do === 'pause'
      ? say(['hung', 'paused', course], `The program of ${pod} was paused.`, fault)
      : sayCause(pastCauses.hung(pod), course, '', fault);
  if (fault !== undefined) return chain(said, explainEvent(facts, fault));
  // Other programs have more threads for their requests.
  const isNode = programOf(run.input.config, run.input.workload).node !== undefined;
  // The first note comes after a second.
  const busy = run.busyTimes.find(({ atMs, forMs, isMain }) => isMain && atMs <= toMs && atMs + forMs > fromMs + 1000);
  if (!isNode || busy === undefined) return undefined;
  const text = `The event loop of ${pod} was blocked for about ${formatRough(busy.forMs)} from ${formatElapsed(busy.atMs - 1000)}.`;
  return say(['hung', 'blocked', course], text, busy);
}

/** The name of each component, and the one without which it cannot work. */
const components: Readonly<
  Record<AwaitedComponent | 'etcd', readonly [name: string, needs?: AwaitedComponent | 'etcd']>
> = {
  scheduler: ['kube-scheduler', 'apiserver'],
  'controller-manager': ['kube-controller-manager', 'apiserver'],
  apiserver: ['The API server', 'etcd'],
  etcd: ['etcd'],
  dns: ['DNS'],
  kubelet: ['The kubelet', 'apiserver'],
  'kube-proxy': ['kube-proxy', 'apiserver'],
  network: ['The network plugin', 'apiserver'],
  runtime: ['The container runtime'],
  registry: ['The registry'],
  cloud: ['The cloud'],
};

/** A shorter delay of its messages does not stop a component, in ms. */
const stoppingDelayMs = 500;

/** Explains why a component that somebody waits for does not act; undefined if no fault holds it up. */
export function explainOutage(
  facts: RunFacts,
  component: keyof typeof components,
  atMs: number,
  node = '',
  clients: readonly string[] = [],
): Explanation | undefined {
  const [name, needs] = components[component];
  const { lives } = facts.processes;
  const onNode = nodeAddress(facts.cluster, node, component);
  const replicas = lives.has(onNode)
    ? [onNode]
    : facts.remember(`replicas ${component}`, () =>
        [...lives.keys()].filter((one) => nodeOf(one) === undefined && one.split('.').slice(1).includes(component)),
      );
  const troubles = replicas.flatMap((address) => troubleOf(facts, component, address, clients, atMs) ?? []);
  // The others elect a leader, whose loss alone holds them up.
  const least = component === 'apiserver' ? replicas.length : component === 'etcd' ? replicas.length / 2 : 1;
  const [first] = troubles;
  if (first === undefined || troubles.length < least) return needs && explainOutage(facts, needs, atMs, node, replicas);
  return chain(
    say(['component', component], `${name}${lives.has(onNode) ? ` of ${node}` : ''} ${first.state}.`, first.why.cause),
    ...troubles.map(({ why }) => why),
  );
}

/** Finds what holds up one replica of a component: a fault of its own, or one between it and its clients. */
function troubleOf(
  facts: RunFacts,
  component: keyof typeof components,
  address: string,
  clients: readonly string[],
  atMs: number,
): { why: Explanation; state: string } | undefined {
  const { lives, machines } = facts.processes;
  const outage = outageAt(facts, address, atMs);
  if (outage !== undefined) {
    const state = `${outage.how === 'unwritable' ? 'could not write on' : 'was away with'} host ${outage.host}`;
    return { why: explainEvent(facts, outage.outage), state };
  }
  const life = entryAt(lives.get(address) ?? [], atMs);
  const onDisk =
    component === 'etcd'
      ? facts.faultsOn(machines.get(address) ?? '', atMs, atMs).findLast(({ command }) => command?.do === 'setDisk')
      : undefined;
  const own = explainEvent(
    facts,
    life?.isUp === false ? life.origin?.command && life.origin : (faultsIn(facts, address, atMs).at(-1) ?? onDisk),
  );
  const harm = { fromMs: atMs, toMs: atMs, delayMs: stoppingDelayMs, isControl: true } as const;
  const cuts = clients.map((client) => explainMessageFaults(facts, { ...harm, way: [client, address] }));
  const why = [own, ...cuts].find(({ cause }) => cause !== undefined);
  if (why === undefined) return undefined;
  return { why, state: why === own && !life?.isUp ? 'was down' : describeTrouble(why.cause?.command) };
}

/** Says what a fault has done to a component that runs. */
function describeTrouble(command: OutsideEvent['command']): string {
  if (command?.do === 'pause') return 'was paused';
  if (command?.do === 'setDisk') return 'had a slow or failing disk';
  if (command?.do === 'inject') return command.args[1] === 'cache.lag' ? 'served from a stale cache' : 'was failing';
  if (command?.do !== 'fault' && command?.do !== 'cut') return 'was failing';
  const { answer, delayMs } = Object(command.args[1]);
  const resource = command.do === 'fault' && command.args[0].body?.resource;
  return `${answer ? 'refused requests' : delayMs ? 'answered late' : 'could not be reached'}${resource ? ` for ${resource}` : ''}`;
}

/** Explains a node whose object a client has deleted by a time. Its machine may still run. */
export function explainDeletedNode(facts: RunFacts, node: string, atMs: number): Explanation | undefined {
  const edits = editsOfObjects(facts, '', [{ kind: 'Node', name: node }], atMs).filter(
    ({ verb }) => verb === 'deleted',
  );
  const said = say(['deleted', 'node'], `The Node ${node} no longer existed.`, edits[0]);
  return edits[0] && chain(said, explainEdits(facts, edits));
}

/** Explains a node that has no power at a time, has been shut down, or whose host is away. */
export function explainDeadNode(facts: RunFacts, node: string, atMs: number): Explanation | undefined {
  const cause = facts.faultsOn(node, atMs, atMs).findLast(({ command }) => command?.do === 'powerOff');
  if (cause !== undefined)
    return chain(sayCause(pastCauses.nodeDown(node), undefined, '', cause), explainEvent(facts, cause));
  const outage = outageAt(facts, nodeAddress(facts.cluster, node, 'kubelet'), atMs);
  if (outage !== undefined) return explainAbsence(facts, outage, `The node ${node}`);
  const stop = entryAt(facts.processes.lives.get(nodeAddress(facts.cluster, node, 'network')) ?? [], atMs);
  if (stop === undefined || stop.isUp) return undefined;
  if (stop.origin?.command?.do === 'crash') return explainOutage(facts, 'network', atMs, node);
  const mark = { atMs: stop.atMs, lane: node, text: 'is shut down' };
  const why = asSuspect(explainSilence(facts, node, stop.atMs) ?? noExplanation, stop.origin);
  return chain(say(['node-down', 'shutdown'], `${node} was shut down ${at(stop.atMs)}.`, stop, mark), why);
}

/** Explains a node that counts as NotReady at a time, because its kubelet is silent. */
export function explainSilentNode(facts: RunFacts, node: string, atMs: number): Explanation | undefined {
  const silence = entryAt(facts.objects.nodes.get(node)?.silences ?? [], atMs);
  return silence && explainSilence(facts, node, atMs, explainDeadNode(facts, node, silence.atMs));
}

function explainSilence(facts: RunFacts, node: string, atMs: number, dead?: Explanation): Explanation | undefined {
  const silence = entryAt(facts.objects.nodes.get(node)?.silences ?? [], atMs);
  const wait = describeSilence(facts, node, atMs, 'it');
  if (silence?.value === undefined || wait === undefined) return undefined;
  const became = `${node} became NotReady ${at(silence.atMs)}: ${wait.text}.`;
  const unready = say('node-unready', became, silence, ...wait.marks);
  if (dead !== undefined) return chain(inRole('detail', unready), dead);
  const faultOf = (verb: string) =>
    facts.faultsOn(node, silence.value ?? atMs, silence.atMs).findLast(({ command }) => command?.do === verb);
  const expired = faultOf('setCertificate');
  const fault = expired ?? faultOf('setClock');
  const own = expired ? 'The certificate of its kubelet had expired.' : 'Its clock was wrong.';
  return chain(
    unready,
    explainOutage(facts, 'kubelet', (silence.value + silence.atMs) / 2, node) ??
      (fault && chain(say(['component', 'kubelet'], own, fault), explainEvent(facts, fault))),
  );
}

/** Says how long the node controller has waited for a node that is silent at a time. */
export function describeSilence(
  facts: RunFacts,
  node: string,
  atMs: number,
  subject = node,
): { readonly text: string; readonly marks: readonly DiagramEvent[] } | undefined {
  const silence = entryAt(facts.objects.nodes.get(node)?.silences ?? [], atMs);
  if (silence?.value === undefined) return undefined;
  const flag = 'node-monitor-grace-period';
  const lane = 'node-lifecycle-controller';
  const graceMs = facts.processes.controllerFlags[flag];
  const wait = typeof graceMs === 'number' ? `waits ${formatDuration(graceMs)} (${flag})` : undefined;
  return {
    text: `${subject} last renewed its lease ${at(silence.value)}${wait === undefined ? '' : `, and the controller ${wait}`}`,
    marks: [
      { atMs: silence.value, lane: node, to: apiLane, text: 'renews its lease for the last time' },
      ...(wait === undefined ? [] : [{ atMs: silence.value, lane, text: wait }]),
      { atMs: silence.atMs, lane, to: apiLane, text: `marks ${node} as NotReady` },
    ],
  };
}
