/** Which rules make a deployer leave the replicas alone. */

import { expect, test } from 'vitest';
import { deployerOf } from './deployer.ts';

test.each<[object, boolean]>([
  [{ jsonPointers: ['/spec/replicas'] }, true],
  [{ jqPathExpressions: ['select(.kind == "Deployment") | .spec.replicas'] }, true],
  [{ managedFieldsManagers: ['kube-controller-manager'] }, true],
  [{ jsonPointers: ['/spec/replicasPerZone'] }, false],
  [{ jqPathExpressions: ['select(.spec.replicas > 1) | .spec.paused'] }, false],
  [{ name: 'kube-controller-manager-exporter', jsonPointers: ['/metadata/labels'] }, false],
])('Argo CD ignores the replicas with %j: %s', (rule, isIgnored) => {
  const spec = { syncPolicy: { syncOptions: ['RespectIgnoreDifferences=true'] }, ignoreDifferences: [rule] };
  expect(deployerOf('Application', spec).ignoredReplicas).toEqual(isIgnored ? [rule] : []);
});
