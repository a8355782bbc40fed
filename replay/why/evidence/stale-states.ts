/** What a program has kept after the cluster had moved on: a connection, a setting, or its belief that a server is gone. */

import type { Container, Pod } from '../../../protocol/objects.ts';
import { formatElapsed } from '../../../protocol/text/text-output.ts';
import type { Call, ConnectionChange, LogEntry } from '../../log/entries.ts';
import { type AlikeEntries, isWrong, partiesOf } from '../../log/excerpts.ts';
import type { NamedCause } from '../answers.ts';
import { specOfContainer } from '../explain/blame.ts';
import { editsOf } from '../explain/edits.ts';
import { at } from '../explain/phrases.ts';
import { entryAt, titleOf } from '../facts/object-versions.ts';
import { type ContainerRun, uidOf } from '../facts/process-courses.ts';
import type { RunFacts } from '../facts/run-facts.ts';

/** Routes follow the endpoints within this many ms. */
const routingMs = 1000;
/** A program that has not called a server for so many ms after its return has stopped trying. */
const patienceMs = 10_000;

function runAt({ processes }: RunFacts, address: string, atMs: number): ContainerRun | undefined {
  return processes.runs.get(uidOf(address))?.findLast((run) => run.address === address && run.atMs <= atMs);
}

/** Says so if a call went to a pod that was no longer behind the Service that its client had dialled. */
export function findStaleConnection(facts: RunFacts, call: Call | ConnectionChange | undefined): NamedCause[] {
  const course = call && facts.objects.servicesOfAddresses.get(call.ip);
  if (call?.kind !== 'call' || call.server === undefined || course === undefined) return [];
  const uid = uidOf(call.server);
  const past = course.endpoints.filter(({ atMs }) => atMs <= call.atMs);
  const last = past.findLastIndex(({ value }) => value.includes(uid));
  const left = last < 0 ? undefined : past[last + 1];
  if (left === undefined || call.atMs - left.atMs < routingMs) return [];
  const service = `the endpoints of the Service ${course.service.metadata.name}`;
  const text = `The open connection of ${facts.nameOf(call.client)} still led to ${facts.nameOf(call.server)}, which had left ${service} ${at(left.atMs)}.`;
  return [{ code: 'client', topic: 'connection', text, witnesses: [left.witness] }];
}

/** Names the Secrets and ConfigMaps that were changed after a container of these entries had got its own copy. */
export function findStaleSettings(facts: RunFacts, entries: readonly LogEntry[]): NamedCause[] {
  const atMs = entries[0]?.atMs ?? 0;
  return [...new Set(entries.flatMap(partiesOf))].flatMap((address) => {
    const run = runAt(facts, address, atMs);
    const pod = facts.objects.pods.get(uidOf(address))?.pod;
    const container = run && pod && specOfContainer(pod, run.name);
    if (!container) return [];
    return copiesOf(pod, container).flatMap(({ kind, name, how }): NamedCause[] => {
      const list = name === undefined ? undefined : facts.objects.versions.find(kind, pod.metadata.namespace, name);
      const edit = list && editsOf(facts, list).findLast((one) => one.atMs > run.atMs && one.atMs <= atMs);
      if (edit?.verb !== 'changed') return [];
      const text = `${pod.metadata.name} has ${titleOf(edit.object)} ${how}, which the change ${at(edit.atMs)} does not reach.`;
      return [{ code: 'config', topic: `stale ${name}`, text, witnesses: [edit.witness] }];
    });
  });
}

/** Returns the objects that a container reads only at its start. */
function copiesOf({ spec }: Pod, { volumeMounts = [], env = [], envFrom = [] }: Container) {
  const both = (how: string, secret: string | undefined, configMap: string | undefined) => [
    { kind: 'Secret', name: secret, how },
    { kind: 'ConfigMap', name: configMap, how },
  ];
  const inEnvironment = 'in its environment';
  const all = [
    ...(spec.volumes ?? [])
      .filter(({ name }) => volumeMounts.some((mount) => mount.name === name && (mount.subPath || mount.subPathExpr)))
      .flatMap(({ secret, configMap }) => both('in a subPath mount', secret?.secretName, configMap?.name)),
    ...env.flatMap(({ valueFrom }) =>
      both(inEnvironment, valueFrom?.secretKeyRef?.name, valueFrom?.configMapKeyRef?.name),
    ),
    ...envFrom.flatMap(({ secretRef, configMapRef }) => both(inEnvironment, secretRef?.name, configMapRef?.name)),
  ];
  return [...new Map(all.map((copy) => [`${copy.kind} ${copy.name}`, copy])).values()];
}

/** Names the programs that have stopped trying to connect to a Service, although it came back. That needs all records. */
export function findAbandonedServers(facts: RunFacts, news: readonly AlikeEntries[], toMs: number): NamedCause[] {
  if (!facts.isWhole) return [];
  const all = facts.log.entries();
  return news.flatMap((alike): NamedCause[] => {
    const last = alike.at(-1) as LogEntry;
    if (last.kind !== 'connection' || !isWrong(last)) return [];
    const { client, ip, atMs, id } = last;
    const course = facts.objects.servicesOfAddresses.get(ip);
    const back = course?.endpoints.find((one) => one.atMs > atMs && one.value.length > 0);
    if (course === undefined || back === undefined || toMs - back.atMs < patienceMs) return [];
    const isTriedAgain = all.some(
      (one) => one.kind !== 'line' && one.client === client && one.ip === ip && one.atMs > atMs,
    );
    const isLookedUp = (entryAt(facts.tries.failedLookups.get(client) ?? [], facts.endMs)?.atMs ?? 0) > atMs;
    if (isTriedAgain || isLookedUp || runAt(facts, client, atMs)?.ended !== undefined) return [];
    const { name } = course.service.metadata;
    const text = `${name} had a ready endpoint again from ${formatElapsed(back.atMs)}, but ${facts.nameOf(client)} has not tried to connect to it since ${formatElapsed(atMs)}.`;
    return [{ code: 'client', topic: 'gave up', text, witnesses: [{ ...(id && { id }), actor: client, atMs }] }];
  });
}
