/** The one timer of a stream: for keep-alives, for probes of a closed window, and for `TCP_USER_TIMEOUT`. */

import type { ConnectionEnd, StreamHost } from './stream-host.ts';
import type { TcpStream } from './stream-state.ts';

/** What the timer does next, and when. */
interface NextCheck {
  readonly atMs: number;
  readonly does: 'probe' | 'give up';
}

/** TCP_RTO_MIN, TCP_RTO_MAX and net.ipv4.tcp_retries2 */
const windowProbeMsMin = 200;
const windowProbeMsMax = 120_000;
const windowProbesMax = 15;

/** Returns the next check. As on Linux, there are no keep-alives while written data waits. */
export function nextCheckOf({ hasPeerEnded }: ConnectionEnd, stream: TcpStream): NextCheck | undefined {
  if (stream.ackedBytes < stream.sentBytes || stream.unsent.length > 0) return nextCheckOfData(stream);
  const { options, heardMs, probedMs, probeCount, peer } = stream;
  if (options.keepAlive === 0 || peer === 'other' || hasPeerEnded) return undefined;
  if (probeCount === 0) return { atMs: heardMs + 1000 * options.keepIdle, does: 'probe' };
  const atMs = probedMs + 1000 * options.keepInterval;
  const isOver = options.userTimeout > 0 ? atMs + 1 >= heardMs + options.userTimeout : probeCount >= options.keepCount;
  return { atMs, does: isOver ? 'give up' : 'probe' };
}

/** The engine sends lost data again, and reports when the kernel gives that up. */
function nextCheckOfData(stream: TcpStream): NextCheck | undefined {
  const { options, stuckMs, probedMs, probeCount, windowProbeCount } = stream;
  const timeout: NextCheck | undefined =
    options.userTimeout > 0 ? { atMs: stuckMs + options.userTimeout, does: 'give up' } : undefined;
  if (stream.ackedBytes < stream.sentBytes) return timeout;
  const atMs = Math.max(stuckMs, probedMs) + Math.min(windowProbeMsMin * 2 ** windowProbeCount, windowProbeMsMax);
  if (timeout !== undefined && timeout.atMs <= atMs) return timeout;
  return { atMs, does: probeCount >= windowProbesMax ? 'give up' : 'probe' };
}

/** Sets the timer. It is only moved to an earlier time, so a busy connection does not set it for each segment. */
export function setStreamTimer(host: StreamHost, socket: ConnectionEnd, stream: TcpStream): void {
  const atMs = nextCheckOf(socket, stream)?.atMs;
  if (atMs !== undefined) host.advanceTimer(socket, atMs);
}
