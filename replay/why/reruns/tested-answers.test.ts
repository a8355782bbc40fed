/** The settings around a symptom are shown only if nothing else connects it with its cause. */

import { expect, test } from 'vitest';
import { smallStory, workload } from '../../../story/testing/small-stories.ts';
import { explainByReruns, readStory } from '../explain-run.ts';
import { object } from '../testing/steps.ts';

const budget = object('policy/v1', 'PodDisruptionBudget', 'web', {
  spec: { minAvailable: 1, selector: { matchLabels: { app: 'web' } } },
});

test('an answer that names its trigger does not list the specs near by', () => {
  const story = smallStory({
    cluster: { nodes: 1 },
    manifests: [...workload('web'), budget],
    story: [{ at: '10s', delete: { pod: { workload: 'deployment/web' } } }],
    end: '10100ms',
    expect: [{ ready: 'deployment/web' }],
  });
  const [answer] = explainByReruns(story, readStory(story)!.facts);
  expect(answer?.trigger).not.toEqual([]);
  expect(answer?.seen?.map(({ code }) => code)).not.toContain('field');
});
