/** The simulated programs that query the cluster: connections and HTTP. */

import { textBefore } from '../../../protocol/cut-text.ts';
import { isAddress, targetOf } from '../workload/dependency.ts';
import { noteNotRun, operands, type QueryResult, queryCluster, type ShellProgram } from './command-run.ts';
import { writeFile } from './file-access.ts';
import { failWithMessage, writeOutput } from './standard-streams.ts';

const ping: ShellProgram = (run, args) => {
  const name = operands(args).find((arg) => !/^\d+$/.test(arg)) ?? '';
  const answer = isAddress(name)
    ? { isGood: true, addresses: [name] }
    : queryCluster(run, { method: 'HOST', host: name, port: 0, path: '' });
  const address = answer.addresses?.[0];
  if (!answer.isGood) failWithMessage(run, `ping: bad address '${name}'`);
  else if (address !== undefined) writeOutput(run, `PING ${name} (${address}): 56 data bytes\n`);
  if (answer.isGood) noteNotRun(run, 'the packets of ping', 'succeeds');
};

const nc: ShellProgram = (run, args) => {
  // Listening is not simulated, so no client ever comes.
  if (args.some((arg) => /^-[a-z]*l/.test(arg))) {
    run.proc.wait = { for: 'ever' };
    return;
  }
  const values = args.filter((arg, i) => !arg.startsWith('-') && !/^-[wiq]$/.test(args[i - 1] ?? ''));
  const [name = '', port = '0'] = values;
  const answer = queryCluster(run, { method: 'CONNECT', host: name, port: Number(port), path: '' });
  if (!args.some((arg) => /^-[a-z]*v/.test(arg))) return;
  const destination = `${name} (${answer.addresses?.[0] ?? name}:${port})`;
  if (answer.isGood) writeOutput(run, `${destination} open\n`, 'stderr');
  else if (answer.failure === 'unknown-name') failWithMessage(run, `nc: bad address '${name}'`);
  else failWithMessage(run, `nc: ${destination}: ${describeFailure(answer)}`);
};

function describeFailure({ failure }: QueryResult): string {
  if (failure === 'timeout') return 'Connection timed out';
  return failure === 'unreachable' ? 'Host is unreachable' : 'Connection refused';
}

/** Parses the URL in a program's arguments. */
function urlOf(args: readonly string[]) {
  const url = args.find((arg) => arg.includes('://')) ?? operands(args).at(-1) ?? '';
  const path = /^(?:\w+:\/\/)?[^/]*(\/.*)$/.exec(url)?.[1] ?? '/';
  return { ...targetOf({ target: url }, {}), path };
}

/** Returns the Host header that an option sets: `-H 'Host: example.com'`, `--header='Host: example.com'`. */
function headerHostOf(args: readonly string[]): { headerHost?: string } {
  for (const [i, arg] of args.entries()) {
    const isHeader = /^(-H|--header)/.test(arg);
    const text = arg.startsWith('--header=') || /^-H./.test(arg) ? arg.replace(/^(-H|--header=)/, '') : args[i + 1];
    const [name = '', value = ''] = isHeader ? (text ?? '').split(':', 2) : [];
    if (name.toLowerCase() === 'host') return { headerHost: value.trim() };
  }
  return {};
}

const wget: ShellProgram = (run, args) => {
  const { host, port, path } = urlOf(args);
  const answer = queryCluster(run, { method: 'GET', host, port, path, ...headerHostOf(args) });
  const destination = `${host} (${answer.addresses?.[0] ?? host}:${port})`;
  const isQuiet = args.some((arg) => /^-[a-zA-Z]*q/.test(arg));
  if (answer.status === undefined && !answer.isGood) {
    if (answer.failure === 'unknown-name') failWithMessage(run, `wget: bad address '${host}'`);
    else if (answer.failure === 'timeout') failWithMessage(run, 'wget: download timed out');
    else
      failWithMessage(
        run,
        `wget: can't connect to remote host (${answer.addresses?.[0] ?? host}): ${describeFailure(answer)}`,
      );
    return;
  }
  if (!isQuiet) writeOutput(run, `Connecting to ${destination}\n`, 'stderr');
  if (args.some((arg) => arg === '--server-response' || /^-[a-zA-Z]*S/.test(arg))) {
    const length = (answer.text ?? '').length;
    writeOutput(run, `  HTTP/1.1 ${statusLine(answer.status)}\n  Content-Length: ${length}\n`, 'stderr');
  }
  if ((answer.status ?? 200) >= 400)
    failWithMessage(run, `wget: server returned error: HTTP/1.1 ${statusLine(answer.status)}`);
  else {
    const at = args.findIndex((arg) => /^-[a-zA-Z]*O/.test(arg));
    const word = args[at] ?? '';
    const into =
      at < 0 ? fileNameOf(path) : word.endsWith('O') ? (args[at + 1] ?? '-') : word.slice(word.indexOf('O') + 1);
    if (into === '-') writeOutput(run, answer.text ?? '');
    else if (!args.includes('--spider')) writeFile(run, into, answer.text ?? '');
  }
};

function fileNameOf(path: string): string {
  return textBefore(path.slice(path.lastIndexOf('/') + 1), '?') || 'index.html';
}

const statusTexts: Readonly<Record<number, string>> = {
  404: 'Not Found',
  500: 'Internal Server Error',
  502: 'Bad Gateway',
  503: 'Service Unavailable',
};

function statusLine(status = 200): string {
  return `${status} ${statusTexts[status] ?? 'OK'}`;
}

const curl: ShellProgram = (run, args) => {
  const { host, port, path } = urlOf(args.filter((_arg, i) => !/^(-[HXdomw]|--header)$/.test(args[i - 1] ?? '')));
  const answer = queryCluster(run, { method: 'GET', host, port, path, ...headerHostOf(args) });
  const flags = args.filter((arg) => /^-[a-zA-Z]+$/.test(arg)).join('');
  if (answer.status === undefined && !answer.isGood) {
    const isSilent = flags.includes('s') && !flags.includes('S');
    const [status, message] = curlFailure(answer, host, port);
    if (isSilent) run.status = status;
    else failWithMessage(run, `curl: (${status}) ${message}`, status);
    return;
  }
  run.status = 0;
  const { status = 200, text = '' } = answer;
  if (flags.includes('f') && status >= 400) {
    failWithMessage(run, `curl: (22) The requested URL returned error: ${status}`, 22);
    return;
  }
  if (/[iI]/.test(flags)) writeOutput(run, `HTTP/1.1 ${statusLine(status)}\r\ncontent-length: ${text.length}\r\n\r\n`);
  const into = args[args.indexOf('-o') + 1] ?? '';
  const isWritten = args.includes('-o');
  if (!isWritten && !flags.includes('I')) writeOutput(run, text);
  else if (isWritten && into !== '/dev/null') writeFile(run, into, text);
  const format = args[args.indexOf('-w') + 1];
  if (args.includes('-w') && format !== undefined) {
    writeOutput(run, format.replaceAll('%{http_code}', `${status}`).replaceAll('\\n', '\n'));
  }
};

function curlFailure({ failure }: QueryResult, name: string, port: number): [number, string] {
  if (failure === 'unknown-name') return [6, `Could not resolve host: ${name}`];
  if (failure === 'timeout') return [28, `Connection timed out after 5000 milliseconds`];
  return [
    7,
    `Failed to connect to ${name} port ${port}: ${failure === 'unreachable' ? 'Host is unreachable' : 'Connection refused'}`,
  ];
}

/** The simulated programs that query the cluster, by name. */
export const networkPrograms: Readonly<Record<string, ShellProgram>> = {
  ping,
  nc,
  wget,
  curl,
};
