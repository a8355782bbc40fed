/** `agnhost connect HOST:PORT`: it tests a port, and begins its error with a word that scripts can look for. */

import { defineProgram, type Process } from '../../../programs/program.ts';
import { duration, readFlags } from '../go-flags.ts';
import { describeError } from '../go-http.ts';

interface Target {
  host: string;
  port: number;
  protocol: 'tcp' | 'udp';
}

export const connect = defineProgram<{ timeoutMs: number }, Target>({
  initialState: () => ({ timeoutMs: 0 }),
  onStart(process) {
    const flags = readFlags(process, {
      timeout: duration(0),
      protocol: 'tcp',
      'udp-data': 'hostname',
      'sctp-data': 'hostname',
    });
    if (flags === undefined) return;
    const { operands, timeout } = flags;
    const protocol = flags.protocol || 'tcp';
    const [, host = '', port = ''] = /^([\w.-]*):(\d+)$/.exec(operands[0] ?? '') ?? [];
    if (protocol === 'sctp') process.notSimulated('SCTP');
    if (operands.length !== 1) return fail(process, `Error: accepts 1 arg(s), received ${operands.length}`);
    if (protocol !== 'tcp' && protocol !== 'udp') return fail(process, 'Unsupported protocol');
    if (!(Number(port) > 0 && Number(port) < 65_536))
      return fail(process, `UNKNOWN: address ${operands[0]}: missing port in address`);
    const target: Target = { host: host || 'localhost', port: Number(port), protocol };
    process.state.timeoutMs = timeout;
    const socket = process.connect({ ...target, ...(timeout > 0 && { timeoutMs: timeout }) }, target);
    if (protocol === 'udp') process.send(socket, `${flags['udp-data']}\n`);
  },
  onConnection(process, { protocol }, target) {
    const { timeoutMs } = process.state;
    if (protocol === 'tcp') process.exit(0);
    else if (timeoutMs > 0 && target !== undefined) process.setTimer(timeoutMs, target);
  },
  onData: (process) => process.exit(0),
  onClose: (process, _socket, error = 'reset', target) => report(process, error, target as Target),
  onTimer: (process, target) => report(process, 'timeout', target),
});

function report(process: Process, error: string, { host, port, protocol }: Target): void {
  const word = { 'unknown-name': 'DNS', timeout: 'TIMEOUT', refused: 'REFUSED' }[error] ?? 'OTHER';
  const isBare = protocol === 'tcp' && (error === 'timeout' || error === 'refused');
  fail(process, isBare ? word : `${word}: ${describeError(error, host, port, protocol)}`);
}

function fail(process: Process, message: string): void {
  process.log(message, 'stderr');
  process.exit(1);
}
