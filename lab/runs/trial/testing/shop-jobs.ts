/** Jobs for tests that share a beginning: a shop with sidecars, an autoscaler and a database, and what happens to it. */

import { images, smallStory, workload } from '../../../../story/testing/small-stories.ts';
import { type TrialJob, withBeginnings } from '../trial-job.ts';

const [database, ...databaseService] = workload('db', {
  kind: 'StatefulSet',
  container: { volumeMounts: [{ name: 'data', mountPath: '/data' }] },
}) as [{ spec: object }, object];
const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec: claim }];
const target = { type: 'Utilization', averageUtilization: 50 };

const manifests = [
  { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'default', labels: { 'istio-injection': 'enabled' } } },
  ...workload('shop', { replicas: 2, container: { resources: { requests: { cpu: '20m' } } } }),
  ...workload('cart'),
  { ...database, spec: { ...database.spec, serviceName: 'db', volumeClaimTemplates } },
  ...databaseService,
  {
    apiVersion: 'autoscaling/v2',
    kind: 'HorizontalPodAutoscaler',
    metadata: { name: 'shop' },
    spec: {
      scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'shop' },
      minReplicas: 2,
      maxReplicas: 4,
      metrics: [{ type: 'Resource', resource: { name: 'cpu', target } }],
    },
  },
];

const cluster = {
  nodes: 3,
  images: images({
    shop: { cpuMsPerRequest: 40, dependencies: [{ target: 'cart:80', client: 'grpc' }] },
    cart: { dependencies: [{ target: 'db:80' }] },
  }),
};

const traffic = [{ name: 'visitors', to: 'http://shop/', rate: '4/s', from: '30s' }];
const at = '33s';
const podOf = (app: string) => ({ pod: { matching: `app=${app}`, pick: 'random' } });
const nodeOf = (app: string) => ({ node: { most: `app=${app}` } });
const restarted = { spec: { template: { metadata: { annotations: { restarted: 'now' } } } } };

/** The fields of each story, besides its cluster and manifests. */
export const shopStories = {
  load: { end: '80s', expect: [{ pods: { matching: 'app=shop', count: '> 2' } }] },
  rollout: {
    story: [{ at, patch: { 'deployment/cart': restarted } }],
    end: '50s',
    expect: [{ ready: 'all', within: '1m' }],
  },
  'deleted pod': {
    story: [{ at, delete: podOf('db') }],
    end: '50s',
    measure: [
      { say: 'time without the database', time: "!pods.exists(p, p.metadata.name == 'db-0')" },
      { say: 'time before second 10', time: 'now.getSeconds() < 10 && traffic.visitors.failed == 0' },
      { say: 'fewest pods', least: 'pods.size()' },
      { say: 'most pods in the fault', most: 'pods.size()', during: 'fault' },
    ],
  },
  drain: { story: [{ at, drain: nodeOf('db') }], end: '50s', expect: [{ event: { reason: 'Killing' } }] },
  'dead node': { story: [{ at, crash: nodeOf('cart') }], end: '100s' },
  hang: { story: [{ at: '30s', hang: podOf('cart'), for: '1m' }], end: '40s' },
  'lasting network fault': {
    story: [
      { at, hold: 'node-1' },
      { pause: 'node-2', for: '1h' },
      { at: '40s', say: 'End.' },
    ],
    end: '41s',
  },
  'early stop': {
    story: [
      { at, cut: 'kube-apiserver' },
      { when: { endpoints: { db: 9 } }, within: '2s' },
    ],
  },
  'no traffic': { traffic: undefined, story: [{ at: '45s', scale: { 'deployment/cart': 3 } }], end: '50s' },
} as const;

/** Returns a job that may start from the checkpoint at 30 s. */
export function shopJob(fields: object): TrialJob {
  const script = smallStory({ cluster, manifests, traffic, ...fields });
  return {
    script,
    isWatched: false,
    hasCoverage: false,
    hasEndpointGaps: true,
    beginning: { key: 'shop', untilMs: 30_000 },
  };
}

/** What has happened by second 60. Several faults are in force then, a rollout goes on, and a step is still repeated. */
const sharedSteps = [
  { at: '32s', delete: podOf('shop'), every: 'about 10s', times: 6 },
  { at: '35s', cut: 'node-3', for: '30s' },
  { when: { endpoints: { cart: 1 } }, pause: 'kube-scheduler', for: '40s' },
  { at: '40s', skew: { node: 'node-1', ahead: '2s' } },
  { after: '10s', patch: { 'deployment/cart': restarted } },
  { at: '59s', shutdown: 'node-2', for: '8s' },
];

/** Returns the jobs of a lab whose stories differ from second 60 on. */
export function lateJobs(): TrialJob[] {
  const shared = {
    cluster,
    manifests,
    traffic: [{ ...traffic[0], from: undefined }],
    end: '80s',
    always: [{ cel: 'pods.size() >= 3' }],
    sometimes: [{ endpoints: { cart: 0 } }],
    measure: [{ say: 'most pods', most: 'pods.size()' }],
  };
  const endings = [
    [{ at: '60s', heal: 'all' }],
    [{ at: '61s', delete: podOf('cart') }],
    [{ after: '3s', scale: { 'deployment/cart': 3 } }],
    [],
  ];
  const scripts = endings.map((steps) => smallStory({ ...shared, story: [...sharedSteps, ...steps] }));
  return withBeginnings(scripts.map((script) => ({ script, isWatched: true })));
}
