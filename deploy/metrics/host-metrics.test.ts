/** Tests of the metrics of a host: what they read, and that the manual has them. */

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { readHostMetrics } from './host-metrics.ts';
import { processMetrics } from './process-metrics.ts';
import { formatMetrics } from './prometheus-text.ts';
import { makeExampleHost } from './testing/example-host.ts';

const families = readHostMetrics(makeExampleHost());
const lines = formatMetrics(families).split('\n');

test('a host tells about its actors, its cluster and its network', () => {
  expect(lines).toEqual(
    expect.arrayContaining([
      'troupe_host_info{cluster="c",host="machine-1",version="1.0.0"} 1',
      'troupe_lag_seconds 0',
      'troupe_unwritable_folders 1',
      'troupe_nodes{state="Ready"} 1',
      'troupe_controller_queue_length{controller="deployment-controller"} 0',
      'troupe_lease_age_seconds 1.5',
      'troupe_nats_connected 0',
      'troupe_nats_round_trip_seconds_bucket{le="1"} 1',
      'troupe_remote_messages_lost_total{reason="connection lost"} 7',
      'troupe_remote_messages_lost_total{reason="fenced off"} 0',
      'troupe_clock_offset_seconds{peer="machine-2"} -0.25',
    ]),
  );
  expect(Number(lines.find((line) => line.startsWith('troupe_messages_total '))?.split(' ')[1])).toBeGreaterThan(1_000);
});

test('the names follow the rules of Prometheus', () => {
  for (const { name, type } of [...families, ...processMetrics()]) {
    expect(name).toMatch(/^(troupe|process|nodejs)_[a-z_]+$/);
    expect([name, name.endsWith('_total')]).toEqual([name, type === 'counter']);
  }
});

test('the manual has each metric with its help', () => {
  const manual = readFileSync(new URL('../../docs/reference/metrics.md', import.meta.url), 'utf8');
  const rows = [...families, ...processMetrics()].map(({ name, type, help }) => `| \`${name}\` | ${type} | ${help} |`);
  const written = manual.split('\n').map((line) => line.replace(/ +/g, ' '));
  expect(rows.filter((row) => !written.includes(row))).toEqual([]);
});
