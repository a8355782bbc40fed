/** The messages that faults on links affect, found by the losses during each fault. */

import { expect, test } from 'vitest';
import type { InputError } from '../../../protocol/text/input-error.ts';
import { parseStory } from '../../parse-story.ts';
import { playStory } from '../play-story.ts';

/**
 * Cuts links one after the other. Returns the sender and receiver of lost messages for each, as machines and replicas.
 */
function cut(...cuts: string[]): { told: string[]; lost: string[][] } {
  const told: string[] = [];
  const lost = cuts.map(() => new Set<string>());
  // With this seed, the components on the nodes are connected to the API servers that the cuts name.
  const steps = cuts.map((one, i) => `  - { at: ${20 + i * 110}s, cut: ${one}, for: 35s }`);
  const text = `
name: a
seed: 2
cluster: { nodes: 3, zones: [a, b], controlPlane: { kube-apiserver: 2 } }
story:
${steps.join('\n')}`;
  const reporter = {
    begin: () => {},
    line: ({ who, text }: { who: string; text: string }) => who === 'story' && told.push(text),
    table: () => {},
    end: () => {},
  };
  playStory(parseStory(text, { file: 'a.yaml', folder: '' }), reporter, {
    begin: (engine) => {
      const startMs = engine.now();
      return {
        dropped: ({ from }, receiver, why) => {
          if (why !== 'a fault drops it') return;
          lost[Math.floor((engine.now() - startMs - 20_000) / 110_000)]?.add(
            `${nodeOrReplicaOf(from)}>${nodeOrReplicaOf(receiver)}`,
          );
        },
      };
    },
  });
  return { told, lost: lost.map((pairs) => [...pairs].sort()) };
}

/** `node-1`, or `apiserver.1`. */
function nodeOrReplicaOf(address: string): string {
  const [, role, name = '', index] = address.split('.');
  return role === 'master' ? `${name}.${index}` : name;
}

test('a link is cut in both directions or one, between processes, nodes and zones, and no other link is affected', () => {
  const { told, lost } = cut(
    '{ component: kubelet, node: node-1, from: { component: kube-apiserver, replica: 1 } }',
    '{ from: { component: kube-apiserver }, to: node-2 }',
    '{ between: [{ zone: b }, { component: kube-apiserver, replica: 0 }] }',
    '{ zone: b }',
  );
  expect(told.filter((line) => line.startsWith('cut'))).toEqual([
    'cut off kubelet of node-1 from kube-apiserver-1',
    'cut off the link from kube-apiserver-0, kube-apiserver-1 to node node-2',
    'cut off the link between zone b and kube-apiserver-0',
    'cut off zone b',
  ]);
  expect(lost.slice(0, 2)).toEqual([
    ['apiserver.1>node-1', 'node-1>apiserver.1'],
    ['apiserver.0>node-2', 'apiserver.1>node-2'],
  ]);
  // Zone b has node-2 and the second replicas of the control plane. They still reach each other.
  expect(lost[2]).toEqual(expect.arrayContaining(['apiserver.0>node-2', 'node-2>apiserver.0']));
  expect(lost[2]?.every((pair) => /\bapiserver\.0\b/.test(pair) && /node-2|dns\.1/.test(pair))).toBe(true);
  const inB = /^(?:node-2|\w+\.1)$/;
  expect(lost[3]).toEqual(expect.arrayContaining(['node-3>apiserver.1', 'node-2>apiserver.0']));
  expect(lost[3]?.every((pair) => pair.split('>').filter((end) => inB.test(end)).length === 1)).toBe(true);
});

test('an ambiguous selection of messages is refused', () => {
  const mistakes = (step: string) => {
    try {
      parseStory(`name: a\ncluster: { zones: [a, b] }\nstory: [{ ${step} }]`, { file: 'a.yaml', folder: '' });
      return [];
    } catch (error) {
      return (error as InputError).mistakes.map(({ field, what, fix }) => `${field}: ${what}; ${fix}`);
    }
  };
  const wrong = [
    'cut: { zone: c }',
    'hold: { node: node-1, from: node-2 }',
    'cut: { node: node-1, to: node-2 }',
    'cut: { between: [node-1] }',
    'cut: { between: [node-1, node-9] }',
    'cut: { between: [node-1, { zone: a, node: node-1 }], from: node-2 }',
    'cut: { from: { component: kubelet } }',
    'cut: {}',
  ];
  expect(wrong.flatMap(mistakes)).toMatchInlineSnapshot(`
    [
      "story[0].cut.zone: there is no zone "c"; did you mean "a"?",
      "story[0].hold.from: a target already selects all messages to and from it; write from and to, or between: [one, other]",
      "story[0].cut.to: a target already selects all messages to and from it; write from and to, or between: [one, other]",
      "story[0].cut.between: is empty; write two ends, such as [node-1, node-2]",
      "story[0].cut.between[1]: there is no node "node-9"; did you mean "node-1"?",
      "story[0].cut.between: "between" already names both ends; remove the other targets",
      "story[0].cut.between[1].node: the target is already a whole zone; remove "node"",
      "story[0].cut.from: every node has a kubelet; add "node: ..." to choose one",
      "story[0].cut: is empty; write a target such as node-1 or {component: etcd}",
    ]
  `);
});
