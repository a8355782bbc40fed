/** Goal: an operator's manifests are completed so that its program starts from them, or refused with the fix. */

import { createPrivateKey, X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { Pod } from '../../../protocol/objects.ts';
import { loadWorkload, type OwnManifests } from '../workload.ts';
import { prepareOperator } from './operator-manifests.ts';
import { issueCertificate } from './serving-certificates.ts';
import { validFromMs, webhookServersOf } from './webhook-secrets.ts';

const folder = join(import.meta.dirname, '..', '..', '..', 'experiments', 'controller');
const scratch = mkdtempSync(join(tmpdir(), 'troupe-operator-manifests-'));
afterAll(() => rmSync(scratch, { recursive: true }));
const sample = readFileSync(join(folder, 'install.yaml'), 'utf8');
const module = { file: '', sources: [], hash: 'h', names: ['./boxes@controller'], components: [] };

function prepare(text: string, args: string[] = [], env = {}) {
  const path = join(scratch, 'install.yaml');
  writeFileSync(path, text);
  const workload = loadWorkload(join(folder, 'resize.yaml'), [join(folder, 'boxes.yaml')], [], [path]);
  const prepared = prepareOperator({ program: '', args, env }, module, workload, workload.manifests as OwnManifests);
  return { ...prepared, objects: prepared.installation.objects.map(({ object }) => object) };
}

const deployment = (name: string, ...containers: string[]) => `---
apiVersion: apps/v1
kind: Deployment
metadata: { name: ${name}, namespace: ops }
spec: { template: { spec: { containers: [${containers.map((one) => `{ name: ${one}, image: ${one} }`)}] } } }
`;

test.each([
  ['a Certificate', sample],
  ['a Secret that nothing defines', sample.replaceAll('cert-manager.io/v1', 'example.org/v1')],
])('the webhook trusts the certificate for %s, which is the same each time', (_, text) => {
  const { objects, notes } = prepare(text);
  const { data } = objects.find(({ kind }) => kind === 'Secret') as unknown as { data: Record<string, string> };
  const certificate = new X509Certificate(atob(data['tls.crt'] ?? ''));
  const authority = new X509Certificate(atob(objects.flatMap(webhookServersOf)[0]?.caBundle ?? ''));
  expect(certificate.checkHost('boxes.default.svc')).toBeDefined();
  expect(certificate.checkPrivateKey(createPrivateKey(atob(data['tls.key'] ?? '')))).toBe(true);
  expect([authority.ca, certificate.verify(authority.publicKey)]).toEqual([true, true]);
  expect(notes[0]).toContain('Troupe has made Secret/boxes-webhook');
  expect(prepare(text).objects).toEqual(objects);
});

test('a Secret and a CA of the manifests stay as they are', () => {
  const caBundle = btoa(issueCertificate(['own']).certificate);
  const text = sample.replace('clientConfig: {', `clientConfig: { caBundle: ${caBundle},`);
  const { objects, notes } = prepare(`${text}---\n{ apiVersion: v1, kind: Secret, metadata: { name: boxes-webhook } }`);
  expect([notes, objects.flatMap(webhookServersOf)[0]?.caBundle]).toEqual([[], caBundle]);
  expect(validFromMs(objects)).toBe(Date.UTC(2000, 0, 1));
});

test('the command line adds arguments and variables to the container', () => {
  const { objects } = prepare(sample, ['-bug=crash'], { LEVEL: 'debug' });
  const { spec } = objects.find(({ kind }) => kind === 'Deployment') as unknown as { spec: { template: Pod } };
  expect(spec.template.spec.containers[0]).toMatchObject({
    args: ['-leader-elect', '-webhook-certs=/certs', '-bug=crash'],
    env: [{ name: 'LEVEL', value: 'debug' }],
  });
});

test('the run says which container it has chosen, and what it skips', () => {
  const monitor = '---\n{ apiVersion: monitoring.coreos.com/v1, kind: ServiceMonitor, metadata: { name: a } }';
  const { notes, workload } = prepare(deployment('db', 'redis') + deployment('a', 'rbac-proxy', 'manager') + monitor);
  expect(notes).toEqual([
    'the controller is the container manager of Deployment/a',
    'ServiceMonitor/a is skipped: no CustomResourceDefinition defines its kind',
  ]);
  expect(workload.cluster.images).toMatchObject([{ image: 'manager', workload: { go: './boxes@controller' } }]);
  expect(workload.first[0]).toMatchObject({ object: { kind: 'Namespace' }, name: 'ops' });
});

test.each([
  [
    deployment('a', 'tea', 'milk'),
    /could be the container tea of Deployment\/a, or the container milk.*name its image/s,
  ],
  ['{ apiVersion: v1, kind: ServiceAccount, metadata: { name: a } }', /no Deployment or StatefulSet/],
  ['{ apiVersion: apps/v1, kind: Deployment, metadata: { name: a } }', /no Deployment or StatefulSet/],
  ['{ apiVersion: v1, kind: Servic, metadata: { name: a } }', /install\.yaml:1.*Servic/],
])('manifests without one container for the controller are refused: %#', (text, message) => {
  expect(() => prepare(text)).toThrow(message);
});
