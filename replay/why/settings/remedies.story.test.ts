/** For a usual failure, `why` offers what an operator would change, and nothing that only removes the symptom. */

import { expect, test } from 'vitest';
import { images, smallStory, workload } from '../../../story/testing/small-stories.ts';
import { readStory } from '../explain-run.ts';
import { FailedRequests } from '../failed-requests.ts';
import { StoryReruns } from '../reruns/story-reruns.ts';
import { budgetFor } from '../reruns/tested-answers.ts';
import { symptomsOfStory } from '../symptoms/story-symptoms.ts';
import { trySettings } from './setting-trials.ts';
import { settingsAnswerOf } from './setting-words.ts';

function settingsOf(fields: object, isUnlimited = false) {
  const story = smallStory(fields);
  const { facts, outcome } = readStory(story)!;
  const [symptom] = symptomsOfStory(new FailedRequests(facts), outcome);
  const reruns = new StoryReruns(story, facts);
  const budget = budgetFor(reruns, [symptom!], { isUnlimited });
  const trials = trySettings(reruns, symptom!, symptom!.answer, { budget });
  return settingsAnswerOf(symptom!, trials, story.folder).found;
}

const selector = { matchLabels: { app: 'web' } };
const template = (spec: object) => ({ patch: { 'deployment/web': { spec: { template: { spec } } } } });
const rollout = { at: '15s', ...template({ containers: [{ name: 'app', image: 'example.com/web:2' }] }) };
const getsReady = [{ ready: 'all', within: '40s' }];
const programs = (program: object) => images({ web: { ports: [80], ...program } });
const antiAffinity = [{ topologyKey: 'kubernetes.io/hostname', labelSelector: selector }];
const onePerNode = {
  cluster: { nodes: 2 },
  manifests: workload('web', {
    replicas: 2,
    pod: { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: antiAffinity } } },
  }),
  story: [rollout],
  end: '20s',
  expect: getsReady,
};
const limited = { resources: { limits: { memory: '128Mi' } } };

test.each<[string, object, [string, unknown][]]>([
  ['a rollout without room', onePerNode, [['maxUnavailable', 1]]],
  [
    'a budget that blocks the only pod',
    {
      cluster: { nodes: 2 },
      manifests: [
        ...workload('web', { replicas: 1 }),
        {
          apiVersion: 'policy/v1',
          kind: 'PodDisruptionBudget',
          metadata: { name: 'web' },
          spec: { minAvailable: 1, selector },
        },
      ],
      story: [{ at: '15s', steps: [{ drain: { node: { most: 'app=web', as: 'old' } } }] }],
      expect: [{ pods: { node: 'old', matching: 'app=web', count: 0 }, within: '40s' }],
    },
    [['replicas', 2]],
  ],
  [
    'a limit that a patch has lowered',
    {
      cluster: { nodes: 1, images: programs({ memoryBytes: 100e6 }) },
      manifests: workload('web', {
        container: { resources: { limits: { memory: '1Gi' } }, readinessProbe: { tcpSocket: { port: 80 } } },
      }),
      story: [{ at: '15s', ...template({ containers: [{ name: 'app', resources: { limits: { memory: '32Mi' } } }] }) }],
      end: '20s',
      expect: getsReady,
    },
    [['memory', '128Mi']],
  ],
  [
    'a leak, which a higher limit only delays',
    {
      cluster: { nodes: 1, images: programs({ memoryGrowthBytesPerSecond: 5e6 }) },
      manifests: workload('web', { container: limited }),
      end: '40s',
      expect: [{ pods: { matching: 'app=web', restarts: 0 } }],
    },
    [],
  ],
  [
    'a slow start',
    {
      cluster: { nodes: 1, images: programs({ startupMs: 20_000 }) },
      manifests: workload('web', {
        container: {
          livenessProbe: { tcpSocket: { port: 80 }, periodSeconds: 2 },
          readinessProbe: { tcpSocket: { port: 80 } },
        },
      }),
      expect: getsReady,
    },
    [['startupProbe', { tcpSocket: { port: 80 }, periodSeconds: 5, failureThreshold: 60 }]],
  ],
])('%s', (_, story, expected) => {
  expect(settingsOf(story).map(({ field, value }) => [field.split('.').at(-1), value])).toEqual(expected);
});

test('other settings are tried only on request, and are evidence', () => {
  const [remedy, ...others] = settingsOf(onePerNode, true);
  expect(remedy?.isRemedy).toBe(true);
  expect(others.map(({ field }) => field)).toContain('spec.template.spec.affinity');
  for (const { isRemedy, text } of others)
    expect([isRemedy, text]).toEqual([false, expect.stringMatching(/^It depends on /)]);
});
