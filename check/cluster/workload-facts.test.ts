/** Which workloads are stores. */

import { expect, test } from 'vitest';
import { copyWith, web } from './testing/made-up-runs.ts';
import { storeOf } from './workload-facts.ts';

test.each([
  ['postgres:17', 'database'],
  ['example.com:5000/library/rabbitmq@sha256:abc', 'queue'],
  ['redis', 'cache'],
  ['example.com/postgres/web:1', undefined],
  ['postgres-operator:1', undefined],
  ['redis-exporter:1', undefined],
  ['mysql-proxy:1', undefined],
])('the store in the image %s is: %s', (image, store) => {
  expect(copyWith(web(['n1'], { image })).workloads.map(storeOf)).toEqual([store]);
});

test.each([
  ['mssql/server:2022', 1433, 'database'],
  ['mssql/tools:1', 8080, undefined],
  ['pgbouncer:1', 5432, undefined],
])('the store in %s with the port %i is: %s', (image, containerPort, store) => {
  const containers = [{ name: 'main', image, ports: [{ containerPort }] }];
  expect(copyWith(web(['n1'], { pod: { containers } })).workloads.map(storeOf)).toEqual([store]);
});
