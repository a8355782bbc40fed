/** Tests of the method and the latency of traffic, from the story to the programs. */

import { describe, expect, test } from 'vitest';
import { images, playSmall, workload } from '../testing/small-stories.ts';
import { latencyOf, successOf } from './traffic-meter.ts';

const flow = { to: 'http://web/', rate: '5/s', steady: true, from: '40s' };

/** Plays flows for 20 s, and returns their results by name. */
function resultsOf(flows: Record<string, object>, fields: object = {}) {
  const traffic = Object.entries(flows).map(([name, more]) => ({ name, ...flow, ...more }));
  const outcome = playSmall({ cluster: { nodes: 1 }, manifests: workload('web'), traffic, end: '60s', ...fields });
  return (name: string) => outcome.traffic.find((row) => row.name === name)?.measured ?? expect.unreachable(name);
}

describe('the method', () => {
  const methods = { reads: {}, writes: { method: 'POST' } };
  const roleRef = { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'cluster-admin' };
  const subjects = [{ kind: 'ServiceAccount', name: 'default', namespace: 'default' }];
  const metadata = { name: 'web' };
  const rights = { apiVersion: `${roleRef.apiGroup}/v1`, kind: 'ClusterRoleBinding', metadata, roleRef, subjects };

  /** Returns a story in which ingress-nginx, as `web`, passes requests on to two pods. */
  function behindProxy(backend: object, container: object, settings: Record<string, string> = {}) {
    const own = Object.entries(settings).map(([name, text]) => [`nginx.ingress.kubernetes.io/${name}`, text]);
    const annotations = { 'kubernetes.io/ingress.class': 'nginx', ...Object.fromEntries(own) };
    const spec = { defaultBackend: { service: { name: 'shop', port: { number: 80 } } } };
    const ingress = {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'Ingress',
      metadata: { ...metadata, annotations },
      spec,
    };
    return {
      cluster: { nodes: 1, images: images({ web: { ingressController: 'nginx' }, shop: backend }) },
      manifests: [rights, ingress, ...workload('web'), ...workload('shop', { replicas: 2, container })],
    };
  }

  test('reaches the program behind a proxy: nginx does not take a POST for a file', () => {
    const of = resultsOf(methods, behindProxy({}, { image: 'nginx:1.27' }));
    expect(of('reads').failures).toEqual({});
    expect(of('writes').failures).toEqual({ 'client-error': of('reads').ok });
  });

  test('decides whether a proxy retries', () => {
    const of = resultsOf(methods, behindProxy({ errorRate: 0.3 }, {}, { 'proxy-next-upstream': 'http_500 http_503' }));
    expect(successOf(of('reads'))).toBeGreaterThan(0.85);
    expect(successOf(of('writes'))).toBeLessThan(0.8);
  });
});

describe('the latency', () => {
  test('costs one round trip on an open connection and two on a new one, and counts towards the timeout', () => {
    const latency = '300ms';
    const of = resultsOf({
      kept: { latency, client: 'go' },
      fresh: { latency, client: 'python-requests' },
      hasty: { latency, client: 'python-requests', timeout: '500ms' },
    });
    // The buckets of latencies are a tenth wide.
    expect(latencyOf(of('kept'), 0.5) / 315).toBeCloseTo(1, 0.9);
    expect(latencyOf(of('fresh'), 0.5) / 630).toBeCloseTo(1, 0.9);
    expect(of('kept').failed + of('fresh').failed + of('hasty').ok).toBe(0);
  });

  test('lets requests cross the end of an idle connection, which only a safe method survives', () => {
    const cluster = { nodes: 1, images: images({ web: { connections: { idleTimeoutMs: 900 } } }) };
    const slow = { rate: '1/s', client: 'go', method: 'POST' };
    const flows = {
      near: slow,
      far: { ...slow, latency: '200ms' },
      reads: { ...slow, latency: '200ms', method: 'GET' },
    };
    const of = resultsOf(flows, { cluster });
    expect([of('near').failed, of('reads').failed]).toEqual([0, 0]);
    expect(of('far').failures.refused).toBeGreaterThan(3);
  });
});
