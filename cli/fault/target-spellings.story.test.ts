/** Plays each spelling of a target through each front, in one cluster, and compares what reaches the engine. */

import { describe, expect, test } from 'vitest';
import type { PathEnd, PathSelector } from '../../engine/core/message-path.ts';
import { beginFault } from '../../faults/commands/begin-fault.ts';
import { readFaultWords } from '../../faults/commands/fault-arguments.ts';
import { HostFaults } from '../../faults/commands/host-faults.ts';
import type { FaultError } from '../../faults/fault-error.ts';
import { localHost, localInventory } from '../../faults/make-inventory.ts';
import { TroupeCommands } from '../../page/tab/troupe-commands.ts';
import type { Pod } from '../../protocol/objects.ts';
import { stepChange } from '../../replay/whatif/change.ts';
import { readStep } from '../../replay/whatif/requested-change.ts';
import { endFaults } from '../../story/play/actions/fault-effect.ts';
import { performAction } from '../../story/play/actions/perform-action.ts';
import { StoryRun } from '../../story/play/play-story.ts';
import { combineObservers } from '../../story/play/run-observer.ts';
import { silentReporter } from '../../story/play/run-reporter.ts';
import { setUpRun } from '../../story/play/set-up-run.ts';
import { smallStory, workload } from '../../story/testing/small-stories.ts';
import { type LiveFault, TestFaults } from '../testing/live/test-faults.ts';
import { type Action, cluster } from '../testing/world/cluster.ts';

const shape = { nodes: 3, zones: ['a', 'b'], controlPlane: { 'kube-scheduler': 3, 'kube-apiserver': 2 } };
const pod = (namespace: string, nodeName: string) => ({
  ...workload('web', { kind: 'Pod', pod: { nodeName } })[0],
  metadata: { name: 'web', namespace, labels: { app: 'web', from: namespace } },
});
const manifests = [pod('default', 'node-1'), pod('kube-system', 'node-2')];

const prepared = smallStory({ cluster: shape, manifests, story: [{ at: '30s' }] });
const setUp = setUpRun(prepared, silentReporter, {});
const context = setUp.stage;
const run = new StoryRun(prepared, context, silentReporter, { flush: setUp.flush, witness: combineObservers([]) });
run.begin();
run.runStep(0);
const { engine } = context;
const { spec, nodes } = context.cluster;
const host = new HostFaults({ engine, host: localHost, inventory: () => localInventory(spec, nodes) });
const live = new TestFaults({
  ...context,
  story: smallStory({ cluster: shape }).story,
  seed: 1,
  objects: context.etcd.objects,
});

/** Shortens an address: `master.etcd.0`, and `NAMESPACE/NAME` for a container. */
function nameOf(address: string): string {
  const { metadata } = context.view.pods.find((one: Pod) => address.includes(`${one.metadata.uid}.container`)) ?? {};
  return metadata === undefined ? address.replace(/^c\./, '') : `${metadata.namespace}/${metadata.name}`;
}

let effects: string[] = [];
engine.record({
  input({ deed }) {
    if (!('do' in deed)) return;
    if (deed.do === 'pause') effects.push(nameOf(deed.args[0]));
    if (deed.do !== 'fault') return;
    const { a = [], b = [], isOneWay } = (deed.args[0] as { between?: PathSelector }).between ?? {};
    const end = (ends: readonly PathEnd[]) =>
      ends.map((one) => (typeof one === 'string' ? one : nameOf(one.process))).sort();
    effects.push(`${end(a)} ${isOneWay ? '>' : '<>'} ${end(b)}`);
  },
});

/** Each front injects a fault and heals it again. No time passes. */
const stepFronts: Readonly<Record<string, (step: object) => unknown>> = {
  'a story'(step) {
    const story = smallStory({ cluster: shape, story: [step] });
    performAction(context, story, story.story.story?.[0] ?? {});
    endFaults(context, 'all');
  },
  'whatif --fault'(step) {
    stepChange('', readStep(JSON.stringify(step), spec, [])).make(context);
    endFaults(context, 'all');
  },
  'up().fault': async (step) => live.heal(await live.inject(step as LiveFault, undefined)),
};
const lineFronts: Readonly<Record<string, (words: string[]) => unknown>> = {
  async 'troupe fault'(words) {
    await beginFault((request) => host.answer(request), readFaultWords(words)).catch(({ what, fix }: FaultError) => {
      throw new Error(`${what}: ${fix}`);
    });
    host.answer({ do: 'heal', all: true });
  },
  async 'the page'(words) {
    let errors = '';
    const tell = (message: object) => {
      if ('stream' in message && message.stream === 'stderr') errors += Object(message).text;
    };
    const commands = new TroupeCommands(
      async (request) => host.answer(request),
      tell,
      async () => {},
    );
    await commands.run(1, ['fault', ...words, '--forever']);
    host.answer({ do: 'heal', all: true });
    if (errors !== '') throw new Error(errors);
  },
};

/** Returns a call for each front that can take a spelling: a line of `troupe fault`, or a step. */
function frontsOf(spelling: string | object): [string, () => Promise<unknown>][] {
  return typeof spelling === 'string'
    ? Object.entries(lineFronts).map(([name, front]) => [name, async () => front(spelling.split(' '))])
    : Object.entries(stepFronts).map(([name, front]) => [name, async () => front(structuredClone(spelling))]);
}

const schedulers = [0, 1, 2].map((replica) => `master.scheduler.${replica}`);
const leader = schedulers.filter((name) =>
  JSON.stringify(engine.inspectActor(`c.${name}`)?.stateValue).includes('leading'),
);
/** The spellings of `pause` for a target as text. */
const pause = (text: string) => [`pause ${text}`, { pause: text }, { pause: { whom: text } }];

/** What reaches the engine, and all spellings that mean it. */
const meanings: [effects: string[], spellings: (string | object)[]][] = [
  [
    schedulers,
    [
      ...pause('kube-scheduler'),
      ...pause('master.scheduler.*'),
      { pause: { component: 'kube-scheduler', replica: 'all' } },
    ],
  ],
  [
    leader,
    [
      { pause: { component: 'kube-scheduler' } },
      { pause: { whom: { component: 'kube-scheduler', replica: 'leader' } } },
    ],
  ],
  [
    ['master.scheduler.1'],
    [
      ...pause('master.scheduler.1'),
      ...pause('c.master.scheduler.1'),
      { pause: { component: 'kube-scheduler', replica: 1 } },
    ],
  ],
  [
    ['node.node-2.kubelet'],
    [...pause('node.node-2.kubelet'), { pause: { component: 'kubelet', node: { most: 'from=kube-system' } } }],
  ],
  [[1, 2, 3].map((i) => `node.node-${i}.runtime`), pause('node.*.runtime')],
  [
    ['default/web'],
    [
      ...pause('pod/web'),
      ...pause('pods/app=web'),
      { pause: { pod: 'pod/web' } },
      { pause: { whom: 'pod/web', container: 'app' } },
    ],
  ],
  [['kube-system/web'], [...pause('kube-system/pod/web'), { pause: { pod: { matching: 'from=kube-system' } } }]],
  [['default/web', 'kube-system/web'], [{ pause: { pod: 'web' } }]],
  [
    ['node-1 <> *'],
    [
      'cut node-1',
      'cut node/node-1',
      'lose node-1',
      { cut: 'node-1' },
      { lose: 'node-1' },
      { cut: { node: 'node-1' } },
      { cut: { a: 'node-1', b: '*' } },
      { cut: { a: 'node-1' } },
      { lose: { between: ['node-1', '*'] } },
    ],
  ],
  [['master-1,node-2 <> *'], ['cut zone/b', 'cut b', { cut: 'b' }, { cut: 'zone/b' }, { cut: { zone: 'b' } }]],
  [
    [`${schedulers} <> *`],
    ['cut kube-scheduler', { cut: 'kube-scheduler' }, { slow: { whom: 'kube-scheduler', by: '1s' } }],
  ],
  [
    [`node-1 <> ${schedulers}`],
    [
      'cut node-1 kube-scheduler',
      { cut: { between: ['node-1', 'kube-scheduler'] } },
      { cut: { node: 'node-1', from: { component: 'kube-scheduler' } } },
      { cut: { whom: 'node-1', from: 'kube-scheduler' } },
    ],
  ],
  [
    ['node-1 > node-2'],
    [
      'cut node-1 node-2 --one-way',
      'lose --from node-1 --to node-2',
      { cut: { from: 'node-1', to: 'node-2' } },
      { lose: { from: 'node-1', to: { node: 'node-2' } } },
      { cut: { a: 'node-1', b: 'node-2', oneWay: true } },
      { lose: { between: ['node-1', 'node-2'], oneWay: true } },
    ],
  ],
  [
    ['* > master.apiserver.0,master.apiserver.1'],
    ['slow --to kube-apiserver --by 1s', { slow: { to: 'kube-apiserver', by: '1s' } }],
  ],
];

test('--from and --to keep an address that has only one token', async () => {
  effects = [];
  for (const from of ['master', 'c']) await lineFronts['troupe fault']?.(['lose', '--from', from]);
  expect(effects).toEqual([' <> ', ' <> ']);
});

test('one of three schedulers leads', () => expect(leader).toHaveLength(1));

test.each(meanings)('every spelling in every front affects %j', async (expected, spellings) => {
  for (const spelling of spellings) {
    for (const [front, inject] of frontsOf(spelling)) {
      effects = [];
      await inject();
      expect(effects.toSorted(), `${JSON.stringify(spelling)} in ${front}`).toEqual(expected);
    }
  }
});

test.each<[string | object, RegExp]>([
  ...pause('kube-schedular').map((one): [string | object, RegExp] => [one, /did you mean "kube-scheduler"/]),
  ...pause('kubelet').map((one): [string | object, RegExp] => [one, /every node has a kubelet/]),
  ...pause('nod-1').map((one): [string | object, RegExp] => [one, /did you mean "node-1"/]),
  ...pause('pod/gone').map((one): [string | object, RegExp] => [one, /no pod "gone"|nothing is running at pod\/gone/]),
  ['kill node-1', /did you mean "crash"/],
  [{ kill: 'node-1' }, /did you mean "crash"/],
  [{ partition: 'node-1' }, /did you mean "cut"/],
  [{ lag: 'kube-apiserver' }, /by: is missing/],
  [{ pause: { whom: 'node-1', node: 'node-2' } }, /cannot be combined with "whom"/],
  [{ cut: { a: 'node-1', between: ['node-2', 'node-3'] } }, /between: (cannot be combined|there is no such field)/],
  [{ pause: { node: { most: 'app=none' } } }, /there is no node/],
])('%j is refused in every front, and nothing is injected', async (spelling, reason) => {
  for (const [front, inject] of frontsOf(spelling)) {
    effects = [];
    await expect(inject(), front).rejects.toThrow(reason);
    expect(effects).toEqual([]);
  }
});

describe('a story', () => {
  const expanded = (...steps: object[]) => smallStory({ cluster: shape, story: steps }).story.story?.at(-1);

  test.each([
    [{ crash: 'host/b' }, 'story[0].crash: a story has no hosts'],
    [{ crash: 'node.node-1.>' }, 'a story can only address components'],
    [{ crash: '*' }, '* can only be one end of a link'],
    [{ crash: 'master.scheduler.3' }, 'there are 3 replicas'],
    [{ drain: 'kube-scheduler' }, '"kube-scheduler" is not a node'],
    [{ drain: { node: 'node-1', pick: 'all' } }, 'drain.pick: the nodes are already chosen'],
    [{ soldOut: 'everywere' }, '"everywere" is not a zone'],
  ])('refuses %j with the reason', (step, reason) => expect(() => expanded(step)).toThrow(reason));

  test.each([
    [{ cordon: 'node/node-1' }, { cordon: 'node-1' }],
    [{ uncordon: { node: 'node-1' } }, { uncordon: 'node-1' }],
    [{ delete: { pod: 'shop/pods/a=b' } }, { delete: { pod: { matching: 'a=b', namespace: 'shop', pick: 'all' } } }],
    [{ outage: 'zone/a' }, { outage: { zone: 'a' } }],
    [{ heal: 'node-1' }, { heal: { node: 'node-1' } }],
    [
      { at: { state: 'leading', of: 'master.scheduler.2' } },
      { at: { state: 'leading', of: { component: 'kube-scheduler', replica: 2 } } },
    ],
  ])('reads %j as %j', (step, meaning) => expect(expanded(step)).toEqual(meaning));

  test('a name given with "as" comes before a component or a zone', () => {
    expect(expanded({ cordon: { as: 'dns' } }, { crash: 'dns' })).toEqual({ crash: { node: 'dns' } });
    expect(expanded({ pause: { pod: { as: 'a' } } }, { crash: 'a' })).toEqual({ crash: { pod: 'a' } });
  });
});

test('cluster().do takes the same spellings, and its story has them as objects', () => {
  const world = cluster({ ...shape, invariants: false });
  world.apply(workload('shop'));
  world.until({ ready: 'all' });
  const busiest = world.get('pods', { matching: 'app=shop' })[0]?.spec.nodeName;
  const cordoned = () => world.get('nodes').flatMap(({ spec, metadata }) => (spec?.unschedulable ? metadata.name : []));
  world.do({ drain: { node: { most: 'app=shop' } } });
  expect(cordoned()).toEqual([busiest]);
  world.do({ uncordon: { node: { pick: 'all' } } });
  world.do({ cordon: 'zone/a' });
  world.runFor('1s');
  expect(cordoned()).toEqual(['node-1', 'node-3']);
  const faults: Action[] = [
    { lag: { whom: 'kube-apiserver', by: '10s' } },
    { crash: 'master.scheduler.0' },
    { crash: 'node-1' },
  ];
  for (const fault of faults) world.do(fault);
  const timeline = JSON.stringify(world.timeline);
  for (const words of ['kube-apiserver-0, kube-apiserver-1', 'crash kube-scheduler-0', 'crash node node-1'])
    expect(timeline).toContain(words);
  expect(world.story).toContain('crash:\n      node: node-1');
});
