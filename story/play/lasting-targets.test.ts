/** An action names workloads in place of the pods and nodes that change with a story, and keeps all other names. */

import { expect, test } from 'vitest';
import { KindLookup } from '../../protocol/kubernetes/custom-resources/kind-lookup.ts';
import type { StoryAction } from '../format/step.ts';
import { withLastingTargets, withNamedTargets } from './lasting-targets.ts';
import type { TargetContext } from './run-context.ts';

function podOf(name: string, nodeName: string, owner?: string, namespace = 'default') {
  const [kind, ownerName] = owner?.split('/') ?? [];
  const ownerReferences = owner ? [{ apiVersion: 'apps/v1', kind, name: ownerName, controller: true }] : [];
  return { kind: 'Pod', metadata: { name, namespace, ownerReferences }, spec: { nodeName } };
}

const pods = [
  podOf('db-1', 'a', 'StatefulSet/db'),
  podOf('db-0', 'b', 'StatefulSet/db'),
  podOf('lone', 'b'),
  podOf('agent-x', 'c', 'DaemonSet/agent'),
  podOf('dns', 'c', undefined, 'kube-system'),
];
const nodes = ['a', 'b', 'c'].map((name) => ({ metadata: { name } }));
const context = {
  view: { pods, nodes, find() {} },
  names: new Map(),
  chosen: new Map(),
  kinds: new KindLookup(),
} as unknown as TargetContext;
const db = (replica: number) => ({ workload: 'statefulset/db', replica });

test.each<[object, object?]>([
  [{ crash: { pod: 'db-1' } }, { crash: { pod: db(1) } }],
  [{ crash: { node: 'a' } }, { crash: { node: { of: [db(1)] } } }],
  [{ drain: 'b' }, { drain: { of: ['lone', db(0)] } }],
  [{ partition: [[{ pod: 'db-0' }], [{ node: 'c' }]] }, { partition: [[{ pod: db(0) }], [{ node: 'c' }]] }],
  [{ crash: { component: 'kubelet', node: 'a' } }],
  [{ crash: { pod: 'lone' } }],
  [{ crash: { pod: 'gone' } }],
  [{ patch: { pod: 'db-1', node: 'a' } }],
])('%j', (named, lasting = named) => {
  expect(withLastingTargets(context, named as StoryAction)).toEqual(lasting);
  expect(withNamedTargets(context, lasting as StoryAction)).toEqual(named);
});
