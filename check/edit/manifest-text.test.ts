/** Tests that a fix changes what it must in a file, and no other character. */

import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import type { FieldPath } from '../../cluster/manifests/field-values.ts';
import { readYaml } from '../../cluster/manifests/yaml-text.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import type { Change } from '../../story/application/remedies/changes.ts';
import { editDocument } from './document-edit.ts';
import { editManifestText } from './manifest-text.ts';

const about = {
  title: '',
  object: { kind: 'Deployment', namespace: 'shop', name: 'ui' },
  position: { file: 'ui.yaml' },
};
const set = (path: FieldPath, value: unknown): Change => ({ ...about, type: 'set', path, value });
const container = ['spec', 'template', 'spec', 'containers', 0];
const replicas = set(['spec', 'replicas'], 2);
const hook = set([...container, 'lifecycle', 'preStop'], { exec: { command: ['sleep', '5'] } });
const budgetObject = {
  apiVersion: 'policy/v1',
  kind: 'PodDisruptionBudget',
  metadata: { name: 'ui', namespace: 'shop' },
};
const budget: Change = { ...about, type: 'add', value: budgetObject as KubernetesObject };

/** Takes a text in which `+` and `-` before a line mark what is added and removed. */
function expectEdit(marked: string, changes: readonly Change[], convert = (text: string) => text): void {
  const lines = marked.slice(1).split('\n');
  const side = (other: string) =>
    convert(lines.flatMap((line) => (line.startsWith(other) ? [] : [line.slice(1)])).join('\n'));
  expect(editManifestText(side('+'), changes)).toEqual({ text: side('-'), refused: new Map() });
}

const usual = `
 # The shop
 kind: Service
 metadata: {name: ui}
 ---
 kind: "Deployment"   # two of them
 metadata:
   name: 'ui'
 spec:
   selector: {matchLabels: {app: ui}}
+  replicas: 2

   # the pods
   template:
     spec:
       containers:
       - name: ui
         args:
         - |
           echo
+        lifecycle:
+          preStop:
+            exec:
+              command:
+              - sleep
+              - "5"

       # for logs
       - name: sidecar
+---
+apiVersion: policy/v1
+kind: PodDisruptionBudget
+metadata:
+  name: ui
`;

describe('a fix keeps', () => {
  test.each([
    ['comments, quotes, order and other documents', (text: string) => `${text}--- # next\nkind: ConfigMap\n`],
    ['CRLF', (text: string) => text.replaceAll('\n', '\r\n')],
    ['a missing line end', (text: string) => text.trimEnd()],
    ['markers of documents', (text: string) => `%YAML 1.1\n---\n${text}...\n`],
  ])('%s', (_, convert) => expectEdit(usual, [replicas, hook, budget], convert));

  test('an indentation of four, and the comment behind a value', () => {
    const text = `
 kind: Deployment
 metadata:
     name: ui
     namespace: shop
 spec:
-    replicas: 1 # enough
+    replicas: 2 # enough
-    strategy: {} # default
+    strategy: # default
+        rollingUpdate:
+            maxUnavailable: 0
+---
+apiVersion: policy/v1
+kind: PodDisruptionBudget
+metadata:
+    name: ui
+    namespace: shop
`;
    expectEdit(text, [replicas, set(['spec', 'strategy', 'rollingUpdate', 'maxUnavailable'], 0), budget]);
  });

  test('flow style', () => {
    const text = `
 kind: Deployment
 metadata: { name: ui }
-spec: { paused: true, template: { spec: { containers: [{ name: ui }] } } }
+spec: { template: { spec: { containers: [{ name: ui, lifecycle: { preStop: { exec: { command: [sleep, "5"] } } } }] } } }
`;
    expectEdit(text, [hook, set(['spec', 'paused'], null)]);
  });

  test('the other fields of a map that is set as a whole', () => {
    const text = `
 kind: Deployment
 metadata: { name: ui }
 spec:
   strategy:
-    other: 1
     # why
-    type: 'Recreate'
+    type: 'RollingUpdate'
`;
    expectEdit(text, [set(['spec', 'strategy'], { type: 'RollingUpdate' })]);
  });

  test('a List, which gets a new object after its workload', () => {
    const text = `
 kind: List
 items:
   - kind: Deployment
     metadata: { name: ui, namespace: other }
   - kind: Deployment
     metadata: { name: ui, namespace: shop }
+    spec:
+      replicas: 2
+  - apiVersion: policy/v1
+    kind: PodDisruptionBudget
+    metadata:
+      name: ui
+      namespace: shop
   # next
   - kind: Service
     metadata: { name: ui }
`;
    expectEdit(text, [replicas, budget]);
  });

  test.each([2, '\t', 0])('JSON that is indented by %j', (indent) => {
    const object = { kind: 'Deployment', metadata: { name: 'ui', namespace: 'shop' }, spec: { paused: true } };
    const changes = [set(['spec', 'strategy', 'type'], 'Recreate')];
    const changed = { ...object, spec: { paused: true, strategy: { type: 'Recreate' } } };
    const text = JSON.stringify(object, null, indent);
    expect(editManifestText(text, changes).text).toBe(JSON.stringify(changed, null, indent));
    expect(JSON.parse(editManifestText(text, [...changes, budget]).text).items).toEqual([changed, budgetObject]);
  });
});

describe('with anchors', () => {
  const list = (first: string, second: string) =>
    `kind: List\nitems:\n- kind: Deployment\n  metadata: {name: ${first}}\n  spec: &spec\n    replicas: 1\n- kind: Deployment\n  metadata: {name: ${second}}\n`;

  test.each([
    ['an alias is written out', '  spec: *spec\n', '  spec:\n    replicas: 2\n'],
    ['a merged field is overridden', '  spec:\n    <<: *spec\n', '  spec:\n    <<: *spec\n    replicas: 2\n'],
  ])('%s', (_, before, after) => {
    expect(editManifestText(list('api', 'ui') + before, [replicas]).text).toBe(list('api', 'ui') + after);
  });

  test('an anchor that another object uses is not changed', () => {
    const text = `${list('ui', 'api')}  spec: *spec\n`;
    expect(editManifestText(text, [replicas])).toEqual({
      text,
      refused: new Map([[replicas, expect.stringContaining('anchor')]]),
    });
  });
});

test('a Rollout that refers to the template of another object has no place for a hook', () => {
  const changes = [replicas, hook].map((one) => ({ ...one, object: { ...one.object, kind: 'Rollout' } }));
  const rollout = 'kind: Rollout\nmetadata: {name: ui}\nspec:\n  workloadRef: {}\n';
  expect(editManifestText(rollout, changes.slice(0, 1)).text).toBe(`${rollout}  replicas: 2\n`);
  expect(editManifestText(rollout, changes).refused.size).toBe(2);
});

test('a dump of a cluster is not edited', () => {
  const text = 'kind: Deployment\nmetadata: {name: ui, uid: a}\nstatus: {}\n';
  expect(editManifestText(text, [replicas]).refused.get(replicas)).toContain('dump');
});

test('any document can be edited into any other', async () => {
  const key = fc.constantFrom('a', 'b', 'template', 'y', 'c d');
  const scalar = fc.constantFrom<unknown>(1, true, null, 'x', '5', 'a, b: #c', "it's", '', 'two\nlines\n');
  const { value } = fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 3 },
      scalar,
      fc.array(tie('value'), { maxLength: 3 }),
      fc.dictionary(key, tie('value'), { noNullPrototype: true }),
    ),
  }));
  const map = fc.dictionary(key, value, { minKeys: 1, noNullPrototype: true });
  const styles = [{}, { indent: 4 }, { indentSeq: false }, { collectionStyle: 'flow' }, { nullStr: '' }] as const;
  const property = fc.property(map, map, fc.constantFrom(...styles), (before, after, style) => {
    const text = editDocument(stringify({ kind: 1, ...before }, { version: '1.1', ...style }), { kind: 1, ...after });
    expect(readYaml(text ?? 'refused', { file: '' }).values[0]?.value).toEqual({ kind: 1, ...after });
  });
  await fc.assert(property, { seed: 1, numRuns: 150 });
});
