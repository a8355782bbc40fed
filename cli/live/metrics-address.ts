/** The option `--metrics` of commands that run for long. */

import { badValue } from '../shared/arguments.ts';
import { option, under } from '../shared/cli-command.ts';
import { parsePort } from '../shared/ports.ts';

/** Where the metrics and the health are served. */
export interface MetricsAddress {
  readonly host: string;
  readonly port: number;
}

/** The option. */
export const metricsArgs = under('output', {
  metrics: option(
    '[HOST:]PORT',
    'Serves /metrics, /healthz and /readyz; a bare port is on loopback (docs/reference/metrics.md)',
  ),
});

/** Parses the option; undefined where it is not given. @throws UsageError */
export function parseMetricsAddress(text: string | undefined): MetricsAddress | undefined {
  if (text === undefined) return undefined;
  if (/^\d+$/.test(text)) return { host: '127.0.0.1', port: parsePort(text, 'metrics') };
  const [, host, port] = /^(\[[0-9a-fA-F:.%]+\]|[^[\]:\s]+):(\d+)$/.exec(text) ?? [];
  if (host === undefined || port === undefined)
    throw badValue('metrics', 'a port or HOST:PORT', text, 'write 9464 for this machine only, or 0.0.0.0:9464 for all');
  return { host: host.replace(/^\[|\]$/g, ''), port: parsePort(port, 'metrics') };
}
