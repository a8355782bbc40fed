/** Tests of what others get from a process that runs for long. */

import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, expect, test, vi } from 'vitest';
import { readHostMetrics } from '../../deploy/metrics/host-metrics.ts';
import { makeExampleHost } from '../../deploy/metrics/testing/example-host.ts';
import { RequestMetrics } from '../../gateway/discovery/request-metrics.ts';
import { UsageError } from '../shared/arguments.ts';
import { parseMetricsAddress } from './metrics-address.ts';
import { ProcessMonitor } from './serve-metrics.ts';

const host = makeExampleHost();
const loopback = { host: '127.0.0.1', port: 0 };
const endings: (() => unknown)[] = [];
afterEach(async () => {
  vi.unstubAllEnvs();
  for (const end of endings.splice(0)) await end();
});

async function openMonitor(port = 0): Promise<{ monitor: ProcessMonitor; url: string; lines: string[] }> {
  const lines: string[] = [];
  const output = { print: (line: string) => lines.push(line), warn: (line: string) => lines.push(`warning: ${line}`) };
  const monitor = await ProcessMonitor.open({ ...loopback, port }, output);
  endings.push(() => monitor.close());
  return { monitor, url: /http:\S+(?=\/metrics)/.exec(lines.join())?.[0] ?? '', lines };
}

test('the dashboard and the alerts ask for metrics that there are', async () => {
  const { monitor, url } = await openMonitor();
  const requests = new RequestMetrics();
  const request = { verb: 'GET', group: '', version: 'v1', resource: 'pods', subresource: '', scope: 'resource' };
  requests.add({ ...request, isDryRun: false, code: 200 }, 0.01);
  monitor.addMetrics(() => [...readHostMetrics(host), ...requests.families()]);
  const text = await (await fetch(`${url}/metrics`)).text();
  const served = new Set(text.match(/^\w+/gm));
  for (const file of ['troupe.json', 'alerts.yaml']) {
    const asked = readFileSync(new URL(`../../deploy/dashboard/${file}`, import.meta.url), 'utf8');
    const names = new Set(asked.match(/\b(troupe|apiserver|process|nodejs)_[a-z_]+\b/g));
    expect(names.size).toBeGreaterThan(5);
    expect([...names].filter((name) => !served.has(name))).toEqual([]);
  }
});

test('a process is ready when each of its conditions is met', async () => {
  const { monitor, url } = await openMonitor();
  let failure: string | undefined = 'the nodes are not Ready yet';
  monitor.setCheck('start', () => failure);
  expect((await fetch(`${url}/readyz`)).status).toBe(503);
  failure = undefined;
  expect((await fetch(`${url}/readyz`)).status).toBe(200);
});

test('a port in use is refused with what to do', async () => {
  const { url } = await openMonitor();
  const { port } = new URL(url);
  await expect(openMonitor(Number(port))).rejects.toThrow(
    `--metrics 127.0.0.1:${port}: is in use by another process\n    fix: name another port, or 0 for any free port`,
  );
});

test('the metrics of a process go to the receiver that the environment names', async () => {
  const bodies: string[] = [];
  const receiver = createServer((request, response) => {
    request.setEncoding('utf8').on('data', (part) => bodies.push(part));
    request.on('end', () => response.end('{}'));
  });
  await new Promise<void>((resolve) => receiver.listen(0, '127.0.0.1', resolve));
  endings.push(() => receiver.close());
  vi.stubEnv('OTEL_EXPORTER_OTLP_ENDPOINT', `http://127.0.0.1:${(receiver.address() as AddressInfo).port}`);
  vi.stubEnv('OTEL_RESOURCE_ATTRIBUTES', 'deployment.environment=test');
  const { monitor, lines } = await openMonitor();
  monitor.exportMetrics({ 'service.instance.id': 'machine-1' });
  monitor.addMetrics(() => readHostMetrics(host));
  await monitor.close();
  const [{ resource, scopeMetrics }] = JSON.parse(bodies.join('')).resourceMetrics;
  expect(resource.attributes).toContainEqual({ key: 'service.instance.id', value: { stringValue: 'machine-1' } });
  expect(resource.attributes).toContainEqual({ key: 'deployment.environment', value: { stringValue: 'test' } });
  const metrics = new Map(scopeMetrics[0].metrics.map((metric: { name: string }) => [metric.name, metric]));
  expect(metrics.get('troupe_remote_sent_bytes_total')).toMatchObject({
    unit: 'By',
    sum: { aggregationTemporality: 2, isMonotonic: true, dataPoints: [{ asDouble: 300 }] },
  });
  expect(metrics.get('troupe_nats_round_trip_seconds')).toMatchObject({
    histogram: { dataPoints: [{ count: '1', bucketCounts: ['0', '1', '0'], explicitBounds: [0.001, 1] }] },
  });
  expect(lines).toHaveLength(1);
});

test('an address is a port of this machine, or names who can reach it', () => {
  expect(parseMetricsAddress(undefined)).toBeUndefined();
  expect(parseMetricsAddress('9464')).toEqual({ host: '127.0.0.1', port: 9464 });
  expect(parseMetricsAddress('0.0.0.0:9464')).toEqual({ host: '0.0.0.0', port: 9464 });
  expect(parseMetricsAddress('[::1]:0')).toEqual({ host: '::1', port: 0 });
  for (const wrong of [':9464', 'localhost', '1.2.3.4:x', '99999', '::1', ''])
    expect(() => parseMetricsAddress(wrong)).toThrow(UsageError);
});
