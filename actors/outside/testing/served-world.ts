/** A test world of pods behind a Service, with clients from outside. */

import { Engine } from '../../../engine/engine.ts';
import { quantileMs } from '../../../protocol/latency-buckets.ts';
import type { ForwardingRule } from '../../../protocol/messages/forwarding-rules.ts';
import type { TrafficInput, TrafficReport, TrafficReported } from '../../../protocol/messages/traffic.ts';
import { instant, rule, TestNodes } from '../../node/testing/world.ts';
import { traffic } from '../traffic/actor.ts';

const serviceIp = '10.96.0.10';

/** Nodes with pods behind a Service, and traffic from outside. */
export class ServedWorld extends TestNodes<Engine> {
  readonly #nodeCount: number;

  constructor(nodes = 1) {
    super((scene) => new Engine({ ...scene, definitions: [...scene.definitions, traffic] }), { nodes });
    this.#nodeCount = nodes;
  }

  /** Starts pods on the last node, and returns their endpoints. */
  startPods(count: number, workload = {}): ForwardingRule['endpoints'] {
    const node = `n${this.#nodeCount}`;
    return Array.from({ length: count }, (_, i) => {
      const { ip } = this.startPod(`pod-${i}`, { workload: { ...instant, ...workload } }, node);
      return { ip, port: 80 };
    });
  }

  serve(endpoints: ForwardingRule['endpoints']): void {
    this.applyRules('n1', rule('default/web:http', { endpoints }));
  }

  send(name: string, input: Partial<TrafficInput>): void {
    const full: TrafficInput = {
      name,
      target: `http://${serviceIp}/`,
      ratePerSecond: 10,
      steady: true,
      nodes: [{ name: 'n1', address: '192.168.0.1' }],
      dns: 'c.master.dns',
      startAt: this.engine.now(),
      ...input,
    };
    this.engine.spawn(`c.client.${name}`, 'traffic', full);
  }

  report(name: string): TrafficReported['body'] {
    return this.request(`c.client.${name}`, 'traffic.report' satisfies TrafficReport['type'], undefined).body;
  }

  results(name: string) {
    const { seconds } = this.report(name);
    const sum = { ok: 0, failed: 0, retries: 0 };
    const latency: Record<number, number> = {};
    for (const second of seconds) {
      sum.ok += second.ok;
      sum.failed += second.failed;
      sum.retries += second.retries ?? 0;
      for (const [bucket, count] of Object.entries(second.latency))
        latency[Number(bucket)] = (latency[Number(bucket)] ?? 0) + count;
    }
    return { ...sum, quantile: (share: number) => quantileMs(latency, share), meanMs: meanOf(latency) };
  }
}

/** Returns the mean of latencies, each taken as the middle of its bucket. */
function meanOf(latency: Readonly<Record<number, number>>): number {
  let sum = 0;
  let count = 0;
  for (const [bucket, number] of Object.entries(latency)) {
    sum += number * 0.1 * 1.1 ** (Number(bucket) - 0.5);
    count += number;
  }
  return sum / count;
}
