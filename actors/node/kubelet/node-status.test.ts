import { describe, expect, test } from 'vitest';
import type { NodeConfig } from '../../../protocol/node-config.ts';
import type { KubeletConfig } from './flags.ts';
import { allocatableOf, bootId, makeNode, makeNodeStatus, type NodeFacts } from './node-status.ts';
import { inputOf, machine } from './testing/samples.ts';

const { config } = inputOf();
const runtime = {
  state: 'up',
  version: 'containerd://1.7.13',
  network: { status: true, reason: '', message: '' },
} as const;

function facts(changes: Partial<NodeFacts> = {}): NodeFacts {
  const now = '2026-01-01T00:01:00Z';
  const usual = { node: machine, config, runtime, pressures: [], before: [], now, boot: 1, images: [] };
  return { ...usual, ...changes };
}

const readyOf = (changes: Partial<NodeFacts>) =>
  makeNodeStatus(facts(changes)).conditions?.find(({ type }) => type === 'Ready');

describe('the allocatable resources', () => {
  const allocatable = (node: Partial<NodeConfig>, changes: Record<string, unknown> = {}) =>
    allocatableOf({ ...machine, ...node }, inputOf({}, changes).config as KubeletConfig);

  test('exclude the hard eviction thresholds: 100Mi of memory and 10 % of the storage', () => {
    expect(allocatable({})).toEqual({
      cpu: '4',
      memory: '8092Mi',
      pods: '110',
      'ephemeral-storage': '96636764000',
    });
  });

  test('exclude huge pages from the memory', () => {
    const capacity = { ...machine.capacity, 'hugepages-2Mi': '1Gi' };
    expect(allocatable({ capacity })).toMatchObject({ memory: '7068Mi', 'hugepages-2Mi': '1Gi' });
  });

  test('exclude what the machine and the flags reserve', () => {
    const node = { systemReserved: { cpu: '100m', memory: '500Mi' }, kubeReserved: { cpu: '200m' } };
    const left = allocatable(node, {
      'system-reserved': { cpu: '300m' },
      'eviction-hard': { 'memory.available': '0' },
    });
    expect(left).toMatchObject({ cpu: '3400m', memory: '7692Mi' });
  });

  test('are never negative', () => {
    expect(allocatable({ systemReserved: { cpu: '5' } })).toMatchObject({ cpu: '0' });
  });

  test('exclude a threshold that is given in percent', () => {
    // Kubernetes computes with float32, in which 10 % are a little more than a tenth.
    expect(allocatable({}, { 'eviction-hard': { 'memory.available': '10%' } })).toMatchObject({ memory: '7730941120' });
  });
});

describe('the conditions', () => {
  test('of a healthy node end with Ready', () => {
    const { conditions = [] } = makeNodeStatus(facts());
    expect(conditions.map(({ type, status, reason, message }) => [type, status, reason, message])).toEqual([
      ['MemoryPressure', 'False', 'KubeletHasSufficientMemory', 'kubelet has sufficient memory available'],
      ['DiskPressure', 'False', 'KubeletHasNoDiskPressure', 'kubelet has no disk pressure'],
      ['PIDPressure', 'False', 'KubeletHasSufficientPID', 'kubelet has sufficient PID available'],
      ['Ready', 'True', 'KubeletReady', 'kubelet is posting ready status'],
    ]);
  });

  test('show a node without a network as not ready, with the runtime’s message', () => {
    const network = {
      status: false,
      reason: 'NetworkPluginNotReady',
      message: 'Network plugin returns error: cni plugin not initialized',
    };
    expect(readyOf({ runtime: { ...runtime, network } })).toMatchObject({
      status: 'False',
      reason: 'KubeletNotReady',
      message:
        'container runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady ' +
        'message:Network plugin returns error: cni plugin not initialized',
    });
  });

  test.each([
    ['unknown', 'container runtime status check may not have completed yet'],
    ['down', 'container runtime is down'],
  ] as const)('with a runtime that is %s', (state, message) => {
    expect(readyOf({ runtime: { ...runtime, state } })).toMatchObject({ status: 'False', message });
  });

  test('keep their transition time while their status stays, and have a new heartbeat time', () => {
    const since = '2026-01-01T00:00:00Z';
    const before = [
      { type: 'Ready', status: 'True', reason: 'KubeletReady', message: '', lastTransitionTime: since },
      { type: 'MemoryPressure', status: 'True', reason: 'x', message: '', lastTransitionTime: since },
    ];
    const { conditions = [] } = makeNodeStatus(facts({ before }));
    const timesOf = (type: string) => {
      const found = conditions.find((condition) => condition.type === type);
      return [found?.lastTransitionTime, found?.lastHeartbeatTime];
    };
    expect(timesOf('Ready')).toEqual([since, '2026-01-01T00:01:00Z']);
    expect(timesOf('MemoryPressure')).toEqual(['2026-01-01T00:01:00Z', '2026-01-01T00:01:00Z']);
  });
});

describe('the registered node', () => {
  test('has the well-known labels, its zone, its own labels and its taints', () => {
    const taints = [{ key: 'dedicated', value: 'db', effect: 'NoSchedule' }];
    const node = makeNode(facts({ node: { ...machine, zone: 'east', labels: { disk: 'ssd' }, taints } }));
    expect(node.metadata.labels).toEqual({
      'beta.kubernetes.io/arch': 'amd64',
      'beta.kubernetes.io/os': 'linux',
      'kubernetes.io/arch': 'amd64',
      'kubernetes.io/hostname': 'n1',
      'kubernetes.io/os': 'linux',
      'topology.kubernetes.io/zone': 'east',
      disk: 'ssd',
    });
    expect(node.spec?.taints).toEqual(taints);
    expect(node.status?.addresses).toEqual([
      { type: 'InternalIP', address: '172.18.0.2' },
      { type: 'Hostname', address: 'n1' },
    ]);
  });

  test('has a boot id that changes with each boot', () => {
    const ids = [bootId('n1', 1), bootId('n1', 2), bootId('n2', 1)];
    expect(new Set(ids).size).toBe(3);
    for (const id of ids) expect(id).toMatch(/^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/);
    expect(makeNodeStatus(facts({ boot: 2 })).nodeInfo?.bootID).toBe(ids[1]);
  });
});
