/** A small application without a weak point: visitors enter at web, which calls api, which calls stock. */

import { stringify } from 'yaml';

/** The objects of an application, by `KIND/NAME`. */
export type ShopObjects = Readonly<Record<string, unknown>>;

/** Returns a Deployment with its Service and its budget. */
export function wellBuilt(name: string, replicas: number, calls?: string): ShopObjects {
  const labels = { app: name };
  const container = {
    name,
    image: `example.com/${name}:1.0`,
    ports: [{ containerPort: 8080 }],
    env: calls === undefined ? [] : [{ name: 'BACKEND_URL', value: `http://${calls}:80` }],
    resources: { requests: { cpu: '100m', memory: '128Mi' } },
    readinessProbe: { httpGet: { path: '/ready', port: 8080 }, periodSeconds: 2 },
    lifecycle: { preStop: { sleep: { seconds: 10 } } },
  };
  const spread = {
    maxSkew: 1,
    topologyKey: 'topology.kubernetes.io/zone',
    whenUnsatisfiable: 'ScheduleAnyway',
    labelSelector: { matchLabels: labels },
  };
  return {
    [`deployment/${name}`]: {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name },
      spec: {
        replicas,
        selector: { matchLabels: labels },
        strategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } },
        template: { metadata: { labels }, spec: { topologySpreadConstraints: [spread], containers: [container] } },
      },
    },
    [`service/${name}`]: {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name },
      spec: {
        ...(name === 'web' && { type: 'LoadBalancer' }),
        selector: labels,
        ports: [{ port: 80, targetPort: 8080 }],
      },
    },
    [`budget/${name}`]: {
      apiVersion: 'policy/v1',
      kind: 'PodDisruptionBudget',
      metadata: { name },
      spec: { maxUnavailable: 1, selector: { matchLabels: labels } },
    },
  };
}

export const shop: ShopObjects = {
  ...wellBuilt('web', 3, 'api'),
  ...wellBuilt('api', 2, 'stock'),
  ...wellBuilt('stock', 2),
};

/** Returns objects as the text of a manifest file. */
export function manifestOf(objects: ShopObjects): string {
  return Object.values(objects)
    .map((object) => stringify(object, { aliasDuplicateObjects: false }))
    .join('---\n');
}
