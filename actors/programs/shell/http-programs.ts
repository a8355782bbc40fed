/** `curl`, and the `wget` of BusyBox and of GNU, with their time limits and retries. */

import { textBefore } from '../../../protocol/cut-text.ts';
import { accountFolder } from '../../../protocol/messages/tokens.ts';
import { statusLine } from '../../network/http/http-text.ts';
import { isBusyBoxImage, packageLog } from '../image-tools.ts';
import { targetOf } from '../workload/dependency.ts';
import { type CommandLine, parseCommandLine, timeLimitMs } from './command-line.ts';
import {
  type ClusterQuery,
  type CommandRun,
  memoOf,
  noteNotRun,
  type QueryResult,
  queryCluster,
  type ShellProgram,
  sleepFor,
  synTimeoutMs,
} from './command-run.ts';
import { readFile, writeFile } from './file-access.ts';
import { unescapeText } from './printf.ts';
import { failWithMessage, readAll, readWholeFile, writeOutput } from './standard-streams.ts';

function urlOf({ operands }: CommandLine): string {
  return operands.find((one) => one.includes('://')) ?? operands.at(-1) ?? '';
}

/** What a client keeps from one attempt to the next. */
interface Attempts {
  retries: number;
  readonly startedMs: number;
  /** The standard input, which can be read only once. */
  input?: string;
}

function attemptsOf(run: CommandRun): Attempts {
  return memoOf(run, () => ({ retries: 0, startedMs: run.environment.nowMs }));
}

/** Lets the client be called again after a pause, for another attempt. */
function retryAfter(run: CommandRun, pauseMs: number): void {
  attemptsOf(run).retries++;
  run.call.answer = undefined;
  run.isUnfinished = true;
  sleepFor(run, pauseMs);
}

const apiServerName = /^kubernetes(\.default(\.svc(\.cluster\.local)?)?)?\.?$|^10\.96\.0\.1$/;

/** Returns curl's error if it does not trust the API server, whose authority only the pod's `ca.crt` has. */
function certificateError(run: CommandRun, line: CommandLine, { host }: ClusterQuery): [number, string] | undefined {
  if (!apiServerName.test(host) || !urlOf(line).startsWith('https:') || line.has('k', 'insecure')) return undefined;
  const { variables } = run.proc;
  const [path = variables.get('CURL_CA_BUNDLE') ?? variables.get('SSL_CERT_FILE')] = line.valuesOf('cacert');
  const trusted = path === undefined ? undefined : readFile(run, path);
  if (path !== undefined && trusted === undefined) return [77, `error setting certificate file: ${path}`];
  const isTrusted = trusted?.includes(readFile(run, `${accountFolder}/ca.crt`)?.trim() ?? '');
  return isTrusted ? undefined : [60, 'SSL certificate problem: unable to get local issuer certificate'];
}

/** Returns the query for a command line. */
function queryOf(line: CommandLine, agent: string, method: string | undefined, body: string | undefined): ClusterQuery {
  const [origin = ''] = /^(?:\w+:\/\/)?[^/?]*/.exec(urlOf(line)) ?? [];
  const rest = urlOf(line).slice(origin.length).replace(/^\//, '');
  const query: ClusterQuery = { method: 'GET', ...targetOf({ target: origin }, {}), path: `/${rest}` };
  const pairs = line.valuesOf('H', 'header').map((text) => /^([^:]*):(.*)/s.exec(text) ?? []);
  const { host, ...given } = Object.fromEntries(
    pairs.map(([, name = '', value = '']) => [name.toLowerCase(), value.trim()]),
  );
  if (host !== undefined) query.headerHost = host;
  if (query.tls && line.has('k', 'insecure', 'no-check-certificate')) query.tls.isCheckOmitted = false;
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

const gnuOptions = ['retry-connrefused', 'waitretry', 'connect-timeout', 'read-timeout', 'retry-on-http-error'];

/** Returns whose `wget` a container has, or undefined if its image does not tell. */
function wgetMaker(run: CommandRun, line: CommandLine): 'busybox' | 'gnu' | undefined {
  const { imageName = 'busybox', lacksProgram } = run.environment;
  if (readFile(run, packageLog)?.includes('wget')) return 'gnu';
  if (isBusyBoxImage(imageName)) return 'busybox';
  return line.has(...gnuOptions) || lacksProgram?.('apk') ? 'gnu' : undefined;
}

/** Returns the pause after which GNU's wget tries again, or undefined if it gives up. */
function wgetPauseMs(line: CommandLine, { failure, status }: QueryResult, { retries }: Attempts): number | undefined {
  const tries = Number(line.valuesOf('t', 'tries').at(-1) ?? 20) || Number.POSITIVE_INFINITY;
  const statuses = ['504', ...line.valuesOf('retry-on-http-error').flatMap((list) => list.split(','))];
  const isTransient =
    failure === 'timeout' || (failure === 'refused' && line.has('retry-connrefused')) || statuses.includes(`${status}`);
  if (!isTransient || retries + 1 >= tries) return undefined;
  return Math.min(retries + 1, Number(line.valuesOf('waitretry').at(-1) ?? 10) || 0) * 1000;
}

export const wget: ShellProgram = (run, args) => {
  const line = parseCommandLine(
    args,
    /^([OTtUPYo]|header|(connect-|read-)?timeout|tries|waitretry|retry-on-http-error|post-.*|output-document|ca-certificate|user-agent)$/,
  );
  const maker = wgetMaker(run, line);
  const foreign = maker === 'busybox' ? gnuOptions.find((name) => line.has(name)) : undefined;
  if (foreign !== undefined) return failWithMessage(run, `wget: unrecognized option '--${foreign}'`);
  const [file] = line.valuesOf('post-file');
  const query = queryOf(
    line,
    'Wget',
    undefined,
    file === undefined ? line.valuesOf('post-data')[0] : readWholeFile(run, file),
  );
  const { host, port, path } = query;
  const limitMs = (name: string) => timeLimitMs(line.valuesOf('T', 'timeout', name).at(-1));
  query.timeoutMs = limitMs('read-timeout') ?? 900_000;
  query.connectTimeoutMs = Math.min(limitMs('connect-timeout') ?? synTimeoutMs, synTimeoutMs);
  const answer = queryCluster(run, query);
  const { status, failure, text = '', addresses: [address = host] = [] } = answer;
  const pauseMs = maker === 'busybox' ? undefined : wgetPauseMs(line, answer, attemptsOf(run));
  if (pauseMs !== undefined && maker === 'gnu') return retryAfter(run, pauseMs);
  if (pauseMs !== undefined) noteNotRun(run, 'the retry of a wget that may be GNU’s', 'fails');
  if (status === undefined && !answer.isGood) {
    if (failure === 'unknown-name') failWithMessage(run, `wget: bad address '${host}'`);
    else if (failure === 'timeout') failWithMessage(run, 'wget: download timed out');
    else failWithMessage(run, `wget: can't connect to remote host (${address}): ${reasonOf(answer)}`);
    if (maker === 'gnu') run.status = 4;
    return;
  }
  const head = headOf(answer);
  const [into = textBefore(path, '?').replace(/^.*\//, '') || 'index.html'] = line.valuesOf('O', 'output-document');
  if (!line.has('q', 'quiet')) writeOutput(run, `Connecting to ${host} (${address}:${port})\n`, 'stderr');
  if (line.has('S', 'server-response')) writeOutput(run, head.map((one) => `  ${one}\n`).join(''), 'stderr');
  if ((status ?? 200) >= 400) failWithMessage(run, `wget: server returned error: ${head[0]}`, maker === 'gnu' ? 8 : 1);
  else if (!line.has('spider')) save(run, into, text);
};

export const curl: ShellProgram = (run, args) => {
  const line = parseCommandLine(
    args,
    /^([HXdomwuAEFTebcx]|header|request|data.*|json|output|max-time|write-out|connect-timeout|retry(-delay|-max-time)?|cacert|cert|key|user|resolve|noproxy)$/,
  );
  const parts = line.valuesOf('d', 'data', 'data-binary', 'json');
  const attempts = attemptsOf(run);
  if (parts.includes('@-')) attempts.input ??= readAll(run);
  const bodyOf = (part: string) =>
    part === '@-' ? attempts.input : part.startsWith('@') ? readWholeFile(run, part.slice(1)) : part;
  const data = [...parts.map(bodyOf), ...line.valuesOf('data-raw')];
  const query = queryOf(
    line,
    'curl/8.14.1',
    line.valuesOf('X', 'request')[0],
    data.length > 0 ? data.join('&') : undefined,
  );
  query.timeoutMs = timeLimitMs(line.valuesOf('m', 'max-time').at(-1)) ?? Number.POSITIVE_INFINITY;
  query.connectTimeoutMs = Math.min(timeLimitMs(line.valuesOf('connect-timeout').at(-1)) ?? synTimeoutMs, synTimeoutMs);
  if (Number.isFinite(query.timeoutMs)) query.deadlineMs = run.environment.nowMs + query.timeoutMs;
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
  const pauseMs = curlPauseMs(run, line, code, status);
  if (pauseMs !== undefined) return retryAfter(run, pauseMs);
  for (const format of line.valuesOf('w', 'write-out'))
    writeOutput(run, unescapeText(format.replaceAll('%{http_code}', `${status}`.padStart(3, '0'))));
};

/** Returns the pause after which curl tries again, or undefined if it does not. As `post_per_transfer` in its tool_operate.c. */
function curlPauseMs(run: CommandRun, line: CommandLine, code: number, status: number): number | undefined {
  const { retries, startedMs } = attemptsOf(run);
  const numberOf = (name: string) => Number(line.valuesOf(name).at(-1)) || 0;
  const isTransient =
    [6, 28].includes(code) ||
    [408, 429, 500, 502, 503, 504].includes(status) ||
    (code === 7 && line.has('retry-connrefused')) ||
    (code !== 0 && line.has('retry-all-errors'));
  const isLate = run.environment.nowMs - startedMs >= (numberOf('retry-max-time') * 1000 || Number.POSITIVE_INFINITY);
  if (!isTransient || isLate || retries >= numberOf('retry')) return undefined;
  return (numberOf('retry-delay') || Math.min(2 ** retries, 600)) * 1000;
}

function curlFailure(answer: QueryResult, { host, port }: ClusterQuery): [number, string] {
  if (answer.failure === 'unknown-name') return [6, `Could not resolve host: ${host}`];
  if (answer.failure === 'timeout') return [28, `Connection timed out after ${Math.round(answer.tookMs)} milliseconds`];
  return [7, `Failed to connect to ${host} port ${port}: ${reasonOf(answer)}`];
}
