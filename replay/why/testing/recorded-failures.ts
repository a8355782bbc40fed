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
import { InputReruns } from '../reruns/input-reruns.ts';
import { budgetFor, symptomTester } from '../reruns/tested-answers.ts';
import { incidentSymptom } from '../symptoms/request-symptoms.ts';

/** Plays a story. `answerFor` tests the incident of a group, and `prove` returns the causes that this confirms. */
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
    const answerFor = ({ requests: [first = 0] }: FailureGroup, unit: 'moment' | 'target') => {
      const incident = failed.incidents().find(({ requests }) => requests.includes(first))!;
      const symptom = incidentSymptom(failed, incident);
      const budgetOf = (reruns: InputReruns) => budgetFor(reruns, [symptom], { isUnlimited: true });
      const ofTargets = unit === 'target' ? budgetOf(new InputReruns(run, failed, unit)) : undefined;
      return symptomTester(budgetOf(new InputReruns(run, failed)), [symptom], ofTargets)(symptom);
    };
    const prove = (group: FailureGroup) =>
      (answerFor(group, 'moment').proof ?? []).filter(({ isCause }) => isCause).map(({ event }) => event.what);
    return { outcome, run, failed, groups: failed.groups(), answerFor, prove };
  } finally {
    rmSync(folder, { recursive: true });
  }
}
