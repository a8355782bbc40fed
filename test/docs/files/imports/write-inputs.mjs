/** Writes the cluster dump and the audit log that the guide imports. */

import { writeFileSync } from 'node:fs';

const node = (pool, i, spec = {}) => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name: `${pool}-${i}.internal`, labels: { 'eks.amazonaws.com/nodegroup': pool } },
  spec,
  status: {
    capacity: { cpu: '4', memory: '16Gi', pods: '58' },
    allocatable: { cpu: '3900m', memory: '15Gi', pods: '58' },
    conditions: [{ type: 'Ready', status: 'True' }],
  },
});

const web = (replicas) => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'web', namespace: 'shop' },
  spec: {
    replicas,
    selector: { matchLabels: { app: 'web' } },
    template: {
      metadata: { labels: { app: 'web' } },
      spec: { containers: [{ name: 'main', image: 'nginx', resources: { requests: { cpu: '1200m' } } }] },
    },
  },
});

const taints = [{ key: 'dedicated', value: 'batch', effect: 'NoSchedule' }];
const items = [
  ...[1, 2].map((i) => node('batch', i, { taints })),
  ...[1, 2, 3, 4, 5, 6].map((i) => node('general', i)),
  { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } },
  { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'default' } },
  web(12),
];
writeFileSync('prod.json', JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));

const auditEvent = (minute, verb, code, requestObject) => ({
  kind: 'Event',
  apiVersion: 'audit.k8s.io/v1',
  level: 'Request',
  stage: 'ResponseComplete',
  verb,
  user: { username: 'admin' },
  objectRef: { resource: 'deployments', namespace: 'shop', name: 'web', apiGroup: 'apps', apiVersion: 'v1' },
  responseStatus: { code },
  stageTimestamp: new Date(Date.UTC(2026, 4, 4, 9, minute)).toISOString(),
  requestObject,
});

const events = [
  auditEvent(0, 'create', 201, web(2)),
  auditEvent(1, 'patch', 200, { spec: { replicas: 8 } }),
  auditEvent(2, 'delete', 403),
  auditEvent(3, 'patch', 200, { spec: { replicas: 4 } }),
];
writeFileSync('audit.log', events.map((event) => `${JSON.stringify(event)}\n`).join(''));
