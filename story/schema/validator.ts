/** Checks stories against their schema. */

import {
  findViolations,
  type SchemaPart,
  type ValueVisitor,
  type Violation,
  visitValues,
} from '../../protocol/json-schema.ts';
import { storySchema } from './story.ts';

/** The whole schema of stories. */
export const schemaOfStories: SchemaPart = storySchema;

/** Returns everything in a story that its schema does not allow. */
export function violationsIn(story: unknown): readonly Violation[] {
  return findViolations(schemaOfStories, story);
}

/** Calls a function with each value of a story and each schema that applies to it. */
export function visitStory(story: unknown, visit: ValueVisitor): void {
  visitValues(schemaOfStories, story, visit);
}

export type { SchemaPart, Violation };
