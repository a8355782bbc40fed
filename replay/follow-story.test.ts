/** Those who read a run while it plays learn the same as those who read its trace. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runOnce } from '../lab/runs/trial/run-once.ts';
import type { TraceRecord } from '../protocol/trace/records.ts';
import type { RunOutcome } from '../story/outcome.ts';
import { silentReporter } from '../story/play/run-reporter.ts';
import { StoryRecorder } from '../story/record.ts';
import { smallStory, workload } from '../story/testing/small-stories.ts';
import type { RunHeader } from '../trace/format/header.ts';
import { TraceReader } from '../trace/trace-reader.ts';
import { followStory } from './follow-story.ts';
import { FlowLog } from './incident/flow-log.ts';
import { explainRecorded, explainStory } from './why/explain-run.ts';

const story = smallStory({
  cluster: { nodes: 1 },
  manifests: workload('web'),
  traffic: [
    { name: 'users', to: 'http://web/', rate: '5/s', from: '10s' },
    { name: 'robots', to: 'http://web/', rate: '2/s', from: '10s' },
  ],
  story: [{ at: '20s', delete: 'deployment/web' }],
  end: '30s',
  expect: [{ traffic: { failed: 0 } }],
});
const folder = mkdtempSync(join(tmpdir(), 'troupe-follow-'));
const path = join(folder, 'run.troupe');
const followed: TraceRecord[] = [];
let outcome: RunOutcome;
let trace: TraceReader;

beforeAll(() => {
  const follower = followStory(story, () => ({ handleRecord: (record) => followed.push(record) }));
  const recorder = new StoryRecorder(story, { path, level: 'messages' }, 'test');
  outcome = runOnce(story, silentReporter, { observers: [follower, recorder] }).outcome ?? expect.unreachable();
  trace = new TraceReader(path);
});

afterAll(() => {
  trace.close();
  rmSync(folder, { recursive: true });
});

/** Returns how many requests of each flow have succeeded and failed. */
function countsIn(records: Iterable<TraceRecord>) {
  const log = new FlowLog(trace.header as RunHeader, trace.beginMs);
  for (const record of records) log.handleRecord(record);
  return log.flows().map(({ seconds }) => {
    const sumOf = (field: 'ok' | 'failed') => seconds?.reduce((sum, second) => sum + second[field], 0);
    return [sumOf('ok'), sumOf('failed')];
  });
}

test('a reader gets the records of the trace, apart from checkpoints and saved states', () => {
  const withoutMessage = (record: TraceRecord) => ({ ...record, message: Object(Object(record).message).seq });
  const written = [...trace.records()].filter(({ what }) => what !== 'run.marked' && what !== 'actor.saved');
  expect(followed.map(withoutMessage)).toEqual(written.map(withoutMessage));
});

test('the trace that a run has written gives the answers of a second run', () => {
  const answers = explainRecorded(path, outcome);
  expect(answers[0]?.headline).toMatch(/requests to web failed from 0:20.* to the end/);
  expect(answers).toEqual(explainStory(story));
});

test('one reading replays all flows, and counts the requests that the run has reported', () => {
  const reported = ['users', 'robots'].map((flow) => {
    const rows = outcome.traffic.filter(({ name }) => name === flow).map(({ measured }) => measured);
    return [rows.reduce((sum, { ok }) => sum + ok, 0), rows.reduce((sum, { failed }) => sum + failed, 0)];
  });
  expect(countsIn(followed)).toEqual(reported);
  expect(countsIn(trace.records())).toEqual(reported);
});

test('a flow whose replay differs from the records has no results, and the others keep theirs', () => {
  const lost = followed.find((record) => record.what === 'message.sent' && record.message.from.endsWith('robots'));
  const [users, robots] = countsIn(followed.filter((record) => record !== lost));
  expect(users).toEqual(countsIn(followed)[0]);
  expect(robots).toEqual([undefined, undefined]);
});
