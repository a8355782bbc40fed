/** Plays a scenario with an ingress proxy in Troupe. */

import { externalMachine } from '../../cluster/cluster-part.ts';
import type { TrafficAnswered, TrafficAsk } from '../../protocol/messages/traffic.ts';
import type { Pod } from '../../protocol/objects.ts';
import { clientAddress } from '../../protocol/subjects.ts';
import { ingressTo, startProxy } from '../ingress.ts';
import { startTestCluster } from '../test-cluster.ts';
import { webService } from '../web.ts';
import {
  figuresOf,
  type PodStep,
  type ProxyFigures,
  type ProxyScenario,
  patienceMs,
  requestTimes,
} from './proxy-scenario.ts';

/** Returns the figures of a scenario in Troupe. The first pod has `node-2` to itself, so that it can die with it. */
export function simulateProxy(scenario: ProxyScenario, seed = 1): ProxyFigures {
  const { product, pods, steps, seconds } = scenario;
  const cluster = startTestCluster({ nodes: 2, seed });
  const { engine } = cluster;
  const count = Math.max(pods, ...steps.map(({ pod }) => pod + 1));
  for (let i = 0; i < count; i++) {
    const metadata = { name: `web-${i}`, labels: { app: i < pods ? 'web' : 'spare' } };
    const containers = [
      { name: 'web', image: 'httpd:2.4', ports: [{ containerPort: 80 }] },
      // The address of a real server stays when it exits, and refuses connections. This keeps that of the pod.
      { name: 'rest', image: 'busybox', command: ['sleep', '3600'] },
    ];
    cluster.create({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata,
      spec: { nodeName: i === 0 ? 'node-2' : 'node-1', containers, terminationGracePeriodSeconds: 5 },
    } as Pod);
  }
  cluster.create(webService());
  cluster.create(ingressTo('web', product));
  cluster.until('the pods are ready', () => cluster.readyPods().length === count);
  const target = startProxy(cluster, product);
  cluster.traffic('visitors', { target, ratePerSecond: 0, timeoutMs: patienceMs, client: 'python-requests' });

  const startMs = engine.now();
  const failedAt: number[] = [];
  const client = engine.addExternalActor(
    clientAddress('c', 'measurement'),
    (message) => {
      const { ok, latencyMs } = (message as TrafficAnswered).body;
      if (!ok) failedAt.push(engine.now() - startMs - latencyMs);
    },
    { machine: externalMachine },
  );
  const ask = () => client.send<TrafficAsk>(clientAddress('c', 'visitors'), 'traffic.ask', { target, node: 'node-1' });
  for (const ms of requestTimes(scenario)) engine.after(ms, 'measurement', ask);
  const play = ({ pod, does }: PodStep) => {
    if (does === 'die') engine.powerOff('node-2');
    else if (does === 'terminate') cluster.delete('pods', `web-${pod}`);
    else cluster.patch('pods', `web-${pod}`, { metadata: { labels: { app: does === 'join' ? 'web' : 'spare' } } });
  };
  for (const step of steps) {
    engine.runUntil(startMs + step.atMs);
    play(step);
  }
  engine.runUntil(startMs + seconds * 1000 + patienceMs + 1000);
  return figuresOf(scenario, failedAt);
}
