/** The connection of a database client: it resolves the name, connects and logs in. No statement is run. */

import { digestOf } from '../../../../protocol/image-reference.ts';
import { type DatabaseProtocol, formatLogin, parseLoginResult } from '../../workload/logins.ts';
import { type CommandRun, noteNotRun, queryCluster, synTimeoutMs } from '../command-run.ts';
import { programName } from '../standard-streams.ts';
import { exportedVariables } from '../variables.ts';

/** A client. It returns what it has left out, such as its statements. */
export type DatabaseClient = (run: CommandRun, args: readonly string[]) => string | undefined;

/** Where a client connects, and as whom. */
export interface DatabaseTarget {
  readonly protocol: DatabaseProtocol;
  /** A name, an address, or the path of a Unix socket. */
  readonly host: string;
  readonly port: string;
  readonly user?: string | undefined;
  readonly password?: string | undefined;
  readonly database?: string | undefined;
  readonly timeoutMs?: number | undefined;
  /** Whether a file that is not read may have another password. */
  readonly hasOptionFile?: boolean;
}

/** Why a client has no session. `closed`: the server speaks another protocol. */
export type ConnectError = 'unknown-name' | 'refused' | 'timeout' | 'closed' | 'denied';

/** The messages of the C library and of clients. */
export const connectErrors: Readonly<Record<ConnectError, string>> = {
  'unknown-name': 'Name or service not known',
  refused: 'Connection refused',
  timeout: 'Connection timed out',
  closed: 'Server closed the connection',
  denied: 'Authentication failed',
};

/** Returns the value of a variable that a client sees. */
export function variableOf({ proc }: CommandRun, name: string): string | undefined {
  return exportedVariables(proc).find((one) => one[0] === name)?.[1];
}

/** Parses `scheme://user:password@host:port/database?options`, of which all but the host may be missing. */
export function parseAddress(text: string) {
  const [main = '', query = ''] = text.replace(/^[\w+]+:\/\//, '').split('?');
  const at = main.lastIndexOf('@');
  const [user, ...password] = at < 0 ? [] : main.slice(0, at).split(':').map(decode);
  const [hosts = '', database] = main.slice(at + 1).split('/');
  const [host, port] = (hosts.split(',')[0] ?? '').split(':').map(decode);
  const options: Record<string, string | undefined> = Object.fromEntries(
    query.split('&').map((pair) => pair.split('=').map(decode)),
  );
  return {
    host,
    port,
    user,
    password: password.length > 0 ? password.join(':') : undefined,
    database,
    options,
    hasOthers: hosts.includes(','),
  };
}

function decode(text: string): string {
  return text.replace(/%([0-9a-f]{2})/gi, (_all, hex) => String.fromCharCode(Number.parseInt(hex, 16)));
}

/** Connects and logs in. Returns why that fails. What is not known succeeds, and is noted. @throws blocked */
export function connect(run: CommandRun, target: DatabaseTarget): ConnectError | undefined {
  const { environment, script } = run;
  const { protocol, host, user, password, database, timeoutMs = Number.POSITIVE_INFINITY } = target;
  const port = Number(target.port);
  const isSocket = host.startsWith('/');
  const assume = (what: string) => {
    noteNotRun(run, `the ${what} of ${programName(run)} to ${isSocket ? host : `${host}:${port}`}`, 'succeeds');
    run.status = 0;
    return undefined;
  };
  if (!(Number.isInteger(port) && port > 0 && port < 65_536)) return 'refused';
  if (host === '') return 'unknown-name';
  // A program that was skipped may have started a server, or have printed the address or the password.
  const hasGuessed = script.skips !== undefined;
  if (isSocket && environment.ownServer === undefined)
    return hasGuessed || environment.files.mountOf(host).volume !== undefined ? assume('connection') : 'refused';
  const isLocal = isSocket || /^(localhost|127\..*|::1|0\.0\.0\.0)$/.test(host);
  const digest = password === undefined ? undefined : digestOf(password);
  const { failure, text } = queryCluster(run, {
    method: 'CONNECT',
    host: isLocal ? '127.0.0.1' : host,
    port,
    path: '',
    bytes: formatLogin({ protocol, user, digest, database }),
    timeoutMs,
    connectTimeoutMs: Math.min(timeoutMs, synTimeoutMs),
  });
  const mayListen = environment.ownServer?.mayListen(port) ?? hasGuessed;
  if (failure === 'refused' && isLocal && mayListen) return assume('connection');
  if (failure !== undefined) return failure === 'unknown-name' || failure === 'timeout' ? failure : 'refused';
  run.status = 0;
  const result = parseLoginResult(text);
  if (result === 'other-protocol') return 'closed';
  if (result === 'denied' && !target.hasOptionFile && !hasGuessed) return 'denied';
  return result === 'accepted' ? undefined : assume(result === undefined ? 'handshake' : 'login');
}

/** Returns whether statements are only the `SELECT 1` with which scripts test a connection. */
export function isSelectOne(statements: readonly string[]): boolean {
  return statements.length === 1 && /^select 1;?$/i.test(statements[0]?.trim() ?? '');
}
