/** `netstat` and `ss`: the ports on which the containers of the pod listen. */

import { blocked, type CommandRun, noteNotRun, type ShellProgram } from './command-run.ts';
import { programName, writeLines } from './standard-streams.ts';

/** Returns the protocol and the address of each listener that the options select. @throws blocked until the pod has told them */
function listeners(run: CommandRun, args: readonly string[]): string[][] {
  const sockets = run.environment.sockets?.();
  if (sockets !== undefined && run.call.answer === undefined) {
    sockets.listPorts(run.proc.pid);
    run.proc.wait = { for: 'answer' };
    throw blocked;
  }
  const flags = args.join('').replaceAll('-', '');
  if (!flags.includes('l') || /[^ltunp4]/.test(flags))
    noteNotRun(run, `what ${programName(run)} shows besides listening ports`, 'succeeds');
  const all = /[la]/.test(flags) ? (run.call.answer?.addresses ?? []).map((line) => line.split(' ')) : [];
  return all.filter(([protocol = '']) => !/[tu]/.test(flags) || flags.includes(protocol.charAt(0)));
}

export const netstat: ShellProgram = (run, args) => {
  const lines = listeners(run, args).map(
    ([protocol, address = '']) =>
      `${protocol}        0      0 ${address.padEnd(23)} 0.0.0.0:*               ${protocol === 'tcp' ? 'LISTEN' : ''}`,
  );
  const title = `Active Internet connections (${args.join().includes('l') ? 'only servers' : 'servers and established'})`;
  writeLines(run, [title, 'Proto Recv-Q Send-Q Local Address           Foreign Address         State', ...lines]);
};

export const ss: ShellProgram = (run, args) => {
  const lines = listeners(run, args).map(
    ([protocol, address = '']) =>
      `${protocol}   ${protocol === 'tcp' ? 'LISTEN 0      4096' : 'UNCONN 0      0   '} ${address.padStart(20)}    0.0.0.0:*`,
  );
  writeLines(run, ['Netid State  Recv-Q Send-Q Local Address:Port Peer Address:Port', ...lines]);
};
