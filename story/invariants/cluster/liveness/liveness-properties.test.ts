/** Tests what the liveness properties miss in made-up clusters, and what they excuse. */

import { describe, expect, test } from 'vitest';
import {
  clusterObjectOf,
  deleting,
  type ObjectFields,
  type ObjectLists,
  objectOf,
  ownedBy,
  podOf,
  readyConditions,
  requesting,
  storedObjectsOf,
} from '../testing/made-up-objects.ts';
import { controllersDone } from './controllers-done.ts';
import { nodesReady } from './nodes-ready.ts';
import { podsRun } from './pods-run.ts';
import { servicesWhole } from './services-whole.ts';

type Case = [name: string, lists: ObjectLists, missing: string | undefined];

const node = (name: string, { spec = {}, status }: ObjectFields = {}) =>
  clusterObjectOf(name, {
    metadata: { labels: { host: name } },
    spec,
    status: { conditions: readyConditions, allocatable: { cpu: '2', pods: '2' }, ...status },
  });

test('the first node that is not Ready is missing', () => {
  expect(nodesReady.missing(storedObjectsOf({ nodes: [node('n1')] }))).toBeUndefined();
  const nodes = [node('n1'), node('n2', { status: { conditions: [] } })];
  expect(nodesReady.missing(storedObjectsOf({ nodes }))).toBe('node n2 is not Ready');
});

describe(controllersDone.name, () => {
  const pod = (name: string, status: object = { phase: 'Running' }, metadata: object = {}) =>
    podOf(name, { metadata: { ...ownedBy('ReplicaSet', 'web'), ...metadata }, status });
  const two = [pod('a'), pod('b', { phase: 'Pending' })];
  const inactive = [pod('c', { phase: 'Failed' }), pod('d', { phase: 'Succeeded' }), pod('e', {}, deleting)];
  const rejected = pod('r', { phase: 'Failed', reason: 'OutOfcpu' });
  const web = (kind: string, status: object) => [
    objectOf('web', {
      kind,
      metadata: { generation: 2 },
      spec: { replicas: 2 },
      status: { observedGeneration: 2, ...status },
    }),
  ];
  const failure = (type: string, status: string) => ({ conditions: [{ type, status }] });
  const short = 'has 0 pods, not 2';

  describe.each([
    ['replicasets.apps', 'ReplicaSet'],
    ['replicationcontrollers', 'ReplicationController'],
  ])('%s', (resource, kind) => {
    test.each([
      ['has its pods', { replicas: 2 }, [...two, ...inactive, podOf('bare')], undefined],
      ['has too few', { replicas: 2 }, inactive, short],
      ['has too many', { replicas: 2 }, [...two, pod('c')], 'has 3 pods, not 2'],
      ['reports too few', { replicas: 1 }, two, 'reports 1 pods, not 2'],
      ['is behind', { replicas: 2, observedGeneration: 1 }, two, 'has observedGeneration 1, not 2'],
      ['says that it cannot create pods', failure('ReplicaFailure', 'True'), [], undefined],
      ['can create pods again', failure('ReplicaFailure', 'False'), [], short],
      ['has another condition', failure('Available', 'True'), [], short],
      ['has its newest pod rejected', {}, [rejected, pod('next', { phase: 'Pending' })], undefined],
      ['had an earlier pod rejected', {}, [rejected, pod('next')], 'has 1 pods, not 2'],
    ])('one that %s', (_, status, pods, what) => {
      const objects = storedObjectsOf({ [resource]: web(kind, status), pods });
      expect(controllersDone.missing(objects)).toBe(what && `${kind} default/web ${what}`);
      expect(controllersDone.missing(objects, (uid) => uid === 'web')).toBeUndefined();
    });
  });

  const stale = 'has observedGeneration 1, not 2';
  const resources = {
    StatefulSet: 'statefulsets.apps',
    DaemonSet: 'daemonsets.apps',
    Deployment: 'deployments.apps',
    Job: 'jobs.batch',
  };
  const set = (name: string, count: number) =>
    objectOf(name, {
      metadata: ownedBy('Deployment', 'web'),
      status: { replicas: count, ...failure('ReplicaFailure', 'True') },
    });

  test.each<[keyof typeof resources, object, string | undefined]>([
    ['StatefulSet', { replicas: 2, availableReplicas: 2 }, undefined],
    ['StatefulSet', { replicas: 1, availableReplicas: 1 }, 'has 1 pods, not 2'],
    ['StatefulSet', { replicas: 1, availableReplicas: 0 }, undefined],
    ['StatefulSet', { observedGeneration: 1 }, stale],
    ['DaemonSet', { currentNumberScheduled: 2, desiredNumberScheduled: 2 }, undefined],
    ['DaemonSet', { currentNumberScheduled: 1, desiredNumberScheduled: 2 }, 'is missing a pod on some node'],
    ['DaemonSet', { observedGeneration: 1 }, stale],
    ['Deployment', { replicas: 3 }, undefined],
    ['Deployment', { replicas: 2 }, 'reports 2 pods, not 3'],
    ['Deployment', { observedGeneration: 1 }, stale],
    ['Job', { active: 2 }, undefined],
    ['Job', {}, 'reports 0 pods, not 2'],
  ])('a %s with the status %j', (kind, status, what) => {
    const lists = { [resources[kind]]: web(kind, status), pods: two, 'replicasets.apps': [set('a', 1), set('b', 2)] };
    expect(controllersDone.missing(storedObjectsOf(lists))).toBe(what && `${kind} default/web ${what}`);
  });

  test('a Deployment is excused by the rejected pods of its ReplicaSet', () => {
    const pods = [pod('r', { phase: 'Failed', reason: 'NodePorts' }, ownedBy('ReplicaSet', 'a'))];
    const lists = { 'deployments.apps': web('Deployment', {}), 'replicasets.apps': [set('a', 1)], pods };
    expect(controllersDone.missing(storedObjectsOf(lists))).toBeUndefined();
  });
});

describe(servicesWhole.name, () => {
  const missed = 'Service default/web does not route to pod default/a';
  const service = (spec: object) => ({ services: [objectOf('web', { spec: { selector: { app: 'web' }, ...spec } })] });
  const pod = ({ metadata, status }: ObjectFields) => ({
    pods: [
      podOf('a', {
        metadata: { labels: { app: 'web' }, ...metadata },
        status: { podIP: '10.0.0.1', conditions: readyConditions, ...status },
      }),
    ],
  });
  const slices = (name: string, ready: boolean, ...addresses: string[]) => ({
    'endpointslices.discovery.k8s.io': addresses.map((address) =>
      objectOf(address, {
        metadata: { labels: { 'kubernetes.io/service-name': name } },
        endpoints: [{ addresses: [address], conditions: { ready } }],
      }),
    ),
  });

  test.each<Case>([
    ['the pod is in no slice', {}, missed],
    ['it is in one of several', slices('web', true, '10.0.0.1', '10.0.0.2'), undefined],
    ['only another address is', slices('web', true, '10.0.0.2'), missed],
    ['its endpoint is not ready', slices('web', false, '10.0.0.1'), missed],
    ['it is in the slice of another Service', slices('db', true, '10.0.0.1'), missed],
    ['the Service has no selector', service({ selector: undefined }), undefined],
    ['the Service is an external name', service({ type: 'ExternalName' }), undefined],
    ['the pod has other labels', pod({ metadata: { labels: { app: 'db' } } }), undefined],
    ['the pod is in another namespace', pod({ metadata: { namespace: 'shop' } }), undefined],
    ['the pod is being deleted', pod({ metadata: deleting }), undefined],
    ['the pod is not ready', pod({ status: { conditions: [] } }), undefined],
    ['the pod has no address', pod({ status: { podIP: undefined } }), undefined],
  ])('%s', (_, lists, missing) => {
    const objects = storedObjectsOf({ ...service({}), ...pod({}), ...lists });
    expect(servicesWhole.missing(objects)).toBe(missing);
    expect(servicesWhole.missing(objects, (uid) => uid === 'web')).toBeUndefined();
  });
});

describe(podsRun.name, () => {
  const pending = (spec: object = {}, status: object = {}, metadata: object = {}) =>
    podOf('web', { metadata, spec: { ...requesting('1'), ...spec }, status: { phase: 'Pending', ...status } });
  const withSpec = (spec: object) => ({ pods: [pending(spec)] });
  const missingIn = (lists: ObjectLists) =>
    podsRun.missing(storedObjectsOf({ nodes: [node('n1')], pods: [pending()], ...lists }));
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
  const containers = [{ name: 'main', volumeMounts: [{ name: 'data', mountPath: '/data' }] }];
  const claim = (spec: object, metadata: object = {}) => ({
    persistentvolumeclaims: [
      objectOf('data', { kind: 'PersistentVolumeClaim', metadata, spec, status: { phase: 'Bound' } }),
    ],
  });
  const volume = (spec: object) => ({
    ...claim({ volumeName: 'disk' }),
    persistentvolumes: [clusterObjectOf('disk', { kind: 'PersistentVolume', spec })],
  });

  const fits = 'pod default/web is unscheduled, although it fits on n1';
  const tainted = (effect: string) => ({ nodes: [node('n1', { spec: { taints: [{ key: 'gpu', effect }] } })] });
  const beside = (cpu: string, nodeName: string, phase: string, count = 1) => {
    const other = (i: number) => podOf(`other-${i}`, { spec: { ...requesting(cpu), nodeName }, status: { phase } });
    return { pods: [pending(), ...Array.from({ length: count }, (_, i) => other(i))] };
  };
  const spread = (whenUnsatisfiable: string) => withSpec({ topologySpreadConstraints: [{ whenUnsatisfiable }] });
  const withPort = (port: object) => withSpec({ containers: [{ name: 'main', ports: [port] }] });

  test.each<Case>([
    ['a free node', {}, fits],
    ['a node that is not Ready', { nodes: [node('n1', { status: { conditions: [] } })] }, undefined],
    ['a cordoned node', { nodes: [node('n1', { spec: { unschedulable: true } })] }, undefined],
    ['a tainted node', tainted('NoSchedule'), undefined],
    ['a node that only prefers other pods', tainted('PreferNoSchedule'), fits],
    ['a toleration', { ...tainted('NoSchedule'), ...withSpec({ tolerations: [{ operator: 'Exists' }] }) }, fits],
    ['a selector for another node', withSpec({ nodeSelector: { host: 'n2' } }), undefined],
    ['exactly enough CPU', beside('1', 'n1', 'Running'), fits],
    ['a millicore too little', beside('1001m', 'n1', 'Running'), undefined],
    ['too many pods on the node', beside('1m', 'n1', 'Running', 2), undefined],
    ['a large pod on another node', beside('2', 'n2', 'Running'), fits],
    ['a large pod that has failed', beside('2', 'n1', 'Failed'), fits],
    ['a large pod that has succeeded', beside('2', 'n1', 'Succeeded'), fits],
    ['another scheduler', withSpec({ schedulerName: 'mine' }), undefined],
    ['a scheduling gate', withSpec({ schedulingGates: [{ name: 'wait' }] }), undefined],
    ['a claim for a device', withSpec({ resourceClaims: [{ name: 'gpu' }] }), undefined],
    ['pod affinity', withSpec({ affinity: { podAffinity: {} } }), undefined],
    ['pod anti-affinity', withSpec({ affinity: { podAntiAffinity: {} } }), undefined],
    ['a required spread', spread('DoNotSchedule'), undefined],
    ['a preferred spread', spread('ScheduleAnyway'), fits],
    ['a host port', withPort({ hostPort: 80 }), undefined],
    ['an ordinary port', withPort({ containerPort: 80 }), fits],
  ])('an unscheduled pod with %s', (_, lists, missing) => {
    expect(missingIn(lists)).toBe(missing);
  });

  test('a pod that the plugin of an add-on refuses is excused', () => {
    const objects = storedObjectsOf({ nodes: [node('n1')], pods: [pending()] });
    expect(podsRun.missing(objects, undefined, ['default/web'])).toBeUndefined();
  });

  const onNode = (name: string) => {
    const matchExpressions = [{ key: 'host', operator: 'In', values: [name] }];
    return volume({ nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } } });
  };
  const ofClass = (fields: object, metadata: object = {}) => {
    const local = { provisioner: 'rancher.io/local-path', volumeBindingMode: 'WaitForFirstConsumer', ...fields };
    return {
      ...claim({ storageClassName: 'local' }, metadata),
      'storageclasses.storage.k8s.io': [clusterObjectOf('local', local)],
    };
  };

  test.each<Case>([
    ['does not exist', {}, undefined],
    ['has a volume on the node', onNode('n1'), fits],
    ['has a volume on another node', onNode('n2'), undefined],
    ['would be provisioned there', ofClass({}), fits],
    ['is being deleted', ofClass({}, deleting), undefined],
    ['has an unknown provisioner', ofClass({ provisioner: 'example.com/disks' }), undefined],
    ['should have been bound at once', ofClass({ volumeBindingMode: 'Immediate' }), undefined],
    ['waits for another node', ofClass({}, { annotations: { 'volume.kubernetes.io/selected-node': 'n2' } }), undefined],
  ])('an unscheduled pod whose claim %s', (_, lists, missing) => {
    expect(missingIn({ ...withSpec({ volumes }), ...lists })).toBe(missing);
  });

  const stuck = 'pod default/web is on n1 but is not running';
  const bound = (status: object, spec: object = {}) => ({ pods: [pending({ nodeName: 'n1', ...spec }, status)] });
  const waiting = (reason: string) => [{ name: 'main', state: { waiting: { reason } } }];
  const init = (state: object, ready: boolean) => bound({ initContainerStatuses: [{ name: 'init', state, ready }] });
  const withSecret = bound({}, { containers, volumes: [{ name: 'data', secret: { secretName: 'tls' } }] });

  test.each<Case>([
    ['runs', bound({ phase: 'Running' }), undefined],
    ['is still being created', bound({ containerStatuses: waiting('ContainerCreating') }), stuck],
    ['lacks its image', bound({ containerStatuses: waiting('ImagePullBackOff') }), undefined],
    ['has a crashing init container', bound({ initContainerStatuses: waiting('CrashLoopBackOff') }), undefined],
    ['runs an init container', init({ running: {} }, false), undefined],
    ['has a sidecar that keeps exiting', init({ terminated: { exitCode: 0 } }, false), undefined],
    ['has finished its init container', init({ terminated: { exitCode: 0 } }, true), stuck],
    ['has not restarted a failed init container', init({ terminated: { exitCode: 1 } }, false), stuck],
    ['lacks a Secret', withSecret, undefined],
    ['has its Secret', { ...withSecret, secrets: [objectOf('tls', { data: {} })] }, stuck],
    ['lacks its claim', bound({}, { containers, volumes }), undefined],
    ['has its volume', { ...bound({}, { containers, volumes }), ...volume({ hostPath: { path: '/data' } }) }, stuck],
  ])('a bound pod that %s', (_, lists, missing) => {
    expect(missingIn(lists)).toBe(missing);
  });

  const disk = { csi: { driver: 'disks', volumeHandle: 'disk' }, accessModes: ['ReadWriteOnce'] };
  test.each<[string, object, ObjectFields, string | undefined]>([
    ['runs on another node', disk, {}, undefined],
    ['runs on the same node', disk, { spec: { nodeName: 'n1' } }, stuck],
    ['has ended', disk, { status: { phase: 'Failed' } }, stuck],
    ['is in another namespace', disk, { metadata: { namespace: 'shop' } }, stuck],
    ['has no claim', disk, { spec: { volumes: [] } }, stuck],
    ['can share it', { ...disk, accessModes: ['ReadWriteMany'] }, {}, stuck],
    ['needs no attachment', { hostPath: { path: '/data' }, accessModes: ['ReadWriteOnce'] }, {}, stuck],
  ])('a bound pod with a disk, beside a pod that %s', (_, spec, fields, missing) => {
    const other = podOf('other', {
      status: { phase: 'Running' },
      ...fields,
      spec: { nodeName: 'n2', volumes, ...fields.spec },
    });
    const drivers = [clusterObjectOf('disks', { spec: { attachRequired: false } })];
    const pods = [pending({ nodeName: 'n1', volumes }), other];
    expect(missingIn({ ...volume(spec), pods, 'csidrivers.storage.k8s.io': drivers })).toBe(missing);
  });

  const remains = 'pod default/web was deleted but still exists';
  const hooked = { containers: [{ name: 'main', lifecycle: { postStart: {} } }] };
  const starting = { containerStatuses: waiting('ContainerCreating') };
  test.each([
    ['is starting', pending({}, starting, deleting), remains],
    ['has a finalizer', pending({}, {}, { ...deleting, finalizers: ['example.com/keep'] }), undefined],
    ['may be in its postStart hook', pending(hooked, starting, deleting), undefined],
    ['is past its postStart hook', pending(hooked, {}, deleting), remains],
  ])('a deleted pod that %s', (_, pod, missing) => {
    expect(missingIn({ pods: [pod] })).toBe(missing);
  });
});
