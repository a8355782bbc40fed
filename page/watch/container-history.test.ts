import { expect, test } from 'vitest';
import { ContainerHistory } from './container-history.ts';

test('a machine inside a program is shown as it was at the chosen moment', () => {
  const address = 'c.node.node-1.pod.uid.container.main';
  const state = { input: { config: { name: 'main' } }, startedAt: 0 };
  const engine = { epochMs: 0, now: () => 3000, selfOf: () => ({ state }), summarizeActor: () => ({}) };
  const history = new ContainerHistory(engine as never);
  history.spawned({ address }, 0);
  history.stepped(address, { type: 'start' }, true, 'alive', 0);
  const step = {
    type: 'statechart.stepped',
    pod: 'orders',
    actor: 'order',
    machine: 'order',
    event: { type: 'go' },
    status: 'active',
  } as const;
  history.reported(address, { ...step, value: 'open' }, 1000);
  history.reported(address, { ...step, value: 'paying' }, 2000);
  const stateAt = (atMs: number) => history.containersAt(address, atMs)[0]?.machines?.[0]?.transitions.at(-1)?.state;
  expect([500, 1000, 1500, 2500].map(stateAt)).toEqual([undefined, 'open', 'open', 'paying']);
});
