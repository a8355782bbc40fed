/** A recorded short story of two nodes and a controller with three pods, for tests that read its trace. */

import type { TraceLevel } from '../../../protocol/trace/records.ts';
import { parseStory } from '../../../story/parse-story.ts';
import { playStory } from '../../../story/play/play-story.ts';
import { StoryRecorder } from '../../../story/record.ts';

/** What differs from the plain story. */
export interface ShortStory {
  readonly seed?: number;
  readonly level?: TraceLevel;
  /** Steps after the pods are ready, as YAML. */
  readonly steps?: string;
  /** Overrides, as `path=value`. */
  readonly set?: readonly string[];
}

const storyText = (steps: string) => `
name: web
cluster: { nodes: 2 }
story:
  - apply:
      apiVersion: v1
      kind: ReplicationController
      metadata: { name: web }
      spec:
        replicas: 3
        selector: { app: web }
        template:
          metadata: { labels: { app: web } }
          spec: { containers: [{ name: main, image: example/web }] }
  - when: { ready: all }
${steps}
end: 40s
expect:
  - ready: all
`;

/** Plays the story and writes its trace. */
export function recordShortStory(
  path: string,
  { seed = 1, level = 'messages', steps = '', set = [] }: ShortStory = {},
): void {
  const story = parseStory(storyText(steps), { file: 'web.yaml', folder: '' }, { seed, set });
  const silentReporter = { begin: () => {}, line: () => {}, table: () => {}, end: () => {} };
  playStory(story, silentReporter, new StoryRecorder(story, { path, level }, 'test'));
}
