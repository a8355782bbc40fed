/** Reads which object and time `troupe trace why` is asked about. */

import { findByAnyName } from '../../protocol/kubernetes/resources.ts';
import { joinNames } from '../../protocol/text/lists.ts';
import { formatElapsed } from '../../protocol/text/text-output.ts';
import { skippedKinds, titleOf, type VersionList } from '../../replay/why/facts/object-versions.ts';
import type { RunFacts } from '../../replay/why/facts/run-facts.ts';
import type { FailedRequests } from '../../replay/why/failed-requests.ts';
import { rootObjectOf } from '../../replay/why/observations/observation.ts';
import { symptomsOfObject } from '../../replay/why/symptoms/object-symptoms.ts';
import type { Symptom } from '../../replay/why/symptoms/symptom.ts';
import { symptomsOfCluster } from '../../replay/why/symptoms/trace-symptoms.ts';
import { kindsOf } from '../../story/story-kinds.ts';
import { badValue, UsageError } from '../shared/arguments.ts';
import { parseDurationOption } from './units.ts';

export interface ObjectOptions {
  readonly object?: string | undefined;
  readonly at?: string | undefined;
}

/**
 * Returns the symptoms of an object, or of all, and what to say if there are none. The times of the run are `leadMs`
 * later than those that the user means.
 *
 * @throws UsageError
 */
export function symptomsOfObjects(
  failed: FailedRequests,
  { object, at: time }: ObjectOptions,
  leadMs: number,
): [symptoms: Symptom[], none: string] {
  const { facts } = failed;
  const atMs = time === undefined ? facts.endMs : parseDurationOption('at', time) + leadMs;
  if (atMs > facts.endMs + 1000)
    throw badValue('at', 'a time of the run', time ?? '', `it ends at ${formatElapsed(facts.endMs)}`);
  const when = formatElapsed(atMs);
  if (object === undefined) return [symptomsOfCluster(facts, atMs), `Nothing is stuck at ${when}.`];
  const list = findObject(facts, object);
  const createdMs = list.versions[0]?.atMs ?? 0;
  if (createdMs > atMs) return [[], `${titleOf(list.last)} was only created at ${formatElapsed(createdMs)}.`];
  return [
    symptomsOfObject(failed, list, atMs),
    `Nothing was found wrong with ${titleOf(list.last)} by ${when}. For failed requests, leave out the object.`,
  ];
}

/** Returns the name by which another run knows an object, or else its controller. */
export function stableNameOf(facts: RunFacts, text: string): string {
  const root = rootObjectOf(facts, findObject(facts, text).last);
  return [root.metadata.namespace ?? [], titleOf(root)].flat().join('/');
}

function customKindOf(definitions: readonly VersionList[], word: string): string | undefined {
  return kindsOf(definitions.map(({ last }) => last)).findByName(word)?.kind;
}

function findObject({ objects: { versions } }: RunFacts, text: string): VersionList {
  const [name = '', word = '', namespace, ...more] = text.split('/').reverse();
  const kind = findByAnyName(word)?.kind ?? customKindOf(versions.ofKind('CustomResourceDefinition'), word);
  if (kind === undefined || more.length > 0)
    throw new UsageError(
      `"${text}" is not an object of a known kind`,
      'write [NAMESPACE/]KIND/NAME, such as deployment/web',
    );
  if (kind === 'Event' || skippedKinds.includes(kind))
    throw new UsageError(`"${text}" only reports on another object`, 'ask about that Service, node or pod');
  const all = versions
    .ofKind(kind)
    .filter(({ last }) => namespace === undefined || last.metadata.namespace === namespace);
  const named = all.filter(({ last }) => last.metadata.name === name);
  const found = named.length === 1 ? named[0] : versions.find(kind, namespace ?? 'default', name);
  if (found !== undefined) return found;
  const alike = all.filter(({ last }) => last.metadata.name.startsWith(name));
  const names = (alike.length > 0 ? alike : all).map(
    ({ last }) =>
      `${(last.metadata.namespace ?? 'default') === 'default' ? '' : `${last.metadata.namespace}/`}${titleOf(last)}`,
  );
  throw new UsageError(
    `the trace has ${named.length > 1 ? 'more than one' : 'no'} ${text}`,
    names.length > 0 ? `choose among ${joinNames(names)}` : `it has no ${kind} there; leave out the object`,
  );
}
