/** The login of a database client, as it travels to a server, and what the servers of well-known images answer. */

import { digestOf } from '../../../protocol/image-reference.ts';
import { tryParseJson } from '../../../protocol/json-object.ts';
import type { ContainerConfig } from '../../../protocol/messages/cri.ts';
import { describingRepository, originalRepository } from '../mirrors.ts';
import { programLine } from '../server-commands.ts';

/** The protocols whose clients are simulated. */
export type DatabaseProtocol = 'postgres' | 'mysql' | 'redis' | 'mongo' | 'amqp' | 'kafka' | 'etcd';

/** What a client tells a server. Without a user it only asks whether the server is there. */
export interface Login {
  readonly protocol: DatabaseProtocol;
  readonly user?: string | undefined;
  /** The digest of the password, so that no message has the password itself. */
  readonly digest?: string | undefined;
  readonly database?: string | undefined;
}

const loginResults = ['accepted', 'denied', 'unchecked', 'other-protocol'] as const;
/** `unchecked`: the server speaks the protocol, but its accounts are not known. */
export type LoginResult = (typeof loginResults)[number];

const loginMark = '\0login ';

/** Returns the bytes that stand for a login. */
export function formatLogin(login: Login): string {
  return loginMark + JSON.stringify(login);
}

/** Parses a server's answer to a login. Returns undefined for that of a server which is not known. */
export function parseLoginResult(text: string | undefined): LoginResult | undefined {
  return loginResults.find((result) => text === loginMark + result);
}

/** A running server. */
export interface LoginServer {
  readonly config: ContainerConfig;
  /** The command line with which a script has started it. */
  readonly argv: readonly string[] | undefined;
  /** Whether its client is in the same pod. */
  readonly isLocal: boolean;
  readFile(path: string): string | undefined;
}

const protocols: Readonly<Record<string, DatabaseProtocol | 'other'>> = {
  'docker.io/library/postgres': 'postgres',
  'ghcr.io/cloudnative-pg/postgresql': 'postgres',
  'docker.io/library/mysql': 'mysql',
  'docker.io/library/mariadb': 'mysql',
  'docker.io/library/redis': 'redis',
  'docker.io/valkey/valkey': 'redis',
  'docker.io/library/mongo': 'mongo',
  'docker.io/library/rabbitmq': 'amqp',
  'docker.io/apache/kafka': 'kafka',
  'docker.io/confluentinc/cp-kafka': 'kafka',
  'quay.io/strimzi/kafka': 'kafka',
  'quay.io/coreos/etcd': 'etcd',
  'docker.io/library/memcached': 'other',
  'docker.io/library/httpd': 'other',
};

/** Returns the answer of a server to bytes, or undefined if they are no login. It is empty if the server is not known. */
export function answerLogin(server: LoginServer, text: string): string | undefined {
  const login = text.startsWith(loginMark) && (tryParseJson(text.slice(loginMark.length)) as Login | undefined);
  if (!login) return undefined;
  const protocol = protocols[describingRepository(server.config.image)];
  if (protocol === undefined) return '';
  return loginMark + (protocol === login.protocol ? checkLogin(server, login) : 'other-protocol');
}

function checkLogin(server: LoginServer, login: Login): LoginResult {
  if (login.user === undefined) return 'accepted';
  const password = passwordOf(server, login);
  if (password === undefined) return 'unchecked';
  // Only MySQL refuses a password that it does not need.
  const isOpen = password === '' && login.protocol !== 'mysql';
  if (!isOpen && (login.digest ?? digestOf('')) !== digestOf(password)) return 'denied';
  return hasDatabase(server, login) ? 'accepted' : 'unchecked';
}

/** Returns the first of these variables that is set, directly or as a file. A file that is not known gives null. */
function settingOf({ config: { env }, readFile }: LoginServer, ...names: string[]): string | null | undefined {
  for (const name of names) {
    const path = env[`${name}_FILE`];
    if (path) return readFile(path)?.trimEnd() ?? null;
    if (env[name]) return env[name];
  }
  return undefined;
}

function isBitnami({ config }: LoginServer): boolean {
  return originalRepository(config.image) !== describingRepository(config.image);
}

function postgresUser(server: LoginServer): string {
  return settingOf(server, 'POSTGRES_USER', 'POSTGRESQL_USERNAME') ?? 'postgres';
}

/** Returns the password of a user: empty if none is needed, and undefined if it is not known. */
function passwordOf(server: LoginServer, { protocol, user }: Login): string | undefined {
  const { config } = server;
  const argv = programLine(server.argv === undefined ? config : { command: server.argv });
  const setting = (...names: string[]) => settingOf(server, ...names) ?? undefined;
  if (protocol === 'redis') return user === 'default' ? redisPassword(server, argv) : undefined;
  // Another entry point or these options may have changed the accounts.
  if (config.command !== undefined || /hba_file|config.file|skip.grant|init.file/.test(argv.join(' ')))
    return undefined;
  if (protocol === 'postgres') {
    if (user !== postgresUser(server)) return undefined;
    if (isBitnami(server) && (server.isLocal || setting('ALLOW_EMPTY_PASSWORD') === 'yes')) return undefined;
    const isTrusted = server.isLocal || setting('POSTGRES_HOST_AUTH_METHOD') === 'trust';
    return isTrusted ? '' : setting('POSTGRES_PASSWORD', 'POSTGRESQL_PASSWORD');
  }
  if (protocol === 'mongo')
    return user === setting('MONGO_INITDB_ROOT_USERNAME') ? setting('MONGO_INITDB_ROOT_PASSWORD') : undefined;
  if (user === setting('MARIADB_USER', 'MYSQL_USER')) return setting('MARIADB_PASSWORD', 'MYSQL_PASSWORD');
  if (user !== 'root') return undefined;
  const isEmpty = Object.keys(config.env).some((name) => name.includes('ALLOW_EMPTY_') && config.env[name] !== 'no');
  return setting('MARIADB_ROOT_PASSWORD', 'MYSQL_ROOT_PASSWORD') ?? (isEmpty ? '' : undefined);
}

/** The official image takes no password from a variable, only from an option or a configuration file. */
function redisPassword(server: LoginServer, argv: readonly string[]): string | undefined {
  if (isBitnami(server)) {
    const password = settingOf(server, 'REDIS_PASSWORD', 'VALKEY_PASSWORD');
    return password === undefined && server.config.env.ALLOW_EMPTY_PASSWORD === 'yes' ? '' : (password ?? undefined);
  }
  const words = /(redis|valkey)-server$/.test(argv[0] ?? '') ? argv.slice(1) : argv;
  const [first = '-'] = words;
  const file = first.startsWith('-') ? '' : server.readFile(first);
  if (file === undefined) return undefined;
  // Options are lines that follow those of the file.
  const options = words.map((word) => (word.startsWith('--') ? `\n${word.slice(2)}` : ` ${word}`)).join('');
  const lines = `${file}\n${options}`.split('\n').map((line) => line.trim());
  if (lines.some((line) => /^(include|aclfile|user|sentinel)\b/.test(line))) return undefined;
  const line = lines.findLast((one) => /^requirepass\b/.test(one)) ?? '';
  return line
    .slice('requirepass'.length)
    .trim()
    .replace(/^(["'])(.*)\1$/, '$2');
}

/** Returns whether a database is one that the image creates. Scripts may have created others. */
function hasDatabase(server: LoginServer, { protocol, database }: Login): boolean {
  const own = settingOf(
    server,
    'POSTGRES_DB',
    'POSTGRES_DATABASE',
    'POSTGRESQL_DATABASE',
    'MARIADB_DATABASE',
    'MYSQL_DATABASE',
  );
  const usual = protocol === 'postgres' ? ['postgres', 'template1', own ?? postgresUser(server)] : ['mysql', own];
  return database === undefined || usual.includes(database);
}
