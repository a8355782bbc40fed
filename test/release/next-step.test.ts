/** `npm run release` takes the step that the checkout is ready for, or stops with a reason and its exit code. */

import { expect, test } from 'vitest';
import { decideStep, type ReleaseCheckout, usage } from './next-step.ts';

const checkout: ReleaseCheckout = { version: '0.9.0', changes: '', recordedVersions: ['0.8.0'], otherTags: ['v0.8.0'] };
const judge = { action: 'judge', version: '0.9.0', mayRunParts: false };

test.each([
  ['0.10.0', { action: 'set version', version: '0.10.0', exitCode: 1 }],
  ['10.0.10 --run', { action: 'set version', version: '10.0.10', exitCode: 1 }],
  ['0.9.0', judge],
  ['0.9.0 --run', { ...judge, mayRunParts: true }],
  ['0.9.0 --record', { action: 'record', version: '0.9.0', exitCode: 0 }],
])('at 0.9.0, release %s takes its step', (line, step) => {
  expect(decideStep(line.split(' '), checkout)).toEqual(step);
});

test.each<[string, Partial<ReleaseCheckout>, number, string]>([
  ['--help', {}, 0, usage],
  ['0.10.0 --help', {}, 0, usage],
  ['--run', {}, 2, usage],
  ['0.9', {}, 2, usage],
  ['v0.9.0', {}, 2, usage],
  ['0.9.0-rc', {}, 2, usage],
  ['0.9.0 etcd', {}, 2, usage],
  ['0.9.0 --force', {}, 2, '--force'],
  ['0.9.0 --accept etcd', {}, 2, '--accept'],
  ['0.8.0', {}, 1, 'already released'],
  ['0.8.1', {}, 1, '0.8.1 is older than 0.9.0'],
  ['0.9.0', { changes: ' M a.ts' }, 1, 'first:\n M a.ts'],
  ['0.10.0', { changes: ' M a.ts' }, 1, 'commit these changes'],
  ['0.9.0', { otherTags: ['v0.9.0'] }, 1, 'another commit has the tag'],
  ['0.9.0 --record', { otherTags: ['v0.9.0'] }, 1, 'another commit has the tag'],
  ['0.10.0 --record', {}, 1, 'this commit has the version 0.9.0'],
])('release %s with %j stops with the exit code %i', (line, state, exitCode, message) => {
  const step = decideStep(line.split(' '), { ...checkout, ...state });
  expect(step).toEqual({ action: 'stop', exitCode, message: expect.stringContaining(message) });
});
