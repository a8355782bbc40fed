/** The components of add-ons as targets: in stories, in `troupe fault`, in `up().fault` and in `whatif`. */

import { describe, expect, test } from 'vitest';
import { beginFault } from '../../faults/commands/begin-fault.ts';
import { readFaultWords } from '../../faults/commands/fault-arguments.ts';
import { HostFaults } from '../../faults/commands/host-faults.ts';
import { localHost, localInventory } from '../../faults/make-inventory.ts';
import { stepChange } from '../../replay/whatif/change.ts';
import { readStep } from '../../replay/whatif/requested-change.ts';
import { endFaults } from '../../story/play/actions/fault-effect.ts';
import { performAction } from '../../story/play/actions/perform-action.ts';
import { hasUnnoticedDamage, isRoutingBehind } from '../../story/play/cluster-lag.ts';
import { StoryRun } from '../../story/play/play-story.ts';
import { combineObservers } from '../../story/play/run-observer.ts';
import { silentReporter } from '../../story/play/run-reporter.ts';
import { setUpRun } from '../../story/play/set-up-run.ts';
import { playSmall, smallStory } from '../../story/testing/small-stories.ts';
import { type LiveFault, TestFaults } from '../testing/live/test-faults.ts';

const shape = { nodes: 2, addons: ['cluster/testing/census-addons.ts', 'cluster/testing/idle-addons.ts'] };
const prepared = smallStory({ cluster: shape, story: [{ at: '10s' }] });
const setUp = setUpRun(prepared, silentReporter, {});
const context = setUp.stage;
const run = new StoryRun(prepared, context, silentReporter, { flush: setUp.flush, witness: combineObservers([]) });
run.begin();
run.runStep(0);
const { engine } = context;
const { spec, nodes } = context.cluster;
const host = new HostFaults({ engine, host: localHost, inventory: () => localInventory(spec, nodes) });
const live = new TestFaults({ ...context, story: prepared.story, seed: 1, objects: context.etcd.objects });

let effects: string[] = [];
engine.record({
  input({ deed }) {
    if ('do' in deed && (deed.do === 'pause' || deed.do === 'fault'))
      effects.push(...(JSON.stringify(deed.args[0]).match(/(?<="c\.)[^"]+/g) ?? []));
  },
});

function inStory(step: object): void {
  const story = smallStory({ cluster: shape, story: [step] });
  performAction(context, story, story.story.story?.[0] ?? {});
  endFaults(context, 'all');
}

async function onCommandLine(line: string): Promise<void> {
  await beginFault((request) => host.answer(request), readFaultWords(line.split(' ')));
  host.answer({ do: 'heal', all: true });
}

/** Returns a call for each front that takes a spelling. Each injects the fault and heals it again. */
function frontsOf(spelling: string | object): (() => unknown)[] {
  if (typeof spelling === 'string') return [() => onCommandLine(spelling)];
  return [
    () => inStory(spelling),
    () => {
      stepChange('', readStep(JSON.stringify(spelling), spec, [])).make(context);
      endFaults(context, 'all');
    },
    async () => live.heal(await live.inject(structuredClone(spelling) as LiveFault, undefined)),
  ];
}

const byName = (name: string) => [`pause ${name}`, { pause: name }];
const clerks = ['master.census-clerk.0', 'master.census-clerk.1'];

test.each<[string, string[], (string | object)[]]>([
  ['all replicas', clerks, byName('census-clerk')],
  ['one replica', clerks.slice(0, 1), [{ pause: { component: 'census-clerk', replica: 0 } }]],
  ['the holder of the Lease', clerks.slice(1), [{ pause: { component: 'census-clerk' } }]],
  [
    'an agent of a node',
    ['node.node-2.census-agent'],
    [...byName('node.node-2.census-agent'), { pause: { component: 'census-agent', node: 'node-2' } }],
  ],
  ['one outside', ['client.census-office'], [...byName('census-office'), { pause: { component: 'census-office' } }]],
  ['the cloud', ['client.cloud'], byName('cloud')],
  ['metrics-server', ['master.metrics-server.0'], byName('metrics-server')],
  [
    'a replaced component, by either name',
    ['master.scheduler.0'],
    ['idle-scheduler', 'kube-scheduler'].flatMap((name) => [...byName(name), { pause: { component: name } }]),
  ],
  [
    'a replaced agent, by either name',
    ['node.node-1.kube-proxy'],
    ['idle-proxy', 'kube-proxy'].map((component) => ({ pause: { component, node: 'node-1' } })),
  ],
  [
    'the ends of a link',
    ['client.census-office', ...clerks],
    ['lose --from census-office --to census-clerk', { lose: { from: 'census-office', to: 'census-clerk' } }],
  ],
])('%s', async (_, expected, spellings) => {
  for (const spelling of spellings) {
    for (const front of frontsOf(spelling)) {
      effects = [];
      await front();
      expect(effects, JSON.stringify(spelling)).toEqual(expected);
    }
  }
});

describe('mistakes', () => {
  test.each<[object, string]>([
    [{ crash: 'census-clerc' }, 'did you mean "census-clerk"?'],
    [{ crash: { component: 'census-clerc' } }, 'did you mean "census-clerk"?'],
    [{ crash: { component: 'census-clerk', replica: 2 } }, 'there are 2 replicas of census-clerk'],
    [{ crash: { component: 'census-agent' } }, 'every node has a census-agent'],
    [{ crash: { component: 'census-office', replica: 0 } }, 'census-office has no replicas'],
    [{ cut: { component: 'cluster-autoscaler' } }, 'cluster-autoscaler does not run in this cluster'],
    [{ upgrade: { component: 'kube-scheduler', to: '1.35' } }, 'the add-on idle-scheduler replaces kube-scheduler'],
  ])('%j', (step, message) => expect(() => inStory(step)).toThrow(message));

  test('on the command line', async () => {
    await expect(onCommandLine('crash census-clerc')).rejects.toMatchObject({ fix: 'did you mean "census-clerk"?' });
  });
});

test('a cluster whose components are replaced or removed counts as settled', () => {
  expect([hasUnnoticedDamage(context), isRoutingBehind(context)]).toEqual([false, false]);
});

test('an upgrade leaves replaced components alone, however far the others go', () => {
  const story = ['1.35', '1.36'].map((to) => ({ after: '2m', upgrade: { to, drain: false } }));
  const cluster = { nodes: 1, version: '1.34', addons: shape.addons.slice(1) };
  expect(playSmall({ cluster, story, end: '6m' }).stop).toBeUndefined();
});
