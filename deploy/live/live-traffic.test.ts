/** Tests of the traffic of `troupe cluster traffic`. */

import { expect, test } from 'vitest';
import { nodesOf, singleControlPlane } from '../../cluster/cluster-spec.ts';
import { actorDefinitions } from '../../cluster/components.ts';
import { setUpCluster } from '../../cluster/set-up.ts';
import { Engine } from '../../engine/engine.ts';
import { LiveTraffic, type TrafficResults, type TrafficStarted } from './live-traffic.ts';

test('each request is reported once, even if it times out long after its second was read', () => {
  const engine = new Engine({ seed: 1, definitions: actorDefinitions });
  const spec = {
    name: 'c',
    nodes: nodesOf([{ count: 1 }]),
    controlPlane: singleControlPlane,
    settings: {},
    images: [],
  };
  const traffic = new LiveTraffic(setUpCluster(engine, { cluster: spec, isSupervised: false }));
  // The refusals of this node are too late for the clients.
  const start = { to: 'http://node-1:30080/', ratePerSecond: 20, timeoutMs: 8000, latencyMs: 9000 };
  engine.runFor(8000);
  const { name } = traffic.answer({ do: 'traffic', ...start }) as TrafficStarted;
  const failed = [1, 2, 3, 4].map(() => {
    engine.runFor(5000);
    return (traffic.answer({ do: 'traffic-results', name }) as TrafficResults).failures.timeout ?? 0;
  });
  // 20 a second, from the eighth second on.
  expect(failed[0]).toBe(0);
  for (const count of failed.slice(2)) expect(Math.abs(count - 100)).toBeLessThan(30);
});
