/** Finds the values that led to something in the manifests at the base, and no longer do although that stays. */

import { appendTo } from '../../protocol/multimap.ts';
import { referenceTest } from '../../story/application/play/references.ts';
import { objectNameOf } from '../../story/application/play/workloads.ts';
import type { ComparedFinding } from '../report/base.ts';
import { mention } from '../update/release.ts';
import type { ChangedTarget } from './changed-target.ts';
import type { Removal } from './judgement.ts';
import { type ContainerPlace, containersOf, type Link, linksOf } from './links.ts';
import { objectIdOf, type RenderedObject } from './object-diff.ts';
import { type ObjectIndex, referenceTo } from './object-index.ts';

/** A value that leads nowhere, and the title of what its setting led to. */
interface BrokenLink extends Link {
  readonly formerEnd: string;
}

/** Returns the broken links of a target by the changed object that breaks each, without those that are `reported`. */
export function findBrokenLinks(
  target: ChangedTarget,
  reported: readonly ComparedFinding[],
): Map<RenderedObject, Removal[]> {
  const { before, after, changes } = target;
  const changed = new Set(changes.map(({ subject }) => subject));
  const byCause = new Map<RenderedObject, Removal[]>();
  for (const owner of after.objects) {
    const former = before.find(referenceTo(owner));
    const formerPlaces = former === undefined ? [] : containersOf(former, before);
    const places = containersOf(owner, after);
    const settings = new Set<string>();
    for (const place of places) {
      const formerPlace = findFormer(place, places, formerPlaces);
      for (const link of formerPlace === undefined ? [] : compareLinks(formerPlace, place)) {
        if (settings.has(link.setting) || isReported(link, owner, reported) || leadsElsewhere(link, target)) continue;
        settings.add(link.setting);
        const cause = objectsAround(link, place).find((one) => changed.has(one));
        if (cause !== undefined) appendTo(byCause, cause, describeBreak(link, place));
      }
    }
  }
  return byCause;
}

/** A renamed container is found by its position. */
function findFormer(place: ContainerPlace, now: readonly ContainerPlace[], before: readonly ContainerPlace[]) {
  const namesake = before.find(({ container }) => container.name === place.container.name);
  return namesake ?? (now.length === before.length ? before[now.indexOf(place)] : undefined);
}

/** The rule: a setting has lost an end that still exists, and has a new value that leads nowhere. */
function compareLinks(before: ContainerPlace, after: ContainerPlace): BrokenLink[] {
  const bySetting = (place: ContainerPlace) => Map.groupBy(linksOf(place), ({ kind, setting }) => `${kind} ${setting}`);
  const atBase = bySetting(before);
  return [...bySetting(after)].flatMap(([key, links]) => {
    const former = atBase.get(key) ?? [];
    const reached = new Set(links.map(({ end }) => end?.title));
    const loose = new Set(former.flatMap(({ value, end }) => (end === undefined ? value : [])));
    const lost = former.find(({ end }) => end !== undefined && !reached.has(end.title) && end.existsIn(after))?.end;
    // The value of a placeholder is not known.
    const link = links.find(({ value, end }) => end === undefined && !loose.has(value) && !/\bsome-/.test(value));
    return lost && link ? { ...link, formerEnd: lost.title } : [];
  });
}

/** The check of the application finds some wrong addresses and keys of its own workloads, and quotes them. */
function isReported({ value }: Link, owner: RenderedObject, reported: readonly ComparedFinding[]): boolean {
  const { kind, name } = objectNameOf(owner);
  const wordsIn = (text: string) => text.split(/[^\w-]+/);
  return reported.some(
    ({ object, sinceBase, headline, explanation }) =>
      sinceBase === 'new' &&
      object.kind === kind &&
      object.name === name &&
      wordsIn(value.replace(/:\d+$/, '')).every((word) => wordsIn(`${headline} ${explanation}`).includes(word)),
  );
}

const findMeant = ({ meant = [] }: Link, index: ObjectIndex) =>
  meant.flatMap((one) => index.find(one) ?? index.generatorOf(one) ?? [])[0];

/** Returns whether a value names an object that only another target has. */
function leadsElsewhere(link: Link, target: ChangedTarget): boolean {
  if (!link.meant?.length || findMeant(link, target.after) !== undefined) return false;
  return target.others.some(({ objects }) => findMeant(link, objects) !== undefined);
}

/** Returns the objects whose change can break a link. */
function objectsAround(link: Link, { index, owner, pod }: ContainerPlace): RenderedObject[] {
  const isUsed = referenceTest([pod.spec]);
  const configMaps = index.objects.filter(
    ({ object }) => object.kind === 'ConfigMap' && isUsed('ConfigMap', object.metadata.name),
  );
  return [owner, ...configMaps, findMeant(link, index) ?? [], ...index.servicesOf(owner)].flat();
}

const consequences: Readonly<Record<Link['kind'], string>> = {
  address: 'No Service in the manifests has the name and port that it now uses.',
  port: 'No probe and no Service uses the port that it sets.',
  path: 'Its path is now on no claim, so the program does not find its data there.',
  reference: 'The manifests do not have what it now refers to. Unless that is optional, no new pod starts.',
};

function describeBreak(link: BrokenLink, { owner, index }: ContainerPlace): Removal {
  const { kind, setting, formerEnd, meant } = link;
  const mayBeOutside = meant !== undefined && findMeant(link, index) === undefined;
  return {
    keys: [`link/${objectIdOf(owner)}/${setting.split(' ').at(-1)}`],
    headline: `After this update, ${setting} of ${mention(owner)} no longer leads to ${formerEnd}.`,
    explanation: consequences[kind],
    advice: 'Correct the value, or change the other end too.',
    question: mayBeOutside ? 'Does it now lead to something outside these files?' : undefined,
  };
}
