/** The verdict on manifests without a story: they must become ready, answer, and keep running. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { runOnce } from '../../lab/runs/trial/run-once.ts';
import { deployment, service } from '../../story/assumptions/testing/small-app.ts';
import { loadStory } from '../../story/load-story.ts';
import { silentReporter } from '../../story/play/run-reporter.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-manifests-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Returns the verdict, and the last thing that the run has seen. */
function judge(...items: object[]): string {
  const file = join(folder, 'app.json');
  writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  const { outcome, error } = runOnce(loadStory([file], { set: ['cluster.nodes=1'] }), silentReporter);
  if (outcome === undefined) throw error;
  return `${outcome.passed ? 'PASSED' : 'FAILED'} ${outcome.stop?.what ?? outcome.verdicts.at(-1)?.seen}`;
}

const script = (text: string) => ({ image: 'busybox', command: ['sh', '-c', text] });
const job = (text: string) => ({
  apiVersion: 'batch/v1',
  kind: 'Job',
  metadata: { name: 'setup' },
  spec: {
    ttlSecondsAfterFinished: 0,
    backoffLimit: 0,
    template: { spec: { restartPolicy: 'Never', containers: [{ name: 'a', ...script(text) }] } },
  },
});
const slowStart = deployment('web', { readinessProbe: { tcpSocket: { port: 80 }, initialDelaySeconds: 20 } });

test.each([3, 400])('a container that crashes %i s after every start fails', (seconds) => {
  expect(judge(deployment('web', script(`sleep ${seconds}; exit 1`)))).toMatch(
    /^FAILED app in pod\/web-\S+ restarted \d+ times \(last exit: Error, code 1\)$/,
  );
});

test.each([0, 700])('so does one whose liveness probe asks the wrong port after %i s', (initialDelaySeconds) => {
  const livenessProbe = { httpGet: { port: 8081 }, initialDelaySeconds };
  expect(judge(deployment('web', { image: 'nginx', livenessProbe }))).toMatch(
    /^FAILED .* \(its liveness probe failed\)$/,
  );
});

test('a restart while a database comes up is named, and is no failure', () => {
  const database = deployment('db', { image: 'bitnami/mysql', readinessProbe: { tcpSocket: { port: 80 } } });
  expect(judge(deployment('web', script('nc -z db 80 || exit 1; sleep 86400')), database, service('db'))).toMatch(
    /^PASSED none has restarted in the last 10m; before that, app in pod\/web-\S+ restarted .* code 1\)$/,
  );
});

test('a Job that completed and deleted itself is done, and one that failed is not', () => {
  expect(judge(slowStart, job('true'))).toMatch(/^PASSED/);
  expect(judge(slowStart, job('false'))).toMatch(/^FAILED .*job\/setup .*failed/);
});

test('an ingress controller without routes answers, with 404', () => {
  const proxy = deployment('proxy', { image: 'envoyproxy/envoy', args: ['contour'] });
  expect(judge(proxy, service('proxy'))).toMatch(/^PASSED/);
});
