/** The stories that the real cluster and Troupe both play, and their figures in Troupe. */

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { externalMachine } from '../../../cluster/cluster-part.ts';
import type { ObjectDelete } from '../../../protocol/messages/api.ts';
import { clientAddress } from '../../../protocol/subjects.ts';
import { loadStory } from '../../../story/load-story.ts';
import { parseStory } from '../../../story/parse-story.ts';
import { newRun } from '../../../story/play/play-story.ts';
import type { RunContext } from '../../../story/play/run-context.ts';
import { combineObservers, type RunObserver } from '../../../story/play/run-observer.ts';
import type { PreparedStory } from '../../../story/prepared-story.ts';
import { choiceOf } from '../../../story/variant-choice.ts';
import { silentReporter } from '../simulated.ts';
import { type HistoryEntry, PodHistory } from './pod-history.ts';

/** A story that both sides can play. */
export interface ClusterStory {
  readonly name: string;
  /** `launchMs` is the time from a pod's creation to the start of its program. */
  load(seed?: number, launchMs?: number): PreparedStory;
  /** The time from the deletion of its pod to a `kubectl delete --now`, for which stories have no step. */
  readonly secondDeletionMs?: number;
}

/** What one run has shown on either side. */
export interface PlayedRun {
  /** How many requests of each flow failed. */
  readonly failed: Record<string, number>;
  readonly history: readonly HistoryEntry[];
}

const folder = join(import.meta.dirname, 'stories');

/** Returns each story of the folder, as it is written and with each variant. */
export function writtenStories(): ClusterStory[] {
  const files = readdirSync(folder).filter((file) => file.endsWith('.yaml'));
  return files.flatMap((file) => {
    const paths = [join(folder, file)];
    const { name, variants = {} } = loadStory(paths).story;
    return [[], ...Object.keys(variants).map((variant) => [variant])].map((chosen) => ({
      name: [`cluster: ${name}`, ...chosen].join(', '),
      load: (seed = 1, launchMs = 0) => {
        const launch = launchMs > 0 ? [`cluster.images[0].workload.launchMs=${launchMs}`] : [];
        return loadStory(paths, { seed, set: [...chosen.map(choiceOf), ...launch] });
      },
    }));
  });
}

/** What differs between the stories that are made by code. */
export interface StoryParts {
  readonly nodes: readonly object[];
  /** The program of each image. */
  readonly programs: Readonly<Record<string, object>>;
  readonly manifests: readonly object[];
  readonly traffic?: readonly object[];
  readonly story: readonly object[];
}

/** A node for the clients, one for the pods, and one that takes pods once its taint is removed. */
export const nodesWithSpare = [
  { count: 1, taints: [{ key: 'clients', effect: 'NoSchedule' }] },
  { count: 1 },
  { count: 1, taints: [{ key: 'spare', effect: 'NoSchedule' }] },
] as const;

/** Makes a story of its parts. */
export function storyOf(name: string, { nodes, programs, ...rest }: StoryParts): ClusterStory {
  const load = (seed = 1, launchMs = 0) => {
    const images = Object.entries(programs).map(([image, program]) => ({
      image: `images.invalid/${image}`,
      sizeBytes: 1000,
      workload: { startupCpuMs: 0, ...(launchMs > 0 && { launchMs }), ...program },
    }));
    const text = JSON.stringify({ name, cluster: { version: '1.34', nodes, images }, ...rest });
    return parseStory(text, { file: name, folder }, { seed });
  };
  return { name: `cluster: ${name}`, load };
}

/** Plays a story in Troupe. */
export function simulateCluster(story: PreparedStory, secondDeletionMs = Infinity): PlayedRun {
  const history = new PodHistory(story);
  let isDeletedAgain = false;
  const secondDeletion: RunObserver = {
    begin: () => ({}),
    afterEvent: (engine) => {
      const dueMs = (history.deletedMs ?? Infinity) + secondDeletionMs;
      if (isDeletedAgain || engine.now() - engine.epochMs < dueMs) return;
      isDeletedAgain = true;
      deleteNow(run.context, history.podName);
    },
  };
  const run = newRun(story, silentReporter, combineObservers([history.observe(), secondDeletion]));
  const outcome = run.playToEnd();
  if (outcome.stop !== undefined) throw new Error(outcome.stop.what);
  const failed: PlayedRun['failed'] = {};
  for (const { name, measured } of outcome.traffic) failed[name] = (failed[name] ?? 0) + measured.failed;
  return { failed, history: history.entries };
}

/** Sends the request of `kubectl delete --now`. An observer cannot wait for the reply, as the story's kubectl would. */
function deleteNow({ engine, cluster }: RunContext, name: string): void {
  const address = clientAddress(cluster.spec.name, 'second-user');
  const user = engine.addExternalActor(address, undefined, { machine: externalMachine });
  const body = { resource: 'pods', namespace: 'default', name, options: { gracePeriodSeconds: 1 } };
  user.request<ObjectDelete>(cluster.apiserver, 'object.delete', body, { deadlineMs: 60_000 });
}
