/** Drills in virtual time. Steps that the baseline does not have stand for what a person does. */

import { describe, expect, test } from 'vitest';
import { shippedOutages } from '../../lab/runs/outages/shipped-outages.ts';
import { playBaseline } from '../../story/live/drill/baseline.ts';
import { planDrill, signalDrill } from '../../story/live/drill/drill-plan.ts';
import { VirtualSite } from '../../story/live/testing/virtual-site.ts';
import { loadStory } from '../../story/load-story.ts';
import { parseStory } from '../../story/parse-story.ts';
import { isEndedUndecided } from '../../story/report/drill-lines.ts';
import { clusterSpecOf } from '../../story/story-cluster.ts';

const workload = (name: string, image: string) => `{ apiVersion: apps/v1, kind: Deployment, metadata: { name: ${name} },
    spec: { replicas: 2, selector: { matchLabels: { app: ${name} } }, template: { metadata: { labels: { app: ${name} } },
    spec: { containers: [{ name: main, image: "${image}", ports: [{ containerPort: 80 }] }] } } } }`;
const visitors = 'traffic: [{ name: visitors, to: "http://web/", rate: 2/s }]';
const served = `${visitors}\nexpect: [{ traffic: { success: ">= 90%" } }]`;
const pointAt = (app: string) => `{ patch: { service/web: { spec: { selector: { app: ${app} } } } } }`;

const storyOf = (rest: string, steps: readonly string[]) =>
  parseStory(
    `name: test
cluster: { nodes: 2 }
manifests:
  - ${workload('web', 'web:1')}
  - ${workload('batch', 'web:1')}
  - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
story: [${['{ when: { ready: all } }', ...steps, '{ after: 6s, say: over }'].join(', ')}]
${rest}`,
    { file: 'test.yaml', folder: '.' },
  );

/** Plays a drill in which the person acts between the story's steps `before` and `after`. */
function drill(
  rest: string,
  person: string[],
  { before = [] as string[], after = [] as string[], endsAt = /^$/ } = {},
) {
  const plan = planDrill(playBaseline(storyOf(rest, [...before, ...person.map(() => '{ say: x }'), ...after])));
  if (person.length > 0) signalDrill(plan, 'acted');
  const story = storyOf(rest, [...before, ...person, ...after]);
  const site = new VirtualSite(clusterSpecOf(story.story));
  site.onLine = (text) => endsAt.test(text) && signalDrill(plan, 'ended');
  const outcome = site.play(story, { drill: plan, isWatched: false, keepsObjects: true });
  const failures = outcome.verdicts.filter(({ holds }) => !holds).map(({ seen }) => seen);
  return { ...outcome, failures, lines: site.lines, notes: outcome.live?.caveats.map(({ text }) => text).join('\n') };
}

describe('a drill is not passed by', () => {
  test('0 of 0 ready replicas', () => {
    const { passed, failures } = drill('expect: [{ ready: deployment/web }]', ['{ scale: { deployment/web: 0 } }']);
    expect({ passed, failures }).toEqual({ passed: false, failures: ['deployment/web was scaled to 0'] });
  });

  test('scaling to zero what a step has applied and the story expects to be ready', () => {
    const before = [`{ after: 1s, apply: ${workload('late', 'late:1')} }`, '{ after: 1s, say: x }'];
    const person = ['{ scale: { deployment/late: 0 } }'];
    expect(drill('expect: [{ ready: all }]', person, { before }).failures).toEqual(['deployment/late was scaled to 0']);
    expect(drill('expect: [{ ready: deployment/web }]', person, { before }).passed).toBe(true);
  });

  test('scaling down for a while, where there are no visitors to notice it', () => {
    const person = ['{ scale: { deployment/web: 1 } }', '{ after: 1s, scale: { deployment/web: 2 } }'];
    expect(drill('expect: [{ ready: all }]', person).failures).toEqual(['deployment/web was scaled to 1']);
  });

  test('deleting the Service', () => {
    const { failures } = drill('expect: [{ ready: deployment/web }]', ['{ delete: service/web }']);
    expect(failures).toEqual(['service/web was deleted']);
  });

  test('pointing the Service at something else that answers', () => {
    const stub = [`{ apply: ${workload('stub', 'nginx')} }`, '{ when: { ready: all } }', pointAt('stub')];
    expect(drill(served, stub).failures).toEqual(['service/web led to deployment/stub with the image nginx']);
    expect(drill(served, [pointAt('batch')]).failures).toEqual([expect.stringContaining('led to deployment/batch')]);
  });

  test('any change, where a step waits for the fix', () => {
    const after = ['{ when: { pods: { count: 9 } }, within: 2s }'];
    const { passed, stop } = drill('expect: [{ ready: all }]', ['{ cordon: node-1 }'], { after });
    expect(passed).toBe(false);
    expect(stop?.what).toContain('timed out');
  });

  test('ending it before the trouble', () => {
    const after = ['{ after: 10s, say: calm }', '{ after: 1m, delete: service/web }'];
    const outcome = drill(served, [], { after, endsAt: /calm/ });
    expect(outcome).toMatchObject({ passed: false, stop: undefined, drill: { isEndedEarly: true } });
    expect(isEndedUndecided(outcome), outcome.failures.join()).toBe(true);
  });
});

describe('a drill accepts', () => {
  test('another version of the application, and the end of a workload that visitors do not need', () => {
    const green = [`{ apply: ${workload('green', 'mirror.example/web:2')} }`, '{ when: { ready: all } }'];
    const { passed, notes } = drill(served, [...green, pointAt('green'), '{ scale: { deployment/batch: 0 } }']);
    expect(passed).toBe(true);
    expect(notes).toContain('deployment/batch was scaled to 0');
  });

  test('that steps no longer apply', () => {
    const after = [
      '{ after: 1s, scale: { deployment/batch: 3 } }',
      '{ at: { message: container.start }, within: 20s, say: started }',
      '{ when: { pods: { count: 5 } }, within: 20s, say: five }',
    ];
    const { passed, notes, lines } = drill(served, ['{ delete: deployment/batch }'], { after });
    expect(passed).toBe(true);
    expect(notes?.match(/skipped step \d/g)).toEqual([3, 4, 5].map((step) => `skipped step ${step}`));
    expect(lines).toContain('“over”');
  });
});

test('a drill that is ended after an alert has failed so far', () => {
  const after = ['{ after: 2s, delete: service/web }', '{ after: 1m, say: later }'];
  const outcome = drill(served, [], { after, endsAt: /^visitors: \d+ of the last \d+ requests failed/ });
  expect(outcome.verdicts).toMatchObject([{ expected: expect.stringContaining('so far'), holds: false }]);
  expect(isEndedUndecided(outcome)).toBe(false);
  const lost = outcome.drill?.withoutAction;
  const failed = lost !== undefined && 'flows' in lost ? lost.flows[0]?.failed : undefined;
  expect(failed).toBeGreaterThan(0);
  expect(failed).toBeLessThan(40);
});

test.each(shippedOutages())('the outage $name begins on its own cluster', ({ name }) => {
  const story = loadStory([name]);
  const begin = () => {
    throw new Error('it has begun');
  };
  const options = { isWatched: false, keepsObjects: true, isOnNats: false };
  const site = new VirtualSite(clusterSpecOf(story.story));
  expect(() => site.play(story, options, { begin })).toThrow('it has begun');
});
