/** `pods/log`: its options, and the lines of a log as text. */

import { failure } from '../../kubernetes/status.ts';
import type { Message } from '../../message.ts';
import type { LogLine, LogRead, LogWritten } from '../../messages/streaming.ts';
import { fromRfc3339, toRfc3339 } from '../../time.ts';
import type { HttpResponse } from '../http.ts';
import { integerOption } from '../options.ts';
import { isTrue } from '../request-attributes.ts';
import { commonHeaders } from '../responses.ts';
import { StatusError } from '../status-error.ts';

/** PodLogOptions. */
export interface LogOptions {
  container?: string;
  follow: boolean;
  previous: boolean;
  timestamps: boolean;
  tailLines?: number;
  limitBytes?: number;
  sinceSeconds?: number;
  sinceTime?: string;
}

/** Reads PodLogOptions. @throws StatusError */
export function logOptions(query: URLSearchParams): LogOptions {
  const options: LogOptions = {
    follow: isTrue(query.get('follow')),
    previous: isTrue(query.get('previous')),
    timestamps: isTrue(query.get('timestamps')),
  };
  const container = query.get('container');
  if (container) options.container = container;
  for (const name of ['tailLines', 'limitBytes', 'sinceSeconds'] as const) {
    const number = integerOption(query, name);
    if (number !== undefined) options[name] = number;
  }
  const sinceTime = query.get('sinceTime');
  if (sinceTime) options.sinceTime = checkedTime(sinceTime);
  return options;
}

function checkedTime(text: string): string {
  try {
    fromRfc3339(text);
    return text;
  } catch {
    const quoted = JSON.stringify(text);
    throw new StatusError(
      failure.badRequest(`parsing time ${quoted} as "2006-01-02T15:04:05Z07:00": cannot parse ${quoted} as "2006"`),
    );
  }
}

export const logHeaders = { ...commonHeaders, 'content-type': 'text/plain' };

/** The response for a pod that has no node yet. */
export const noLog: HttpResponse = { status: 204, headers: commonHeaders, body: '' };

/** Returns the request that opens the stream of a log. */
export function logCallOf(containerId: string, options: LogOptions, nowMs: number): LogRead['body'] {
  const { follow, tailLines, sinceSeconds, sinceTime } = options;
  const body: LogRead['body'] = { containerId, follow, ...(tailLines !== undefined && { tailLines }) };
  if (sinceSeconds !== undefined) body.sinceMs = nowMs - sinceSeconds * 1000;
  else if (sinceTime !== undefined) body.sinceMs = fromRfc3339(sinceTime);
  return body;
}

/** Returns what stands in place of the log of a container that was removed. */
export function goneLogText(containerId: string): string {
  return `unable to retrieve container logs for containerd://${containerId}`;
}

/** Returns the lines in a message of the stream. */
export function linesOf(message: Message, timestamps: boolean): string {
  if (message.type !== 'log.written') return '';
  const { lines } = (message as LogWritten).body;
  return lines.map((line) => `${timestamps ? `${stamp(line)} ` : ''}${line.text}\n`).join('');
}

/** Writes a time with nanoseconds, as the container runtime does. */
function stamp({ at }: LogLine): string {
  const nanos = Math.floor((at - Math.floor(at / 1000) * 1000) * 1_000_000);
  return `${toRfc3339(at).slice(0, -1)}.${String(nanos).padStart(9, '0')}Z`;
}
