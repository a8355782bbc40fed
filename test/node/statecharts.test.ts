import { expect, onTestFinished, test } from 'vitest';
import { ObservedActors } from '../../cluster/addons/observed-actors.ts';
import type { StatechartStep } from '../../protocol/program-statecharts.ts';
import { mainScript, NodePods } from './pods.ts';

test('the steps of the machines inside a program are seen, also those of their children', () => {
  const pods = new NodePods(mainScript);
  onTestFinished(() => pods.release());
  const steps: StatechartStep[] = [];
  pods.cluster.engine.record({
    reported: (_address, evidence) => evidence.type === 'statechart.stepped' && steps.push(evidence),
  });
  expect(pods.run(['main.mjs', 'statecharts', 'orders']).code).toBe(0);
  expect(steps.map(({ actor, value, status }) => `${actor} ${value} ${status}`)).toEqual([
    'order open active',
    'order#2 open active',
    'order open active',
    'order#2 open stopped',
    'order paying active',
    'order/pay charging active',
    'order/pay paid done',
    'order done done',
  ]);
  expect(steps[2]).toMatchObject({
    event: { type: 'add', item: 'tea' },
    context: { items: ['tea'], socket: '[AbortController]' },
  });
  expect(steps[4]).not.toHaveProperty('context');
});

test('claims see a machine inside a program only while it runs', () => {
  const pods = new NodePods(mainScript);
  onTestFinished(() => pods.release());
  const actors = new ObservedActors(pods.cluster.engine, []);
  const seen = new Set<string>();
  actors.follow(() =>
    seen.add(
      actors
        .of('order')
        .map(({ value }) => value)
        .join(),
    ),
  );
  pods.run(['main.mjs', 'statecharts', 'orders']);
  expect([...seen]).toEqual(['open', 'open,open', 'paying', 'done', '']);
});
