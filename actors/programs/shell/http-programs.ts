/** `wget`, as BusyBox has it, and `curl`. */

import { textBefore } from '../../../protocol/cut-text.ts';
import { accountFolder } from '../../../protocol/messages/tokens.ts';
import { statusLine } from '../../network/http/http-text.ts';
import { targetOf } from '../workload/dependency.ts';
import {
  type ClusterQuery,
  type CommandRun,
  type QueryResult,
  queryCluster,
  type ShellProgram,
} from './command-run.ts';
import { readFile, writeFile } from './file-access.ts';
import { unescapeText } from './printf.ts';
import { failWithMessage, readAll, readWholeFile, writeOutput } from './standard-streams.ts';

/** A command line: the URL, and the values of the options with one of these names. An option without a value has ''. */
interface CommandLine {
  readonly url: string;
  valuesOf(...names: string[]): string[];
  has(...names: string[]): boolean;
}

/** @param takesValue matches the letters and the long names of the options that take a value */
function parseCommandLine(args: readonly string[], takesValue: RegExp): CommandLine {
  const options: [string, string][] = [];
  const urls: string[] = [];
  for (let at = 0; at < args.length; at++) {
    const arg = args[at] ?? '';
    const [, long, inline] = /^--([^=]+)(?:=(.*))?$/s.exec(arg) ?? [];
    if (long !== undefined) options.push([long, inline ?? (takesValue.test(long) ? (args[++at] ?? '') : '')]);
    else if (!arg.startsWith('-')) urls.push(arg);
    else {
      for (let i = 1; i < arg.length; i++) {
        const hasValue = takesValue.test(arg.charAt(i));
        options.push([arg.charAt(i), hasValue ? arg.slice(i + 1) || (args[++at] ?? '') : '']);
        if (hasValue) break;
      }
    }
  }
  const valuesOf = (...names: string[]) => options.flatMap(([name, value]) => (names.includes(name) ? value : []));
  const url = urls.find((one) => one.includes('://')) ?? urls.at(-1) ?? '';
  return { url, valuesOf, has: (...names) => valuesOf(...names).length > 0 };
}

const apiServerName = /^kubernetes(\.default(\.svc(\.cluster\.local)?)?)?\.?$|^10\.96\.0\.1$/;

/** Returns curl's error if it does not trust the API server, whose authority only the pod's `ca.crt` has. */
function certificateError(run: CommandRun, line: CommandLine, { host }: ClusterQuery): [number, string] | undefined {
  if (!apiServerName.test(host) || !line.url.startsWith('https:') || line.has('k', 'insecure')) return undefined;
  const { variables } = run.proc;
  const [path = variables.get('CURL_CA_BUNDLE') ?? variables.get('SSL_CERT_FILE')] = line.valuesOf('cacert');
  const trusted = path === undefined ? undefined : readFile(run, path);
  if (path !== undefined && trusted === undefined) return [77, `error setting certificate file: ${path}`];
  const isTrusted = trusted?.includes(readFile(run, `${accountFolder}/ca.crt`)?.trim() ?? '');
  return isTrusted ? undefined : [60, 'SSL certificate problem: unable to get local issuer certificate'];
}

/** Returns the query for a command line. */
function queryOf(line: CommandLine, agent: string, method: string | undefined, body: string | undefined): ClusterQuery {
  const [, origin = '', rest = ''] = /^((?:\w+:\/\/)?[^/?]*)\/?(.*)$/s.exec(line.url) ?? [];
  const query: ClusterQuery = { method: 'GET', ...targetOf({ target: origin }, {}), path: `/${rest}` };
  const pairs = line.valuesOf('H', 'header').map((text) => /^([^:]*):?\s*(.*)$/s.exec(text) ?? []);
  const { host, ...given } = Object.fromEntries(pairs.map(([, name = '', value = '']) => [name.toLowerCase(), value]));
  const seconds = Number(line.valuesOf('m', 'max-time', 'T', 'timeout')[0]);
  if (seconds > 0 && seconds < 1e6) query.timeoutMs = seconds * 1000;
  if (host !== undefined) query.headerHost = host;
  if ((method ?? body ?? Object.keys(given)[0]) === undefined && !apiServerName.test(query.host)) return query;
  const type = line.has('json') ? 'application/json' : 'application/x-www-form-urlencoded';
  const headers = { 'user-agent': agent, ...(body !== undefined && { 'content-type': type }), ...given };
  return { ...query, request: { method: method ?? (body === undefined ? 'GET' : 'POST'), headers, body: body ?? '' } };
}

/** Returns the status line and the headers of a response. */
function headOf({ status = 200, text = '', headers }: QueryResult): string[] {
  const all = Object.entries({ ...headers, 'content-length': text.length });
  return [statusLine(status), ...all.map((one) => one.join(': '))];
}

const reasonOf = ({ failure }: QueryResult) =>
  failure === 'unreachable' ? 'Host is unreachable' : 'Connection refused';

function save(run: CommandRun, into: string, text: string): void {
  if (into === '-' || into === '/dev/stdout') writeOutput(run, text);
  else writeFile(run, into, text);
}

export const wget: ShellProgram = (run, args) => {
  const line = parseCommandLine(
    args,
    /^([OTtUPYo]|header|timeout|tries|post-.*|output-document|ca-certificate|user-agent)$/,
  );
  const [file] = line.valuesOf('post-file');
  const query = queryOf(
    line,
    'Wget',
    undefined,
    file === undefined ? line.valuesOf('post-data')[0] : readWholeFile(run, file),
  );
  const { host, port, path } = query;
  const answer = queryCluster(run, query);
  const { status, failure, text = '', addresses: [address = host] = [] } = answer;
  if (status === undefined && !answer.isGood) {
    if (failure === 'unknown-name') failWithMessage(run, `wget: bad address '${host}'`);
    else if (failure === 'timeout') failWithMessage(run, 'wget: download timed out');
    else failWithMessage(run, `wget: can't connect to remote host (${address}): ${reasonOf(answer)}`);
    return;
  }
  const head = headOf(answer);
  const [into = textBefore(path, '?').replace(/^.*\//, '') || 'index.html'] = line.valuesOf('O', 'output-document');
  if (!line.has('q', 'quiet')) writeOutput(run, `Connecting to ${host} (${address}:${port})\n`, 'stderr');
  if (line.has('S', 'server-response')) writeOutput(run, head.map((one) => `  ${one}\n`).join(''), 'stderr');
  if ((status ?? 200) >= 400) failWithMessage(run, `wget: server returned error: ${head[0]}`);
  else if (!line.has('spider')) save(run, into, text);
};

export const curl: ShellProgram = (run, args) => {
  const line = parseCommandLine(
    args,
    /^([HXdomwuAEFTebcx]|header|request|data.*|json|output|max-time|write-out|connect-timeout|retry(-delay|-max-time)?|cacert|cert|key|user|resolve|noproxy)$/,
  );
  const parts = line.valuesOf('d', 'data', 'data-binary', 'json');
  // The standard input can be read only once, and the program is called again with the answer.
  if (parts.includes('@-')) run.call.memo ??= readAll(run);
  const bodyOf = (part: string) =>
    part === '@-' ? run.call.memo : part.startsWith('@') ? readWholeFile(run, part.slice(1)) : part;
  const data = [...parts.map(bodyOf), ...line.valuesOf('data-raw')];
  const query = queryOf(
    line,
    'curl/8.14.1',
    line.valuesOf('X', 'request')[0],
    data.length > 0 ? data.join('&') : undefined,
  );
  const connectMs = Number(line.valuesOf('connect-timeout')[0]) * 1000;
  if (connectMs > 0 && connectMs < 1e9) query.connectTimeoutMs = connectMs;
  const distrust = certificateError(run, line, query);
  const answer: QueryResult = distrust ? { isGood: false, tookMs: 0 } : queryCluster(run, query);
  const { status = answer.isGood ? 200 : 0, text = '' } = answer;
  const [code, message] =
    status === 0
      ? (distrust ?? curlFailure(answer, query))
      : [status >= 400 && line.has('f', 'fail') ? 22 : 0, `The requested URL returned error: ${status}`];
  run.status = code;
  if (code === 0) {
    const head = line.has('i', 'I', 'include', 'head') ? `${headOf(answer).join('\r\n')}\r\n\r\n` : '';
    save(run, line.valuesOf('o', 'output')[0] ?? '-', line.has('I', 'head') ? head : head + text);
  } else if (!line.has('s', 'silent') || line.has('S', 'show-error'))
    failWithMessage(run, `curl: (${code}) ${message}`, code);
  for (const format of line.valuesOf('w', 'write-out'))
    writeOutput(run, unescapeText(format.replaceAll('%{http_code}', `${status}`.padStart(3, '0'))));
};

function curlFailure(answer: QueryResult, { host, port }: ClusterQuery): [number, string] {
  if (answer.failure === 'unknown-name') return [6, `Could not resolve host: ${host}`];
  if (answer.failure === 'timeout') return [28, `Connection timed out after ${Math.round(answer.tookMs)} milliseconds`];
  return [7, `Failed to connect to ${host} port ${port}: ${reasonOf(answer)}`];
}
