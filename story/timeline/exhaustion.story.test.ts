/** Stories in which a component of the control plane runs out of memory or space. */

import { expect, test } from 'vitest';
import { parseStory } from '../parse-story.ts';
import { ClusterInvariants } from '../play/cluster-invariants.ts';
import { playStory } from '../play/play-story.ts';
import { runWithTimeline, workload } from '../testing/small-stories.ts';

/** Plays a story, and returns its lines as one text and what it has violated. */
function play(text: string): { lines: string; violations: string[] } {
  const lines: string[] = [];
  const line = (...told: unknown[]) => void lines.push(JSON.stringify(told));
  const reporter = { begin: () => {}, line, table: () => {}, end: () => {} };
  const invariants = new ClusterInvariants();
  playStory(parseStory(text, { file: 'a.yaml', folder: '' }), reporter, invariants);
  return { lines: lines.join('\n'), violations: invariants.violations.map(({ what }) => what) };
}

test('an API server that the kernel has killed starts again, and the timeline tells of each end', () => {
  const { lines } = play(`
name: too little memory
cluster: { nodes: 1, settings: { kube-apiserver: { memory-limit: 200Mi } } }
end: 1m`);
  expect(lines.match(/kube-apiserver-0: out of memory/g)?.length).toBeGreaterThanOrEqual(2);
});

test('a full etcd is told, and no controller is blamed for the work that stays undone', () => {
  const { lines, violations } = play(`
name: a full etcd
cluster: { nodes: 1, settings: { etcd: { quota-backend-bytes: 500000 } } }
story:
  - at: 10s
    apply:
      apiVersion: v1
      kind: ReplicationController
      metadata: { name: web }
      spec:
        replicas: 100
        template: { metadata: { labels: { app: web } }, spec: { containers: [{ name: web, image: nginx }] } }
end: 1m`);
  expect(lines).toContain('etcd-0: database space exceeded');
  expect(violations).toEqual([]);
});

/** The scheduler starts anew, and lists more pods than the API server has memory for. */
const overloaded = {
  cluster: { nodes: 1, zones: ['a'], settings: { 'kube-apiserver': { 'memory-limit': '252Mi' } } },
  story: [
    { at: '10s', apply: workload('web', { replicas: 400, pod: { nodeSelector: { no: 'node' } } }) },
    { at: '25s', restart: 'kube-scheduler' },
  ],
};

test('no controller is blamed while the API server keeps being killed, and the run warns that it is down', () => {
  const { invariants, warnings } = runWithTimeline({ ...overloaded, end: '1m' });
  expect(invariants?.violations).toEqual([]);
  expect(warnings).toContainEqual({ name: 'component-down', text: expect.stringContaining('kube-apiserver down') });
});

test('a killed API server starts again, also if its machine was off when that was due', () => {
  const story = [
    ...overloaded.story,
    { at: '1m', crash: { zone: 'a' }, for: '1m' },
    { after: '59s', say: 'still off' },
  ];
  const { timeline } = runWithTimeline({ ...overloaded, story, end: '150s' });
  expect(timeline).toMatch(/still off.*out of memory/s);
});
