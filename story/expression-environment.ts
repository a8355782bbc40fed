/** The names that expressions of a story can use, with the custom resources that the story defines. */

import { componentsOf } from '../cluster/components.ts';
import type { Story } from './format/story.ts';
import { type CelEnvironment, celEnvironmentOf } from './invariants/custom/environment.ts';
import type { StoryManifests } from './story-manifests.ts';

/** Cached by the objects of a story, with their number then: a story that is still being written can get more. */
const environments = new WeakMap<StoryManifests, { readonly count: number; readonly words: CelEnvironment }>();

/** Returns the CEL environment of a story with these objects. */
export function storyEnvironment(
  { traffic = [], cluster }: Pick<Story, 'traffic' | 'cluster'>,
  manifests: StoryManifests,
): CelEnvironment {
  const cached = environments.get(manifests);
  if (cached?.count === manifests.applied.size) return cached.words;
  const objects = [...manifests.first, ...[...manifests.applied.values()].flat()].map(({ object }) => object);
  const environment = celEnvironmentOf(
    traffic.map(({ name }) => name),
    objects,
    cluster?.nodeGroups !== undefined,
    resourcesOfAddons(cluster),
  );
  environments.set(manifests, { count: manifests.applied.size, words: environment });
  return environment;
}

/** Returns the resources that the story's add-ons act on. An add-on may create the definitions of its own. */
function resourcesOfAddons(cluster: Story['cluster']): string[] {
  if (cluster?.addons === undefined) return [];
  return componentsOf(cluster.addons).addons.flatMap(({ actsOn = {} }) => Object.keys(actsOn));
}
