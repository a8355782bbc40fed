/** Finds what pods need after an update that they did not need before, and that neither commit has. */

import type { Manifest } from '../../cluster/manifests/object.ts';
import { isGenerated } from './generated-objects.ts';
import { type Holder, idOf, needsOf, type Release } from './release.ts';
import { isProvider } from './secret-providers.ts';

/** A new need of a workload or hook. */
export interface NewNeed extends Pick<Manifest, 'object'> {
  /** It replaces settings of the files, so it is taken to be missing. Secrets often move out of a repository. */
  readonly isMissing: boolean;
}

const allOf = ({ hooks, objects }: Release) => [...hooks, ...objects.values()];

const holdsSettings = (need: Holder) => need.object.kind === 'ConfigMap' || isProvider(need);

function mayBeGenerated(need: Holder, { generated }: Release): boolean {
  const { kind, metadata } = need.object;
  return isGenerated(need.object, generated) || (kind === 'ConfigMap' && metadata.name === 'kube-root-ca.crt');
}

/** Returns the new needs, without those that a controller may create. */
export function findNewNeeds(from: Release, to: Release): NewNeed[] {
  const written = new Set([from, to].flatMap(allOf).map(idOf));
  const needed = new Set(allOf(from).flatMap(needsOf).map(idOf));
  const ownSettings = (holder: Manifest) =>
    needsOf(holder).filter((one) => holdsSettings(one) && written.has(idOf(one))).length;
  return allOf(to).flatMap((subject) => {
    const hasLostOne = ownSettings(subject) < ownSettings(from.objects.get(idOf(subject)) ?? subject);
    return needsOf(subject)
      .filter((one) => !written.has(idOf(one)) && !needed.has(idOf(one)))
      .filter((one) => !mayBeGenerated(one, to))
      .map((one) => ({ object: one.object, isMissing: hasLostOne && holdsSettings(one) }));
  });
}
