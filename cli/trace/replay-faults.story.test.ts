/**
 * Goal: whatever fault a run had, `troupe replay` says SAME for the code that recorded it, and `troupe whatif
 * --without-fault` leaves nothing of it.
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { Recorder } from '../../engine/core/recorder.ts';
import { type FaultKind, faultKinds } from '../../faults/kinds/fault-catalog.ts';
import { readRecordedRun } from '../../replay/rerun/recorded-run.ts';
import { runWithChange } from '../../replay/whatif/what-if.ts';
import { withoutFault } from '../../replay/whatif/without-fault.ts';
import { captureOutput } from '../testing/captured-output.ts';
import { runTroupe } from '../troupe.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-replay-faults-'));
afterAll(() => rmSync(folder, { recursive: true }));
const output = captureOutput();

const node = { node: 'node-1' };
const pod = { pod: { matching: 'app=web', pick: 'first' } };
const armed = { ...pod, afterFileCalls: 1 };
const [apiserver, scheduler, etcd] = ['kube-apiserver', 'kube-scheduler', 'etcd'].map((component) => ({ component }));
const kubelet = { component: 'kubelet', ...node };

/** What each kind of fault is tried on. */
const variants: Readonly<Record<FaultKind, readonly unknown[]>> = {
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

/** Returns a story in which pods are added and requests are sent during a fault. */
function storyWith(kind: FaultKind, value: unknown): object {
  const isLasting = !instantKinds.includes(kind) && !(kind === 'crash' && (value === pod || value === armed));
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
      { [kind]: value, ...(isLasting && { for: '11s' }) },
    ],
    end: '30s',
  };
}

/** Plays a trace without its first fault. Returns the crashes, restarts and lost messages that are left from then on. */
function harmWithoutFault(trace: string): string[] {
  const run = readRecordedRun(trace);
  // The fault comes right after the step that scales.
  const found = [12_001, 12_002, 12_003].map((atMs) => withoutFault('', run, atMs)).find((one) => one !== undefined);
  if (found === undefined) return ['no fault begins then'];
  const harm: string[] = [];
  const recorder: Recorder = {
    ended: ({ address, reason }) => void (reason === 'crashed' && harm.push(`crash ${address}`)),
    dropped: ({ type }, _, why, atMs) =>
      void (atMs > run.header.epochMs + 12_000 && !why.startsWith('nobody waits') && harm.push(`${type}: ${why}`)),
    faultReported: (what) => void (/^(power|restart|pause)/.test(what) && harm.push(what)),
  };
  runWithChange(run, found.change, { ...found, untilMs: 30_000 }, () => ({
    recorder,
    recordCheckpoint() {},
    close() {},
  }));
  return harm;
}

test.each(faultKinds.flatMap((kind) => variants[kind].map((value) => [kind, value] as const)))(
  'the replay of a run with %s: %j is the same, and it can be left out',
  async (kind, value) => {
    const story = join(folder, 'story.yaml');
    const trace = join(folder, 'run.troupe');
    writeFileSync(story, JSON.stringify(storyWith(kind, value)));
    await runTroupe(['run', story, '--quiet', '--record', trace, '--level', 'full']);
    expect(output.out + output.err).toMatch(/^(PASSED|FAILED)/m);
    output.out = '';
    await runTroupe(['replay', trace]);
    expect(output.out).toMatch(/^SAME$/m);
    if (value === variants[kind][0] && kind !== 'renew') expect(harmWithoutFault(trace)).toEqual([]);
  },
);
