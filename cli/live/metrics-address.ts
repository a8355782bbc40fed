/** The option `--metrics` of commands that run for long. */

import type { ArgsDef } from 'citty';
import { UsageError } from '../shared/arguments.ts';
import { parsePort } from '../shared/ports.ts';

/** Where the metrics and the health are served. */
export interface MetricsAddress {
  readonly host: string;
  readonly port: number;
}

/** The option. */
export const metricsArgs = {
  metrics: {
    type: 'string',
    description:
      'Serves /metrics for Prometheus, /healthz and /readyz there; only a port: on loopback (docs/reference/metrics.md)',
    valueHint: 'ADDRESS:PORT',
  },
} as const satisfies ArgsDef;

/** Parses the option; undefined where it is not given. @throws UsageError */
export function parseMetricsAddress(text: string | undefined): MetricsAddress | undefined {
  if (text === undefined) return undefined;
  if (/^\d+$/.test(text)) return { host: '127.0.0.1', port: parsePort(text, 'metrics') };
  const [, host, port] = /^(\[[0-9a-fA-F:.%]+\]|[^[\]:\s]+):(\d+)$/.exec(text) ?? [];
  if (host === undefined || port === undefined)
    throw new UsageError(
      `--metrics ${text} is no address with a port`,
      'write a port, such as 9464, for this machine alone, or 0.0.0.0:9464 for all that reach it',
    );
  return { host: host.replace(/^\[|\]$/g, ''), port: parsePort(port, 'metrics') };
}
