/** Tests that the page counts every kind of failed request, and raises no alarm while a cluster starts. */

import { describe, expect, test } from 'vitest';
import type { Engine } from '../../engine/engine.ts';
import { runOnce } from '../../lab/runs/trial/run-once.ts';
import { silentReporter } from '../../story/play/run-reporter.ts';
import { images, smallStory, workload } from '../../story/testing/small-stories.ts';
import { describeCluster } from '../browser/headline/cluster-sentence.ts';
import type { RequestCount } from '../snapshot/cluster-change.ts';
import { ClusterSnapshot } from '../snapshot/cluster-snapshot.ts';
import { RunWatcher } from './run-watcher.ts';

/** Plays a story. The watcher sees only what a trace has. */
function watch(story: object) {
  const counts: RequestCount[] = [];
  const headlines = new Set<string>();
  const snapshot = new ClusterSnapshot();
  let watcher: RunWatcher | undefined;
  const observer = {
    begin: (engine: Engine) => {
      watcher = new RunWatcher({ epochMs: engine.epochMs, graceMs: 50_000, evictionMs: 300_000 }, (change) => {
        counts.push(...(change.requests ?? []));
        snapshot.apply(change);
        headlines.add(describeCluster(snapshot, change.atMs));
      });
      return watcher;
    },
    end: (engine: Engine) => watcher?.flush(engine.now()),
  };
  const { outcome, error } = runOnce(smallStory(story), silentReporter, { isWatched: false, observers: [observer] });
  if (outcome === undefined || outcome.stop !== undefined) throw error ?? new Error(outcome?.stop?.what);
  const sum = (numbers: number[]) => numbers.reduce((a, b) => a + b, 0);
  const ofWeb = counts.filter(({ service }) => service === 'default/web');
  return {
    headlines: [...headlines],
    shown: { ok: sum(ofWeb.map(({ answered }) => answered)), failed: sum(ofWeb.map(({ failed }) => failed)) },
    measured: {
      ok: sum(outcome.traffic.map(({ measured }) => measured.ok)),
      failed: sum(outcome.traffic.map(({ measured }) => measured.failed)),
    },
  };
}

describe('the page has the numbers of the terminal', () => {
  const story = (step: object, flow: object = {}, rest: object = {}) => ({
    cluster: { nodes: 1 },
    manifests: workload('web'),
    traffic: [{ name: 'visitors', to: 'http://web/', rate: '5/s', from: '15s', until: '70s', ...flow }],
    story: [{ at: '20s', ...step }],
    end: '80s',
    ...rest,
  });
  const nothing = { say: 'Nothing happens.' };
  const program = (web: object) => ({ cluster: { nodes: 1, images: images({ web }) } });
  const exposed = (service: object) => ({ manifests: workload('web', { service }) });
  const hang = { hang: { pod: { matching: 'app=web' } } };
  const noPods = { scale: { 'deployment/web': 0 } };

  test.each([
    ['when DNS is down', story({ crash: { component: 'dns', replica: 'all' } })],
    ['when DNS is silent', story({ cut: { component: 'dns', replica: 'all' } })],
    ['when the Service is deleted', story({ delete: 'service/web' })],
    ['when answers come after the timeout', story(nothing, {}, program({ latencyMs: 1000 }))],
    ['when answers over HTTP/2 do', story(nothing, { client: 'grpc', timeout: '1s' }, program({ latencyMs: 1000 }))],
    ['when the answer is 404', story(nothing, {}, program({ replies: [{ onPath: '/', status: 404 }] }))],
    ['behind a load balancer', story(hang, { to: 'http://203.0.113.1/' }, exposed({ type: 'LoadBalancer' }))],
    ['for a headless Service', story(hang, {}, exposed({ clusterIP: 'None' }))],
    ['when a client backs off and sends nothing', story(noPods, { client: 'grpc' })],
    ['when each request has several tries', story(noPods, { client: { like: 'browser', retries: 2 } })],
    ['when the server is paused', story({ pause: { pod: { matching: 'app=web' } }, for: '20s' })],
  ])('%s', (_, fields) => {
    const { shown, measured } = watch(fields);
    expect(measured.failed).toBeGreaterThan(50);
    expect(shown).toEqual(measured);
  });
});

describe('the headline', () => {
  const alarmsIn = (container: object, program: object, end: string, more: object[] = []) =>
    watch({
      cluster: { nodes: 3, images: images({ web: program }) },
      manifests: [...workload('web', { replicas: 2, container }), ...more],
      story: [{ at: '20s', join: { count: 1 } }],
      end,
    }).headlines.filter((text) => /not ready|fail/.test(text));

  test('raises no alarm while nodes join and programs start, whatever their probes and their clients find', () => {
    const wait = { name: 'wait', image: 'busybox', command: ['sh', '-c', 'until nc -z web 80; do sleep 1; done'] };
    const client = workload('client', { pod: { initContainers: [wait] } });
    expect(alarmsIn({}, { startupMs: 45_000 }, '70s', client)).toEqual([]);
    const startupProbe = { tcpSocket: { port: 80 }, failureThreshold: 30 };
    expect(alarmsIn({ startupProbe }, { startupMs: 45_000 }, '70s')).toEqual([]);
  });

  test('names a probe that still fails when its program listens, and a start that takes minutes', () => {
    const readinessProbe = { httpGet: { path: '/ready', port: 80 }, periodSeconds: 2 };
    const broken = alarmsIn({ readinessProbe }, { replies: [{ onPath: '/ready', status: 503 }] }, '30s');
    expect(broken.at(-1)).toMatch(/^2 pods are not ready/);
    expect(alarmsIn({}, { startupMs: 600_000 }, '320s').at(-1)).toMatch(/^2 pods are not ready/);
  });
});
