/** Records a story, and reads its failed requests, for tests. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { version } from '../../../engine/process/version.ts';
import { runOnce } from '../../../lab/runs/trial/run-once.ts';
import { silentReporter } from '../../../story/play/run-reporter.ts';
import type { PreparedStory } from '../../../story/prepared-story.ts';
import { StoryRecorder } from '../../../story/record.ts';
import { TraceReader } from '../../../trace/trace-reader.ts';
import { readRecordedRun } from '../../rerun/recorded-run.ts';
import { type FailureGroup, readFailedRequests } from '../failed-requests.ts';
import { Prover } from '../proof.ts';

/** Plays a story. `prove` returns the causes that reruns confirm for a group. */
export function recordFailures(story: PreparedStory) {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-failures-'));
  try {
    const path = join(folder, 'run.troupe');
    const observers = [new StoryRecorder(story, { path, level: 'messages' }, version())];
    const { outcome, error } = runOnce(story, silentReporter, { observers, isWatched: false });
    if (outcome === undefined) throw error;
    const reader = new TraceReader(path);
    const failed = readFailedRequests(reader, reader.beginMs);
    reader.close();
    const run = readRecordedRun(path);
    const prove = (group: FailureGroup, wanted: 'first' | 'all' = 'first') =>
      new Prover(run, failed, [group])
        .prove(group, wanted)
        .filter(({ isCause }) => isCause)
        .map(({ event }) => event.what);
    return { outcome, run, failed, groups: failed.groups(), prove };
  } finally {
    rmSync(folder, { recursive: true });
  }
}
