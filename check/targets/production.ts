/** Tells which targets are production, and which may be. A name is weak evidence, so an uncertain one counts as production. */

import { environmentOf, environmentOfWord, namesOtherEnvironment, wordsOf } from '../sources/environments.ts';
import { sampleFolder } from './folder-targets.ts';
import type { Target } from './target.ts';

type Named = Pick<Target, 'label' | 'place' | 'environment'>;

/** Returns how far a target is from production: 0 for production itself, and most for an example. */
export function tierOf(target: Named): number {
  if (isSample(target)) return 5;
  return target.environment === undefined ? 1 : { production: 0, staging: 2, development: 3 }[target.environment];
}

/** Returns whether a target looks like an example, or a part of tests. `prod/docs` is neither. */
function isSample({ place, environment }: Named): boolean {
  const path = environment === undefined ? place : place.replace(/\btests?\b/, '');
  const start = path.search(sampleFolder);
  return start >= 0 && environmentOf(path.slice(0, start)) !== 'production';
}

/** `apps/docs` and `services/training` may well be deployed. */
function isSurelySample(target: Named): boolean {
  const { place } = target;
  return (
    isSample(target) &&
    (place.search(sampleFolder) === 0 || /\/(examples?|samples?|fixtures?|e2e|tests?|ci)\//.test(`${place}/`))
  );
}

/** Returns a test of whether a target or a file may be deployed to production, given all targets. */
export function productionTest(all: readonly Target[]): (one: Named) => boolean {
  const stemOf = ({ label }: Named) =>
    wordsOf(label)
      .filter((word) => environmentOfWord(word) === undefined)
      .join();
  const stems = new Set(all.filter(({ environment }) => environment === 'production').map(stemOf));
  const nearest = Math.min(
    ...new Set(all.filter(({ workloads, hasPointers }) => workloads.length > 0 || hasPointers).map(tierOf)),
  );
  return (one) => {
    if (tierOf(one) <= Math.max(1, nearest)) return true;
    if (isSurelySample(one) || namesOtherEnvironment(one.label)) return false;
    // `overlays/review` is an environment if there is an `overlays/prod`, and else it may be an application.
    return one.environment === undefined || one.environment === 'production' || !stems.has(stemOf(one));
  };
}

/** Leaves out, unless a pointer deploys them, unused bases, tests, and what is named for another environment. */
export function likelyProduction(possible: readonly Target[]): Target[] {
  const nearest = Math.min(...new Set(possible.map(tierOf)));
  return possible.filter((one) => {
    if (one.isDeployed || tierOf(one) === nearest) return true;
    // Where nothing is named for production, `apps/review-service` is an application like the others.
    return tierOf(one) > 1
      ? nearest > 0 && !one.source.values?.length
      : !/(^|\/)bases?(\/|$)|-tests?(\/|$)/.test(one.place);
  });
}

/** Returns the targets that are charts with their defaults, while another of these targets has values for the chart. */
export function unusedDefaults(deployed: readonly Target[]): Set<Target> {
  const used = new Set(
    deployed.flatMap((one) => (one.hasOnlyDefaults || (tierOf(one) > 1 && !one.isDeployed) ? [] : one.inputs)),
  );
  return new Set(deployed.filter(({ hasOnlyDefaults, source }) => hasOnlyDefaults && used.has(source.found[0] ?? '')));
}
