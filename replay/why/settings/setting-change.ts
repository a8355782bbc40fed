/** A change of one setting of a story, wherever the story writes it. */

import type { FieldPath } from '../../../cluster/manifests/field-values.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import type { PreparedStory } from '../../../story/prepared-story.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import type { SettingSource } from './written-objects.ts';

export interface SettingChange {
  /** An object as `--set` names it, a component, or `cluster`. */
  readonly owner: string;
  /** The path of the field, in which items of lists go by their names, as in `[app]`. Empty for a whole object. */
  readonly names: readonly string[];
  /** Null leaves it out. */
  readonly value: unknown;
  /** False for a field that has its default. */
  readonly isWritten: boolean;
  readonly places: readonly { readonly source: SettingSource; readonly path: FieldPath }[];
}

/** Returns the story with some changes. */
export function withChanges(script: PreparedStory, changes: readonly SettingChange[]): PreparedStory {
  return changes
    .flatMap(({ places, value }) => places.map((place) => ({ ...place, value })))
    .reduce((story, { source, path, value }) => source.edit(story, path, value), script);
}

/** Where a step scales a workload, other replicas before it would only take that step away. */
export function isScaledByStep(facts: RunFacts, { kind, metadata }: KubernetesObject): boolean {
  return facts.events.all.some(
    ({ what, write }) => what.startsWith('scale ') && write?.kind === kind && write.name === metadata.name,
  );
}
