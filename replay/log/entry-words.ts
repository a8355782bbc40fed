/** The one line for an entry of a run's log. */

import { showControls } from '../../protocol/text/control-characters.ts';
import type { Call, ConnectionChange, ConnectionEnds, LogEntry } from './entries.ts';

/** Times below this are not worth saying of a connection. */
const noticeableMs = 1000;

/**
 * Describes an entry without its time. `nameOfIp` names the Service or pod that a client has dialled, for the connections
 * that have reached no container.
 */
export function describeEntry(
  entry: LogEntry,
  nameOf: (address: string) => string,
  nameOfIp: (ip: string) => string = (ip) => ip,
): string {
  if (entry.kind === 'line') return showControls(`${nameOf(entry.container)}  | ${entry.text}`);
  const client = nameOf(entry.client);
  const server = nameOfServer(entry, nameOf, nameOfIp);
  return showControls(
    entry.kind === 'call' ? describeCall(entry, client, server) : describeChange(entry, client, server),
  );
}

function nameOfServer(
  { server, ip, port }: ConnectionEnds,
  nameOf: (address: string) => string,
  nameOfIp: (ip: string) => string,
): string {
  // A node's network answers for the world outside the cluster.
  return server === undefined || server.endsWith('.network') ? `${nameOfIp(ip)}:${port}` : nameOf(server);
}

function describeCall(call: Call, client: string, server: string): string {
  const { request, answer, atMs } = call;
  if (request === '') return `${client} ← ${server}  ${answer?.text ?? ''}`;
  const asked = `${client} → ${server}  ${request}`;
  if (call.isAnswerUnknown) return `${asked} → answer unknown`;
  if (answer === undefined) {
    if (!call.expectsAnswer) return asked;
    return `${asked} → no answer${call.arrivedMs === undefined ? ' (the request did not arrive)' : ''}`;
  }
  if (answer.arrivedMs !== undefined) return `${asked} → ${answer.text} (${formatSpan(answer.arrivedMs - atMs)})`;
  return `${asked} → ${answer.text} (sent after ${formatSpan(answer.sentMs - atMs)}, and did not arrive)`;
}

function describeChange(entry: ConnectionChange, client: string, server: string): string {
  const { change, by, idleMs = 0, waitedMs = 0, reason } = entry;
  const waited = waitedMs >= noticeableMs ? ` after ${formatSpan(waitedMs)}` : '';
  switch (change) {
    case 'opened':
      return `${client} connected to ${server}${waited}`;
    case 'refused':
      return `${client} could not connect to ${server}: refused${waited}`;
    case 'unreachable':
      return `${client} could not connect to ${server}: unreachable${waited}`;
    case 'unanswered':
      return `${client} could not connect to ${server}: no answer in ${formatSpan(waitedMs)}`;
    default: {
      const idle = idleMs >= noticeableMs ? ` after ${formatSpan(idleMs)} idle` : '';
      const end = (waited ? `${waited} without an answer` : idle) + (reason ? `: ${reason}` : '');
      if (by === 'client') return `${client} ${change} its connection to ${server}${end}`;
      if (by === 'server') return `${server} ${change} the connection of ${client}${end}`;
      return `the connection of ${client} to ${server} was ${change}${end}`;
    }
  }
}

/** Formats a duration with the precision that a reader of a log needs: `0.7ms`, `12ms`, `6s`, `1.25s`. */
function formatSpan(ms: number): string {
  if (ms >= 1000) return `${Number((ms / 1000).toFixed(2))}s`;
  return `${Number(Math.max(0, ms).toFixed(ms < 0.1 ? 2 : ms < 10 ? 1 : 0))}ms`;
}
