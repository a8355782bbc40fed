/** What a worker reports to a lab that wants a proof. The lab, the job and the time are pretended. */

import { syncBuiltinESMExports } from 'node:module';
import { setImmediate } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { InputError } from '../../../protocol/text/input-error.ts';
import { loadStory } from '../../../story/load-story.ts';
import { packJob } from './job-files.ts';
import { type JoinContext, JoinedLab } from './joined-lab.ts';
import type { WorkerReport } from './lab-messages.ts';
import { LabQueue } from './lab-queue.ts';

const job = packJob({ script: loadStory(['guestbook']), isWatched: false }, []);

beforeEach(() => {
  // A pause between two reports only lets other work run.
  vi.spyOn(process.getBuiltinModule('node:timers/promises'), 'setTimeout').mockImplementation(() =>
    setImmediate<never>(),
  );
  syncBuiltinESMExports();
  vi.spyOn(LabQueue.prototype, 'readJob').mockResolvedValue(job);
});
afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

const mistake = { file: 'api', what: 'needs another processor' };

test.each<[string, Error, number, number, Partial<WorkerReport>]>([
  ['a proof that succeeds is played once', new Error('lost'), 0, 1, { proof: { digest: expect.any(String) } }],
  ['one that fails is played again', new Error('lost'), 99, 100, { proof: { digest: expect.any(String) } }],
  ['the 100th failure is reported', new Error('lost'), 1000, 100, { problem: { file: 'the story', what: 'lost' } }],
  ['a mistake in the input is reported at once', new InputError([mistake]), 1000, 1, { problem: mistake }],
])('%s', async (_, error, failures, plays, expected) => {
  const counts = { played: 0, ended: 0 };
  const worker = new AbortController();
  const reports: WorkerReport[] = [];
  const request = async (_: string, report: string) => {
    if (reports.push(JSON.parse(report)) === 200) worker.abort();
    return { json: () => ({ is: 'proof wanted', seed: 1 }) };
  };
  const play = async () => (++counts.played > failures ? { reasons: [], fingerprint: 'f' } : Promise.reject(error));
  const makePlayer = () => ({ play, end: () => counts.ended++ });
  const context = { connection: { request }, report: {}, makePlayer, folder: '/nonexistent', signal: worker.signal };
  await new JoinedLab('lab', context as unknown as JoinContext).follow();
  expect(reports.at(-1)).toEqual(expected);
  expect(counts).toEqual({ played: plays, ended: plays });
});
