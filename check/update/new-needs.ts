/** Finds what pods need after an update that they did not need before, and that neither commit has. */

import type { Manifest } from '../../cluster/manifests/object.ts';
import { idOf, needsOf, type Release } from './release.ts';

/** A new need of a workload or hook. */
export interface NewNeed extends Pick<Manifest, 'object'> {
  /** It replaces a ConfigMap of the files, so it is taken to be missing. Secrets often move out of a repository. */
  readonly isMissing: boolean;
}

const allOf = ({ hooks, objects }: Release) => [...hooks, ...objects.values()];

/** Returns the new needs, without those that a controller may create. */
export function findNewNeeds(from: Release, to: Release): NewNeed[] {
  const written = new Set([from, to].flatMap(allOf).map(idOf));
  const needed = new Set(allOf(from).flatMap(needsOf).map(idOf));
  const ownConfigMaps = (holder: Manifest) =>
    needsOf(holder).filter((one) => one.object.kind === 'ConfigMap' && written.has(idOf(one))).length;
  return allOf(to).flatMap((subject) => {
    const hasLostOne = ownConfigMaps(subject) < ownConfigMaps(from.objects.get(idOf(subject)) ?? subject);
    return needsOf(subject)
      .filter((one) => !written.has(idOf(one)) && !needed.has(idOf(one)))
      .filter(({ object: { metadata } }) => !to.generated.has(metadata.name) && metadata.name !== 'kube-root-ca.crt')
      .map(({ object }) => ({ object, isMissing: hasLostOne && object.kind === 'ConfigMap' }));
  });
}
