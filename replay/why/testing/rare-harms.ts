/** The less common ways in which drawn stories harm a workload. */

import type { HarmfulSteps } from './harms.ts';
import { all, inApp, inPod, object, patch, pinned } from './steps.ts';

export const rareHarms: Readonly<Record<string, HarmfulSteps>> = {
  'two delays': (name) => ({
    steps: [{ slow: { ...all(name), by: '60ms' } }, { slow: { ...all(name), by: '70ms' } }],
    says: /network|held up/,
  }),
  'slow clock': () => ({
    steps: [{ skew: { node: 'node-3', drift: '-950000ppm' } }],
    pod: pinned,
    lastsS: 70,
    says: /clock/,
  }),
  'refused pods': (name) => ({
    steps: [{ refuse: { resource: 'pods', message: 'object.create', error: 500 } }, { delete: all(name) }],
    says: /cannot create a pod/,
  }),
  'lost slices': (name) => ({
    steps: [{ lose: { resource: 'endpointslices' } }, { delete: all(name) }],
    says: /stayed in the endpoints/,
  }),
  'stale cache': (name) => ({
    steps: [{ lag: { component: 'kube-apiserver', replica: 'all', by: '20s' } }, { crash: all(name) }],
    program: { startupMs: 4000 },
    says: /cache/,
  }),
  'limit range': (name) => ({
    steps: [
      {
        apply: [
          object('v1', 'LimitRange', 'small', {
            spec: { limits: [{ type: 'Container', default: { memory: '50Mi' } }] },
          }),
        ],
      },
      { delete: all(name) },
    ],
    program: { memoryBytes: 1e8 },
    says: /OOMKilled.*50Mi/,
  }),
  'deleted node': () => ({
    steps: [{ delete: 'node/node-3' }],
    pod: pinned,
    lastsS: 80,
    says: /node-3.* (is gone|no longer|not exist)/,
  }),
  'DNS policy': () => ({ steps: [inPod('web', { dnsPolicy: 'Default' })], says: /dnsPolicy/ }),
  'external name': (name) => ({
    steps: [
      patch(`service/${name}`, { spec: { type: 'ExternalName', externalName: 'gone.default.svc.cluster.local' } }),
    ],
    says: /ExternalName|externalName/,
  }),
  protocol: (name) => ({
    steps: [patch(`service/${name}`, { spec: { ports: [{ port: 80, protocol: 'UDP' }] } })],
    says: /UDP/,
  }),
  'short timeout': () => ({
    steps: [
      patch('deployment/web', {
        spec: {
          template: {
            metadata: { annotations: { 'troupe/workload': '{"dependencies":[{"target":"api:80","timeoutMs":2}]}' } },
          },
        },
      }),
    ],
    says: /timeout of web.*2ms/,
  }),
  'non-root': (name) => ({
    steps: [inPod(name, { securityContext: { runAsNonRoot: true, runAsUser: 0 } })],
    isRecreated: true,
    says: /root/,
  }),
  sidecar: (name) => ({
    steps: [
      inPod(name, { containers: [{ name: 'agent', image: 'busybox', command: ['sh', '-c', 'sleep 8; exit 1'] }] }),
    ],
    says: /agent.*exited with code 1/,
  }),
  webhook: (name) => ({
    steps: [
      {
        apply: [
          object('admissionregistration.k8s.io/v1', 'ValidatingWebhookConfiguration', 'guard', {
            webhooks: [
              {
                name: 'guard.example.com',
                sideEffects: 'None',
                admissionReviewVersions: ['v1'],
                clientConfig: { service: { namespace: 'default', name: 'guard' } },
                rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }],
              },
            ],
          }),
        ],
      },
      { delete: all(name) },
    ],
    says: /webhook/,
  }),
  'host alias': () => ({
    steps: [inPod('web', { hostAliases: [{ ip: '10.96.9.9', hostnames: ['api'] }] })],
    says: /10\.96\.9\.9/,
  }),
  'early addresses': (name) => ({
    steps: [
      patch(`service/${name}`, { spec: { publishNotReadyAddresses: true } }),
      inApp(name, { env: [{ name: 'A', value: 'b' }] }),
    ],
    program: { startupMs: 9000 },
    says: /publishNotReadyAddresses/,
  }),
  stranger: (name) => ({
    steps: [
      {
        apply: [
          object('v1', 'Pod', 'debug', {
            metadata: { name: 'debug', labels: { app: name } },
            spec: { containers: [{ name: 'app', image: 'example.com/failing', ports: [{ containerPort: 80 }] }] },
          }),
        ],
      },
    ],
    says: /debug answered/,
  }),
};
