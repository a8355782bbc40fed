/** Tests that a request counts in the phase and the window where it belongs, whatever its timeout. */

import { describe, expect, test } from 'vitest';
import { runTrial } from '../../lab/runs/trial/run-trial.ts';
import { images, playSmall, smallStory, workload } from '../../story/testing/small-stories.ts';

const flow = (name: string, more: object = {}) => ({ name, to: 'http://web/', rate: '5/s', steady: true, ...more });
const rollout = { patch: { 'deployment/web': { spec: { template: { metadata: { annotations: { v: '2' } } } } } } };
const graceful = { container: { lifecycle: { preStop: { sleep: { seconds: 5 } } } } };
const hang = { hang: { pod: { matching: 'app=web' } } };

/** Returns what the expectations of a story with one node have seen, with a sign for their results. */
function verdictsOf(fields: object): string[] {
  const { verdicts } = playSmall({ cluster: { nodes: 1 }, manifests: workload('web'), ...fields });
  return verdicts.map(({ holds, seen }) => `${holds ? 'ok' : 'FAILED'}: ${seen}`);
}

describe('a long timeout', () => {
  const both = (more: object = {}) => [flow('hasty', more), flow('patient', { ...more, timeout: '60s' })];
  const ofBoth = (condition: object) => ['hasty', 'patient'].map((of) => ({ traffic: { of, ...condition } }));

  test('does not blame a rollout for failures long before it', () => {
    const [hasty, patient, all] = verdictsOf({
      manifests: workload('web', graceful),
      traffic: both({ from: '0s' }),
      story: [{ at: '50s', ...rollout }, { after: '30s' }],
      expect: [...ofBoth({ during: 'change', failed: 0 }), { traffic: { of: 'patient', failed: '> 0' } }],
    });
    expect([hasty, all]).toEqual([expect.stringMatching(/^ok/), expect.stringMatching(/^ok/)]);
    expect(patient).toBe(hasty);
  });

  test.each([
    ['change', { scale: { 'deployment/web': 0 } }],
    ['fault', { crash: { pod: { matching: 'app=web' }, container: 'app' } }],
  ])('does not dilute a %s with the successes before it', (during, step) => {
    const [hasty, patient] = verdictsOf({
      // With the limit, patient clients would outwait the gap.
      cluster: { nodes: 1, settings: { network: { 'icmp-ratelimit': '0s' } } },
      traffic: both(),
      story: [{ at: '90s', ...step }, { after: '30s' }],
      expect: ofBoth({ during, success: '>= 90%' }),
    });
    expect(hasty).toMatch(/^FAILED/);
    expect(patient).toBe(hasty);
  });

  test('does not blame a rollout for the requests that an earlier fault has left hanging', () => {
    const seen = verdictsOf({
      manifests: workload('web', { ...graceful, replicas: 2 }),
      cluster: { nodes: 2 },
      traffic: [flow('patient', { timeout: '3m', client: 'python-requests', node: 'node-1' })],
      story: [{ at: '40s', crash: 'node-2', for: '70s' }, { at: '3m', ...rollout }, { at: '5m' }],
      expect: [{ traffic: { during: 'fault', failed: '> 0' } }, { traffic: { during: 'change', failed: 0 } }],
    });
    expect(seen).toEqual([expect.stringMatching(/^ok/), expect.stringMatching(/^ok/)]);
  });

  test('does not hide its failures from a shorter window', () => {
    const [claim, expression] = verdictsOf({
      traffic: [flow('patient', { timeout: '20s' })],
      story: [{ at: '40s', ...hang, for: '25s' }, { at: '2m' }],
      always: [
        { traffic: { failed: 0 }, over: '5s' },
        { cel: 'traffic.patient.failed == 0', over: '5s' },
      ],
    });
    expect([claim, expression]).toEqual([expect.stringMatching(/^FAILED/), expect.stringMatching(/^FAILED/)]);
  });

  test('does not hide the requests that still hang at the end', () => {
    const fields = {
      traffic: [flow('patient', { timeout: '60s' })],
      story: [{ at: '40s', ...hang }, { at: '60s' }],
      expect: [{ traffic: { success: '>= 99%' } }, { cel: 'traffic.patient.failed == 0' }],
      measure: [{ say: 'failed', last: 'traffic.patient.failed' }],
    };
    const story = smallStory({ cluster: { nodes: 1 }, manifests: workload('web'), ...fields });
    const { claims, measures } = runTrial(story, { isWatched: false });
    expect(claims.map(({ holds }) => holds)).toEqual([false, false]);
    const lost = measures.traffic[0]?.lost?.reduce((sum, [, count]) => sum + count, 0);
    // All of 20 s but the last.
    expect(lost).toBe(95);
    expect(measures.own?.[0]?.value).toBe(95);
  });
});

describe('a slow server', () => {
  const cluster = { nodes: 1, images: images({ web: { latencyMs: 4000 } }) };
  const traffic = [flow('patient', { timeout: '60s' })];

  test('has not failed the requests that it works on at the end', () => {
    const [seen] = verdictsOf({ cluster, traffic, end: '60s', expect: [{ traffic: { failed: 0, p50: '> 2s' } }] });
    expect(seen).toMatch(/^ok/);
  });

  test('loses the requests in flight to the fault, not to the time before it', () => {
    const outcome = playSmall({
      cluster,
      manifests: workload('web'),
      traffic,
      story: [{ at: '60s', crash: { pod: { matching: 'app=web' }, container: 'app' } }, { at: '2m' }],
    });
    const [before, fault] = outcome.traffic;
    expect(before?.measured.failed).toBe(0);
    expect(fault?.measured.failed).toBeGreaterThanOrEqual(19);
  });
});
