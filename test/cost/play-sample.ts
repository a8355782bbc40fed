/** Plays a sample object once for each of its numbers: with an ordinary value, and with the largest valid one. */

import { findKind, groupResource, type ResourceKind } from '../../protocol/kubernetes/resources.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { controlPlaneAddress } from '../../protocol/subjects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';
import { countWork, findGrowth } from './count-work.ts';
import { type FieldPath, largestValues, numericFieldsOf, type ValuePair, withValue } from './numeric-fields.ts';
import { type Sample, samples } from './samples.ts';

/** New values for some fields of a sample. */
type Change = readonly (ValuePair & { readonly path: FieldPath })[];

/** What came of a sample. */
export interface SampleResult {
  /** The names of the fields that were played. */
  readonly fields: readonly string[];
  /** The functions that worked more for the largest values than for the ordinary ones. */
  readonly growth: readonly string[];
}

/** Slow controllers make few pods. */
const settings = { 'kube-controller-manager': { 'kube-api-qps': 3, 'kube-api-burst': 6, 'leader-elect': false } };

/** Plays a sample. @throws Error if an actor fails, the cluster does not answer, or an object cannot be deleted */
export function playSample(name: string): SampleResult {
  const sample = samples[name] as Sample;
  const { fields, changes } = findChanges(sample);
  const [ordinary, largest] = (['ordinary', 'largest'] as const).map((size) => {
    const cluster = startTestCluster({ nodes: 2, settings });
    return countWork(() => {
      for (const change of changes) {
        try {
          play(cluster, sample, changed(sample, change, size));
        } catch (error) {
          const values = change.map((one) => `${one.path.join('.')}=${one[size]}`);
          throw new Error(`with ${values.join(', ')}`, { cause: error });
        }
      }
    });
  });
  return { fields, growth: findGrowth(ordinary ?? new Map(), largest ?? new Map(), 3) };
}

function changed({ object }: Sample, change: Change, size: keyof ValuePair): KubernetesObject {
  return change.reduce((whole, one) => withValue(whole, one.path, one[size]), object);
}

/** Asks the API server for the largest value of each field by itself, and of as many as it takes together. */
function findChanges(sample: Sample): { fields: string[]; changes: Change[] } {
  const cluster = startTestCluster({ nodes: 2, settings });
  const { object, beside = [], only = '' } = sample;
  for (const one of beside) cluster.create(one);
  const all = numericFieldsOf(object)
    .filter(({ path }) => path.join('.').startsWith(only))
    .sort((a, b) => Number(b.hasParent) - Number(a.hasParent));
  const fields = new Set<string>();
  const changes = [] as Change[];
  for (const isStatus of [false, true]) {
    const isValid = (one: KubernetesObject) =>
      (isStatus ? writeStatus(cluster, one, true) : create(cluster, one, true)).type === 'request.succeeded';
    if (isStatus) cluster.create(object);
    let together: Change = [];
    for (const { name, path, schema, hasParent } of all) {
      if ((path[0] === 'status') !== isStatus || (!hasParent && fields.has(name))) continue;
      const pairs = largestValues(schema, (value) => isValid(withValue(object, path, value)));
      for (const pair of pairs) changes.push([{ path, ...pair }]);
      if (pairs[0] === undefined) continue;
      fields.add(name);
      const more = [...together, { path, ...pairs[0] }];
      // A dry run does not find two fields that ask for the same node port.
      if (name.endsWith('NodePort')) continue;
      if (isValid(changed(sample, more, 'largest')) && isValid(changed(sample, more, 'ordinary'))) together = more;
    }
    if (together.length > 1) changes.push(together);
  }
  return { fields: [...fields], changes };
}

/** Creates an object, lets the cluster work on it, changes it, and deletes it. */
function play(cluster: TestCluster, sample: Sample, object: KubernetesObject): void {
  const { beside = [], users = [], update, forMs = 4000 } = sample;
  for (const one of [...beside, object]) cluster.create(one);
  // The values of the object may keep others out, as those of a quota do.
  for (const one of users) create(cluster, one);
  cluster.advance(forMs);
  if (statusOf(object) !== statusOf(sample.object)) writeStatus(cluster, object);
  if (update !== undefined) cluster.call('object.patch', { ...targetOf(object), patchType: 'merge', patch: update });
  cluster.advance(forMs);
  const all = [...users, object, ...beside];
  for (const one of all) cluster.call('object.delete', targetOf(one));
  cluster.advance(1000);
  // A sync that has begun would go on to create hundreds of pods.
  if (cluster.pods().length > 6) restartControllers(cluster);
  cluster.until(
    'everything is gone',
    () => {
      const options = { gracePeriodSeconds: 0 };
      cluster.call('object.delete-collection', { resource: 'pods', namespace: 'default', options });
      const isGone = (one: KubernetesObject) => cluster.call('object.get', targetOf(one)).type === 'request.refused';
      return all.every(isGone) && cluster.pods().length === 0;
    },
    { everyMs: 2000 },
  );
}

function restartControllers({ engine }: TestCluster): void {
  const address = controlPlaneAddress('c', 'controller-manager', 0);
  engine.crash(address);
  engine.restart(address);
}

const statusOf = (object: object) => (object as { status?: unknown }).status;

function create(cluster: TestCluster, object: KubernetesObject, dryRun = false) {
  const { name, ...target } = targetOf(object);
  return cluster.call('object.create', { ...target, object, dryRun });
}

function writeStatus(cluster: TestCluster, object: KubernetesObject, dryRun = false) {
  const patch = { status: statusOf(object) };
  return cluster.call('object.patch', {
    ...targetOf(object),
    subresource: 'status',
    patchType: 'merge',
    patch,
    dryRun,
  });
}

function targetOf({ apiVersion, kind, metadata: { name } }: KubernetesObject) {
  const known = findKind(apiVersion, kind) as ResourceKind;
  return { resource: groupResource(known), name, ...(known.namespaced && { namespace: 'default' }) };
}
