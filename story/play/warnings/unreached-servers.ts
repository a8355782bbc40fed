/** Finds the databases and brokers that users' programs have asked for at their start, and that none has ever reached. */

import { dataServerPorts } from '../../../actors/programs/catalogue.ts';
import type { ServerAwaited } from '../../../protocol/evidence.ts';
import type { RunWarning } from '../../outcome.ts';
import { servingMsMin } from './workload-histories.ts';

/** Programs do their work without these. */
const optionalName = /otel|otlp|telemetry|statsd|metric|jaeger|zipkin|datadog|sentry|collector|metadata|\bapm\b/;

export class UnreachedServers {
  /** Who has first asked for each server and when, or null once any process has reached it. */
  private readonly servers = new Map<ServerAwaited['server'], { pod: string; atMs: number } | null>();

  handleWait({ server, pod, isOver }: ServerAwaited, atMs: number): void {
    if (isOver) this.servers.set(server, null);
    else if (!this.servers.has(server)) this.servers.set(server, { pod, atMs });
  }

  find(nowMs: number): RunWarning[] {
    return [...this.servers].flatMap(([server, asked]): RunWarning[] => {
      // A story may end right after it has started a program.
      if (asked === null || nowMs - asked.atMs < servingMsMin) return [];
      const isPort = typeof server === 'number';
      if (isPort ? !dataServerPorts.has(server) : optionalName.test(server)) return [];
      const what = isPort ? `reached a server on port ${server}` : `found the host ${server}`;
      return [{ name: 'never-reached', text: `pod/${asked.pod} never ${what}, which it asked for at its start` }];
    });
  }
}
