/**
 * Goal: the components treat odd words in labels, selectors, variables, files and names as any others.
 *
 * Method: two clusters get the same objects, one with the odd words and one with their twins, and must end up alike.
 */

import { expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { threeWayPatch } from '../../protocol/kubernetes/kubectl/three-way-patch.ts';
import type { KubernetesObject, Pod } from '../../protocol/objects.ts';
import { startTestCluster } from '../test-cluster.ts';
import { withTwins } from './odd-words.ts';

const container = `{ name: constructor, image: busybox, command: [sleep, '3600'] }`;
const podOf = (name: string, spec: string, labels = '') =>
  `{ apiVersion: v1, kind: Pod, metadata: { name: ${name}, labels: { ${labels} } }, spec: { containers: [${container}], ${spec} } }`;
const nodeAffinity = (operator: string) =>
  `affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions: [{ key: toString, operator: ${operator} }] }] } } }`;
const required = (kind: string, more = '') =>
  `affinity: { ${kind}: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: valueOf, labelSelector: {}, ${more} }] } }`;

const manifests = [
  `{ apiVersion: v1, kind: ConfigMap, metadata: { name: constructor }, data: { __proto__: a, constructor: b, toJSON: c } }`,
  `{ apiVersion: v1, kind: Secret, metadata: { name: constructor }, type: constructor, stringData: { __proto__: d } }`,
  `{ apiVersion: node.k8s.io/v1, kind: RuntimeClass, metadata: { name: constructor }, handler: runc, scheduling: { nodeSelector: { constructor: a } } }`,
  `{ apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: { name: constructor }, spec: { minAvailable: 0, selector: { matchLabels: { toJSON: a } } } }`,
  `{ apiVersion: v1, kind: Service, metadata: { name: constructor }, spec: { selector: { toJSON: a }, ports: [{ name: constructor, port: 80 }] } }`,
  `{ apiVersion: v1, kind: PersistentVolumeClaim, metadata: { name: constructor }, spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } } }`,
  `
apiVersion: v1
kind: Pod
metadata: { name: constructor, labels: { toJSON: a } }
spec:
  runtimeClassName: constructor
  containers:
    - name: constructor
      image: busybox
      command: [sleep, '3600']
      envFrom: [{ configMapRef: { name: constructor } }]
      env:
        - { name: toString, value: $(__proto__)$(valueOf) }
        - { name: A, valueFrom: { configMapKeyRef: { name: constructor, key: valueOf, optional: true } } }
        - { name: B, valueFrom: { secretKeyRef: { name: constructor, key: __proto__ } } }
        - { name: C, valueFrom: { fieldRef: { fieldPath: "metadata.labels['valueOf']" } } }
      volumeMounts:
        - { name: all, mountPath: /m/all }
        - { name: all, mountPath: /m/one, subPath: __proto__ }
        - { name: some, mountPath: /m/some }
        - { name: constructor, mountPath: /m/empty }
        - { name: claim, mountPath: /m/claim }
  volumes:
    - { name: all, configMap: { name: constructor } }
    - name: some
      secret: { secretName: constructor, optional: true, items: [{ key: __proto__, path: __proto__ }, { key: valueOf, path: x }] }
    - { name: constructor, emptyDir: {} }
    - { name: claim, persistentVolumeClaim: { claimName: constructor } }`,
  podOf('exists', nodeAffinity('Exists')),
  podOf('absent', nodeAffinity('DoesNotExist')),
  podOf('together', required('podAffinity')),
  podOf('apart', required('podAntiAffinity', 'matchLabelKeys: [toString]')),
  podOf(
    'spread',
    'topologySpreadConstraints: [{ maxSkew: 1, topologyKey: valueOf, whenUnsatisfiable: DoNotSchedule }]',
  ),
];

const files = ['all/__proto__', 'all/constructor', 'all/valueOf', 'one', 'some/__proto__', 'some/x'];
const script = `env
for place in empty claim; do cat /m/$place/valueOf; echo e > /m/$place/__proto__; cat /m/$place/__proto__; ls /m/$place; done
for file in ${files.join(' ')}; do echo $file; cat /m/$file; echo; done`;

/** Plays the cluster, with each text adapted. Returns what has become of it. */
function outcomeWith(adapt: (text: string) => string): string {
  const cluster = startTestCluster({ nodes: 1 });
  const name = adapt('constructor');
  cluster.join(name, { labels: { [name]: 'a' } });
  cluster.until('both nodes are Ready', () => cluster.readyNodes().length === 2);
  const condition = { type: name, status: 'name' };
  cluster.call('object.patch', {
    resource: 'nodes',
    name,
    subresource: 'status',
    patchType: 'strategic',
    patch: { status: { conditions: [condition] } },
  });
  for (const document of parseAllDocuments(adapt(manifests.join('\n---\n'))))
    cluster.create(document.toJS() as KubernetesObject);
  cluster.engine.runFor(60_000);
  const pods = cluster.list<Pod>('pods', { namespace: 'default' }).map(({ metadata, status }) => {
    const waitsFor = status?.conditions?.find(({ type }) => type === 'PodScheduled')?.message ?? '';
    return `${metadata.name} ${status?.phase} ${waitsFor}`;
  });
  const statusOf = (resource: string) => cluster.get<Pod>(resource, name).status as Record<string, unknown>;
  return [
    ...pods,
    `healthy: ${statusOf('poddisruptionbudgets.policy').currentHealthy}`,
    `taints: ${JSON.stringify(cluster.get<KubernetesObject & { spec: { taints?: unknown } }>('nodes', name).spec.taints)}`,
    cluster.exec(name, ['sh', '-c', adapt(script)]).output.replace(/^\w+_(PORT|SERVICE).*\n/gm, ''),
  ].join('\n');
}

test('scheduler, kubelet and controllers do with odd words what they do with their twins', () => {
  const outcome = outcomeWith(String);
  expect(withTwins(outcome)).toBe(outcomeWith(withTwins));
  for (const line of [
    'exists Pending',
    'absent Running',
    'healthy: 1',
    '__proto__=a',
    'some/__proto__\nd',
    'e\n__proto__',
  ])
    expect(outcome).toContain(line);
});

test('client-side apply adds, changes and removes odd keys', () => {
  const last = '{"constructor":"a","toString":"a"}';
  const wanted = '{"__proto__":"b","toString":"b","valueOf":{}}';
  const patch = threeWayPatch(JSON.parse(last), JSON.parse(wanted), JSON.parse(last), undefined);
  expect(JSON.stringify(patch)).toBe('{"__proto__":"b","toString":"b","valueOf":{},"constructor":null}');
});
