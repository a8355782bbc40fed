/** kubectl in a pod acts as the pod's service account. */

import { beforeAll, expect, test } from 'vitest';
import type { Pod } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

let cluster: TestCluster;
let count = 0;

/** Runs a pod to its end, and returns its exit code and its log. */
function runPod(container: object, serviceAccountName = 'admin'): [number | undefined, string] {
  const name = `task-${++count}`;
  const containers = [{ name: 'main', image: 'bitnami/kubectl', ...container }];
  cluster.create<Pod>({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name },
    spec: { restartPolicy: 'Never', serviceAccountName, containers },
  });
  const ended = () => cluster.get<Pod>('pods', name).status?.containerStatuses?.[0]?.state?.terminated;
  cluster.until('it has ended', () => ended() !== undefined);
  return [ended()?.exitCode, [cluster.logs(name)].flat().join('\n').trimEnd()];
}

const runScript = (script: string) => runPod({ command: ['sh', '-ec', script] });

beforeAll(() => {
  cluster = startTestCluster({ nodes: 1 });
  cluster.create({ apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'admin' } });
  cluster.create({
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'ClusterRoleBinding',
    metadata: { name: 'admin' },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'cluster-admin' },
    subjects: [{ kind: 'ServiceAccount', name: 'admin', namespace: 'default' }],
  });
});

test('without the permission it fails', () => {
  expect(runPod({ image: 'registry.k8s.io/kubectl:v1.36.1', args: ['get', 'secrets'] }, 'default')).toEqual([
    1,
    'Error from server (Forbidden): secrets is forbidden: User "system:serviceaccount:default:default" cannot list resource "secrets" in API group "" in the namespace "default"',
  ]);
  expect(runPod({ args: ['auth', 'can-i', 'get', 'pods'] }, 'default')).toEqual([1, 'no']);
});

test('it applies a Deployment, waits for it, changes it and deletes it', () => {
  const [exitCode, log] = runScript(`kubectl apply -f - <<END
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec: { containers: [{ name: web, image: nginx }] }
END
kubectl rollout status deploy/web | tail -n 1
kubectl scale deployment web --replicas=2
kubectl wait --for=jsonpath='{.status.readyReplicas}'=2 deployment/web
kubectl get deploy --no-headers | cut -c1-9
kubectl rollout restart deployment web
kubectl label deploy web tier=front
kubectl -n default patch deploy web -p '{"spec":{"replicas":0}}'
kubectl wait --for=delete pod -l app=web > /dev/null
kubectl get pods -l app=web
kubectl delete deploy -l tier=front
kubectl delete deploy web --ignore-not-found
kubectl get deploy web`);
  expect([exitCode, ...log.split('\n')]).toEqual([
    1,
    'deployment.apps/web created',
    'deployment "web" successfully rolled out',
    'deployment.apps/web scaled',
    'deployment.apps/web condition met',
    'web   2/2',
    'deployment.apps/web restarted',
    'deployment.apps/web labeled',
    'deployment.apps/web patched',
    'No resources found in default namespace.',
    'deployment.apps "web" deleted',
    'Error from server (NotFound): deployments.apps "web" not found',
  ]);
});

test('it makes a Secret in a pipe, and its wait times out', () => {
  const apply = 'kubectl create secret generic db --from-literal=user=$1 --dry-run=client -o yaml | kubectl apply -f -';
  expect(
    runScript(`put() { ${apply}; }; put a; put a; put b
      kubectl get secret db -o jsonpath='{.data.user}' | base64 -d; echo
      kubectl wait --for=condition=Ready secret/db --timeout=3s`),
  ).toEqual([
    1,
    'secret/db created\nsecret/db unchanged\nsecret/db configured\nb\nerror: timed out waiting for the condition on secrets/db',
  ]);
});

test('it finds custom resources by discovery', () => {
  const versions = [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }];
  const spec = { group: 'example.com', scope: 'Namespaced', names: { plural: 'boats', kind: 'Boat' }, versions };
  const definition = {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'boats.example.com' },
    spec,
  };
  const [exitCode, log] = runScript(`echo '${JSON.stringify(definition)}' | kubectl apply --server-side -f - > /dev/null
    kubectl wait --for condition=established crd/boats.example.com > /dev/null
    echo '{ apiVersion: example.com/v1, kind: Boat, metadata: { name: dinghy } }' | kubectl create -f -
    kubectl get boat -A -o name; kubectl get ships`);
  expect([exitCode, log]).toEqual([
    1,
    `boat.example.com/dinghy created\nboat.example.com/dinghy\nerror: the server doesn't have a resource type "ships"`,
  ]);
});
