/** Bash's `/dev/tcp/HOST/PORT` in a redirection, as scripts use it to test a port. It carries no data. */

import { type CommandRun, noteNotRun, type ProcessTurn, queryCluster, synTimeoutMs } from './command-run.ts';
import type { ShellScript } from './shell.ts';
import { failWithMessage } from './standard-streams.ts';
import { shellName } from './variables.ts';

export const tcpDevice = /^\/dev\/tcp\/([\w.-]+)\/(\d{1,5})$/;

/** Returns a script that connects, with the device as a command, and then runs the command that has the redirection. */
export function afterConnecting(turn: ProcessTurn, path: string, body: ShellScript): ShellScript {
  if (body.kind !== 'run' || !/^(|:|true|echo)$/.test(body.words.join(' ')))
    noteNotRun(turn, `the data of ${path}`, 'succeeds');
  const connect: ShellScript = { kind: 'run', words: [path] };
  return {
    kind: 'list',
    items: [
      { link: ';', script: connect },
      { link: '&&', script: body },
    ],
  };
}

/** Tests the port of a device. Only bash has them. */
export function connectDevice(run: CommandRun, path: string): void {
  const [, host = '', port] = tcpDevice.exec(path) ?? [];
  if (!run.proc.options?.includes('B')) {
    noteNotRun(run, '/dev/tcp in sh, which is taken not to be bash', 'fails');
    failWithMessage(run, `${shellName(run.proc)}: can't open ${path}: no such file`);
    return;
  }
  const { failure } = queryCluster(run, {
    method: 'CONNECT',
    host,
    port: Number(port),
    path: '',
    timeoutMs: synTimeoutMs,
  });
  const reasons = {
    'unknown-name': 'Invalid argument',
    timeout: 'Connection timed out',
    unreachable: 'No route to host',
  };
  if (failure) failWithMessage(run, `bash: ${path}: ${reasons[failure as 'timeout'] ?? 'Connection refused'}`);
}
