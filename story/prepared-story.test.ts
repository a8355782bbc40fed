import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { InputError } from '../protocol/text/input-error.ts';
import { loadStory } from './load-story.ts';
import { parseStory, type StoryOptions } from './parse-story.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-story-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const read = (text: string, options?: StoryOptions) => parseStory(text, { file: 'a.yaml', folder }, options);

/** Returns the mistakes of a story that cannot be run. */
function mistakesOf(text: string, options?: StoryOptions): string[] {
  try {
    read(text, options);
  } catch (error) {
    if (error instanceof InputError) return error.message.split('\n');
    throw error;
  }
  return [];
}

describe('a story is refused with file, line, field and fix when', () => {
  test('its YAML is invalid', () => {
    expect(mistakesOf('name: a\ncluster: {nodes: 3\nseed: 1')[0]).toMatch(/^a\.yaml:3:1: /);
  });

  test('it is empty', () => {
    expect(mistakesOf('# nothing\n')).toEqual([
      'a.yaml:1:1: the story is empty',
      '    fix: start with "name: ..." and "manifests: ..."',
    ]);
  });

  test('it is a list', () => {
    expect(mistakesOf('- a\n')).toEqual([
      'a.yaml:1:1: a list is not a Troupe story',
      '    fix: start with "name: ..." and "cluster: { nodes: 3 }"; docs/reference/stories.md has an example',
    ]);
  });

  test('a field is unknown, and the closest one is suggested', () => {
    expect(mistakesOf('name: a\ncluster:\n  nods: 3\n')).toEqual([
      'a.yaml:3:3: cluster.nods: there is no such field',
      '    fix: did you mean "nodes"?',
    ]);
  });

  test('a duration has no unit', () => {
    expect(mistakesOf('name: a\nstory:\n  - at: 90\n    heal: all\n')).toEqual([
      'a.yaml:3:9: story[0].at: 90 is not a duration such as 90s, 500ms or 1m30s',
      '    fix: write 90s',
    ]);
  });

  test('an option sets a field of a value without fields', () => {
    // Regression: the YAML library threw an exception.
    expect(mistakesOf('name: a\ncluster: {nodes: 3}\n', { set: ['cluster.nodes.count=3'] })).toEqual([
      '--set cluster.nodes.count=3: cluster.nodes.count: cluster.nodes has no fields',
      '    fix: set the field itself',
    ]);
  });

  test('there are several mistakes, which are all reported in the order of the text', () => {
    const text =
      'name: a\nstory:\n  - crash: {node: nod-1}\nexpect:\n  - ready: dep/web\ncluster: {settings: {kubelt: {}}}\n';
    expect(
      mistakesOf(text)
        .filter((line) => line.startsWith('a.yaml'))
        .map((line) => line.split(':')[1]),
    ).toEqual(['3', '5', '6']);
  });

  test('a value is not one of the allowed words', () => {
    expect(mistakesOf('name: a\nstory:\n  - registry: unavailabel\n')).toEqual([
      'a.yaml:3:15: story[0].registry: "unavailabel" is not one of unavailable, silent, available',
      '    fix: did you mean "unavailable"?',
    ]);
  });

  test('a node, a component, a flag or a kind is unknown', () => {
    const text = `name: a
cluster:
  nodes: 2
  settings:
    kube-scheduler: {leader-elect-leese-duration: 3s}
story:
  - crash: {node: node-7}
  - scale: {rd/web: 2}
`;
    expect(mistakesOf(text).filter((line) => !line.startsWith('    fix'))).toEqual([
      'a.yaml:5:22: cluster.settings.kube-scheduler.leader-elect-leese-duration: kube-scheduler has no flag --leader-elect-leese-duration',
      'a.yaml:7:19: story[0].crash.node: there is no node "node-7"',
      expect.stringMatching(/^a\.yaml:8:13: story\[1\]\.scale\[rd\/web\]: there is no kind "rd"$/),
    ]);
  });

  test('a soft eviction threshold has no grace period, so that the kubelet would not start', () => {
    const text = 'name: a\ncluster: { settings: { kubelet: { eviction-soft: memory.available<1Gi } } }\n';
    expect(mistakesOf(text)).toEqual([
      'a.yaml:2:50: cluster.settings.kubelet.eviction-soft: the soft threshold of memory.available has no grace period',
      '    fix: add eviction-soft-grace-period: { memory.available: 1m30s }',
    ]);
  });

  test('the expression of a claim has an error, which is reported with its position in the text', () => {
    const text = `name: a
always:
  - cel: pods.all(p, p.metadata.lables.app == 'db')
  - cel: >
      pods.size() > 0 &&
      node.size() > 0
  - { say: nothing, over: 3s }
`;
    expect(mistakesOf(text)).toEqual([
      'a.yaml:3:32: always[0].cel: there is no "lables"',
      '    fix: did you mean "labels"?',
      'a.yaml:6:7: always[1].cel: there is no "node"',
      '    fix: did you mean "nodes"?',
      expect.stringMatching(/^a\.yaml:7:5: always\[2\]: expects nothing$/),
      expect.any(String),
      expect.any(String),
      expect.any(String),
    ]);
  });

  test('an expression ends too early', () => {
    const text = `name: x
always:
  - cel: "pods.exists(p, p.spec.nodeName == 'n'"
  - cel: pods.size() >
`;
    expect(mistakesOf(text).filter((line) => !line.startsWith('    fix'))).toEqual([
      expect.stringContaining("a.yaml:3:48: always[0].cel: Syntax error: mismatched input '<EOF>'"),
      expect.stringContaining("a.yaml:4:23: always[1].cel: Syntax error: mismatched input '<EOF>'"),
    ]);
  });

  test('a measure has no aggregation, or its expression is not a number', () => {
    const text = `name: a
measure:
  - { say: a }
  - { say: b, most: "pods.exists(p, true)" }
  - { say: c, time: pods.size() }
`;
    expect(mistakesOf(text).filter((line) => !line.startsWith('    fix'))).toEqual([
      'a.yaml:3:5: measure[0]: measures nothing',
      'a.yaml:4:22: measure[1].most: returns bool, not a number or a duration',
      'a.yaml:5:21: measure[2].time: returns int, not true or false',
    ]);
  });

  test('a step has two actions', () => {
    expect(mistakesOf('name: a\nstory:\n  - crash: {component: etcd}\n    heal: all\n')).toEqual([
      'a.yaml:4:5: story[0].heal: a step has one action, but this one has crash and heal',
      '    fix: split it into separate steps',
    ]);
  });

  test('a fault has an invalid amount', () => {
    const text = `name: a
story:
  - skew: {node: node-1, drift: fast}
  - lose: {node: node-1, share: 120%}
`;
    expect(mistakesOf(text)).toEqual([
      'a.yaml:3:33: story[0].skew.drift: "fast" is not parts per million such as 200ppm, or -200ppm',
      '    fix: expected: how much faster the clock and its timers run from now on; negative for slower',
      'a.yaml:4:33: story[1].lose.share: "120%" is not a percentage such as 5%',
      '    fix: expected: only a random share of the messages',
    ]);
  });

  test('a fault cannot affect its target, or has no parameters', () => {
    const text = `name: a
story:
  - skew: {node: node-1}
  - skew: {node: node-1, ahead: 1h, behind: 1h}
  - skew: {node: node-1, drift: -1000000ppm}
  - skew: {pod: web, drift: 9ppm}
  - disk: {component: kubelet, node: node-1, fsync: 1s}
  - disk: {component: etcd}
  - failProbes: {node: node-1, match: /healthz}
  - hold: {component: kube-scheduler, replica: 3}
`;
    expect(mistakesOf(text)).toEqual([
      'a.yaml:3:5: story[0].skew: a skew does nothing without parameters',
      '    fix: add ahead, behind or drift',
      'a.yaml:4:45: story[1].skew.behind: a clock is ahead or behind, not both',
      '    fix: remove one of them',
      'a.yaml:5:33: story[2].skew.drift: is "-1000000ppm"',
      '    fix: give parts per million such as 200ppm or -200ppm, more than -1000000ppm and at most 100000000ppm',
      'a.yaml:6:22: story[3].skew.drift: only the clock of a machine can drift',
      '    fix: name its node: {node: {most: app=web}}',
      'a.yaml:7:12: story[4].disk.component: this fault affects the whole machine',
      '    fix: remove "component"',
      'a.yaml:8:5: story[5].disk: a disk does nothing without parameters',
      '    fix: add fsync, failure, full or tearsWrites',
      'a.yaml:9:5: story[6].failProbes: only programs in pods can have this fault',
      '    fix: choose one: {pod: {matching: app=web}}',
      'a.yaml:10:48: story[7].hold.replica: there is 1 replica of kube-scheduler, counted from 0',
    ]);
  });

  test('an action without a duration has one, or a selection is invalid', () => {
    const text = `name: a
story:
  - heal: all
    for: 10s
  - crash: {pod: {matching: app=web}}
    for: 10s
  - crash: {node: {pick: half}}
  - crash: {node: {pick: 0}}
`;
    expect(mistakesOf(text)).toEqual([
      'a.yaml:7:26: story[2].crash.node.pick: "half" is not first, oldest, newest, random, all, a number or a share such as 30%',
      expect.stringMatching(/^ {4}fix: expected: which of several/),
      'a.yaml:8:26: story[3].crash.node.pick: 0 is less than 1',
    ]);
    expect(mistakesOf(text.split('\n').slice(0, 6).join('\n'))).toEqual([
      'a.yaml:4:5: story[0].for: "for" only applies to a lasting fault',
      expect.stringMatching(/^ {4}fix: the lasting faults are crash, shutdown, cut, /),
      'a.yaml:6:5: story[1].for: the kubelet restarts containers automatically',
      '    fix: remove "for"',
    ]);
  });

  test('a trigger point can never come, or a step is repeated without end', () => {
    const text = `name: a
story:
  - at: {message: object.changed, state: leading}
  - at: {message: object.changed, of: {component: etcd}}
  - at: {state: leeding, of: {component: kube-scheduler}}
  - at: {state: leading}
  - at: {written: pod/web, value: x}
  - lose: message
  - heal: all
    every: 10s
  - random: [{say: nothing}, {crash: {node: nod-1}}]
  - at: {state: serving.raft.leader, of: {component: etcd}, nth: 2}
    random: [{cut: {node: {pick: random, as: lost}}, for: 10s}, {crash: {node: node-1}, for: 1m}]
    every: 2m
    times: 3
  - heal: {node: lost}
`;
    expect(mistakesOf(text)).toEqual([
      'a.yaml:3:35: story[0].at.state: the step is already triggered by "message"',
      '    fix: split it into separate steps',
      'a.yaml:4:35: story[1].at.of: does not apply to "message"',
      '    fix: valid fields are nth, from, to, about, field, value',
      'a.yaml:5:17: story[2].at.state: there is no state of kube-scheduler "leeding"',
      '    fix: did you mean "leading"?',
      'a.yaml:6:5: story[3].at: a state needs its actor',
      '    fix: add "of: { component: kube-scheduler }"',
      'a.yaml:7:28: story[4].at.value: a value needs its field',
      '    fix: add "field: spec.nodeName"',
      'a.yaml:8:11: story[5].lose: the step is not triggered by a message',
      '    fix: add a trigger: at: { message: object.changed }',
      'a.yaml:10:5: story[6].every: it would repeat forever',
      '    fix: say how often: add "times: 5"',
      'a.yaml:11:14: story[7].random[0]: does nothing',
      '    fix: add an action, such as crash: node-1',
      'a.yaml:11:45: story[7].random[1].crash.node: there is no node "nod-1"',
      '    fix: did you mean "node-1"?',
      // Only one of several random actions may have given that name.
      'a.yaml:16:18: story[9].heal.node: there is no node "lost"',
      expect.stringMatching(/^ {4}fix: /),
    ]);
  });

  test('steps are out of order, or the end is before them', () => {
    const text = 'name: a\nstory:\n  - {at: 2m, heal: all}\n  - {at: 1m, heal: all}\nend: 30s\n';
    expect(mistakesOf(text).filter((line) => !line.startsWith('    fix'))).toEqual([
      'a.yaml:4:10: story[1].at: comes after a step at 120s',
      'a.yaml:5:6: end: the story ends before its last step',
    ]);
  });

  test('an option of the command line sets an unknown field', () => {
    expect(mistakesOf('name: a\n', { set: ['cluster.nods=3'] })).toEqual([
      '--set cluster.nods=3: cluster.nods: there is no such field',
      '    fix: did you mean "nodes"?',
    ]);
    expect(mistakesOf('name: a\n', { set: ['kubelett.register-node=false'] })).toEqual([
      '--set kubelett.register-node=false: there is no field or component "kubelett"',
      '    fix: did you mean "kubelet"?',
    ]);
    expect(mistakesOf('name: a\n', { set: ['cluster'] })).toEqual([
      '--set cluster: is not path=value',
      '    fix: give a path, an equals sign and a value, such as --set cluster.nodes=20',
    ]);
  });

  test('the API server refuses an inline manifest', () => {
    const text = `name: a
story:
  - apply:
      apiVersion: v1
      kind: ReplicationController
      metadata: {name: web}
      spec:
        replicas: -1
        selector: {app: web}
        template:
          metadata: {labels: {app: web}}
          spec: {containers: [{name: web, image: nginx}]}
`;
    const [line, fix] = mistakesOf(text);
    expect(line).toMatch(
      /^a\.yaml:8:\d+: ReplicationController "web": .*spec\.replicas.*-1.*greater than or equal to 0/,
    );
    expect(fix).toMatch(/^ {4}fix: /);
  });

  test('a file of manifests does not exist, or has an unknown field', () => {
    expect(mistakesOf('name: a\nmanifests: nowhere.yaml\n')[0]).toMatch(
      /nowhere\.yaml: the path "nowhere\.yaml" does not exist$/,
    );
    writeFileSync(join(folder, 'pod.yaml'), 'apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nspec:\n  contaners: []\n');
    expect(mistakesOf('name: a\nmanifests: pod.yaml\n')[0]).toMatch(
      /pod\.yaml:5:3: Pod "a": strict decoding error: unknown field "spec\.contaners"$/,
    );
  });

  test('a folder of manifests is played that has a story among them', () => {
    const shop = mkdtempSync(join(folder, 'shop-'));
    const file = join(shop, 'story.yaml');
    writeFileSync(file, 'name: a\ncluster: {nodes: 1}\n');
    const fix = `run it with "troupe run ${file}", and keep it separate from the manifests`;
    const message = `${file}:1:1: is a story, not a manifest\n    fix: ${fix}`;
    expect(() => loadStory([shop])).toThrow(message);
    expect(mistakesOf(`name: b\nmanifests: ${shop}\n`).join('\n')).toBe(message);
  });

  test('a static pod is not a Pod', () => {
    const text = `name: a
story:
  - place:
      node: node-1
      file: web.yaml
      manifest: {apiVersion: v1, kind: Namespace, metadata: {name: web}}
`;
    expect(mistakesOf(text)).toEqual([
      'a.yaml:6:7: story[0].place.manifest: is a Namespace',
      '    fix: a static pod must be a single Pod',
    ]);
  });
});

describe('a valid story', () => {
  test('is changed by the options of the command line', () => {
    const script = read('name: a\nseed: 7\ncluster: {nodes: 2}\n', { set: ['cluster.nodes=5', 'about=more'], seed: 9 });
    expect(script.story).toMatchObject({ cluster: { nodes: 5 }, about: 'more' });
    expect(script.seed).toBe(9);
  });

  test('takes the name of a component for its settings', () => {
    const script = read('name: a\n', { set: ['kube-scheduler.kube-api-qps=5'] });
    expect(script.story.cluster?.settings).toEqual({ 'kube-scheduler': { 'kube-api-qps': 5 } });
  });

  test('can apply an object again that it has deleted', () => {
    const pod = (image: string) =>
      `{apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {containers: [{name: a, image: ${image}, env: [{name: X}]}]}}`;
    const text = `name: a\nstory:\n  - apply: ${pod('one')}\n  - delete: pod/a\n  - after: 1m\n    apply: ${pod('two').replace('env', 'command: [x], env')}\n`;
    expect(mistakesOf(text)).toEqual([]);
  });

  test('is made from manifests that have none', () => {
    writeFileSync(
      join(folder, 'alone.yaml'),
      'apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nspec: {containers: [{name: a, image: nginx}]}\n',
    );
    const script = loadStory([join(folder, 'alone.yaml')]);
    expect(script.manifests.first.map(({ object }) => object.metadata.name)).toEqual(['a']);
    expect(script.story.expect).toEqual([
      { ready: 'all' },
      { answers: 'all', within: '30s' },
      { stable: '10m', within: '30m' },
    ]);
  });
});
