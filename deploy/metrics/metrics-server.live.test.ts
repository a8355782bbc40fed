/** Tests of the server for metrics and health. */

import { afterEach, beforeEach, expect, test } from 'vitest';
import { MetricsServer, type ReadinessCheck } from './metrics-server.ts';

let checks: ReadinessCheck[];
let server: MetricsServer;
let url: string;

beforeEach(async () => {
  checks = [{ name: 'nodes' }, { name: 'lease' }];
  server = new MetricsServer({
    metrics: () => [{ name: 'seeds_total', type: 'counter', help: 'Seeds.', series: [[{}, 3]] }],
    checkReadiness: async () => checks,
  });
  url = await server.listen(0, '127.0.0.1');
});
afterEach(() => server.close());

async function get(path: string, method = 'GET'): Promise<[status: number, body: string]> {
  const response = await fetch(`${url}${path}`, { method });
  return [response.status, await response.text()];
}

test('Prometheus gets the metrics', async () => {
  const response = await fetch(`${url}/metrics`);
  expect(response.headers.get('content-type')).toBe('text/plain; version=0.0.4; charset=utf-8');
  expect(await response.text()).toBe('# HELP seeds_total Seeds.\n# TYPE seeds_total counter\nseeds_total 3\n');
});

test('a process that is not ready says why, and is alive all the same', async () => {
  expect(await get('/readyz')).toEqual([200, '[+]nodes ok\n[+]lease ok\n']);
  checks = [{ name: 'nodes', failure: '3 of 5 are Ready' }, { name: 'lease' }];
  expect(await get('/readyz?verbose')).toEqual([503, '[-]nodes failed: 3 of 5 are Ready\n[+]lease ok\n']);
  expect(await get('/healthz')).toEqual([200, 'ok\n']);
});

test('other requests get an answer that helps', async () => {
  expect(await get('/')).toEqual([404, 'not found: try /metrics, /healthz or /readyz\n']);
  expect(await get('/metrics', 'POST')).toEqual([405, 'only GET and HEAD are allowed\n']);
  expect(await get('/metrics', 'HEAD')).toEqual([200, '']);
});

test('a port in use is refused', async () => {
  const second = new MetricsServer({ metrics: () => [], checkReadiness: async () => [] });
  await expect(second.listen(Number(new URL(url).port), '127.0.0.1')).rejects.toThrow('EADDRINUSE');
});
