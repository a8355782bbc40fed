/** The options of `exec` and `attach`, and the Status at their end. */

import { failure } from '../../kubernetes/status.ts';
import type { Status } from '../../objects.ts';
import type { ApiCall } from '../api-calls.ts';
import { isTrue } from '../request-attributes.ts';

/** The command of a session, and which of its streams are connected. */
export interface SessionOptions {
  readonly stdin: boolean;
  readonly stdout: boolean;
  readonly stderr: boolean;
  readonly tty: boolean;
  /** Absent: attaches to the container's own process. */
  readonly command?: readonly string[];
}

/** How a session ended. Without an exit code the connection was lost, or the attached process ended. */
export interface SessionEnd {
  readonly exitCode?: number;
  readonly error?: string;
}

/** Reads PodExecOptions or PodAttachOptions. A terminal has no separate error stream. */
export function execOptions(query: URLSearchParams, isExec: boolean): SessionOptions & { container: string } {
  const flag = (name: string) => isTrue(query.get(name));
  const tty = flag('tty');
  return {
    container: query.get('container') ?? '',
    stdin: flag('stdin'),
    stdout: flag('stdout'),
    stderr: flag('stderr') && !tty,
    tty,
    ...(isExec && { command: query.getAll('command') }),
  };
}

/** Returns the request that opens the stream of a session. */
export function runCallOf(containerId: string, session: number, options: SessionOptions): ApiCall {
  const { stdin, stdout, stderr, tty, command } = options;
  const body = { containerId, session, stdin, stdout, stderr, tty };
  return command === undefined ? { type: 'attach.run', body } : { type: 'exec.run', body: { ...body, command } };
}

/** Returns how a session ended whose stream has brought no exit code. */
export function sessionEndOf({ command }: SessionOptions, endReason: string | undefined): SessionEnd {
  return command === undefined && endReason === 'ended' ? { exitCode: 0 } : {};
}

/** Returns the Status for the end of a command, as the kubelet's streaming server does. */
export function endStatus({ exitCode, error }: SessionEnd, command: readonly string[] = []): Status {
  if (error !== undefined) return withoutType(failure.internalError(`error executing command in container: ${error}`));
  if (exitCode === undefined) {
    return withoutType(failure.internalError('error executing command in container: context canceled'));
  }
  if (exitCode === 0) return { metadata: {}, status: 'Success' };
  const message = `error executing command [${command.join(' ')}], exit code ${exitCode}`;
  return {
    metadata: {},
    status: 'Failure',
    message: `command terminated with non-zero exit code: ${message}`,
    reason: 'NonZeroExitCode',
    details: { causes: [{ reason: 'ExitCode', message: String(exitCode) }] },
  };
}

/** Removes kind and version, which the kubelet leaves out of its Status. */
function withoutType({ kind, apiVersion, ...status }: Status): Status {
  return status;
}
