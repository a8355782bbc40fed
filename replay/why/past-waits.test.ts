/** A wait that is over is told as past. */

import { expect, test } from 'vitest';
import { smallStory, workload } from '../../story/testing/small-stories.ts';
import { explainStory } from './explain-run.ts';
import { all } from './testing/steps.ts';

test('a pod that has since started was Pending', () => {
  const [answer] = explainStory(
    smallStory({
      cluster: { nodes: 1 },
      manifests: workload('web'),
      traffic: [{ name: 'users', to: 'http://web/', rate: '2/s' }],
      story: [
        { at: '10s', cordon: 'node-1' },
        { at: '11s', delete: all('web') },
        { at: '25s', uncordon: 'node-1' },
      ],
      end: '35s',
      expect: [{ traffic: { failed: 0 } }],
    }),
  );
  expect(answer?.lasted.find(({ code }) => code === 'unschedulable')?.text).toMatch(/^web-\S+ was Pending until 0:2/);
});
