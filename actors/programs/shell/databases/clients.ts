/** The clients of databases and brokers as programs of the shell, with those of Redis, MongoDB, RabbitMQ, Kafka and etcd. */

import { parseCommandLine, timeLimitMs } from '../command-line.ts';
import type { CommandRun, ShellProgram } from '../command-run.ts';
import { failWithMessage, programName, writeOutput } from '../standard-streams.ts';
import { type CommandNames, skipWork } from '../unknown-programs.ts';
import {
  connect,
  connectErrors,
  type DatabaseClient,
  type DatabaseTarget,
  parseAddress,
  variableOf,
} from './connection.ts';
import { sqlClients } from './sql-clients.ts';

const redisCli: DatabaseClient = (run, args) => {
  const line = parseCommandLine(args, /^([hpasunrit]|user|pass|cacert|cacertdir|cert|key|sni|rdb|eval|pattern)$/);
  if (line.has('cluster')) return 'the connection';
  const last = (...names: string[]) => line.valuesOf(...names).at(-1);
  const url = parseAddress(last('u') ?? '');
  const host = last('s') ?? last('h') ?? (url.host || '127.0.0.1');
  const port = last('p') ?? url.port ?? '6379';
  const password =
    last('a', 'pass') ??
    url.password ??
    url.user ??
    variableOf(run, 'REDISCLI_AUTH') ??
    variableOf(run, 'VALKEYCLI_AUTH');
  const user = last('user') ?? ((url.password !== undefined && url.user) || 'default');
  const error = connect(run, { protocol: 'redis', host, port, user, password, timeoutMs: timeLimitMs(last('t')) });
  if (error === 'denied') {
    if (password !== undefined)
      writeOutput(run, 'AUTH failed: WRONGPASS invalid username-password pair or user is disabled.\n', 'stderr');
    // An error of the server fails the command only with -e.
    if (line.has('e')) failWithMessage(run, 'NOAUTH Authentication required.');
    else writeOutput(run, 'NOAUTH Authentication required.\n\n');
  } else if (error) failWithMessage(run, `Could not connect to Redis at ${host}:${port}: ${connectErrors[error]}`);
  else if (line.operands.join().toLowerCase() === 'ping') writeOutput(run, 'PONG\n');
  else return 'the command';
  return undefined;
};

/** Connects, and fails the client if it cannot. Returns whether it has a session. */
function reaches(run: CommandRun, target: DatabaseTarget): boolean {
  const error = connect(run, target);
  if (error) failWithMessage(run, `${programName(run)}: ${target.host}:${target.port}: ${connectErrors[error]}`);
  return error === undefined;
}

const mongoShell: DatabaseClient = (run, args) => {
  const line = parseCommandLine(
    args,
    /^([upf]|host|port|username|password|eval|file|authentication\w+|(tls|ssl)\w+File)$/,
  );
  const last = (...names: string[]) => line.valuesOf(...names).at(-1);
  const given = line.operands.find((word) => /[:/]/.test(word) && !word.endsWith('.js')) ?? '';
  const url = parseAddress(last('host')?.replace(/^[\w-]+\/(?!\/)/, '') ?? given);
  if (url.hasOthers || given.startsWith('mongodb+srv') || line.has('nodb')) return 'the connection';
  const target = {
    protocol: 'mongo',
    host: url.host || '127.0.0.1',
    port: url.port ?? last('port') ?? '27017',
  } as const;
  const user = last('u', 'username') ?? url.user;
  const password = last('p', 'password') ?? url.password;
  if (!reaches(run, { ...target, user, password, timeoutMs: 30_000 })) return undefined;
  const [, field] =
    /^db\.(?:admin|run)Command\((?:'ping'|\{'?ping'?:1\})\)(\.ok|);?$/.exec(
      last('eval')?.replace(/\s/g, '').replaceAll('"', "'") ?? '',
    ) ?? [];
  if (field === undefined) return 'the script';
  return void writeOutput(run, field ? '1\n' : '{ ok: 1 }\n');
};

/** Erlang's own port is not simulated, so a node counts as running when it accepts AMQP. */
const rabbitTool: DatabaseClient = (run, args) => {
  const line = parseCommandLine(args, /^([ntp]|node|timeout|vhost|formatter|erlang-cookie)$/);
  if (line.has('n', 'node') || run.environment.ownServer === undefined) return 'the connection';
  if (!reaches(run, { protocol: 'amqp', host: '127.0.0.1', port: '5672' })) return undefined;
  if (!/^(ping|status|check_running|check_port_connectivity)$/.test(line.operands.join())) return 'the work';
  return void writeOutput(run, line.operands[0] === 'status' ? 'Status of node\n' : 'Ping succeeded\n');
};

const kafkaTool: DatabaseClient = (run, args) => {
  const {
    host,
    port = '9092',
    hasOthers,
  } = parseAddress(parseCommandLine(args, /^bootstrap-server$/).valuesOf('bootstrap-server')[0] ?? '');
  if (!host || hasOthers) return 'the connection';
  return reaches(run, { protocol: 'kafka', host, port, timeoutMs: 60_000 }) ? 'the work' : undefined;
};

const etcdctl: DatabaseClient = (run, args) => {
  const line = parseCommandLine(args, /^(w|endpoints|cacert|cert|key|user|write-out|(dial|command)-timeout)$/);
  const {
    host,
    port = '2379',
    hasOthers,
  } = parseAddress(line.valuesOf('endpoints')[0] ?? variableOf(run, 'ETCDCTL_ENDPOINTS') ?? '127.0.0.1');
  if (!host || hasOthers) return 'the connection';
  if (!reaches(run, { protocol: 'etcd', host, port, timeoutMs: 5000 })) return undefined;
  if (line.operands.join(' ') !== 'endpoint health') return 'the work';
  return void writeOutput(run, `${host}:${port} is healthy: successfully committed proposal\n`);
};

const clients: Readonly<Record<string, DatabaseClient>> = {
  ...sqlClients,
  'redis-cli': redisCli,
  'valkey-cli': redisCli,
  mongosh: mongoShell,
  mongo: mongoShell,
  rabbitmqctl: rabbitTool,
  'rabbitmq-diagnostics': rabbitTool,
  'kafka-topics': kafkaTool,
  'kafka-topics.sh': kafkaTool,
  'kafka-broker-api-versions': kafkaTool,
  'kafka-broker-api-versions.sh': kafkaTool,
  etcdctl,
};

/** Returns whether a program is the client of a database. */
export function isDatabaseClient(name: string): boolean {
  return Object.hasOwn(clients, name);
}

/** Returns the clients as programs, by name. */
export function databasePrograms(names: CommandNames): Record<string, ShellProgram> {
  const programOf =
    (client: DatabaseClient): ShellProgram =>
    (run, args) => {
      const leftOut = /^(-V|(--)?(version|help))$/.test(args[0] ?? '') ? 'the output' : client(run, args);
      if (leftOut !== undefined) skipWork(run, names, `${leftOut} of ${programName(run)}`);
    };
  return Object.fromEntries(Object.entries(clients).map(([name, client]) => [name, programOf(client)]));
}
