/** The inputs of the entrances: shops whose front ends call a stock service, and a rollout that breaks one of them. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

const images = [
  { image: 'registry.example/front', workload: { latencyMs: 8, dependencies: [{ target: 'stock:80' }] } },
  { image: 'registry.example/stock', workload: { startupMs: 1500, latencyMs: 3 } },
  { image: 'registry.example/stock:broken', workload: { startupMs: 1500, errorRate: 0.3 } },
];

function serviceOf(name: string, namespace: string, replicas: number): object[] {
  const labels = { app: name };
  const metadata = { name, namespace };
  const container = {
    name,
    image: `registry.example/${name}`,
    ports: [{ containerPort: 80 }],
    resources: { requests: { cpu: '100m', memory: '64Mi' } },
    readinessProbe: { tcpSocket: { port: 80 } },
  };
  const template = { metadata: { labels }, spec: { containers: [container] } };
  return [
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: labels, ports: [{ port: 80 }] } },
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata,
      spec: { replicas, selector: { matchLabels: labels }, template },
    },
  ];
}

function shopOf(namespace: string): object[] {
  return [
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } },
    ...serviceOf('front', namespace, 4),
    ...serviceOf('stock', namespace, 3),
  ];
}

/** A test as users write them: the same shops lose a node, and recover. */
const worldProgram = `import { readFileSync } from 'node:fs';
import { cluster } from 'troupe/testing';

const story = JSON.parse(readFileSync('passes.yaml', 'utf8'));
const world = cluster(story.cluster);
world.apply('manifests.yaml');
world.until({ ready: 'all' });
world.do({ crash: { node: 'node-1' } });
world.until({ nodes: { status: 'NotReady' } });
world.expect({ ready: 'all' }, { within: '8m' });
world.end();
`;

const searchProgram = `import { search } from 'troupe/testing';

await search('calm.yaml', { runs: 3, shrink: false, output: 'searched' });
`;

/** Its controller gives each namespace a ConfigMap. */
const controllerProgram = `import { testController } from 'troupe/testing';

const greeter = {
  name: 'greeter',
  watches: ['namespaces', 'configmaps'],
  *reconcile({ name }, client) {
    const metadata = { namespace: name, name: 'greeting' };
    if (client.cached('configmaps', metadata) === undefined)
      yield* client.create('configmaps', { apiVersion: 'v1', kind: 'ConfigMap', metadata });
  },
};
await testController(greeter, { workload: 'workload.yaml', patterns: ['crash'] });
`;

/** Writes all inputs for a number of shops into a folder. Each shop has seven pods, and comes with two nodes. */
export function writeInputs(folder: string, shopCount: number): void {
  const shops = Array.from({ length: shopCount }, (_, i) => `shop-${i + 1}`);
  const manifests = shops.flatMap(shopOf);
  const traffic = shops.map((name) => ({ name, to: `http://front.${name}/`, rate: '8/s', from: '40s' }));
  const calm = { name: 'shops', cluster: { nodes: 2 * shopCount, images }, manifests, traffic, end: '4m' };
  const broken = { spec: { template: { spec: { containers: [{ name: 'stock', image: images[2]?.image }] } } } };
  const story = [
    { at: '70s', restart: { component: 'kube-scheduler' } },
    { at: '150s', patch: { 'shop-1/deployment/stock': broken } },
  ];
  const namespaces = shops.map((name) => ({ apply: { apiVersion: 'v1', kind: 'Namespace', metadata: { name } } }));
  const files = {
    'calm.yaml': JSON.stringify(calm),
    'passes.yaml': JSON.stringify({ ...calm, story }),
    'fails.yaml': JSON.stringify({ ...calm, story, expect: [{ traffic: { success: '>= 99.9%' } }] }),
    'manifests.yaml': manifests.map((one) => JSON.stringify(one)).join('\n---\n'),
    'workload.yaml': JSON.stringify({ story: namespaces }),
    'world.mjs': worldProgram,
    'search.mjs': searchProgram,
    'controller.mjs': controllerProgram,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
}
