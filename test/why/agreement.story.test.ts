/** A run's table, its verdict, its trace, the page and `troupe check` see a run in different ways. They must agree. */

import { expect, test } from 'vitest';
import type { Engine } from '../../engine/engine.ts';
import { runOnce } from '../../lab/runs/trial/run-once.ts';
import { linksOf } from '../../page/browser/graph/call-traffic.ts';
import { graphAt } from '../../page/browser/graph/moment-graph.ts';
import { ClusterSnapshot } from '../../page/snapshot/cluster-snapshot.ts';
import { RunTrack } from '../../page/snapshot/run-track.ts';
import { RunWatcher } from '../../page/watch/run-watcher.ts';
import { explainStory } from '../../replay/why/explain-run.ts';
import { recordFailures } from '../../replay/why/testing/recorded-failures.ts';
import { all, inApp, limits } from '../../replay/why/testing/steps.ts';
import { silentReporter } from '../../story/play/run-reporter.ts';
import { images, smallStory, workload } from '../../story/testing/small-stories.ts';

/** Harms api, which web calls. Checks what all stories have in common. */
function observe(steps: readonly object[]) {
  const story = smallStory({
    cluster: {
      nodes: 1,
      images: images({ web: { dependencies: [{ target: 'api:80', timeoutMs: 500 }] }, api: { cpuMsPerRequest: 40 } }),
    },
    manifests: [...workload('web'), ...workload('api')],
    traffic: [{ name: 'users', to: 'http://web/', rate: '4/s' }],
    story: steps,
    end: '32s',
    expect: [{ traffic: { failed: 0 } }],
  });
  const snapshot = new ClusterSnapshot();
  const track = new RunTrack();
  const begin = ({ epochMs }: Engine) =>
    new RunWatcher({ epochMs, graceMs: 50_000, evictionMs: 300_000 }, (change) => {
      snapshot.apply(change);
      track.apply(change);
    });
  const { outcome } = runOnce(story, silentReporter, { isWatched: false, hasPods: true, observers: [{ begin }] });
  const [ofRun = expect.unreachable()] = explainStory(story);
  const { claims: _, ...ofIncident } = ofRun;
  expect(recordFailures(story).failed.incidents()).toMatchObject([ofIncident]);
  const { starts } = graphAt(linksOf(track.calls), snapshot, 31_000);
  expect(ofRun.mechanism.map(({ code }) => code)).toContain(starts[0]?.code);
  expect(starts).toMatchObject([{ name: 'api' }]);
  return { outcome, ofRun, snapshot };
}

test('on what requests have waited for', () => {
  const { outcome, ofRun } = observe([{ at: '12s', ...inApp('api', limits({ cpu: '50m' })) }]);
  expect(outcome?.verdicts[0]?.lost?.cause).toBe('waited for the CPU limit of api/app');
  expect(ofRun.mechanism).toContainEqual({
    code: 'cpu-limit',
    topic: 'wait deployment/api',
    text: 'Requests waited for the CPU limit of api/app (resources.limits.cpu: 50m).',
    witnesses: expect.any(Array),
  });
});

test('on why a pod does not come back', () => {
  const { outcome, ofRun, snapshot } = observe([
    { at: '12s', cordon: 'node-1' },
    { at: '14s', delete: all('api') },
  ]);
  const { code, text = '' } = [...snapshot.reasons.values()].find(({ of }) => of.startsWith('pod/')) ?? {};
  expect(code).toBe('unschedulable');
  expect(ofRun.lasted[0]).toMatchObject({ code, topic: 'wait deployment/api', text: expect.stringContaining(text) });
  expect(outcome?.pods?.find(({ isReady }) => !isReady)?.message).toBe(text);
});

test('on a program that hangs', () => {
  const { outcome, ofRun } = observe([{ at: '12s', hang: all('api') }]);
  expect(outcome?.verdicts[0]?.lost?.cause).toBe('waited for api (its program hung)');
  expect(ofRun.mechanism.at(-1)?.text).toMatch(/^The program of api-\S+ hung\.$/);
});
