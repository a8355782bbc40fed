/** Whom a lab admits if its own machine cannot play the seed of the proof. */

import { expect, test } from 'vitest';
import { messageFormat, thisPlatform } from './lab-messages.ts';
import type { TrialProof } from './trial-proof.ts';
import { WorkerRegister, WorkerVerdicts } from './worker-register.ts';

const code = { version: '1.0.0', fingerprint: 'abc' };

function labWith(verdicts = new WorkerVerdicts()) {
  const notices: string[] = [];
  const register = new WorkerRegister(
    {
      code,
      admit: () => ({ is: 'admitted', host: 'lab', consumer: 'all', redeliverMs: 1 }),
      isAlwaysProven: true,
      proof: { seed: 1, name: 'seed 1' },
      play: undefined,
      onNotice: (text) => notices.push(text),
    },
    verdicts,
  );
  const worker = { format: messageFormat, cores: 1, code, platform: thisPlatform() };
  const report = (name: string, proof?: TrialProof) =>
    register.handleReport({ ...worker, id: name, name, ...(proof && { proof }) }, 0).is;
  return { register, notices, report };
}

test('workers must get the result of the first one that finishes the seed', () => {
  const { notices, report } = labWith();
  expect(report('small', { digest: 'lost', reason: 'out of memory', isLost: true })).toBe('refused');
  expect(['x', 'y', 'x'].map((digest, i) => report(`w${i}`, { digest }))).toEqual(['admitted', 'refused', 'admitted']);
  expect(notices[0]).toContain('it cannot finish seed 1: out of memory');
  expect(notices[2]).toContain('it gets a different result for seed 1 than worker w0');
});

test('a later batch of a search keeps the verdicts, also if a newcomer reports first', () => {
  const verdicts = new WorkerVerdicts();
  const first = labWith(verdicts);
  first.report('good', { digest: 'x' });
  first.report('odd', { digest: 'y' });
  const { notices, report } = labWith(verdicts);
  expect([report('new', { digest: 'y' }), report('odd'), report('good')]).toEqual(['refused', 'refused', 'admitted']);
  expect(notices.join()).not.toContain('odd');
});

test('a lab has rejected all its workers only if none that has left can come back', () => {
  const { register, report } = labWith();
  report('good', { digest: 'x' });
  report('odd', { digest: 'y' });
  register.removeSilent(60_000);
  expect([register.hasCandidate, register.hasRejectedAll]).toEqual([false, false]);
});
