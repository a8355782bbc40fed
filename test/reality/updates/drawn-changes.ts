/** Draws a small application, a change of it, and the tool that deploys both. */

import { wellBuilt } from '../../../check/testing/well-built-shop.ts';
import { withEdits } from '../../../check/update/testing/small-updates.ts';
import { seedOf, splitRandom } from '../../../engine/hash/random.ts';

const object = (kind: string, name: string, more: object) => ({ apiVersion: 'v1', kind, metadata: { name }, ...more });
const variables = (all: object) => Object.entries(all).map(([name, value]) => ({ name, value }));
const settings = (name: string) => ({
  'config.metadata.name': name,
  'container.envFrom': [{ configMapRef: { name } }],
});

function hook(event: string, key: string) {
  const env = [
    ...variables({ DURATION: '1s' }),
    { name: 'A', valueFrom: { configMapKeyRef: { name: 'schema', key } } },
  ];
  const spec = { restartPolicy: 'Never', containers: [{ name: 'task', image: 'images.invalid/task:1', env }] };
  const metadata = { name: 'migrate', annotations: { 'helm.sh/hook': event } };
  return {
    hook: { apiVersion: 'batch/v1', kind: 'Job', metadata, spec: { template: { spec } } },
    'schema.data.NEW': '1',
  };
}

const changes: Readonly<Record<string, Record<string, unknown>>> = {
  'an image': { 'container.image': 'images.invalid/orders:1' },
  'a setting': { 'config.data.MODE': 'b' },
  'a selector': { 'pod.metadata.labels.tier': 'a', 'web.spec.selector.matchLabels.tier': 'a' },
  'a narrower Service': { 'pod.metadata.labels.tier': 'a', 'service/web.spec.selector.tier': 'a' },
  'a named port': { 'container.ports.0.name': 'http', 'service/web.spec.ports.0.targetPort': 'http' },
  'a headless Service': { 'service/web.spec.clusterIP': 'None' },
  'a rename': { 'web.metadata.name': 'web-2' },
  'a renamed ConfigMap': settings('settings-2'),
  'a removed ConfigMap': { 'config.metadata.name': 'unused', 'pod.metadata.annotations.restart': 'now' },
  Recreate: { 'web.spec.strategy': { type: 'Recreate' } },
  'an early hook with a new key': hook('pre-upgrade', 'NEW'),
  'an early hook with an old key': hook('pre-upgrade', 'OLD'),
  'a late hook': hook('post-upgrade', 'NEW'),
};

/** Returns the case of a seed. */
export function drawChange(seed: number | string) {
  const random = splitRandom(seedOf(seed), 0, 0, 0);
  const draw = <T>(...choices: T[]) => choices[random.below(choices.length)] as T;
  const tool = draw('helm', 'helm', 'kubectl');
  const replicas = draw(1, 1, 2);
  const traits: Record<string, object> = {
    plain: {},
    'a full quota': { quota: object('ResourceQuota', 'pods', { spec: { hard: { pods: String(replicas) } } }) },
    'an immutable ConfigMap': { 'config.immutable': true },
    'a kept Deployment': { 'web.metadata.annotations': { 'helm.sh/resource-policy': 'keep' } },
  };
  const trait = draw('plain', ...Object.keys(traits));
  const base = withEdits(wellBuilt('web', replicas), {
    config: object('ConfigMap', 'settings', { data: { MODE: 'a' } }),
    schema: object('ConfigMap', 'schema', { data: { OLD: '1' } }),
    ...settings('settings'),
    'service/web.spec.type': null,
    'container.image': 'images.invalid/web:1',
    'container.env': variables({ STARTUP: '10s', LATENCY: '1ms', ON_SIGTERM: 'finish' }),
    'container.readinessProbe.timeoutSeconds': 10,
    ...traits[trait],
  });
  const possible = Object.keys(changes).filter((name) => tool === 'helm' || changes[name]?.hook === undefined);
  const names = [...new Set([draw(...possible), draw(...possible)])];
  const head = names.reduce((objects, name) => withEdits(objects, changes[name] ?? {}), base);
  return { title: `${tool}, ${replicas} pods, ${trait}: ${names.join(' and ')}`, tool, base, head };
}
