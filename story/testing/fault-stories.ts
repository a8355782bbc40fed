/** A small story for each kind of fault. The compiler asks for every kind of the catalogue. */

import { join } from 'node:path';
import type { FaultKind } from '../../faults/kinds/fault-catalog.ts';

const node = { node: 'node-1' };
const pod = { pod: { matching: 'app=web', pick: 'first' } };
const armed = { ...pod, afterFileCalls: 1 };
const [apiserver, scheduler, etcd] = ['kube-apiserver', 'kube-scheduler', 'etcd'].map((component) => ({ component }));
const kubelet = { component: 'kubelet', ...node };

/** What each kind of fault is tried on. */
export const faultVariants: Readonly<Record<FaultKind, readonly unknown[]>> = {
  crash: [node, pod, armed, { ...etcd, silent: true, loseUnsynced: true }, apiserver],
  shutdown: [node],
  restart: [node, kubelet],
  cut: [node],
  reset: [node],
  forget: [node],
  slow: [{ ...node, by: '2s' }],
  hold: [node],
  lose: [{ ...node, share: '30%' }],
  corrupt: [{ ...node, share: '30%' }],
  duplicate: [{ ...node, after: '50ms' }],
  reorder: [{ ...node, by: '200ms' }],
  throttle: [{ ...node, rate: '10Ki/s' }],
  refuse: [{ error: 429, share: '50%' }, { error: 503 }],
  flushRoutes: [node],
  lag: [{ ...apiserver, by: '3s' }],
  skew: [
    { ...node, ahead: '5m', drift: '20000ppm' },
    { ...node, ahead: '20000h' },
  ],
  disk: [
    { ...etcd, fsync: '300ms' },
    { ...etcd, failure: 'input/output error' },
  ],
  fill: [node, pod],
  decay: [etcd, { ...pod, damage: 'truncate' }],
  pause: [scheduler, node, pod, etcd],
  breakGpu: [{ ...node, evicts: true }],
  expire: [scheduler, node, { ...apiserver, certificate: 'apiserver' }],
  renew: [node],
  hang: [pod],
  interleave: [{ ...pod, by: '100ms' }],
  splitReads: [pod],
  shrinkBuffers: [pod],
  leak: [{ ...pod, rate: '100Mi/s' }],
  failProbes: [{ ...pod, match: '/' }],
  freeze: [{ ...pod, resource: 'configmaps', skip: true }],
  withhold: [{ ...pod, write: 'create configmaps/*' }],
  failWrite: [{ ...pod, write: 'create configmaps/*', error: 500 }],
  registry: ['unavailable', 'silent'],
  soldOut: ['everywhere'],
  failCloud: ['everywhere'],
  slowCloud: [{ group: 'spare', by: '5s' }],
  outage: [{ zone: 'a' }],
  inject: [{ ...node, fault: 'jam', with: { level: 2 } }],
};
const instantKinds: readonly FaultKind[] = ['restart', 'reset', 'decay', 'expire', 'renew'];

const labels = { app: 'web' };
const container = {
  name: 'web',
  image: 'example/web:1',
  ports: [{ containerPort: 80 }],
  readinessProbe: { httpGet: { port: 80 }, periodSeconds: 2 },
  resources: { limits: { memory: '256Mi' } },
  volumeMounts: [{ name: 'data', mountPath: '/data' }],
};
const init = {
  ...container,
  name: 'init',
  image: 'busybox',
  readinessProbe: undefined,
  command: ['sh', '-c', 'date > /data/a'],
};
const podSpec = { initContainers: [init], containers: [container], volumes: [{ name: 'data', emptyDir: {} }] };
const manifests = [
  {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'web' },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: podSpec } },
  },
  { apiVersion: 'v1', kind: 'Service', metadata: { name: 'web' }, spec: { selector: labels, ports: [{ port: 80 }] } },
];

/** Returns whether its story holds a fault from 12 s to 23 s. */
export function isLasting(kind: FaultKind, value: unknown): boolean {
  return !instantKinds.includes(kind) && !(kind === 'crash' && (value === pod || value === armed));
}

/** Returns a story in which pods are added and requests are sent during a fault. */
export function storyWithFault(kind: FaultKind, value: unknown): object {
  return {
    name: kind,
    cluster: {
      nodes: [{ count: 1, zones: ['a'], gpus: '1 × h100' }],
      nodeGroups: [{ name: 'spare', max: 1 }],
      ...(kind === 'shutdown' && { settings: { kubelet: { 'shutdown-grace-period': '5s' } } }),
      ...(kind === 'inject' && { addons: [join(import.meta.dirname, '../../cluster/testing/jamming-addon.ts')] }),
    },
    manifests,
    traffic: [{ name: 'visitors', to: 'http://web/', rate: '1/s' }],
    story: [
      { at: '12s', scale: { 'deploy/web': 2 } },
      { [kind]: value, ...(isLasting(kind, value) && { for: '11s' }) },
    ],
    end: '30s',
  };
}
