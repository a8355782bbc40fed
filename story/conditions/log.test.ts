/** The condition `log` counts the lines of containers that run or have ended. */

import { expect, test } from 'vitest';
import { playSmall, smallStory, workload } from '../testing/small-stories.ts';

const shell = (name: string, script: string) =>
  workload(name, { container: { image: 'busybox', command: ['sh', '-c', script], readinessProbe: undefined } });

function seen(fields: object, ...conditions: object[]): string[] {
  const { verdicts } = playSmall({
    cluster: { nodes: 1 },
    end: '40s',
    ...fields,
    expect: conditions.map((log) => ({ log })),
  });
  return verdicts.map(({ holds, seen }) => `${holds}: ${seen}`);
}

test('counts each line once, in the chosen pods, also of containers that have crashed or lost their node', () => {
  const manifests = [
    ...shell('web', 'echo leader 1; echo leader 2; sleep 999'),
    ...shell('job', 'echo leader 3; sleep 20; exit 1'),
  ];
  const story = [{ when: { log: { line: 'leader 2' } } }, { at: '35s', crash: 'node-1' }];
  expect(
    seen(
      { manifests, story },
      { line: 'leader', pod: 'web-*', count: 2 },
      { line: 'leader', pod: 'job-*', count: 2 },
      { line: 'follower', pod: 'web-*' },
      { line: 'leader', container: 'other' },
    ),
  ).toEqual([
    'true: 2 such lines; the last is "leader 2"',
    'true: 2 such lines; the last is "leader 3"',
    'false: no such line; the last line of all is "leader 2"',
    'false: no such line: no such container has run',
  ]);
});

test('a claim is violated by the first line that it forbids', () => {
  const manifests = shell('web', 'sleep 20; echo ERROR: no disk; sleep 999');
  const { verdicts } = playSmall({
    cluster: { nodes: 1 },
    manifests,
    end: '40s',
    always: [{ log: { line: 'ERROR', count: 0 } }],
  });
  expect(verdicts).toMatchObject([{ holds: false, seen: '1 such line; the last is "ERROR: no disk"' }]);
  expect(verdicts[0]?.atMs).toBeLessThan(30_000);
});

test('refuses an add-on that the story does not have', () => {
  expect(() => smallStory({ expect: [{ log: { line: 'x', addon: 'bell' } }] })).toThrow(/add-on "bell"/);
});
