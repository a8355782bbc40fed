/** A Service that selects too much is a mistake only where requests go astray. */

import { expect, test } from 'vitest';
import { valueAt } from '../../cluster/manifests/field-path.ts';
import { kubectlDeployer } from '../setup/deployer.ts';
import { repairApplication } from '../start/repaired-application.ts';
import { wellBuilt } from '../testing/well-built-shop.ts';
import { inputOfObjects, withEdits } from '../update/testing/small-updates.ts';

const labels = { app: 'web', role: 'other' };
const templateWith = (container: object, pod = {}) => ({
  metadata: { labels },
  spec: { ...pod, containers: [{ name: 'a', image: 'example.com/web:1.0', ...container }] },
});
const other = (name: string, container: object) => ({
  other: {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name },
    spec: { selector: { matchLabels: labels }, template: templateWith(container) },
  },
});
const worker = other('mailer', { args: ['mail'] });
const ports = [{ containerPort: 8080 }];
const service = {
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'admin' },
  spec: { selector: labels, ports: [{ port: 8080 }] },
};
const canaryService = { ...service, metadata: { name: 'web-canary' } };
const image = valueAt(wellBuilt('web', 2)['deployment/web'], 'spec.template.spec.containers[0].image');
const job = {
  apiVersion: 'batch/v1',
  kind: 'Job',
  metadata: { name: 'backup' },
  spec: { template: templateWith({}, { restartPolicy: 'Never' }) },
};

test.each<[string, Record<string, unknown>, string[]]>([
  ['a worker that does not declare the port', worker, ['question']],
  ['a Job', { job }, ['finding']],
  ['a server with its own Service', { ...other('admin', { ports }), service }, ['question']],
  [
    'such a server, under a longer name',
    { ...other('admin', { ports }), service, 'service/web.metadata.name': 'web-internal' },
    ['question'],
  ],
  ['a canary', other('web-canary', { ports }), []],
  ['a canary with its own Service', { ...other('web-canary', { ports, image }), service: canaryService }, []],
  ['a worker that is named like a variant', other('new-orders', { args: ['mail'] }), ['question']],
  [
    'a worker without the named port',
    { ...worker, 'container.ports.0.name': 'http', 'service/web.spec.ports.0.targetPort': 'http' },
    [],
  ],
])('a Service that also selects %s', (_, edits, expected) => {
  const { seen } = repairApplication(inputOfObjects(withEdits(wellBuilt('web', 2), edits), kubectlDeployer));
  expect(seen.map(({ question }) => (question ? 'question' : 'finding'))).toEqual(expected);
});

test('a budget that also selects the pods of another is a finding, and the runs give each pod its own', () => {
  const spec = { maxUnavailable: 1, selector: { matchLabels: labels } };
  const budget = { apiVersion: 'policy/v1', kind: 'PodDisruptionBudget', metadata: { name: 'mailer' }, spec };
  const objects = withEdits(wellBuilt('web', 2), { ...worker, budget, 'service/web': null });
  const { seen, deployed } = repairApplication(inputOfObjects(objects, kubectlDeployer));
  expect(seen).toMatchObject([{ scenario: 'budget', workload: { name: 'mailer' } }]);
  for (const { name, budgets } of deployed) expect(budgets.map(({ object }) => object.metadata.name)).toEqual([name]);
});
