/** Writes the story of some experiments: the application becomes ready, then it is broken as planned. */

import { basename } from 'node:path';
import { Document } from 'yaml';
import type { NodeGroup } from '../../../deploy/cluster/cluster-spec.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import type { Step } from '../../story/format/step.ts';
import type { Story } from '../../story/format/story.ts';
import { formatMs } from '../../story/value-formats.ts';
import type { PlannedAction } from './experiment-plan.ts';
import type { ExperimentFile } from './read-experiments.ts';

/** What the story needs beside the experiments. */
export interface ExperimentStoryOptions {
  readonly name: string;
  readonly source: string;
  /** The nodes of the cluster. */
  readonly nodes: number | NodeGroup;
  /** The paths of the application's manifests, as the story's file sees them. */
  readonly manifests: readonly string[];
}

/** Time from the moment when all is ready to the first fault. */
const leadMs = 10_000;

/** Returns the content of the story's file. */
export function formatExperimentStory(
  { plan, objects }: ExperimentFile,
  { name, source, nodes, manifests }: ExperimentStoryOptions,
): string {
  const applied: (string | KubernetesObject)[] = [...manifests, ...objects];
  const notes = [
    ...plan.differences.map(({ experiment, text }) => `Different: ${experiment}: ${text}`),
    ...plan.leftOut.map(({ experiment, text }) => `Left out: ${experiment}: ${text}`),
  ];
  const caveat = notes.length === 0 ? '' : ' The comments in this story say where it differs from them.';
  const story: Story = {
    name,
    about: `The experiments of ${basename(source)}.${caveat}`,
    cluster: { nodes: typeof nodes === 'number' ? nodes : [nodes] },
    ...(applied.length > 0 && { manifests: applied }),
    story: [{ when: { ready: 'all' } }, ...stepsOf(plan.actions)],
    expect: [{ ready: 'all', within: '5m' }],
  };
  const document = new Document(story);
  const heading =
    'Written by troupe import, and yours to change: add traffic and what you expect. See docs/reference/stories.md.';
  document.commentBefore = [heading, ...notes].map((line) => ` ${line}`).join('\n');
  return document.toString({ lineWidth: 110 });
}

/** Returns the steps in the order of their times. Each counts from the one before. */
function stepsOf(actions: readonly PlannedAction[]): Step[] {
  let lastMs = -leadMs;
  return actions
    .toSorted((a, b) => a.atMs - b.atMs)
    .map(({ atMs, experiment, action, everyMs, times }) => {
      const afterMs = atMs - lastMs;
      lastMs = atMs;
      return {
        ...(afterMs > 0 && { after: formatMs(afterMs) }),
        say: experiment,
        ...action,
        ...(everyMs !== undefined && { every: formatMs(everyMs), times: times ?? 1 }),
      };
    });
}
