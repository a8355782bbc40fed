/** Tests of the Deployment controller. The test acts as its informers and the API server. */

import { describe, expect, test } from 'vitest';
import { withMeta } from '../../../../protocol/kubernetes/meta.ts';
import { failure } from '../../../../protocol/kubernetes/status.ts';
import type { Deployment, ReplicaSet } from '../../../../protocol/objects.ts';
import { deployment, ownedBy, pod, replicaSet, templateOf } from '../testing/objects.ts';
import { type ControllerTest, describeCalls, testController } from '../testing/stage.ts';
import { deploymentAnnotations } from './annotations.ts';
import { deploymentReconciler as rule } from './controller.ts';
import { makeNewReplicaSet } from './new-replica-set.ts';

const { revision, history } = deploymentAnnotations;
const recreate = { strategy: { type: 'Recreate' } };
const second = { template: templateOf('web:2') };
const born = '2026-01-01T00:00:00Z';

/** The stored ReplicaSet of a Deployment, with this number of pods, all of them available. */
function setOf(owner: Deployment, pods: number, given: { number?: number; status?: object } = {}): ReplicaSet {
  const made = makeNewReplicaSet(owner, []);
  const annotations = { ...made.metadata.annotations, [revision]: String(given.number ?? 1) };
  const counts = {
    replicas: pods,
    readyReplicas: pods,
    availableReplicas: pods,
    observedGeneration: 1,
    ...given.status,
  };
  const { name } = made.metadata;
  const stored = withMeta(made, {
    uid: name,
    generation: 1,
    resourceVersion: '7',
    creationTimestamp: born,
    annotations,
  });
  return { ...stored, spec: { ...made.spec, replicas: pods }, status: counts };
}

/** Returns the reasons of the conditions in the status that a call writes. */
function reasonsIn(call: ReturnType<ControllerTest<unknown>['takeOnlyRequest']>): string[] {
  return call.body.object.status.conditions.map(({ reason }: { reason: string }) => reason);
}

describe('a new template', () => {
  test('gets a ReplicaSet, and the status is written together with the revision', () => {
    const p = testController(rule, [deployment(3)]);
    const create = p.takeOnlyRequest();
    expect(describeCalls([create])).toEqual(['create replicasets.apps']);
    p.ok(create, setOf(deployment(3), 3, { status: { replicas: 0, readyReplicas: 0, availableReplicas: 0 } }));
    expect(p.events()).toEqual([
      `ScalingReplicaSet: Scaled up replica set ${create.body.object.metadata.name} from 0 to 3`,
    ]);
    const report = p.takeOnlyRequest();
    // The revision is written with the status, so the generation does not change.
    expect(describeCalls([report])).toEqual(['replace deployments.apps/web status']);
    expect(report.body.object.metadata.annotations).toEqual({ [revision]: '1' });
    expect(reasonsIn(report)).toEqual(['NewReplicaSetCreated', 'MinimumReplicasUnavailable']);
  });

  test('that was used before gets its old ReplicaSet back with a new revision', () => {
    const now = deployment(2);
    const first = setOf(now, 0, { number: 1 });
    const other = setOf(deployment(2, { spec: second }), 2, { number: 2 });
    const p = testController(rule, [now, first, withMeta(other, ownedBy(now))]);
    const renew = p.takeOnlyRequest();
    expect(renew.body).toMatchObject({
      name: first.metadata.name,
      patch: { metadata: { annotations: { [revision]: '3', [history]: '1' } } },
    });
    p.ok(renew, withMeta(first, { annotations: { ...first.metadata.annotations, [revision]: '3' } }));
    const grow = p.takeOnlyRequest();
    expect(grow.body).toMatchObject({ name: first.metadata.name, patch: { spec: { replicas: 1 } } });
    p.ok(grow);
    expect(p.events()).toEqual([`ScalingReplicaSet: Scaled up replica set ${first.metadata.name} from 0 to 1`]);
    expect(p.takeOnlyRequest().body.object.metadata.annotations).toEqual({ [revision]: '3' });
  });

  test('is reported and tried again if the creation of its ReplicaSet is refused', () => {
    const p = testController(rule, [deployment(1)]);
    const create = p.takeOnlyRequest();
    const refusal = failure.forbidden('replicasets.apps', 'x', 'exceeded quota');
    p.refuse(create, refusal);
    const said = `Failed to create new replica set "${create.body.object.metadata.name}": ${refusal.message}`;
    expect(p.events()).toEqual([`ReplicaSetCreateError: ${said}`]);
    const report = p.takeOnlyRequest();
    expect(report.body.object.status.conditions).toMatchObject([
      { type: 'Progressing', status: 'False', reason: 'ReplicaSetCreateError', message: said },
    ]);
    p.ok(report, report.body.object);
    p.advance(5);
    expect(describeCalls(p.takeRequests())).toEqual(['create replicasets.apps']);
  });

  test('is not an error in a terminating namespace', () => {
    const causes = [{ reason: 'NamespaceTerminating', message: '', field: 'metadata.namespace' }];
    const p = testController(rule, [deployment(1)]);
    p.refuse(p.takeOnlyRequest(), { ...failure.forbidden('replicasets.apps', 'x', ''), details: { causes } });
    p.advance(60_000);
    expect(p.takeRequests()).toEqual([]);
    expect(p.events()).toEqual([]);
  });
});

describe('a name that is taken', () => {
  const inspected = (there: ReplicaSet) => {
    const p = testController(rule, [deployment(1)]);
    p.refuse(p.takeOnlyRequest(), failure.alreadyExists('replicasets.apps', there.metadata.name));
    p.ok(p.takeOnlyRequest(), there);
    return p.takeRequests();
  };

  test('by the wanted ReplicaSet itself is not a collision', () => {
    expect(inspected(setOf(deployment(1), 1))).toEqual([]);
  });

  test('by a ReplicaSet with another template is a collision, which changes the next name', () => {
    const [call] = inspected(withMeta(setOf(deployment(1, { spec: second }), 1), ownedBy(deployment(1))));
    expect(call?.body.object.status).toMatchObject({ collisionCount: 1 });
  });
});

describe('ReplicaSets', () => {
  test('are adopted if they match and have no controller, after a check that the Deployment exists', () => {
    const now = deployment(2);
    const { ownerReferences, ...orphaned } = setOf(now, 2).metadata;
    const p = testController(rule, [now, { ...setOf(now, 2), metadata: orphaned }]);
    const recheck = p.takeOnlyRequest();
    expect(describeCalls([recheck])).toEqual(['get deployments.apps/web']);
    p.ok(recheck, now);
    const adopt = p.takeOnlyRequest();
    expect(adopt.body.patch.metadata).toMatchObject({ ownerReferences: [{ kind: 'Deployment', uid: 'dep' }] });
    p.ok(adopt, setOf(now, 2));
    expect(describeCalls(p.takeRequests())).toEqual(['replace deployments.apps/web status']);
  });

  test('are ignored if they belong to another Deployment or do not match', () => {
    const other = deployment(1, { meta: { name: 'other', uid: 'other' } });
    const p = testController(rule, [
      deployment(0),
      replicaSet('a', 1, { meta: { labels: { app: 'web' }, ...ownedBy(other) } }),
      replicaSet('b', 1),
    ]);
    expect(describeCalls(p.takeRequests())).toEqual(['create replicasets.apps']);
  });

  test('are not created for a Deployment that is being deleted', () => {
    const p = testController(rule, [deployment(3, { meta: { deletionTimestamp: born } })]);
    expect(describeCalls(p.takeRequests())).toEqual(['replace deployments.apps/web status']);
  });
});

describe('a Deployment with the strategy Recreate', () => {
  const now = deployment(1, { spec: { ...recreate, ...second } });
  const old = (pods: number) => withMeta(setOf(deployment(1, { spec: recreate }), pods), ownedBy(now));

  test('first deletes all old pods', () => {
    const p = testController(rule, [now, old(1)]);
    expect(p.takeOnlyRequest().body).toMatchObject({ name: old(1).metadata.name, patch: { spec: { replicas: 0 } } });
  });

  test('waits until the last old pod is gone', () => {
    const p = testController(rule, [now, old(0)]);
    expect(describeCalls(p.takeRequests())).toEqual(['create replicasets.apps']);
    const last = pod('last', { meta: ownedBy(old(0)) });
    const waiting = testController(rule, [now, old(0), last]);
    const report = waiting.takeOnlyRequest();
    expect(describeCalls([report])).toEqual(['replace deployments.apps/web status']);
    waiting.ok(report, report.body.object);
    waiting.remove(last);
    expect(describeCalls(waiting.takeRequests())).toEqual(['create replicasets.apps']);
  });
});

describe('a rollout', () => {
  const settled = (given: object = {}) => deployment(4, { meta: { annotations: { [revision]: '1' } }, ...given });

  test('that is paused can be scaled, but does not continue', () => {
    const now = settled({ spec: { paused: true, ...second } });
    const p = testController(rule, [now, withMeta(setOf(deployment(2), 2), ownedBy(now))]);
    const grow = p.takeOnlyRequest();
    expect(grow.body.patch.spec).toEqual({ replicas: 4 });
    p.ok(grow);
    expect(reasonsIn(p.takeOnlyRequest())).toEqual(['DeploymentPaused', 'MinimumReplicasUnavailable']);
  });

  test('that makes no progress fails after its deadline, without any other change', () => {
    const stuck = { replicas: 4, readyReplicas: 0, availableReplicas: 0 };
    const now = settled();
    const p = testController(rule, [now, setOf(now, 4, { status: stuck })]);
    const first = p.takeOnlyRequest();
    p.ok(first, first.body.object);
    p.change(first.body.object as Deployment);
    expect(p.takeRequests()).toEqual([]);
    p.advance(602_000);
    expect(reasonsIn(p.takeOnlyRequest())).toContain('ProgressDeadlineExceeded');
  });

  test('that is complete deletes ReplicaSets beyond the history limit, and then sends nothing', () => {
    const now = settled({ spec: { revisionHistoryLimit: 0 } });
    const old = withMeta(setOf(deployment(4, { spec: second }), 0, { number: 1 }), ownedBy(now));
    const fresh = setOf(now, 4, { number: 2 });
    const p = testController(rule, [now, fresh, old]);
    const report = p.takeOnlyRequest();
    p.ok(report, report.body.object);
    expect(describeCalls(p.takeRequests())).toEqual([`delete replicasets.apps/${old.metadata.name}`]);
    p.remove(old);
    p.change(report.body.object as Deployment);
    p.advance(3_600_000);
    expect(p.takeRequests().filter(({ type }) => type !== 'object.delete')).toEqual([]);
  });
});
