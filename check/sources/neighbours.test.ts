/** Which objects beside a HelmRelease belong to its workloads. */

import { expect, test } from 'vitest';
import { workload } from '../../story/application/testing/small-applications.ts';
import { relatedNeighbours } from './neighbours.ts';

const position = { file: 'app.yaml', line: 1 };
const located = (value: object) => ({ value, position, locate: () => position });
const pod = { serviceAccountName: 'reader', volumes: [{ name: 'scratch', secret: { secretName: 'login' } }] };
const own = workload('tickets', { pod, container: { envFrom: [{ configMapRef: { name: 'settings' } }] } }).map(located);

test.each<[kind: string, name: string, boolean]>([
  ['ConfigMap', 'settings', true],
  ['Secret', 'login', true],
  ['ServiceAccount', 'reader', true],
  ['HorizontalPodAutoscaler', 'tickets', true],
  ['ConfigMap', 'login', false],
  ['ConfigMap', 'tickets', false],
  ['PersistentVolumeClaim', 'scratch', false],
  ['HorizontalPodAutoscaler', 'scratch', false],
])('the %s %s belongs to them: %s', (kind, name, isRelated) => {
  const documents = [located({ kind, metadata: { name }, spec: { scaleTargetRef: { name } } })];
  expect(relatedNeighbours({ documents, areShared: true }, own)).toEqual(isRelated ? documents : []);
});
