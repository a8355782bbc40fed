/** A property of `check --base`: a field is called simulated only if the objects that were handed to runs differ in it. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type FieldPath, fieldAt, withField } from '../cluster/manifests/field-values.ts';
import { ManifestError } from '../cluster/manifests/problem.ts';
import { type SchemaNode, schemaOf } from '../protocol/kubernetes/schema/schema.ts';
import type { KubernetesObject } from '../protocol/objects.ts';
import { InputError } from '../protocol/text/input-error.ts';
import { cronJob, ingress } from './changes/testing/small-changes.ts';
import { type CheckInput, checkApplication } from './check-application.ts';
import { checkPullRequest } from './pull-request.ts';
import { conclusionOf } from './report/base.ts';
import { wellBuilt } from './testing/well-built-shop.ts';
import { playerOf, podOf } from './update/testing/made-up-trials.ts';
import { helm, objectOf, withAutoscaler, withConfig } from './update/testing/small-releases.ts';
import { inputOfObjects, withEdits } from './update/testing/small-updates.ts';

const selecting = (app: string) => ({ podSelector: { matchLabels: { app } } });
const shop = withEdits(
  { ...wellBuilt('web', 2, 'api'), ...wellBuilt('api', 2) },
  {
    ...withConfig('a'),
    ...withAutoscaler('api'),
    'autoscaler/api.spec.minReplicas': 2,
    'container.args': ['serve'],
    'pod.spec.nodeSelector.pool': 'front',
    route: ingress(['shop.example.com']),
    backup: cronJob({}),
    policy: objectOf('NetworkPolicy', 'api', {
      apiVersion: 'networking.k8s.io/v1',
      spec: { ...selecting('api'), ingress: [{ from: [selecting('web')], ports: [{ port: 8080 }] }] },
    }),
  },
) as Record<string, KubernetesObject>;

/** A new value for a field. The first step of the path is the key of the object. */
type FieldEdit = readonly [path: FieldPath, value: unknown];

/** Returns an edit for each field of a schema that the shop can get with at most one new map or list around it. */
function editsOf(node: SchemaNode | undefined, path: FieldPath): FieldEdit[] {
  const isOfServer = /^(apiVersion|kind|status|metadata,(?!labels|annotations))/.test(path.slice(1).join());
  if (node === undefined || isOfServer || fieldAt(shop, path.slice(0, -2)) === undefined) return [];
  const value = fieldAt(shop, path);
  if (node.fields) return Object.entries(node.fields).flatMap(([name, inner]) => editsOf(inner, [...path, name]));
  if (node.type === 'array') return editsOf(node.items, [...path, 0]);
  if (node.type === 'map') return editsOf(node.items, [...path, Object.keys(value ?? {})[0] ?? 'cpu']);
  if (node.type === 'boolean') return [[path, !value]];
  return [[path, node.type === 'string' ? `${value ?? ''}x` : (Number(value) || 2) + 1]];
}

const edits = Object.entries(shop).flatMap(([key, { apiVersion, kind }]) => editsOf(schemaOf(apiVersion, kind), [key]));
const pods = ['web', 'api'].flatMap((name) =>
  [1, 2].map((i) =>
    podOf({
      name: `${name}-${i}`,
      owner: `default/deployment/${name}`,
      node: `node-${i}`,
      isReady: true,
      status: 'Running',
    }),
  ),
);

/** Returns the report, and all objects with which runs began; undefined for an invalid edit. Every run passes. */
async function check([path, value]: FieldEdit) {
  const played = new Set<KubernetesObject>();
  const play: CheckInput['play'] = (job, seed) => {
    for (const { object } of job.script.manifests.first) played.add(object);
    return playerOf(() => ({ pods })).play(job, seed);
  };
  const base = { commit: { ref: 'main', commit: 'a' }, content: inputOfObjects(shop, helm), check: checkApplication };
  try {
    const head = { ...inputOfObjects(withField(shop, path, value), helm), cluster: { nodes: 2 }, play };
    return { report: await checkPullRequest(head, base), played };
  } catch (error) {
    if (error instanceof InputError || error instanceof ManifestError) return undefined;
    throw error;
  }
}

test('a changed field is simulated only if runs had both values, and otherwise fails a strict check', async () => {
  const length = Math.min(edits.length, Number(process.env.TROUPE_TEST_SEEDS ?? 60));
  const [drawn = []] = await fc.sample(fc.shuffledSubarray(edits, { minLength: length, maxLength: length }), {
    seed: 1,
    numRuns: 1,
  });
  const outcomes = new Set<boolean>();
  for (const edit of drawn) {
    const { report, played = [] } = (await check(edit)) ?? {};
    if (report === undefined) continue;
    const [path, value] = edit;
    const isSimulated = report.changes?.some((one) => one.outcome === 'simulated' || one.simulated?.length) === true;
    outcomes.add(isSimulated);
    if (!isSimulated) {
      expect(conclusionOf({ ...report, isStrict: true }), path.join('.')).not.toBe('passed');
      continue;
    }
    const [key = '', ...field] = path.at(-1) === 'minReplicas' ? ['deployment/api', 'spec', 'replicas'] : path;
    const versions = [...played].filter(
      (one) => one.kind === shop[key]?.kind && one.metadata.name === shop[key]?.metadata.name,
    );
    const values = versions.map((one) => fieldAt(one, field));
    expect(values, path.join('.')).toContain(value);
    expect(values, path.join('.')).toContain(fieldAt(shop, path));
  }
  expect(outcomes.size).toBe(2);
});
