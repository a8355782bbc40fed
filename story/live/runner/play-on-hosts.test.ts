/** Stories on three hosts, in virtual time: the verdict, what ends with a story, and what is refused. */

import { resolve } from 'node:path';
import { describe, expect, test } from 'vitest';
import { filesInMemory } from '../../../cluster/files/files.ts';
import { parseStory } from '../../parse-story.ts';
import { clusterSpecOf } from '../../story-cluster.ts';
import { VirtualSite } from '../testing/virtual-site.ts';

const web = `
manifests:
  - apiVersion: v1
    kind: ReplicationController
    metadata: { name: web }
    spec:
      replicas: 3
      template:
        metadata: { labels: { app: web } }
        spec: { containers: [{ name: web, image: web:1, ports: [{ containerPort: 80 }] }] }
  - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
`;

const storyOf = (text: string) => parseStory(`name: test\n${text}`, { file: 'test.yaml', folder: '.' });
const siteFor = (text = '') => new VirtualSite(clusterSpecOf(storyOf(text).story));
const scheduler = 'c.master.scheduler.0';

describe('a story on several hosts', () => {
  test('sees the objects, the traffic and the impact of a fault on another host, and cleans up', () => {
    const site = siteFor();
    const story = storyOf(`${web}
traffic: [{ name: visitors, to: "http://web/", rate: 10/s, clients: 20, from: 10s }]
story:
  - { at: 15s, cut: { node: node-3 }, for: 3s }
end: 20s
expect:
  - ready: all
  - traffic: { during: before, success: "100%" }
  - { say: nothing fails, traffic: { success: "100%" } }
`);
    const { stop, verdicts, faults, invariants, live, passed } = site.play(story);
    expect(stop).toBeUndefined();
    expect(verdicts.map(({ holds }) => holds)).toEqual([true, true, false]);
    expect(passed).toBe(false);
    expect(faults).toMatchObject([{ what: 'cut off node node-3' }]);
    expect(faults[0]?.touched).toBeGreaterThan(0);
    expect(invariants?.violations).toEqual([]);
    expect(invariants?.tried).toBeGreaterThan(10);
    expect(live?.caveats.map(({ name }) => name)).toEqual(['causes', 'invariants']);
    const next = site.play(storyOf('expect: [{ pods: { count: 0 } }]'));
    expect(next.passed).toBe(true);
  });

  test('is incomplete if a claim has checked nothing, and runs at another date if it accepts that', () => {
    const text = 'date: 2030-01-01T00:00:00Z\nassume: [date]\nexpect: [{ pods: { matching: app=wbe, count: 0 } }]';
    const { passed, incomplete, live } = siteFor().play(storyOf(text));
    expect([passed, incomplete?.assume]).toEqual([false, ['date', 'no-subject']]);
    expect(live?.caveats.map(({ name }) => name)).toContain('date');
  });

  test('counts the lifetime of a certificate from its own start, not from that of the cluster', () => {
    const cluster = 'cluster: { certificates: { scheduler.conf: 30s } }\n';
    const pod = (name: string) =>
      `{ apiVersion: v1, kind: Pod, metadata: { name: ${name} }, spec: { containers: [{ name: a, image: a }] } }`;
    const site = siteFor(cluster);
    site.play(storyOf(`${cluster}end: 20s`));
    const story = storyOf(`${cluster}story: [{ at: 20s, apply: ${pod('early')} }, { at: 35s, apply: ${pod('late')} }]
end: 45s
expect: [{ ready: pod/early }, { ready: pod/late }]`);
    // The invariants would wait ten minutes for the scheduler to recover.
    const { verdicts } = site.play(story, { isWatched: false });
    expect(verdicts.map(({ holds }) => holds)).toEqual([true, false]);
  });

  test('starts its traffic when the routes exist on all hosts', () => {
    const traffic = 'traffic: [{ name: visitors, to: "http://web/", rate: 30/s }]';
    const story = storyOf(`${web}${traffic}\nend: 8s\nexpect: [{ traffic: { success: "100%" } }]`);
    expect(siteFor().play(story).verdicts).toMatchObject([{ holds: true }]);
  });

  test('adds no node to a host whose key allows only those that it has', () => {
    const story = storyOf(
      'story: [{ join: { count: 1 } }, { after: 5s, join: { count: 1 } }]\nend: 15s\nexpect: [{ ready: node/node-5 }]',
    );
    const site = new VirtualSite(clusterSpecOf(story.story), ['a', 'b']);
    expect(site.play(story, { keepsObjects: true }).passed).toBe(true);
    const kubelets = site.joined.hosts.map(({ engine }) => engine.actors('c.node.*.kubelet').length);
    expect(kubelets).toEqual([1, 1, 3]);
  });

  test('leaves the objects that it has applied, but that were there before', () => {
    const site = siteFor();
    const story = storyOf(`${web}story: [{ when: { ready: all } }]`);
    expect(site.play(story, { keepsObjects: true }).passed).toBe(true);
    expect(site.play(story).passed).toBe(true);
    expect(site.play(storyOf('end: 5s\nexpect: [{ pods: { ready: true, count: 3 } }]')).passed).toBe(true);
  });

  test('has the warnings of a run, and the last lines of a container that crashed on a host', () => {
    const container = `{ name: a, image: bitnami/kubectl, command: [sh, -c, 'kubectl get secrets; exit 1'] }`;
    const pod = `manifests: [{ apiVersion: v1, kind: Pod, metadata: { name: a }, spec: { containers: [${container}] } }]`;
    const { warnings, crashLogs } = siteFor().play(storyOf(`${pod}\nend: 20s\nexpect: [{ pods: { count: 2 } }]`));
    expect(warnings).toMatchObject([{ name: 'refused' }]);
    expect(crashLogs).toMatchObject([{ pod: 'a', lines: [expect.stringContaining('forbidden')] }]);
  });

  test('cuts off a component with all its actors, also from a server on another host', () => {
    const story = storyOf(`${web}
story:
  - when: { ready: all }
  - { cut: { component: kubelet, node: node-2, from: { component: kube-apiserver } } }
  - { after: 1s, delete: { pod: { matching: app=web, pick: all } } }
  - after: 10s
expect: [{ pods: { status: Terminating, count: 1 } }]
`);
    expect(siteFor().play(story, { isWatched: false }).verdicts).toMatchObject([{ holds: true }]);
  });

  test('a kubelet that is cut off cannot read the ConfigMap that a container waits for', () => {
    const story = storyOf(`
manifests:
  apiVersion: v1
  kind: Pod
  metadata: { name: web }
  spec: { nodeName: node-2, containers: [{ name: web, image: web:1, envFrom: [{ configMapRef: { name: late } }] }] }
story:
  - { after: 10s, cut: { component: kubelet, node: node-2, from: { component: kube-apiserver } } }
  - apply: { apiVersion: v1, kind: ConfigMap, metadata: { name: late } }
  - { after: 20s, say: checking }
`);
    const site = siteFor();
    const containers = () => site.joined.hosts.flatMap(({ engine }) => engine.actors('c.node.*.pod.*.container.web'));
    const seen: number[] = [];
    site.onLine = (line) => void (line.includes('checking') && seen.push(containers().length));
    site.play(story, { isWatched: false, keepsObjects: true });
    site.joined.runFor(60_000);
    expect([...seen, containers().length]).toEqual([0, 1]);
  });

  test('keeps a crashed component down until it ends, and loses the very message of a trigger', () => {
    const site = siteFor();
    const story = storyOf(`
story:
  - crash: { component: kube-scheduler }
  - { at: { message: object.replace, from: { node: node-2 } }, lose: message }
  - { after: 3s, say: later }
`);
    const seen: boolean[] = [];
    site.onLine = (text) => text.includes('later') && seen.push(site.runs(scheduler));
    const { faults } = site.play(story, { isWatched: false });
    expect(faults[1]).toMatchObject({ what: expect.stringContaining('from c.node.node-2.'), touched: 1 });
    expect(seen).toEqual([false]);
    expect(site.runs(scheduler)).toBe(true);
  });

  test('is refused with everything that the cluster lacks, and with the commands for one that fits', () => {
    const site = siteFor();
    const inputs = () => site.joined.hosts.map((host) => host.inputs.length);
    const before = inputs();
    const story = storyOf(`
date: 2030-01-01T00:00:00Z
cluster:
  nodes: [{ count: 2 }, { count: 2, labels: { disk: ssd } }]
  controlPlane: { kube-apiserver: 2 }
  settings: { kubelet: { node-status-update-frequency: 3s } }
story: [{ renew: { node: node-2 } }]
`);
    expect(() => site.play(story)).toThrowErrorMatchingInlineSnapshot(`
      [InputError: test.yaml: cluster.nodes: the cluster has other labels for node-3
      test.yaml: cluster.nodes: the cluster has no node-4
      test.yaml: cluster.controlPlane: needs 2 of kube-apiserver, and the cluster runs 1
      test.yaml: date: a story cannot set the clock of a live cluster
          fix: remove it, or run the story in virtual time
      test.yaml: story[0]: changes certificates that other hosts check, and they would not notice it
          fix: run the story in virtual time, or on troupe up without --nats
      test.yaml: cluster.settings.kubelet.node-status-update-frequency: is 3s, and the default in the cluster
          fix: start a cluster that fits: troupe up --config test.yaml --nats URL; on another machine: troupe cluster join --role control-plane --name control-2 --nats URL]
    `);
    expect(inputs()).toEqual(before);
  });

  test('plays recorded changes at the date of the cluster, and says so', () => {
    const files = filesInMemory({ [resolve('changes.jsonl')]: '{"at":"0s","nodes":{}}' });
    const text = 'name: test\ndate: 2030-01-01T00:00:00Z\nstory: [{ play: changes.jsonl }]';
    const story = parseStory(text, { file: 'test.yaml', folder: resolve(), files });
    expect(siteFor().play(story, { isWatched: false }).live?.caveats).toMatchObject([{ name: 'date' }]);
  });

  test('names what the cluster has beyond the story', () => {
    const site = siteFor('cluster: { nodes: 4, settings: { kubelet: { node-status-update-frequency: 3s } } }');
    const { live } = site.play(storyOf(''), { isWatched: false });
    const extras = 'more nodes (node-4), kubelet.node-status-update-frequency=3s';
    expect(live?.caveats).toEqual([
      { name: 'cluster', text: `the cluster had what the story does not describe: ${extras}` },
    ]);
  });
});
