/** The search for an actor of a trace by a part of its address. */

import { closestWord } from '../../protocol/spelling.ts';
import { escapeToken, isAddress, unescapeToken } from '../../protocol/subjects.ts';
import type { TraceHeader } from '../../trace/format/header.ts';
import { ActorNames } from '../actor-names.ts';
import type { TraceCursor } from './trace-cursor.ts';
import { WalkError } from './walk-error.ts';

/** How many actors an error lists at most, where several match. */
const listedMax = 5;

/**
 * Finds an actor by its address, or by some successive words of it: `scheduler`, `node-1.kubelet`. Where several actors
 * match, the highest one in the hierarchy is returned, not the helpers below it.
 * @throws WalkError where no actor matches, or more than one
 */
export function findActor(addresses: Iterable<string>, text: string): string {
  // The index has subjects of groups too, which have no state.
  const all = [...addresses].filter(isAddress);
  if (all.includes(text)) return text;
  const matches = all.filter((address) => hasWords(address, text));
  const depth = Math.min(...matches.map(depthOf));
  const found = matches.filter((address) => depthOf(address) === depth);
  if (found.length === 1) return found[0] as string;
  if (found.length === 0) throw unknownActorError(all, text);
  const more = found.length > listedMax ? ` and ${found.length - listedMax} more` : '';
  throw new WalkError(
    `"${text}" could mean ${found.slice(0, listedMax).join(', ')}${more}`,
    'give more of its address',
  );
}

/** Writes the name of an add-on as addresses do: one that replaces a component has that component's token. */
export function withAddonTokens({ cluster }: TraceHeader, text: string): string {
  const components = (cluster?.addons ?? []).flatMap((module) => module.components);
  return text.replace(/^[^.]+/, (word) => components.find(({ name }) => name === word)?.token ?? word);
}

/**
 * Finds an actor of the trace that a cursor is in, also by the name of its add-on. The name of a pod stands for its
 * container: `web-a`, `pod/shop/web-a`. @throws WalkError, UnknownNameError
 */
export function findActorIn(cursor: TraceCursor, text: string): string {
  const { reader } = cursor.records;
  const names = ActorNames.of(reader);
  const [, namespace, pod] = /^pods?\/(?:([^/]+)\/)?([^/]+)$/.exec(text) ?? [];
  if (pod !== undefined) return findContainer(cursor, { pod, namespace });
  const words = names.withUids(withAddonTokens(cursor.header, text));
  const addresses = [...reader.index.actors.keys()];
  const isPod = !addresses.some((address) => hasWords(address, words)) && names.podsNamed(text).length > 0;
  return isPod ? findContainer(cursor, { pod: text }) : findActor(addresses, words);
}

/** Names a container. By default the pod is in any namespace, and must have only one. */
export interface ContainerName {
  readonly pod: string;
  readonly namespace?: string | undefined;
  readonly container?: string | undefined;
}

/** Finds a container. Of several pods that have had the name, it takes the latest by the cursor's time. */
export function findContainer(cursor: TraceCursor, { pod, namespace, container }: ContainerName): string {
  const { records } = cursor;
  const names = ActorNames.of(records.reader);
  const pods = names.podsNamed(pod, namespace);
  const [first] = pods;
  if (first === undefined) throw names.unknownPod(pod, namespace);
  const namespaces = [...new Set(pods.map((one) => one.namespace))];
  if (namespaces.length > 1)
    throw new WalkError(
      `${namespaces.join(' and ')} each have a pod "${pod}"`,
      `write pod/${first.namespace}/${pod}, or for logs add -n ${first.namespace}`,
    );
  const addresses = [...records.reader.index.actors.keys()].filter(isAddress);
  const containersOf = ({ uid }: { uid: string }) => addresses.filter((one) => hasWords(one, `pod.${uid}.container`));
  const hasStarted = (address: string) => {
    for (const { record } of records.before(cursor.position, records.blocksOf(address)))
      if ('address' in record && record.address === address) return true;
    return false;
  };
  const chosen = pods.findLast((one) => containersOf(one).some(hasStarted)) ?? first;
  const all = containersOf(chosen);
  const found = container === undefined ? all : all.filter((one) => one.endsWith(`.${escapeToken(container)}`));
  if (found.length === 1) return found[0] as string;
  if (all.length === 0)
    throw new WalkError(
      `no container of ${pod} starts in this trace`,
      `actor pod.${chosen.token} shows the kubelet's worker for it`,
    );
  const known = all.map((one) => unescapeToken(one.split('.').at(-1) ?? ''));
  throw new WalkError(
    `${pod} has the ${known.length > 1 ? 'containers' : 'container'} ${known.join(', ')}`,
    `write pod.${chosen.token}.container.${known[0]}, or for logs add -c ${known[0]}`,
  );
}

/** Returns whether an address contains the given successive words. */
export function hasWords(address: string, text: string): boolean {
  return `.${address}.`.includes(`.${text}.`);
}

/** Returns the words of an address that were most likely meant; undefined where none are similar. */
export function closestAddress(addresses: readonly string[], text: string): string | undefined {
  const length = depthOf(text);
  const words = addresses.flatMap((address) => {
    const tokens = address.split('.');
    return tokens.map((_, i) => tokens.slice(i, i + length).join('.'));
  });
  return closestWord(text, new Set(words));
}

function unknownActorError(all: readonly string[], text: string): WalkError {
  const close = closestAddress(all, text);
  return new WalkError(
    `no actor in this trace is called "${text}"`,
    close === undefined ? '"actors" lists the running actors' : `did you mean "${close}"?`,
  );
}

function depthOf(address: string): number {
  return address.split('.').length;
}
