/** Tests of the namespace controller. The test acts as its informer and the API server. */

import { describe, expect, test } from 'vitest';
import type { ReceivedMessage } from '../../../../engine/actor-test-kit.ts';
import { withMeta } from '../../../../protocol/kubernetes/meta.ts';
import { failure } from '../../../../protocol/kubernetes/status.ts';
import type { KubernetesObject, Namespace } from '../../../../protocol/objects.ts';
import { namespace, pod } from '../testing/objects.ts';
import { type ControllerTest, describeCalls, testController } from '../testing/stage.ts';
import { namespaceReconciler as rule } from './controller.ts';

const active = namespace('shop');
const ending = namespace('shop', { meta: { deletionTimestamp: '2026-01-01T00:00:00Z' }, phase: 'Terminating' });
const slow = pod('a', { spec: { terminationGracePeriodSeconds: 30 } });

/** Adds a namespace that was deleted five seconds ago. */
function deleted(): ControllerTest<unknown> {
  const p = testController(rule, [active]) as ControllerTest<unknown>;
  p.change(ending);
  p.advance(5000);
  return p;
}

/**
 * Answers as the API server, with these objects left, until a status or a finalization is written, and returns that
 * call.
 */
function empties(
  p: ControllerTest<unknown>,
  left: readonly KubernetesObject[],
  current: Namespace = ending,
): ReceivedMessage {
  for (;;) {
    const calls = p.takeRequests();
    const [first] = calls;
    if (first?.type === 'object.replace') return first;
    if (first === undefined) throw new Error('it asks for nothing');
    for (const call of calls) {
      const items = call.body.resource === 'pods' ? left : [];
      p.ok(call, call.type === 'object.get' ? current : { metadata: {}, items });
    }
  }
}

test('an active namespace is ignored', () => {
  const p = testController(rule, [active]);
  p.advance(60_000);
  expect(p.takeRequests()).toEqual([]);
});

test('a terminating namespace is read from the API server after five seconds', () => {
  const p = testController(rule, [active]);
  p.change(ending);
  p.advance(4999);
  expect(p.takeRequests()).toEqual([]);
  p.advance(1);
  expect(describeCalls(p.takeRequests())).toEqual(['get namespaces/shop']);
});

test.each([
  ['is gone by then', undefined],
  ['lives again under its name', active],
])('nothing is deleted when the namespace %s', (_, fresh) => {
  const p = deleted();
  if (fresh === undefined) p.refuse(p.takeOnlyRequest(), failure.notFound('namespaces', 'shop'));
  else p.ok(p.takeOnlyRequest(), fresh);
  p.advance(60_000);
  expect(p.takeRequests()).toEqual([]);
});

test('the pods are deleted in the background and counted, and then all other contents', () => {
  const p = deleted();
  p.ok(p.takeOnlyRequest(), ending);
  const lists = p.takeRequests();
  expect(describeCalls(lists)).toEqual(['list pods', 'list apiservices.apiregistration.k8s.io']);
  for (const list of lists) p.ok(list, { items: [] });
  const podDeletion = p.takeOnlyRequest();
  expect(describeCalls([podDeletion])).toEqual(['delete-collection pods']);
  p.ok(podDeletion);
  p.ok(p.takeOnlyRequest(), { items: [] });
  const deletions = p.takeRequests();
  expect(describeCalls(deletions)).toEqual(
    expect.arrayContaining(['delete-collection configmaps', 'delete-collection events']),
  );
  expect(describeCalls(deletions)).not.toContain('delete-collection pods');
  for (const { body } of deletions) {
    expect(body).toMatchObject({ namespace: 'shop', options: { propagationPolicy: 'Background' } });
  }
  for (const call of deletions) p.ok(call);
  const counts = p.takeRequests();
  expect(counts.map(({ body }) => body.resource)).toEqual(deletions.map(({ body }) => body.resource));
});

describe('an empty namespace', () => {
  test('reports that and is finalized', () => {
    const p = deleted();
    const report = empties(p, []);
    expect(describeCalls([report])).toEqual(['replace namespaces/shop status']);
    const written = withMeta(report.body.object as Namespace, { resourceVersion: '2' });
    p.ok(report, written);
    const finalization = p.takeOnlyRequest();
    expect(describeCalls([finalization])).toEqual(['replace namespaces/shop finalize']);
    expect(finalization.body.object).toMatchObject({ metadata: { resourceVersion: '2' }, spec: { finalizers: [] } });
    p.ok(finalization);
    p.advance(60_000);
    expect(p.takeRequests()).toEqual([]);
  });

  test('is read again after a conflict', () => {
    const p = deleted();
    p.ok(empties(p, []), ending);
    p.refuse(p.takeOnlyRequest(), failure.conflict('namespaces', 'shop', 'changed'));
    expect(describeCalls(p.takeRequests())).toEqual(['get namespaces/shop']);
  });

  test('keeps the finalizers of others', () => {
    const p = deleted();
    const held = { ...ending, spec: { finalizers: ['example.com/mine', 'kubernetes'] } };
    p.ok(empties(p, [], held), held);
    expect(p.takeOnlyRequest().body.object.spec.finalizers).toEqual(['example.com/mine']);
  });

  test('is not emptied again if only the finalizers of others are left', () => {
    const p = deleted();
    p.ok(p.takeOnlyRequest(), {
      ...ending,
      metadata: { ...ending.metadata, finalizers: ['example.com/mine'] },
      spec: {},
    });
    p.advance(60_000);
    expect(p.takeRequests()).toEqual([]);
  });
});

describe('a namespace whose pods take their time', () => {
  test('says what Kubernetes says while pods are left, and is checked after half the grace period and a second', () => {
    const p = deleted();
    const report = empties(p, [slow]);
    const remaining = report.body.object.status.conditions.find(
      ({ type }: { type: string }) => type === 'NamespaceContentRemaining',
    );
    expect(remaining).toMatchObject({ status: 'False', message: 'All content successfully removed' });
    p.ok(report, report.body.object);
    p.advance(15_999);
    expect(p.takeRequests()).toEqual([]);
    p.advance(1);
    expect(describeCalls(p.takeRequests())).toEqual(['get namespaces/shop']);
  });

  test('is tried again at least once a minute if they take longer than expected', () => {
    const p = deleted();
    const overdue = pod('a', { spec: { terminationGracePeriodSeconds: 1 } });
    for (let i = 0; i < 20; i++) {
      const report = empties(p, [overdue]);
      const failure = report.body.object.status.conditions.find(
        ({ type }: { type: string }) => type === 'NamespaceDeletionContentFailure',
      );
      expect(failure).toMatchObject({ status: 'True', reason: 'ContentDeletionFailed' });
      p.ok(report, report.body.object);
      p.advance(Math.min(5 * 2 ** i, 60_000));
    }
  });
});

test('nothing else is deleted while pods are left', () => {
  const p = deleted();
  p.ok(p.takeOnlyRequest(), ending);
  for (const list of p.takeRequests()) p.ok(list, { items: [slow] });
  p.ok(p.takeOnlyRequest());
  p.ok(p.takeOnlyRequest(), { items: [slow] });
  expect(describeCalls(p.takeRequests())).toEqual(['replace namespaces/shop status']);
});

test('the phase of a namespace becomes Terminating first', () => {
  const p = deleted();
  p.ok(p.takeOnlyRequest(), { ...ending, status: { phase: 'Active' } });
  const mark = p.takeOnlyRequest();
  expect(describeCalls([mark])).toEqual(['replace namespaces/shop status']);
  expect(mark.body.object.status).toEqual({ phase: 'Terminating' });
  p.ok(mark, mark.body.object);
  expect(describeCalls(p.takeRequests())).toEqual(['list pods', 'list apiservices.apiregistration.k8s.io']);
});
