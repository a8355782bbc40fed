/** The options of `exec` and `attach`, and the Status at their end. */

import { failure } from '../../protocol/kubernetes/status.ts';
import type { Status } from '../../protocol/objects.ts';
import { isTrue } from '../../protocol/rest/request-attributes.ts';
import type { SessionEnd, SessionOptions } from './sessions.ts';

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
