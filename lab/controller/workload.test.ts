/** Goal: a mistake in a workload is told with its place and its fix, before anything runs. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { userMessage } from './user-message.ts';
import { loadWorkload } from './workload.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-workload-'));
const file = join(folder, 'w.yaml');
const example = join(import.meta.dirname, '..', '..', 'experiments', 'controller');
afterAll(() => rmSync(folder, { recursive: true }));

test('a custom kind is known by its definition', () => {
  const { steps, first } = loadWorkload(join(example, 'resize.yaml'), [join(example, 'boxes.yaml')]);
  expect(first.map(({ name }) => name)).toEqual(['boxes.example.com']);
  expect(steps.map(({ writes }) => writes.map(({ verb, kind, name }) => `${verb} ${kind.kind} ${name}`))).toEqual([
    ['apply Box a'],
    ['patch Box a'],
    ['patch Box a'],
  ]);
});

test.each([
  ['- delete: boxes/a', 'unknown kind in "boxes/a"\n    fix: pass its CRD with --crds'],
  ['- patch: {pods: {spec: {}}}', 'fix: write a kind and a name, such as pods/web'],
  ['- delete: shop/deploymnts/web', 'fix: did you mean "shop/deployments/web"? Otherwise pass its CRD with --crds'],
  ['- apply: {apiVersion: v1, kind: Deployment, metadata: {name: a}}', 'fix: did you mean "apps/v1"?'],
  ['- apply: {apiVersion: apps/v1beta2, kind: Deployment, metadata: {name: a}}', 'fix: did you mean "apps/v1"?'],
  [
    '- apply: {apiVersion: serving.knative.dev/v1, kind: Service, metadata: {name: a}}',
    'fix: pass its CRD with --crds',
  ],
  ['- crash: {node: node-1}', '"crash" is not supported in a workload'],
  ['- {when: {traffic: {of: web}}, delete: pods/a}', 'the condition "traffic" is not supported in a workload'],
  ['- {when: {cel: podz.size() > 1}, delete: pods/a}', 'there is no "podz"\n    fix: did you mean "pods"?'],
  ['- after: 5s', 'does nothing'],
])('%s', (step, message) => {
  writeFileSync(file, `story:\n  ${step}\n`);
  expect(() => loadWorkload(file, [])).toThrow(message);
});

test.each([
  ['- apply: {apiVersion: example.com/v1, kind: Bx, metadata: {name: a}}', 'Box'],
  ['- apply: {apiVersion: exmple.com/v1, kind: Box, metadata: {name: a}}', 'example.com/v1'],
  ['- delete: bxes/a', 'boxes/a'],
  ['- {patch: {boxs.example.com/a: {spec: {size: 2}}}}', 'boxes.example.com/a'],
])('a custom kind that is misspelt: %s', (step, meant) => {
  writeFileSync(file, `story:\n  ${step}\n`);
  expect(() => loadWorkload(file, [join(example, 'boxes.yaml')])).toThrow(`fix: did you mean "${meant}"?`);
});

test('a patch means what it means in a story, and an empty list still clears', () => {
  const steps = [
    {
      patch: {
        'deploy/web': { metadata: { finalizers: [] }, spec: { template: { spec: { containers: [{ name: 'a' }] } } } },
      },
    },
    { patch: { 'boxes/a': { metadata: { finalizers: [] } } } },
    { status: { 'deploy/web': { replicas: 1 } } },
  ];
  writeFileSync(file, JSON.stringify({ story: steps }));
  const writes = loadWorkload(file, [join(example, 'boxes.yaml')]).steps.flatMap((step) => step.writes);
  expect(writes.map((write) => userMessage(write).body)).toMatchObject([
    { patchType: 'strategic', patch: { metadata: { finalizers: null } } },
    { patchType: 'merge', patch: { metadata: { finalizers: [] } } },
    { subresource: 'status', patch: { status: { replicas: 1 } } },
  ]);
});

test('a quoted "yes" in its cluster stays a text', () => {
  const cluster = 'cluster: { nodes: [{ count: 1, labels: { spot: "yes" } }] }';
  writeFileSync(file, `${cluster}\nstory:\n  - delete: pods/a\n`);
  expect(JSON.stringify(loadWorkload(file, []).cluster)).toContain('"spot":"yes"');
});
