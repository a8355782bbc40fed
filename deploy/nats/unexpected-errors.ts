/** Tells the failures that a host's background tasks outlast in silence from those that people must hear of. */

import { NatsConnectionError } from '../../engine/nats/connection-error.ts';
import { HostsError } from './hosts-error.ts';
import { isNatsOutage } from './nats-error.ts';

/**
 * Returns a handler for the errors of a task that is tried again. NATS is often away for a while, which the lease and the
 * state of the servers report. Any other error is a warning, but not twice in a row.
 */
export function reportUnexpected(warn: (line: string) => void, activity: string): (error: unknown) => undefined {
  let reported = '';
  return (error) => {
    if (isExpected(error)) return;
    const { message = String(error), fix } = Object(error) as { message?: string; fix?: string };
    const line = `${activity} has failed: ${message}${fix === undefined || message.includes(fix) ? '' : `; ${fix}`}`;
    if (line !== reported) warn(line);
    reported = line;
  };
}

function isExpected(error: unknown): boolean {
  if (error instanceof NatsConnectionError) return error.isTransient || error.kind === 'no server';
  if (error instanceof HostsError && error.code === 'no-cluster') return true;
  return error instanceof Error && (error.name === 'AbortError' || isNatsOutage(error));
}
