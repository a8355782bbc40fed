/** A claim that nothing has a misspelled status or reason used to hold in every run. */

import { expect, test } from 'vitest';
import { addonWriter } from '../../cluster/testing/inline-addons.ts';
import { playSmall, smallStory } from '../testing/small-stories.ts';

test.each([
  [{ pods: { status: 'Eror', count: 0 } }, 'did you mean "Error"?'],
  [{ pods: { status: 'Init:CrashLoopBackoff', count: '<= 1' } }, 'did you mean "Init:CrashLoopBackOff"?'],
  [{ pods: { status: 'Crashed', count: 0 } }, 'there is no pod status "Crashed"'],
  [{ clientsSee: { pods: { status: 'running', count: 0 } } }, 'did you mean "Running"?'],
  [{ nodes: { status: 'SchedulingDisabled', count: 0 } }, 'there is no node status'],
  [{ event: { reason: 'Backoff', count: 0 } }, 'did you mean "BackOff"?'],
])('%j is refused', (claim, message) => {
  expect(() => smallStory({ always: [claim] })).toThrow(message);
});

test.each([
  { pods: { status: 'Init:0/2', count: 0 } },
  { pods: { status: 'OutOfcpu', count: 0 } },
  { nodes: { status: 'Ready,SchedulingDisabled', count: 0 } },
  { event: { reason: 'BackupFailed', count: 0 } },
])('%j is valid', (claim) => {
  expect(() => smallStory({ always: [claim] })).not.toThrow();
});

const addon = addonWriter()(`{ name: 'mine', invariants: { holds: () => true } }`);

test('an add-on may have a reason that is close to a known one, so the run decides', () => {
  const always = [{ event: { reason: 'ScaledDown', count: 0 } }];
  const { warnings } = playSmall({ cluster: { nodes: 1, addons: [addon] }, always });
  expect(warnings).toMatchObject([{ name: 'no-subject', text: expect.stringContaining('did you mean "ScaleDown"?') }]);
});
