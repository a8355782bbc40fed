/** Tests that what was broken by hand is a story that can be played. */

import { parseArgs } from 'citty';
import { expect, test } from 'vitest';
import { faultArguments, parseFaultArguments } from '../cli/fault/fault-options.ts';
import { checkArguments } from '../cli/shared/arguments.ts';
import { type ParsedOptions, readFaultWords } from '../faults/commands/fault-arguments.ts';
import { faultButtons } from '../faults/commands/fault-buttons.ts';
import { parseFaultCommand } from '../faults/commands/parse-command.ts';
import type { Selection } from '../page/browser/address-state.ts';
import { faultsFor, machineCrashFor, type OfferedFault } from '../page/browser/panel/offered-faults.ts';
import { asTheyWere, writeStory } from '../page/browser/panel/story-text.ts';
import { packPodState } from '../page/snapshot/cluster-change.ts';
import { ClusterSnapshot } from '../page/snapshot/cluster-snapshot.ts';
import { parseStory } from '../story/parse-story.ts';

test('every fault that the page offers is valid, and so are its command and the story of it', () => {
  const snapshot = new ClusterSnapshot();
  const replica = (component: string) => ({ address: `c.master.${component}.0`, component, index: 0, role: 'serving' });
  snapshot.apply({
    atMs: 0,
    nodes: [{ name: 'node-1', zone: 'a', rack: '', status: 'Ready', power: 'on', podsMax: 110 }],
    pods: [[1, 'default', 'web', 'node-1', packPodState('ready', true), 'Running']],
    replicas: ['etcd', 'apiserver', 'scheduler', 'controller-manager'].map(replica),
  });
  const selections: Selection[] = [
    { is: 'node', name: 'node-1' },
    { is: 'pod', id: 1 },
    { is: 'replica', address: 'c.master.apiserver.0' },
  ];
  const faults = selections.flatMap((selected) => faultsFor(selected, snapshot, faultButtons));
  expect(faults).toHaveLength(13);
  for (const { fault } of faults) expect(() => parseFaultCommand({ fault }, () => 'id')).not.toThrow();
  // Regression: the command for a slow node had an option that troupe fault does not have.
  for (const { words, fault } of faults) {
    const [, ...args] = words.split(' ');
    const definitions = faultArguments(fault.kind);
    const parsed = parseArgs(checkArguments('fault', definitions, args), definitions) as unknown as ParsedOptions;
    expect(parseFaultArguments(fault.kind, parsed)).toEqual(fault);
    // The terminal of the page reads the same command.
    expect(readFaultWords(words.split(' '))).toEqual({ fault });
  }
  const durationOf = ({ instant }: OfferedFault) => (instant === undefined ? '30s' : instant.storyDuration);
  const injected = faults.map((fault, i) => {
    return { atMs: 30_000 + i * 60_000, action: fault.action, duration: durationOf(fault) };
  });
  const { story } = parseStory(writeStory(injected, snapshot), { file: 'story.yaml', folder: '' });
  expect(story.story).toHaveLength(13);
});

test('a machine of the control plane can crash, and in a story all its processes do', () => {
  const snapshot = new ClusterSnapshot();
  const components = ['etcd', 'apiserver', 'scheduler', 'controller-manager', 'dns', 'metrics-server'];
  const replicas = components.map((component) => ({ address: component, component, index: 0, role: 'serving' }));
  const node = { name: 'node-1', zone: '', rack: '', status: 'Ready', power: 'on', podsMax: 110 } as const;
  snapshot.apply({ atMs: 0, nodes: [node], replicas });
  const [crash] = machineCrashFor({ is: 'replica', address: 'etcd' }, snapshot, faultButtons);
  expect(crash).toMatchObject({ words: 'crash master-0', fault: { kind: 'crash', whom: 'master-0' } });
  const actions = [crash!.action, ...(crash!.otherActions ?? [])];
  const faults = actions.map((action) => ({ atMs: 30_000, action, duration: '30s' }));
  const { story } = parseStory(writeStory(faults, snapshot), { file: 'story.yaml', folder: '' });
  expect(story.story).toHaveLength(5);
});

test('a fault begins when the cluster says, and is as long as it lasted', () => {
  const action = 'crash: { node: node-1 }';
  const duration = '30s';
  const injected = [1000, 5000, 9000].map((atMs) => ({ atMs, action, duration }));
  const seen = [
    { id: 0, text: 'crash node node-1', fromMs: 1400, toMs: 31_400 },
    { id: 1, text: 'crash node node-1', fromMs: 5300, toMs: 9900 },
    { id: 2, text: 'crash node node-1', fromMs: 9100 },
  ];
  expect(asTheyWere(injected, seen)).toEqual([
    { atMs: 1400, action, duration: '30s' },
    { atMs: 5300, action, duration: '4.6s' },
    { atMs: 9100, action, duration },
  ]);
});

test('nodes are as large as those of the cluster', () => {
  const snapshot = new ClusterSnapshot();
  const node = { zone: '', rack: '', status: 'Ready', power: 'on', podsMax: 40 } as const;
  const resources = [
    { name: 'CPU', percent: 0, capacity: 8 },
    { name: 'Memory', percent: 0, capacity: 12 * 2 ** 30 },
  ] as const;
  const nodes = ['node-1', 'node-2'].map((name) => ({ ...node, name }));
  const components = ['etcd', 'apiserver', 'scheduler', 'controller-manager'];
  const replicas = components.map((component) => ({ address: component, component, index: 0, role: 'serving' }));
  snapshot.apply({ atMs: 0, nodes, replicas, nodeUses: [['node-2', { resources, throttled: [] }]] });
  const fault = { atMs: 1000, action: 'crash: { node: node-1 }', duration: '30s' };
  const { story } = parseStory(writeStory([fault], snapshot), { file: 'story.yaml', folder: '' });
  expect(story.cluster?.nodes).toEqual([{ count: 2, capacity: { cpu: '8', memory: '12288Mi', pods: '40' } }]);
});
