/** Cluster mutants with a bug in the control plane. */

import type { AnyEvent } from '../../../../protocol/actor.ts';
import { type ClusterMutant, ignoreChanges, replaceAction, replaceRequests, replaceSelf } from './cluster-mutants.ts';
import { controller, database, deployment, expecting, job, pod, service, story } from './small-stories.ts';

/** Makes the scheduler bind all pods to one node. */
function bindTo(node: string) {
  return replaceRequests('kube-scheduler', (body) =>
    body?.object?.kind === 'Binding' ? { ...body, object: { ...body.object, target: { name: node } } } : body,
  );
}

/** Makes a controller request each pod twice. */
function createTwice(kind: string) {
  return replaceSelf(kind, (self) => ({
    request: (to: string, type: string, body: AnyEvent, options: AnyEvent) => {
      if (type === 'object.create' && body.resource === 'pods') self.forget(self.request(to, type, body));
      return self.request(to, type, body, options);
    },
  }));
}

/** The mutants, each with a story that reveals its bug. */
export const controlPlaneMutants: readonly ClusterMutant[] = [
  {
    wrong: 'the scheduler binds to a node that never was',
    cast: bindTo('nowhere'),
    story: story(pod('web'), '10s'),
    says: ['a pod is bound once, to a node that exists', /^pod default\/web is bound to nowhere/],
  },
  {
    wrong: 'the scheduler puts all on one node',
    cast: bindTo('node-1'),
    story: story(
      ['a', 'b'].map((name) => pod(name, ', resources: { requests: { cpu: 1500m } }')).join(''),
      '10s',
      '{ nodes: [{ count: 2, capacity: { cpu: 2, memory: 4Gi } }] }',
    ),
    says: [
      "no node's requests exceed its allocatable",
      /^pod default\/b was bound to node-1, .* cpu requests to 3000 /,
    ],
  },
  {
    wrong: 'a controller asks twice for each pod',
    cast: createTwice('replicationcontroller-controller'),
    story: story(controller(2), '10s'),
    says: ['no controller makes more pods than it is to have', /is number 3 of ReplicationController web, .* have 2$/],
  },
  {
    wrong: 'an API server drops a deleted pod before its node has stopped it',
    cast: replaceAction('kube-apiserver', 'beginRequest', (action) => (self, event, ...rest) => {
      const isDeletion = event.type === 'object.delete' && event.body.resource === 'pods';
      const now = { options: { gracePeriodSeconds: 0 } };
      action(self, isDeletion ? { ...event, body: { ...event.body, ...now } } : event, ...rest);
    }),
    story: story(`${database}\n  - after: 5s\n    delete: pod/db-0`, '30s'),
    says: [
      'no two pods of a StatefulSet have one name at once',
      /^pod default\/db-0 runs on node-\d, and another of that name still runs on node-\d$/,
    ],
  },
  {
    wrong: 'a Deployment rolls without a bound',
    cast: replaceRequests('deployment-controller', (body, type) =>
      type === 'object.create' && body.resource === 'replicasets.apps'
        ? { ...body, object: { ...body.object, spec: { ...body.object.spec, replicas: 5 } } }
        : body,
    ),
    story: story(deployment, '10s'),
    says: ['no Deployment surges more than it may', /Deployment web 5 replicas with only 3 allowed$/],
  },
  {
    wrong: 'unready pods are among the endpoints',
    cast: replaceRequests('endpointslice-controller', withAllReady),
    story: story(service + pod('web', ', readinessProbe: { exec: { command: ["false"] }, periodSeconds: 5 }'), '150s'),
    says: [
      'endpoints hold only ready pods that match',
      /^endpoints default\/web contain .* of pod default\/web, which is not ready$/,
    ],
  },
  {
    wrong: 'a candidate takes the Lease though another one holds it',
    cast: replaceSelf('leader-election', (self) => ({
      raise: (event: AnyEvent) => self.raise(event.type === 'lease.held' ? { type: 'lease.free' } : event),
    })),
    story: story(controller(9), '40s', '{ nodes: 2, controlPlane: { kube-scheduler: 2 } }'),
    says: ['at most one leader acts', /^c\S+scheduler\.\d sent object.create .*, while \S+scheduler\.\d leads$/],
  },
  {
    wrong: 'the API server loses an event of a watch',
    cast: replaceSelf('kube-apiserver', (self) => ({
      sendToStream: (to: AnyEvent, type: string, body: AnyEvent) => {
        const isOfPod = type === 'object.changed' && body.type === 'MODIFIED' && body.object.kind === 'Pod';
        if (!isOfPod || Number(body.object.metadata.resourceVersion) % 5 > 0) self.sendToStream(to, type, body);
      },
    })),
    story: story(controller(9), '30s'),
    says: ['no watch misses, repeats or reorders a change', /received revision \d+ .* but not \d+/],
  },
  {
    wrong: 'an informer takes what was deleted for changed',
    cast: replaceAction('informer', 'handleWatchEvent', (action) => (self, event, ...rest) => {
      const { stream, body } = event;
      action(self, body.type === 'DELETED' ? { stream, body: { ...body, type: 'MODIFIED' } } : event, ...rest);
    }),
    story: story(`${pod('web')}\n  - after: 5s\n    delete: pod/web`, '60s'),
    says: ["every informer's cache equals etcd at its revision", /has default\/web, which does not exist$/],
  },
  {
    wrong: 'etcd forgets the end of its log when it comes up',
    cast: replaceAction('etcd', 'readDisk', (action) => (self, ...rest) => {
      const file = self.disk.files().findLast((name) => name.startsWith('wal-'));
      if (file !== undefined) self.disk.replace(file, self.disk.read(file).slice(0, -20));
      action(self, ...rest);
    }),
    story: story(
      '\n  - at: 10s\n    crash: { component: etcd }\n  - after: 1s\n    restart: { component: etcd }',
      '30s',
    ),
    says: ['what was written stays written', /^revision \d+ was version \d+ of .*, and is /],
  },
  {
    wrong: 'the API server overwrites any version',
    cast: replaceAction('kube-apiserver', 'beginRequest', (action) => (self, event, ...rest) => {
      const isStatus = event.type === 'object.replace' && event.body.resource === 'replicationcontrollers';
      action(self, isStatus ? withoutVersion(event) : event, ...rest);
    }),
    story: story(
      `
  - at: 10s
    lag: { component: kube-apiserver, by: 1s }
    for: 10s${controller(3)}`,
      '30s',
    ),
    says: [
      'an update replaces exactly the version that it names',
      /^revision \d+ of \S+controllers\/default\/web was confirmed to \S+ as replacing \d+, but it replaced \d+$/,
    ],
  },
  {
    wrong: 'the namespace controller overlooks ConfigMaps',
    cast: replaceRequests('namespace-controller', (body) =>
      body.resource === 'configmaps' ? { ...body, namespace: 'kube-node-lease' } : body,
    ),
    story: story(
      `
  - apply: { apiVersion: v1, kind: Namespace, metadata: { name: shop } }
  - after: 2s
    apply: { apiVersion: v1, kind: ConfigMap, metadata: { name: prices, namespace: shop } }
  - after: 1s
    delete: namespace/shop`,
      '30s',
    ),
    says: [
      'a deleted namespace leaves nothing',
      /^namespace shop was deleted, but configmaps shop\/prices still exists$/,
    ],
  },
  {
    wrong: 'a controller does not see that it is scaled',
    cast: replaceAction('replicationcontroller-controller', 'handleChanges', (action) => (self, event, ...rest) => {
      if (event.body.changes.every((one: AnyEvent) => one.type !== 'MODIFIED')) action(self, event, ...rest);
    }),
    story: story(`${controller(1)}\n  - after: 5s\n    scale: { rc/web: 2 }`, '10s'),
    says: ["in the end every controller's status equals its spec", /^ReplicationController default\/web /],
  },
  {
    wrong: 'the scheduler forgets some pods',
    cast: replaceSelf('kube-scheduler', (self) => ({
      request: (to: string, type: string, body: AnyEvent, options: AnyEvent) =>
        type === 'object.create' && /[b-d]$/.test(body.name) ? 0 : self.request(to, type, body, options),
    })),
    story: story(pod('web'), '10s'),
    says: ['in the end all feasible pods run', /^pod default\/web is unscheduled, although it fits on node-\d$/],
  },
  {
    wrong: 'nobody makes the volumes that are claimed',
    cast: replaceSelf('local-path-provisioner', (self) => ({
      request: (to: string, type: string, body: AnyEvent, options: AnyEvent) =>
        body.resource === 'persistentvolumes' ? 0 : self.request(to, type, body, options),
    })),
    story: story(
      `
  - apply: { apiVersion: v1, kind: PersistentVolumeClaim, metadata: { name: data }, spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } } }
  - apply:
      apiVersion: v1
      kind: Pod
      metadata: { name: db }
      spec:
        containers: [{ name: main, image: "example/db" }]
        volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]`,
      '10s',
    ),
    says: ['in the end all feasible pods run', /^pod default\/db is unscheduled, although it fits on node-\d$/],
  },
  {
    wrong: 'a Service does not hear of its pods',
    cast: replaceRequests('endpointslice-controller', (body) =>
      body.object?.endpoints === undefined ? body : { ...body, object: { ...body.object, endpoints: [] } },
    ),
    story: story(service + pod('web'), '10s'),
    says: [
      'in the end every ready pod is in the endpoints of its Services',
      /^Service default\/web does not route to /,
    ],
  },
  {
    wrong: 'a scheduler that starts anew does not count the pods that are there',
    cast: replaceAction(
      'kube-scheduler',
      'handleChanges',
      ignoreChanges('pods', (change) => {
        return change.type === 'ADDED' && change.object.spec.nodeName !== undefined;
      }),
    ),
    story: story(
      `${pod('a', ', resources: { requests: { cpu: 1500m } }')}
  - after: 5s
    crash: { component: kube-scheduler }
    for: 1s
  - after: 70s${pod('b', ', resources: { requests: { cpu: 1500m } }').replace('\n  -', '\n   ')}`,
      '90s',
      '{ nodes: [{ count: 1, capacity: { cpu: 2, memory: 4Gi } }] }',
    ),
    says: [
      "no node's requests exceed its allocatable",
      /^pod default\/b was bound to node-1, .* cpu requests to 3000 /,
    ],
  },
  {
    wrong: 'a leader that could not renew its Lease goes on',
    cast: replaceAction('leader-election', 'sendLeadershipLost', () => () => {}),
    story: story(
      `
  - at: 10s
    hold: { component: kube-scheduler }
    for: 30s${controller(9).replace('\n  -', '\n  - after: 35s\n   ')}`,
      '50s',
      '{ nodes: 2, controlPlane: { kube-scheduler: 2 } }',
    ),
    says: ['at most one leader acts', /^c\S+scheduler\.\d sent object\.create .*, while \S+scheduler\.\d leads$/],
  },
  {
    wrong: 'an informer takes a broken watch up too late',
    cast: replaceAction('informer', 'openWatch', (action) => (self, ...rest) => {
      if (self.state.openedAt > 0) self.state.version += 5;
      action(self, ...rest);
    }),
    story: story(
      `
  - at: 10s
    crash: { component: kube-apiserver }
    for: 1s${controller(9).replace('\n  -', '\n  - after: 2s\n   ')}`,
      '60s',
    ),
    says: ["every informer's cache equals etcd at its revision", /^c\.\S+informer\.\S+, which has cached /],
  },
  {
    wrong: 'an API server cannot read the objects of Services',
    cast: replaceAction('kube-apiserver', 'beginRequest', (action) => (self, event, ...rest) => {
      const isService = event.type === 'object.create' && event.body.resource === 'services';
      action(self, isService ? { ...event, body: { ...event.body, object: undefined } } : event, ...rest);
    }),
    story: story(service, '10s'),
    says: [
      'no request and no object ends in an exception',
      /^\S+apiserver\.\d could not create this Service: Cannot read/,
    ],
  },
  {
    wrong: 'the Job controller asks twice for each pod',
    cast: createTwice('job-controller'),
    story: story(job, '10s'),
    says: ['no controller makes more pods than it is to have', /is number 2 of Job once, .* have 1$/],
  },
  {
    wrong: 'the DNS knows no Service that came after it',
    cast: replaceAction('dns', 'handleChanges', (action) => (self, ...rest) => {
      if (self.state.synced.size < 2) action(self, ...rest);
    }),
    story: expecting('answers: all, say: every Service answers', service + pod('web'), '10s'),
    says: ['every Service answers', /web/],
  },
];

function withAllReady(body: AnyEvent): AnyEvent {
  if (body.object?.endpoints === undefined) return body;
  const endpoints = body.object.endpoints.map((one: AnyEvent) => ({ ...one, conditions: { ready: true } }));
  return { ...body, object: { ...body.object, endpoints } };
}

/** Returns a request without the version that its object must replace. */
function withoutVersion(event: AnyEvent): AnyEvent {
  const { object } = event.body;
  const metadata = { ...object.metadata, resourceVersion: undefined };
  return { ...event, body: { ...event.body, object: { ...object, metadata } } };
}
