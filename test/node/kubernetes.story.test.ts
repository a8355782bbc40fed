import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { NodePods } from './pods.ts';

test("Kubernetes's own client writes and watches with the rights of its service account", () => {
  const pods = new NodePods(join(import.meta.dirname, 'kubernetes/watcher.mjs'));
  onTestFinished(() => pods.release());
  const group = 'rbac.authorization.k8s.io';
  pods.create('Role', 'maps', { rules: [{ apiGroups: [''], resources: ['configmaps'], verbs: ['*'] }] }, `${group}/v1`);
  const subjects = [{ kind: 'ServiceAccount', name: 'default', namespace: 'default' }];
  pods.create(
    'RoleBinding',
    'maps',
    { roleRef: { apiGroup: group, kind: 'Role', name: 'maps' }, subjects },
    `${group}/v1`,
  );
  expect(pods.run(['watcher.mjs'])).toEqual({ code: 0, log: ['added zwölf', 'secrets: 403'] });
});
