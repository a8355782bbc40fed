/** Explains a user's program by what a fault did to the servers that it calls. The program says nothing, so the run's log has to show it. */

import type { Witness } from '../../../protocol/reasons/cause.ts';
import { workloadOfPod } from '../../../story/play/causes/wait-chain.ts';
import type { Call, ConnectionChange } from '../../log/entries.ts';
import type { PodCourse } from '../facts/object-courses.ts';
import { entryAt } from '../facts/object-versions.ts';
import { type CausedEvent, type ContainerRun, uidOf } from '../facts/process-courses.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import type { Sighting } from '../facts/sightings.ts';
import type { Hop, Try } from '../facts/try-log.ts';
import { explainEvent } from './edits.ts';
import { chain, type Explanation, say } from './explanation.ts';
import { explainDeadNode, explainMessageFaults } from './faults.ts';
import { at, nameOf } from './phrases.ts';

type OwnEntry = Call | ConnectionChange;

/** A call or an attempt to connect that has got no answer, and when its client gave it up. */
interface Wait {
  readonly entry: OwnEntry;
  readonly untilMs: number;
}

/** Requests that failed in the same way within so many ms before a fault have another cause. */
const earlierMs = 10_000;
/** What a program does within so many ms after a fault can be its reaction to it. */
const reactionMs = 1000;

/** Returns the calls and connections of which a program is the client. */
function entriesOf(facts: RunFacts, client: string): readonly OwnEntry[] {
  if (!facts.processes.programs.has(client)) return [];
  const isOwn = (one: { kind: string; client?: string }): one is OwnEntry => one.client === client;
  return facts.remember(`entries of ${client}`, () => facts.log.entries().filter(isOwn) as OwnEntry[]);
}

function seenIn({ id, client, atMs }: OwnEntry): Sighting {
  const witness: Witness = { ...(id && { id }), actor: client, atMs };
  return { atMs, witness };
}

function isEnd(entry: OwnEntry): entry is ConnectionChange {
  return entry.kind === 'connection' && (entry.change === 'closed' || entry.change === 'reset');
}

function waitsOf(facts: RunFacts, client: string): readonly Wait[] {
  const waitsIn = (flow: readonly OwnEntry[]) => {
    const lastAnswer = flow.findLastIndex((one) => one.kind === 'call' && one.answer?.arrivedMs !== undefined);
    const endMs = flow.find(isEnd)?.atMs ?? Infinity;
    return flow.flatMap((entry, i): Wait | readonly [] => {
      if (entry.kind === 'connection')
        return entry.change === 'unanswered' ? { entry, untilMs: entry.atMs + (entry.waitedMs ?? 0) } : [];
      // Unread bytes are only waited for on a connection that has had answers.
      const isOwed = entry.expectsAnswer || entry.isAnswerUnknown || (entry.protocol === 'bytes' && lastAnswer >= 0);
      return isOwed && entry.request !== '' && i > lastAnswer ? { entry, untilMs: endMs } : [];
    });
  };
  return facts.remember(`waits of ${client}`, () =>
    [...Map.groupBy(entriesOf(facts, client), ({ flow }) => flow).values()].flatMap(waitsIn),
  );
}

/** Returns the pod that an entry was for, or those among which a Service has chosen. */
function serversOf({ objects }: RunFacts, { server, ip, atMs }: OwnEntry): PodCourse[] {
  const pod = objects.pods.get(uidOf(server ?? '')) ?? objects.podAt(ip, atMs);
  if (pod !== undefined) return [pod];
  const uids = entryAt(objects.servicesOfAddresses.get(ip)?.endpoints ?? [], atMs)?.value ?? [];
  return uids.flatMap((uid) => objects.pods.get(uid) ?? []);
}

/** Finds the fault that has taken the node of a pod away from a client. */
function explainLostPod(facts: RunFacts, client: string, { pod }: PodCourse, atMs: number): Explanation {
  const servers = (facts.processes.runs.get(pod.metadata.uid ?? '') ?? []).map(({ address }) => address);
  const harm = { way: [client, ...servers.slice(-1)], fromMs: atMs, toMs: atMs, delayMs: Infinity };
  return explainDeadNode(facts, pod.spec.nodeName ?? '', atMs) ?? explainMessageFaults(facts, harm);
}

/** Returns whether requests like a try were already failing in its way when a fault came. */
function hasFailedBefore(facts: RunFacts, { note: { host, failure, status } }: Try, faultMs: number): boolean {
  const isAlike = ({ note, endedMs }: Try) =>
    note.host === host &&
    note.failure === failure &&
    note.status === status &&
    endedMs < faultMs &&
    endedMs > faultMs - earlierMs;
  return facts.remember(`failed before ${host} ${failure} ${status} ${faultMs}`, () =>
    facts.tries.failed.some((tries) => tries.some(isAlike)),
  );
}

/**
 * Explains an unanswered request whose server has spent most of its time waiting for a pod that a fault had taken away. `hop` has
 * brought it there. It may have queued behind earlier calls, as in a pool of connections.
 */
export function explainLostPeer(facts: RunFacts, tried: Try, pod: PodCourse, hop: Hop): Explanation | undefined {
  const fromMs = hop.arrivedMs ?? hop.atMs;
  const toMs = tried.endedMs;
  for (const { entry, untilMs } of waitsOf(facts, hop.to)) {
    const endMs = Math.min(untilMs, toMs);
    const isMostOfIt = endMs - Math.max(entry.atMs, fromMs) > (toMs - fromMs) / 2;
    if (!isMostOfIt) continue;
    for (const server of serversOf(facts, entry)) {
      const lost = explainLostPod(facts, hop.to, server, endMs);
      if (lost.cause === undefined || hasFailedBefore(facts, tried, lost.cause.atMs)) continue;
      const text = `${workloadOfPod(nameOf(pod))} waited for ${nameOf(server)} on ${server.pod.spec.nodeName}, which did not answer.`;
      return chain(say(['call', 'lost', pod], text, seenIn(entry)), lost);
    }
  }
  return undefined;
}

/** Explains something that a program has done just after a fault had broken a connection of it, or ended the server there. */
export function explainBrokenConnection(
  facts: RunFacts,
  run: ContainerRun,
  { atMs, origin }: CausedEvent,
): Explanation | undefined {
  const isJustBefore = (one: { atMs: number }, untilMs = atMs) => one.atMs <= untilMs && one.atMs >= atMs - reactionMs;
  for (const broken of entriesOf(facts, run.address)) {
    if (!isEnd(broken) || broken.by === 'client' || !isJustBefore(broken)) continue;
    const server = facts.objects.pods.get(uidOf(broken.server ?? ''));
    const ends = (facts.processes.runs.get(uidOf(broken.server ?? '')) ?? []).flatMap(({ address, ended }) =>
      address === broken.server && ended !== undefined && isJustBefore(ended, broken.atMs) ? ended : [],
    );
    const fault = [...ends.map((end) => end.origin), origin].find(
      (one) => one?.kind === 'fault' && isJustBefore(one, broken.atMs),
    );
    if (server === undefined || fault === undefined) continue;
    const text = `Its connection to ${nameOf(server)} had broken just before.`;
    // Of the inputs of one fault, only the first may have its name.
    const named = facts.events.all.find(({ what, momentMs }) => what !== '' && momentMs === fault.momentMs);
    return chain(
      say(['call', 'broken', server], text, seenIn(broken)),
      explainEvent(facts, fault.what === '' ? named : fault),
    );
  }
  return undefined;
}

/** Explains a port that the program of a container has closed by a time, and has not opened again. */
export function explainClosedPort(
  facts: RunFacts,
  course: PodCourse,
  run: ContainerRun,
  port: number,
  atMs: number,
): Explanation | undefined {
  const closed = run.closedPorts.findLast((one) => one.port === port && one.atMs <= atMs && atMs < one.untilMs);
  if (closed === undefined) return undefined;
  const text = `The program of ${nameOf(course)} closed its port ${port} ${at(closed.atMs)}, but its container kept running.`;
  return chain(say(['port', 'closed', course], text, closed), explainBrokenConnection(facts, run, closed));
}
