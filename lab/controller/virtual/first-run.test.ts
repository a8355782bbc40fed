/** Goal: where the first run fails, the message tells the cause, and a status that is written in vain is told. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import type { ControllerFunction } from './controller-function.ts';
import { testController } from './test-controller.ts';

const scratch = mkdtempSync(join(tmpdir(), 'troupe-first-run-'));
afterAll(() => rmSync(scratch, { recursive: true }));

/** Writes the definition of Jars. `subresources` is YAML. */
function definition(name: string, subresources: string): string {
  const path = join(scratch, `${name}.yaml`);
  writeFileSync(
    path,
    `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: jars.example.com }
spec:
  group: example.com
  names: { kind: Jar, plural: jars, singular: jar }
  scope: Namespaced
  versions:
    - name: v1
      served: true
      storage: true
      subresources: ${subresources}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            status: { type: object, properties: { full: { type: boolean } } }
`,
  );
  return path;
}

function workload(name: string, condition: string): string {
  const path = join(scratch, `${name}-workload.yaml`);
  writeFileSync(
    path,
    `story:
  - apply: { apiVersion: example.com/v1, kind: Jar, metadata: { name: a } }
  - when: { cel: '${condition}' }
    within: 1m
    delete: jars/a
`,
  );
  return path;
}

const jars = 'jars.example.com';

/** Makes a pod for each Jar, and writes its status. */
function jarController(writeStatus: 'status' | 'object'): ControllerFunction {
  return {
    name: 'jar-controller',
    watches: [jars],
    *reconcile(name, client) {
      const jar = client.cached<KubernetesObject & { status?: object }>(jars, name);
      if (jar === undefined || jar.status !== undefined) return;
      const metadata = { ...name, name: `${name.name}-pod` };
      if ((yield* client.get('pods', metadata)) === undefined) {
        const spec = { containers: [{ name: 'c', image: 'example/missing:1' }], nodeSelector: { disk: 'gold' } };
        yield* client.create('pods', { apiVersion: 'v1', kind: 'Pod', metadata, spec } as KubernetesObject);
      }
      yield* client.update(
        jars,
        { ...jar, status: { full: true } } as KubernetesObject,
        writeStatus === 'status' ? 'status' : undefined,
      );
    },
  };
}

const hasStatus = 'jars.exists(j, has(j.status) && j.status.full)';

test.each([
  [
    'object',
    '{ status: {} }',
    'update jars/a has no effect: status.full is dropped: the status of jars.example.com is written with the subresource "status"',
  ],
  [
    'status',
    '{}',
    'update jars/a status has no effect: jars.example.com has no status subresource: add "subresources: { status: {} }" to its definition',
  ],
] as const)(
  'a status that is written to the %s of a kind with the subresources %s',
  async (place, subresources, lost) => {
    const options = { workload: workload(place, hasStatus), crds: [definition(place, subresources)] };
    const error = await testController(jarController(place), options).catch(({ message }: Error) => message);
    expect(error).toContain(`without any fault, step 2 timed out: ${hasStatus}`);
    expect(error).toContain(lost);
    expect(error).toContain('jars/a has no status');
    expect(error).toMatch(/pods\/a-pod is Pending: .*node/);
    expect(error).toMatch(/Pod a-pod: FailedScheduling: /);
  },
);

test('a write that the test does not look at is told', async () => {
  const marker: ControllerFunction = {
    name: 'marker',
    watches: [jars],
    *reconcile({ name }, client) {
      if ((yield* client.get('configmaps', { namespace: 'default', name })) !== undefined) return;
      const root = { namespace: 'default', name: 'kube-root-ca.crt' };
      yield* client.patch('configmaps', root, { metadata: { labels: { jar: name } } });
      yield* client.create('configmaps', {
        apiVersion: 'v1',
        kind: 'ConfigMap',
        metadata: { namespace: 'default', name },
      });
    },
  };
  const condition = 'configmaps.exists(c, c.metadata.name == "a" && c.metadata.namespace == "default")';
  const options = { workload: workload('marker', condition), crds: [definition('marker', '{}')] };
  const { warnings } = await testController(marker, { ...options, patterns: ['lease'] });
  expect(warnings).toEqual([
    'excluded from faults and comparison: patch configmaps/kube-root-ca.crt',
    'no plan was played, so this test says nothing about faults',
  ]);
});
