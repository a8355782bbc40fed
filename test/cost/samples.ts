/**
 * A valid object of each kind that has numbers. A sample needs only the parts without which a number would be refused or
 * ignored: the numbers themselves are found in the schema.
 */

import type { KubernetesObject } from '../../protocol/objects.ts';

/** An object, and what makes the cluster act on its numbers. */
export interface Sample {
  readonly object: KubernetesObject;
  /** The objects that it needs, and those that use it. */
  readonly beside?: readonly KubernetesObject[];
  readonly users?: readonly KubernetesObject[];
  /** A merge patch that is applied halfway, such as one that starts a rollout. */
  readonly update?: object;
  /** How long the cluster runs before that, and after it. */
  readonly forMs?: number;
  /** How the paths of the fields begin, if another sample plays the rest. */
  readonly only?: string;
}

function make(type: string, fields: object, name = 'web'): KubernetesObject {
  const [apiVersion = '', kind = ''] = type.split(' ');
  return { apiVersion, kind, metadata: { name, labels }, ...fields };
}

const labels = { app: 'web' };
const selector = { matchLabels: labels };
const container = {
  name: 'web',
  image: 'nginx',
  ports: [{ containerPort: 80 }],
  resources: { requests: { cpu: '10m' } },
};
const podSpec = { containers: [container] };
const template = { metadata: { labels }, spec: podSpec };
const pod = (spec: object = {}, name = 'web') => make('v1 Pod', { spec: { ...podSpec, ...spec } }, name);
const podWith = (fields: object, spec: object = {}) => pod({ containers: [{ ...container, ...fields }], ...spec });
/** No count of pods may be larger than these. */
const status = { replicas: 2 ** 31 - 1, readyReplicas: 2 ** 31 - 1 };
const deployment = make('apps/v1 Deployment', { spec: { replicas: 2, selector, template }, status });
const service = make('v1 Service', { spec: { selector: labels, ports: [{ port: 80 }] } });
const rollout = { spec: { template: { metadata: { annotations: { version: '2' } } } } };
const conditions = [{ type: 'Done', status: 'True', reason: 'Done', lastTransitionTime: '2026-01-01T00:00:00Z' }];

const storage = { storage: '1Gi' };
const claimSpec = { accessModes: ['ReadWriteOnce'], resources: { requests: storage, limits: storage } };
const claim = make('v1 PersistentVolumeClaim', {
  spec: claimSpec,
  status: { capacity: storage, allocatedResources: storage },
});
const claimUser = pod({ volumes: [{ name: 'a', persistentVolumeClaim: { claimName: 'web' } }] });
const volumeSpec = { accessModes: ['ReadWriteOnce'], capacity: storage, csi: { driver: 'a.test', volumeHandle: 'a' } };

const statefulSet = (spec: object) =>
  make('apps/v1 StatefulSet', { spec: { replicas: 2, selector, template, ...spec }, status });
const jobSpec = (script: string, spec: object = {}) => ({
  template: { spec: { restartPolicy: 'Never', containers: [{ ...container, command: ['sh', '-c', script] }] } },
  ...spec,
});

const probe = { httpGet: { port: 80 }, periodSeconds: 1 };
const items = [{ key: 'a', path: 'a' }];
const term = { labelSelector: selector, topologyKey: 'kubernetes.io/hostname' };
const toleration = { key: 'a', operator: 'Exists', effect: 'NoExecute' };
const amounts = { cpu: '10m', memory: '100Mi', 'ephemeral-storage': '1Mi' };
const oldVolumes = {
  awsElasticBlockStore: { volumeID: 'a' },
  gcePersistentDisk: { pdName: 'a' },
  fc: { targetWWNs: ['a'], lun: 0 },
  iscsi: { targetPortal: '10.0.0.1', iqn: 'iqn.2001-04.test.a:b' },
};
const volumes = Object.entries({
  configMap: { name: 'web', items },
  secret: { secretName: 'web', optional: true },
  downwardAPI: { items: [{ path: 'a', fieldRef: { fieldPath: 'metadata.name' } }] },
  emptyDir: {},
  projected: { sources: [{ serviceAccountToken: { path: 'token' } }] },
}).map(([kind, source]) => ({ name: kind.toLowerCase(), [kind]: source }));

const autoscaler = (metric: object) =>
  make('autoscaling/v2 HorizontalPodAutoscaler', {
    spec: {
      scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' },
      maxReplicas: 4,
      metrics: [{ type: 'Resource', resource: { name: 'cpu', target: metric } }],
      behavior: { scaleUp: { policies: [{ type: 'Percent', value: 100, periodSeconds: 15 }] } },
    },
  });

const resourceGroup = 'resource.k8s.io/v1';
const deviceClass = make(`${resourceGroup} DeviceClass`, { spec: {} });
const capacity = (requestPolicy: object) => ({ value: '9e999', requestPolicy });
const device = {
  name: 'a',
  allowMultipleAllocations: true,
  attributes: { index: { int: 0 } },
  capacity: {
    a: capacity({ default: '0', validRange: { min: '0' } }),
    b: capacity({ default: '0', validValues: ['0', '1'] }),
  },
};
const sliceOf = (fields: object) =>
  make(`${resourceGroup} ResourceSlice`, {
    spec: { driver: 'a.test', nodeName: 'node-1', pool: { name: 'a', resourceSliceCount: 1 }, ...fields },
  });
const slice = sliceOf({ devices: [device] });
const request = { deviceClassName: 'web', tolerations: [toleration], capacity: { requests: { a: '1' } } };
const requests = [
  { name: 'a', exactly: request },
  { name: 'b', firstAvailable: [{ name: 'a', ...request }] },
];
const deviceClaim = make(`${resourceGroup} ResourceClaim`, { spec: { devices: { requests } } });
const deviceUser = podWith(
  { resources: { claims: [{ name: 'a' }] } },
  { resourceClaims: [{ name: 'a', resourceClaimName: 'web' }] },
);

const webhook = (kind: string) =>
  make(`admissionregistration.k8s.io/v1 ${kind}WebhookConfiguration`, {
    webhooks: [
      {
        name: 'a.b.test',
        clientConfig: { service: { namespace: 'default', name: 'web' } },
        rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['configmaps'] }],
        sideEffects: 'None',
        admissionReviewVersions: ['v1'],
        failurePolicy: 'Ignore',
      },
    ],
  });
const configMap = make('v1 ConfigMap', { data: { a: 'b' } });
const flowControl = 'flowcontrol.apiserver.k8s.io/v1';
const checked = (type: string, fields: object) => ({
  type,
  'x-kubernetes-validations': [{ rule: 'self == self' }],
  ...fields,
});
const eventTime = '2026-01-01T00:00:00.000000Z';
const regarding = { kind: 'Pod', namespace: 'default', name: 'web' };
const series = { count: 2, lastObservedTime: eventTime };
const eventFields = { eventTime, series, type: 'Normal', reason: 'A', action: 'A', reportingInstance: 'a' };

/** The samples, by what they are. */
export const samples: Readonly<Record<string, Sample>> = {
  Deployment: { object: deployment, update: rollout },
  ReplicaSet: { object: make('apps/v1 ReplicaSet', { spec: { selector, template }, status }) },
  ReplicationController: { object: make('v1 ReplicationController', { spec: { selector: labels, template }, status }) },
  DaemonSet: { object: make('apps/v1 DaemonSet', { spec: { selector, template } }), update: rollout },
  'DaemonSet with surge': {
    object: make('apps/v1 DaemonSet', {
      spec: { selector, template, updateStrategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } } },
    }),
    update: rollout,
    only: 'spec.updateStrategy',
  },
  StatefulSet: { object: statefulSet({}), update: rollout },
  'parallel StatefulSet': { object: statefulSet({ podManagementPolicy: 'Parallel' }), update: rollout, only: 'spec' },
  ControllerRevision: { object: make('apps/v1 ControllerRevision', { data: {} }), users: [statefulSet({})] },
  Job: { object: make('batch/v1 Job', { spec: jobSpec('exit 1') }) },
  'Indexed Job': {
    object: make('batch/v1 Job', {
      spec: jobSpec('exit $JOB_COMPLETION_INDEX', {
        completionMode: 'Indexed',
        completions: 3,
        parallelism: 3,
        backoffLimitPerIndex: 1,
        maxFailedIndexes: 3,
        podFailurePolicy: { rules: [{ action: 'FailIndex', onExitCodes: { operator: 'In', values: [2] } }] },
        successPolicy: { rules: [{ succeededCount: 2 }] },
      }),
    }),
    only: 'spec',
  },
  'Job that succeeds by a range of indexes': {
    object: make('batch/v1 Job', {
      spec: jobSpec('true', {
        completionMode: 'Indexed',
        completions: 2 ** 31 - 1,
        successPolicy: { rules: [{ succeededIndexes: `0-${2 ** 31 - 2}` }] },
      }),
    }),
    only: 'spec',
  },
  CronJob: {
    object: make('batch/v1 CronJob', { spec: { schedule: '@every 2s', jobTemplate: { spec: jobSpec('true') } } }),
  },
  HorizontalPodAutoscaler: {
    object: autoscaler({ type: 'Utilization', averageUtilization: 1 }),
    beside: [deployment],
    forMs: 30_000,
  },
  'HorizontalPodAutoscaler by value': {
    object: autoscaler({ type: 'AverageValue', averageValue: '1n' }),
    beside: [deployment],
    forMs: 30_000,
    only: 'spec.m',
  },
  PodDisruptionBudget: {
    object: make('policy/v1 PodDisruptionBudget', { spec: { selector }, status: { conditions } }),
    beside: [deployment],
  },
  'Pod with probes and hooks': {
    object: podWith({
      startupProbe: probe,
      readinessProbe: { tcpSocket: { port: 80 } },
      livenessProbe: { grpc: { port: 81 }, periodSeconds: 1 },
      lifecycle: { postStart: { httpGet: { port: 80 } }, preStop: { sleep: { seconds: 1 } } },
      restartPolicy: 'Always',
      restartPolicyRules: [{ action: 'Restart', exitCodes: { operator: 'In', values: [1] } }],
      env: [{ name: 'A', valueFrom: { resourceFieldRef: { resource: 'requests.cpu' } } }],
    }),
    only: 'spec.containers',
  },
  'Pod with resources': {
    object: podWith({
      resources: { requests: amounts, limits: { cpu: '9e999', memory: '9e999', 'ephemeral-storage': '9e999' } },
    }),
    only: 'spec.containers.0.resources',
  },
  'Pod on its node': {
    object: podWith({ resources: { limits: { ...amounts, 'nvidia.com/gpu': '0' } } }, { nodeName: 'node-1' }),
    only: 'spec.containers.0.resources',
  },
  'Pod with volumes': {
    object: podWith({ volumeMounts: volumes.map(({ name }) => ({ name, mountPath: `/${name}` })) }, { volumes }),
    beside: [configMap],
    only: 'spec.volumes',
  },
  'Pod with old volumes': {
    object: pod({
      volumes: Object.entries(oldVolumes).map(([kind, source], i) => ({ name: `v${i}`, [kind]: source })),
    }),
    only: 'spec.volumes',
  },
  Pod: {
    object: {
      ...pod({
        tolerations: [toleration],
        topologySpreadConstraints: [{ ...term, maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule' }],
        affinity: {
          nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, preference: {} }] },
          podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, podAffinityTerm: term }] },
        },
      }),
      status: { conditions, containerStatuses: [{ name: 'web' }] },
    } as KubernetesObject,
  },
  Node: { object: make('v1 Node', { status: { capacity: { cpu: '1', memory: '1Gi', pods: '1' } } }), users: [pod()] },
  'Node with a machine': {
    object: {
      ...make('v1 Node', { status: { capacity: { cpu: '1', memory: '1Gi', pods: '1', 'nvidia.com/gpu': '1' } } }),
      metadata: { name: 'web', annotations: { 'troupe/machine': 'true' } },
    },
    users: [pod({ nodeName: 'web' })],
    only: 'status.capacity',
  },
  Service: {
    object: make('v1 Service', {
      spec: {
        selector: labels,
        ports: [{ port: 80 }],
        type: 'LoadBalancer',
        externalTrafficPolicy: 'Local',
        sessionAffinity: 'ClientIP',
      },
      status: { conditions, loadBalancer: { ingress: [{ ip: '192.0.2.1', ports: [{ port: 80, protocol: 'TCP' }] }] } },
    }),
    beside: [pod()],
  },
  Endpoints: {
    object: make('v1 Endpoints', { subsets: [{ addresses: [{ ip: '192.0.2.1' }], ports: [{ port: 80 }] }] }),
    beside: [make('v1 Service', { spec: { ports: [{ port: 80 }] } })],
  },
  EndpointSlice: { object: make('discovery.k8s.io/v1 EndpointSlice', { addressType: 'IPv4', endpoints: [] }) },
  Ingress: {
    object: make('networking.k8s.io/v1 Ingress', {
      spec: { defaultBackend: { service: { name: 'web', port: { number: 80 } } } },
      status: { loadBalancer: { ingress: [{ ip: '192.0.2.1', ports: [{ port: 80, protocol: 'TCP' }] }] } },
    }),
  },
  NetworkPolicy: {
    object: make('networking.k8s.io/v1 NetworkPolicy', {
      spec: { podSelector: {}, ingress: [{ ports: [{ port: 1 }], from: [{ ipBlock: { cidr: '0.0.0.0/0' } }] }] },
    }),
    beside: [pod(), service],
  },
  PersistentVolumeClaim: { object: claim, users: [claimUser] },
  PersistentVolume: { object: make('v1 PersistentVolume', { spec: volumeSpec }) },
  'PersistentVolume on iSCSI': {
    object: make('v1 PersistentVolume', { spec: { ...volumeSpec, csi: undefined, iscsi: oldVolumes.iscsi } }),
    only: 'spec.iscsi',
  },
  CSIDriver: { object: make('storage.k8s.io/v1 CSIDriver', { spec: { tokenRequests: [{ audience: 'a' }] } }) },
  CSINode: {
    object: make('storage.k8s.io/v1 CSINode', { spec: { drivers: [{ name: 'a.test', nodeID: 'a' }] } }, 'node-1'),
  },
  CSIStorageCapacity: { object: make('storage.k8s.io/v1 CSIStorageCapacity', { storageClassName: 'a' }) },
  VolumeAttachment: {
    object: make('storage.k8s.io/v1 VolumeAttachment', {
      spec: { attacher: 'a.test', nodeName: 'node-1', source: { persistentVolumeName: 'a' } },
    }),
  },
  LimitRange: {
    object: make('v1 LimitRange', { spec: { limits: [{ type: 'Container', max: { cpu: '9e999' } }] } }),
    users: [pod()],
  },
  ResourceQuota: { object: make('v1 ResourceQuota', { spec: { hard: { pods: '5', cpu: '1' } } }), users: [deployment] },
  RuntimeClass: {
    object: make('node.k8s.io/v1 RuntimeClass', { handler: 'a', scheduling: { tolerations: [toleration] } }),
    users: [pod({ runtimeClassName: 'web' })],
  },
  PriorityClass: { object: make('scheduling.k8s.io/v1 PriorityClass', {}), users: [pod({ priorityClassName: 'web' })] },
  ResourceClaim: { object: deviceClaim, beside: [deviceClass, slice], users: [deviceUser] },
  ResourceSlice: { object: slice, beside: [deviceClass], users: [deviceUser, deviceClaim] },
  'ResourceSlice with counters': {
    object: sliceOf({ sharedCounters: [{ name: 'a', counters: { a: { value: '1' } } }] }),
    only: 'spec.sharedCounters',
  },
  Lease: { object: make('coordination.k8s.io/v1 Lease', {}) },
  Event: { object: make('v1 Event', { ...eventFields, involvedObject: regarding, reportingComponent: 'a.test/a' }) },
  'Event of events.k8s.io': {
    object: make('events.k8s.io/v1 Event', { ...eventFields, regarding, reportingController: 'a.test/a' }),
  },
  MutatingWebhookConfiguration: { object: webhook('Mutating'), users: [configMap] },
  APIService: {
    object: make(
      'apiregistration.k8s.io/v1 APIService',
      {
        spec: {
          group: 'a.test',
          version: 'v1',
          groupPriorityMinimum: 1,
          versionPriority: 1,
          service: { namespace: 'default', name: 'web' },
        },
      },
      'v1.a.test',
    ),
  },
  ValidatingWebhookConfiguration: { object: webhook('Validating'), users: [configMap] },
  CustomResourceDefinition: {
    object: make(
      'apiextensions.k8s.io/v1 CustomResourceDefinition',
      {
        spec: {
          group: 'a.test',
          scope: 'Namespaced',
          names: { plural: 'boxes', kind: 'Box' },
          versions: [
            {
              name: 'v1',
              served: true,
              storage: true,
              additionalPrinterColumns: [{ name: 'A', type: 'string', jsonPath: '.a' }],
              schema: { openAPIV3Schema: { type: 'object', properties: { a: checked('string', {}) } } },
            },
          ],
        },
      },
      'boxes.a.test',
    ),
  },
  FlowSchema: {
    object: make(`${flowControl} FlowSchema`, { spec: { priorityLevelConfiguration: { name: 'system' } } }),
  },
  PriorityLevelConfiguration: {
    object: make(`${flowControl} PriorityLevelConfiguration`, {
      spec: { type: 'Limited', limited: { limitResponse: { type: 'Queue', queuing: { handSize: 2 } } } },
    }),
  },
};
