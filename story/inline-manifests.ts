/** Makes steps independent of manifest files by writing the objects into them. */

import type { Step } from './format/step.ts';
import type { StoryManifests } from './story-manifests.ts';

/** Returns a step with its objects inline. `pathOf` returns the new path of a file of changes. */
export function withInlineManifests<Action extends Step>(
  step: Action,
  manifests: Pick<StoryManifests, 'applied' | 'placed' | 'leftOut'>,
  pathOf: (file: string) => string,
): Action {
  const objects = manifests.applied.get(step);
  const pod = manifests.placed.get(step);
  return {
    ...step,
    ...(objects !== undefined && {
      apply: [...objects, ...manifests.leftOut.filter(({ action }) => action === step)].map(({ object }) => object),
    }),
    ...(step.place !== undefined && pod !== undefined && { place: { ...step.place, manifest: pod } }),
    ...(step.play !== undefined && { play: pathOf(step.play) }),
    ...(step.steps !== undefined && { steps: step.steps.map((one) => withInlineManifests(one, manifests, pathOf)) }),
    ...(step.random !== undefined && { random: step.random.map((act) => withInlineManifests(act, manifests, pathOf)) }),
  };
}
