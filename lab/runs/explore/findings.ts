/** Writes a finding as a story, and shrinks it. */

import { dirname } from 'node:path';
import { plural } from '../../../protocol/text/counts.ts';
import { shrink } from '../shrink/shrink.ts';
import { type BaseStory, scriptOf } from './base-story.ts';
import type { DistinctFailure, DistinctFailures } from './distinct-failures.ts';
import { type ExplorationFolder, storeStory } from './exploration-folder.ts';
import type { Replay } from './explore.ts';
import { shrinkSchedule } from './shrink-schedule.ts';

/** A finding as it is in its file. */
export interface StoredFinding extends DistinctFailure {
  readonly file: string;
  /** What shrinking has removed, in words. */
  readonly loss?: string | undefined;
  /** Whether shrinking has ended early. */
  readonly isCutShort?: boolean;
}

/** What shrinking needs of its exploration. */
export interface FindingContext {
  readonly world: BaseStory;
  readonly folder: ExplorationFolder;
  readonly failures: DistinctFailures;
  readonly replay: Replay;
  readonly jobs: number;
  readonly signal: AbortSignal;
}

/** The most trials for shrinking a story of a search in Kubernetes. */
const shrinkBudget = 200;

/** Replaces the file of a finding by the smallest story with the same failure that is found before the signal. */
export async function shrinkFinding(found: StoredFinding, context: FindingContext): Promise<StoredFinding> {
  const { world, folder, failures, replay, jobs, signal } = context;
  const { file, candidate } = found;
  failures.hold(found);
  if (world.aim === 'kubernetes') {
    const options = { budget: shrinkBudget, jobs, signal, file: { name: file, folder: dirname(file) } };
    const smaller = await shrink(scriptOf(world, candidate), options);
    if (smaller !== undefined) storeStory(file, smaller.text);
    return { ...found, loss: smaller?.reduction, isCutShort: smaller?.isCutShort ?? signal.aborted };
  }
  const smaller = await shrinkSchedule(found, replay);
  folder.report(world, smaller);
  const before = candidate.schedule.length;
  const after = smaller.candidate.schedule.length;
  failures.noteShrunk(smaller);
  const loss = after < before ? `${before - after} of ${plural(before, 'fault', 'faults')}` : undefined;
  return { ...smaller, file, loss };
}
