/** Tests what is left out of an audit log, and that the report names it. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { captureOutput } from '../shared/testing/captured-output.ts';
import { runTroupe } from '../troupe.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-audit-'));
afterAll(() => rmSync(folder, { recursive: true }));
const output = captureOutput();

/** Imports a log. Returns the exit code. */
function importLog(...events: string[]): Promise<number> {
  const path = join(folder, 'audit.log');
  writeFileSync(path, events.join('\n'));
  output.out = '';
  output.err = '';
  return runTroupe(['import', path, '-o', join(folder, 'audit.yaml')]);
}

const web = (replicas: number) => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'web', namespace: 'shop' },
  spec: {
    replicas,
    selector: { matchLabels: { app: 'web' } },
    template: { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'main', image: 'nginx' }] } },
  },
});

const event = (second: number, verb: string, name: string, more: object = {}) =>
  JSON.stringify({
    kind: 'Event',
    apiVersion: 'audit.k8s.io/v1',
    level: 'Request',
    stage: 'ResponseComplete',
    requestURI: `/apis/apps/v1/namespaces/shop/deployments/${name}`,
    verb,
    user: { username: 'jane@example.com' },
    objectRef: { resource: 'deployments', namespace: 'shop', name, apiGroup: 'apps', apiVersion: 'v1' },
    responseStatus: { metadata: {}, code: verb === 'create' ? 201 : 200 },
    stageTimestamp: new Date(Date.UTC(2026, 4, 1, 8, 0, second)).toISOString(),
    ...more,
  });

test('plays no dry run, and names what it does not play', async () => {
  // Regression: a deletion that kubectl only tried became a real one.
  const options = { kind: 'DeleteOptions', apiVersion: 'v1', dryRun: ['All'] };
  const events = [
    event(0, 'create', 'web', { requestObject: web(2) }),
    event(10, 'delete', 'web', { requestObject: options }),
    event(15, 'delete', 'web', { requestObject: { dryRun: true } }),
    event(20, 'patch', 'web', { requestURI: '?dryRun=All', requestObject: { spec: { replicas: 50 } } }),
    event(25, 'patch', 'web', { requestURI: '?dryRun=&x=y', requestObject: { spec: { replicas: 3 } } }),
    event(30, 'patch', 'web', {
      objectRef: { resource: 'pods', namespace: 'shop', name: 'a', subresource: 'resize' },
    }),
    event(35, 'delete', 'web', { requestObject: { propagationPolicy: 'Orphan' } }),
    event(40, 'list', '', { colour: 'blue' }),
  ];
  expect(await importLog(...events)).toBe(0);
  expect(output.out).toContain('changes   2 created, 1 changed, 0 deleted');
  expect(output.out).toContain('left out  2 delete deployments, 1 patch deployments: because dry runs change nothing');
  expect(output.out).toContain('left out  1 patch pods/resize: because stories do not support these requests');
  expect(output.out).toContain(
    'left out  1 delete deployments --cascade=orphan: because their pods would be deleted with them here',
  );
  expect(output.out).toContain('left out  1 fields "colour": because this importer does not know them');
});

test('plays what programs in kube-system did, if they are no controllers of Kubernetes', async () => {
  const user = { username: 'system:serviceaccount:kube-system:helm-shop' };
  const events = [event(0, 'create', 'web', { requestObject: web(2), user }), event(30, 'list', '')];
  expect(await importLog(...events)).toBe(0);
  expect(output.out).toContain('objects   1 Deployment');
});

test('refuses a log without the last stage of requests, or with times that are none, and says so', async () => {
  const created = { requestObject: web(2) };
  await importLog(event(0, 'create', 'web', { ...created, stage: 'RequestReceived' }));
  expect(output.err).toContain('1 stage RequestReceived: because only the ResponseComplete stage shows what happened');
  await importLog(event(0, 'create', 'web', { ...created, stageTimestamp: '2026-05-01 08:00' }));
  expect(output.err).toContain('1 create events: because their stageTimestamp is not a time');
});
