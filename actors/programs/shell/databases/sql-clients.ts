/** The clients of PostgreSQL, MySQL and MariaDB, with the messages and exit codes of PostgreSQL 15 and MySQL 9. */

import { type CommandLine, parseCommandLine, timeLimitMs } from '../command-line.ts';
import type { CommandRun } from '../command-run.ts';
import { readFile } from '../file-access.ts';
import { failWithMessage, programName, writeOutput } from '../standard-streams.ts';
import {
  type ConnectError,
  connect,
  connectErrors,
  type DatabaseClient,
  type DatabaseTarget,
  isSelectOne,
  parseAddress,
  variableOf,
} from './connection.ts';

const postgresSocket = '/var/run/postgresql';

function hasHomeFile(run: CommandRun, name: string): boolean {
  return readFile(run, `${variableOf(run, 'HOME') ?? '/root'}/${name}`) !== undefined;
}

/** Returns libpq's settings: from a URL or `key=value` pairs in place of the database, then options, then variables. */
function postgresTarget(run: CommandRun, line: CommandLine): DatabaseTarget | undefined {
  const isAddress = (word: string) => /^postgres(ql)?:\/\/|^\w+=/.test(word);
  const [name = line.operands.find(isAddress) ?? (programName(run) === 'psql' ? line.operands[0] : '') ?? ''] =
    line.valuesOf('d', 'dbname');
  let given: Readonly<Record<string, string | undefined>> = { dbname: name };
  if (name.includes('://')) {
    const { database, options, hasOthers, ...address } = parseAddress(name);
    if (hasOthers) return undefined;
    given = { ...address, dbname: database, ...options };
  } else if (isAddress(name))
    given = Object.fromEntries(name.split(/\s+/).map((pair) => pair.replaceAll("'", '').split(/=(.*)/)));
  const setting = (key: string, variable: string, ...options: string[]) =>
    given[key] || line.valuesOf(...options).at(-1) || variableOf(run, variable) || undefined;
  const host = setting('hostaddr', 'PGHOSTADDR') ?? setting('host', 'PGHOST', 'h', 'host') ?? postgresSocket;
  if (host.includes(',') || setting('service', 'PGSERVICE')) return undefined;
  const ownName = run.environment.files.user.uid === 0 ? 'root' : 'postgres';
  const user = setting('user', 'PGUSER', 'U', 'username') ?? ownName;
  return {
    protocol: 'postgres',
    host,
    port: setting('port', 'PGPORT', 'p', 'port') ?? '5432',
    user,
    password: setting('password', 'PGPASSWORD'),
    database: setting('dbname', 'PGDATABASE') ?? user,
    timeoutMs: timeLimitMs(setting('connect_timeout', 'PGCONNECT_TIMEOUT')),
    hasOptionFile: setting('passfile', 'PGPASSFILE') !== undefined || hasHomeFile(run, '.pgpass'),
  };
}

const pgIsReady: DatabaseClient = (run, args) => {
  const line = parseCommandLine(args, /^([dhpUt]|dbname|host|port|username|timeout)$/);
  // An unset variable without quotes lets an option take the next one as its value.
  if (line.operands.length > 0)
    return void failWithMessage(
      run,
      `pg_isready: error: too many command-line arguments (first is "${line.operands[0]}")`,
      3,
    );
  if (/^-[dhpUt]$/.test(args.at(-1) ?? ''))
    return void failWithMessage(run, `pg_isready: option requires an argument -- '${args.at(-1)?.slice(1)}'`, 3);
  const target = postgresTarget(run, line);
  if (target === undefined) return 'the connection';
  const { protocol, host, port } = target;
  const error = connect(run, {
    protocol,
    host,
    port,
    timeoutMs: timeLimitMs(line.valuesOf('t', 'timeout').at(-1)) ?? 3000,
  });
  if (!line.has('q', 'quiet'))
    writeOutput(run, `${host}:${port} - ${error ? 'no response' : 'accepting connections'}\n`);
  run.status = error ? 2 : 0;
  return undefined;
};

function postgresError(error: ConnectError, { host, port, user, password }: DatabaseTarget): string {
  if (error === 'unknown-name') return `could not translate host name "${host}" to address: ${connectErrors[error]}`;
  if (host.startsWith('/') && error === 'refused')
    return `connection to server on socket "${host}/.s.PGSQL.${port}" failed: No such file or directory`;
  const denial = password
    ? `FATAL:  password authentication failed for user "${user}"`
    : 'fe_sendauth: no password supplied';
  return `connection to server at "${host}", port ${port} failed: ${error === 'denied' ? denial : connectErrors[error]}`;
}

/** `psql`, and the tools that connect as it does. */
const postgresClient: DatabaseClient = (run, args) => {
  const name = programName(run);
  const isPsql = name === 'psql';
  const line = parseCommandLine(
    args,
    isPsql
      ? /^([dhpUcfvoPFRTL]|dbname|host|port|username|command|file|set|variable|output|pset)$/
      : /^([dhpUfFjnNtTZEOD]|dbname|host|port|username|file|format|jobs|schema|table|owner)$/,
  );
  const target = postgresTarget(run, line);
  if (target === undefined) return 'the connection';
  const error = connect(run, target);
  if (error) return void failWithMessage(run, `${name}: error: ${postgresError(error, target)}`, isPsql ? 2 : 1);
  const statements = line.valuesOf('c', 'command');
  if (!isPsql || line.has('f', 'file')) return 'the work';
  if (/^(\\q)?$/.test(statements.join()) && statements.length > 0) return undefined;
  if (!isSelectOne(statements)) return 'the SQL';
  const isBare = line.has('t', 'tuples-only');
  if (line.has('A', 'no-align')) writeOutput(run, isBare ? '1\n' : '?column?\n1\n(1 row)\n');
  else writeOutput(run, isBare ? '        1\n\n' : ' ?column? \n----------\n        1\n(1 row)\n\n');
  return undefined;
};

function mysqlError(error: ConnectError, { host, port, user, password }: DatabaseTarget): [string, string] {
  if (error === 'denied')
    return ['1045 (28000)', `Access denied for user '${user}' (using password: ${password ? 'YES' : 'NO'})`];
  if (error === 'unknown-name') return ['2005 (HY000)', `Unknown MySQL server host '${host}' (-2)`];
  if (host.startsWith('/')) return ['2002 (HY000)', `Can't connect to local MySQL server through socket '${host}' (2)`];
  return ['2003 (HY000)', `Can't connect to MySQL server on '${host}:${port}' (${error === 'timeout' ? 110 : 111})`];
}

/** `mysql`, `mysqladmin` and `mysqldump`, also under MariaDB's names. */
const mysqlClient: DatabaseClient = (run, args) => {
  const name = programName(run);
  const isAdmin = name.endsWith('admin');
  // The password must follow its option without a space.
  const words = args.map((arg) => arg.replace(/^-p/, '--password=').replace(/^--connect_/, '--connect-'));
  const line = parseCommandLine(words, /^([hPuDeS]|host|port|user|database|execute|socket|protocol|connect-timeout)$/);
  const last = (...names: string[]) => line.valuesOf(...names).at(-1);
  const hasOptionFile = line.has('defaults-file', 'defaults-extra-file', 'login-path') || hasHomeFile(run, '.my.cnf');
  const host = last('h', 'host') || variableOf(run, 'MYSQL_HOST') || 'localhost';
  if (host === 'localhost' && hasOptionFile && run.environment.ownServer === undefined) return 'the connection';
  const isSocket = host === 'localhost' && last('protocol')?.toLowerCase() !== 'tcp';
  const target: DatabaseTarget = {
    protocol: 'mysql',
    host: isSocket ? (last('S', 'socket') ?? '/var/run/mysqld/mysqld.sock') : host,
    port: (!isSocket && (last('P', 'port') || variableOf(run, 'MYSQL_TCP_PORT'))) || '3306',
    user: last('u', 'user') ?? 'root',
    password: last('password') ?? variableOf(run, 'MYSQL_PWD'),
    database: last('D', 'database') ?? (isAdmin ? undefined : line.operands[0]),
    timeoutMs: timeLimitMs(last('connect-timeout')),
    hasOptionFile,
  };
  const error = connect(run, target);
  const isPing = isAdmin && line.operands.join() === 'ping';
  if (error === undefined) {
    if (isAdmin && !isPing && line.operands.join() !== 'status') return 'the work';
    if (!isAdmin && !isSelectOne(line.valuesOf('e', 'execute'))) return 'the SQL';
    const rows = line.has('N', 'skip-column-names') ? '1' : '1\n1';
    return void writeOutput(run, `${isPing ? 'mysqld is alive' : isAdmin ? 'Uptime: 1  Threads: 1' : rows}\n`);
  }
  if (isAdmin && error !== 'denied' && line.has('w', 'wait')) return 'the waiting';
  const [code, message] = mysqlError(error, target);
  if (!isAdmin) failWithMessage(run, `ERROR ${code}: ${message}`);
  else if (!line.has('s', 'silent'))
    failWithMessage(run, `${name}: connect to server at '${host}' failed\nerror: '${message}'`);
  // A server that refuses the password is alive.
  run.status = isPing && error === 'denied' ? 0 : name.endsWith('dump') ? 2 : 1;
  return undefined;
};

const named = (names: string, client: DatabaseClient) =>
  Object.fromEntries(names.split(' ').map((name) => [name, client]));

/** The clients of SQL databases, by name. */
export const sqlClients: Readonly<Record<string, DatabaseClient>> = {
  pg_isready: pgIsReady,
  ...named('psql pg_dump pg_dumpall createdb createuser dropdb', postgresClient),
  ...named('mysql mysqladmin mysqldump mariadb mariadb-admin mariadb-dump', mysqlClient),
};
