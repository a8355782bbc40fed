/** Types of the basic values in a story: durations, counts, manifests. */

import type { KubernetesObject } from '../../protocol/objects.ts';

/** A duration as Go writes it: `90s`, `1m30s`. */
export type DurationText = string;
/** A number, or a comparison with one: `3`, `>= 3`. */
export type CountComparison = number | string;

/** Objects: a path relative to the story's file, or written inline. */
export type ManifestSources = string | KubernetesObject | readonly (string | KubernetesObject)[];
