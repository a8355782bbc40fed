/** The simulated programs that look up names: `dig` and `host` as BIND's, `nslookup` as BusyBox's, and `getent`. */

import type { DnsQuestion, DnsRecord, DnsResponse } from '../../../protocol/messages/dns-records.ts';
import { parseResolvConf } from '../../network/resolver/resolv-conf.ts';
import { hasNewNslookup, packageLog } from '../image-tools.ts';
import { isAddress } from '../workload/dependency.ts';
import {
  type CommandRun,
  memoOf,
  noteNotRun,
  operands,
  type QueryResult,
  queryCluster,
  type ShellProgram,
} from './command-run.ts';
import { formatDate } from './date-format.ts';
import { readFile } from './file-access.ts';
import { failWithMessage, writeOutput } from './standard-streams.ts';

const recordType = /^(a|aaaa|any|caa|cname|https|mx|ns|ptr|soa|srv|txt)$/i;
const noServers = ';; connection timed out; no servers could be reached';

/** The address of the server that a program asks, and its responses so far. */
interface LookupMemo {
  found?: QueryResult;
  responses?: (DnsResponse | undefined)[];
}

function printLines(run: CommandRun, lines: readonly string[]): void {
  writeOutput(run, lines.map((line) => `${line}\n`).join(''));
}

function reverseName(ip: string): string {
  return `${ip.split('.').reverse().join('.')}.in-addr.arpa.`;
}

function withoutDot(name: string): string {
  return name.replace(/\.$/, '');
}

/** Returns the address of the server that a program asks: the given one, or the first in `resolv.conf`. */
function serverOf(run: CommandRun, given: string | undefined): string | undefined {
  if (given === undefined) return parseResolvConf(readFile(run, '/etc/resolv.conf') ?? '').servers[0] ?? '127.0.0.1';
  if (isAddress(given)) return given;
  const memo = memoOf<LookupMemo>(run, () => ({}));
  if (memo.found === undefined) {
    memo.found = queryCluster(run, { method: 'HOST', host: given, port: 0, path: '' });
    run.call.answer = undefined;
  }
  return memo.found.addresses?.[0];
}

/** Asks a DNS server; without a question for addresses, as the C library does. Returns undefined if none answers. */
function ask(run: CommandRun, host: string, dnsServer?: string, question?: DnsQuestion): DnsResponse | undefined {
  const query = { method: 'NAME', host, port: 0, path: '' } as const;
  const result = queryCluster(run, { ...query, ...(dnsServer && { dnsServer }), ...(question && { question }) });
  if (result.failure === 'timeout') return undefined;
  const { name = withoutDot(host), addresses = [], text = result.isGood ? 'NOERROR' : 'NXDOMAIN' } = result;
  const type = question?.type ?? 'A';
  const answer = type === 'A' ? addresses.map((data) => ({ name, ttl: 30, type, data })) : [];
  const response = result.dns ?? { name, code: text, isAuthoritative: false, answer, authority: [], additional: [] };
  if (type !== 'A' && !response.isAuthoritative && (response.code === 'NOERROR' || type === 'PTR'))
    noteNotRun(run, `the ${type} record of ${response.name}`, 'succeeds');
  return response;
}

/** The words between a name and the data of its record, for `nslookup` and for `host`. */
const phrases: Readonly<Record<string, readonly [string, string]>> = {
  A: ['', 'has address'],
  CNAME: ['canonical name', 'is an alias for'],
  NS: ['nameserver', 'name server'],
  PTR: ['name', 'domain name pointer'],
  SRV: ['service', 'has SRV record'],
  TXT: ['text', 'descriptive text'],
};
const soaFields = ['origin', 'mail addr', 'serial', 'refresh', 'retry', 'expire', 'minimum'];

function describeRecord({ name, type, data }: DnsRecord): string {
  if (type === 'A') return `Name:\t${name}\nAddress: ${data}`;
  if (type !== 'SOA') return `${name}\t${phrases[type]?.[0]} = ${withoutDot(data)}`;
  return [name, ...data.split(' ').map((field, i) => `\t${soaFields[i]} = ${withoutDot(field)}`)].join('\n');
}

const nslookup: ShellProgram = (run, args) => {
  const [name = '', given] = operands(args);
  let type: string | undefined = isAddress(name) ? 'PTR' : undefined;
  for (const arg of args.filter((one) => one.startsWith('-'))) {
    const value = /^-(?:type|q|query|querytype)=(\w+)$/.exec(arg)?.[1];
    if (value !== undefined) type = value.toUpperCase();
    else if (arg !== '-vc') noteNotRun(run, `nslookup ${arg}`, 'succeeds');
  }
  const server = serverOf(run, given);
  if (server === undefined) return failWithMessage(run, `nslookup: bad address '${given}'`);
  const isTcp = args.includes('-vc');
  const question = type !== undefined || isTcp ? { type: type ?? 'A', isTcp } : undefined;
  const names = isAddress(name) ? [reverseName(name)] : nslookupNames(run, name);
  const memo = memoOf<LookupMemo>(run, () => ({}));
  memo.responses ??= [];
  const { responses } = memo;
  while (responses.length < names.length && !responses.includes(undefined)) {
    responses.push(ask(run, names[responses.length] ?? name, given && server, question));
    run.call.answer = undefined;
  }
  const lines = responses.flatMap((response, i) => {
    const asked = names.length > 1 ? withoutDot(names[i] ?? name) : name;
    if (response === undefined) return noServers;
    const records = response.answer.map(describeRecord);
    if (response.code !== 'NOERROR') return [...records, `** server can't find ${asked}: ${response.code}`];
    return records.length > 0 ? records : `*** Can't find ${asked}: No answer`;
  });
  printLines(run, [`Server:\t\t${server}`, `Address:\t${server}:53`, '', ...lines, '']);
  run.status = responses.every((response) => response?.code === 'NOERROR') ? 0 : 1;
};

/**
 * Returns the names that `nslookup` asks for, all of which must exist. That of a current BusyBox takes a name with a dot
 * as it is, and asks for any other in every search domain. Others leave the search to the resolver.
 */
function nslookupNames(run: CommandRun, name: string): string[] {
  if (!hasNewNslookup(run.environment.imageName ?? '') || readFile(run, packageLog)?.includes('bind-tools'))
    return [name];
  const { searches } = parseResolvConf(readFile(run, '/etc/resolv.conf') ?? '');
  const isWhole = name.includes('.') || searches.length === 0;
  return (isWhole ? [name] : searches.map((domain) => `${name}.${domain}`)).map((one) => `${withoutDot(one)}.`);
}

const responseCodes = ['NOERROR', 'FORMERR', 'SERVFAIL', 'NXDOMAIN', 'NOTIMP', 'REFUSED'];

const host: ShellProgram = (run, args) => {
  const [name = '', given] = operands(args.filter((_, i) => !/^-[tWR]$/.test(args[i - 1] ?? '')));
  const asked = args.includes('-t') ? args[args.indexOf('-t') + 1]?.toUpperCase() : undefined;
  const server = serverOf(run, given);
  if (server === undefined) return failWithMessage(run, `host: couldn't get address for '${given}': not found`);
  const question = { type: asked ?? (isAddress(name) ? 'PTR' : 'A'), isTcp: args.includes('-T') };
  const full = isAddress(name) ? reverseName(name) : name;
  const response = ask(run, full, given && server, question);
  run.status = response?.code === 'NOERROR' ? 0 : 1;
  if (response === undefined) return printLines(run, [noServers]);
  const { code, answer } = response;
  if (given !== undefined)
    printLines(run, ['Using domain server:', `Name: ${given}`, `Address: ${server}#53`, 'Aliases: ', '']);
  if (code !== 'NOERROR') printLines(run, [`Host ${full} not found: ${responseCodes.indexOf(code)}(${code})`]);
  else if (answer.length === 0 && asked !== undefined) printLines(run, [`${response.name} has no ${asked} record`]);
  printLines(
    run,
    answer.map((one) => `${one.name} ${phrases[one.type]?.[1] ?? `has ${one.type} record`} ${one.data}`),
  );
};

/** Joins fields as `dig` does: with tabs up to the column of each, or a space if it is past that. */
function alignFields(fields: readonly (string | number)[], columns: readonly number[]): string {
  let line = '';
  let at = 0;
  for (const [i, field] of fields.entries()) {
    const column = i === 0 ? 0 : Math.max(columns[i - 1] ?? 0, at + 1);
    const tabs = (column >> 3) - (at >> 3);
    line += `${tabs > 0 ? '\t'.repeat(tabs) : ' '.repeat(column - at)}${field}`;
    at = column + `${field}`.length;
  }
  return line;
}

const digParts = ['cmd', 'comments', 'question', 'answer', 'authority', 'additional', 'stats'];

/** Parses the arguments of `dig`. Its `+` options are the set of those that are on. */
function readDigArguments(run: CommandRun, args: readonly string[]) {
  const options = new Set(digParts);
  let name: string | undefined;
  let type: string | undefined;
  let given: string | undefined;
  for (const [i, arg] of args.entries()) {
    const [, no, option] = /^\+(no)?(.*)$/s.exec(arg) ?? [];
    if (option !== undefined) {
      for (const one of option === 'all' ? digParts : [option === 'vc' ? 'tcp' : option])
        options[no ? 'delete' : 'add'](one);
      if (![...digParts, 'all', 'short', 'search', 'tcp', 'vc'].includes(option))
        noteNotRun(run, `dig ${arg}`, 'succeeds');
    } else if (arg.startsWith('@')) given = arg.slice(1);
    else if (args[i - 1] === '-x') {
      name = reverseName(arg);
      type = type ?? 'PTR';
    } else if (args[i - 1] === '-t' || recordType.test(arg)) type = arg.toUpperCase();
    else if (arg.startsWith('-') || /^-[bcp]$/.test(args[i - 1] ?? '') || /^in$/i.test(arg)) continue;
    else if (name === undefined) name = arg;
    else noteNotRun(run, 'dig with several names', 'succeeds');
  }
  return { options, name: name ?? '.', type: type ?? (name === undefined ? 'NS' : 'A'), given };
}

const dig: ShellProgram = (run, args) => {
  const { options, name, type, given } = readDigArguments(run, args);
  const server = serverOf(run, given);
  if (server === undefined) return failWithMessage(run, `dig: couldn't get address for '${given}': not found`, 10);
  const isTcp = options.has('tcp');
  // It uses no search path by itself.
  const response = ask(run, options.has('search') ? name : `${withoutDot(name)}.`, given && server, { type, isTcp });
  run.status = response === undefined ? 9 : 0;
  const print = (part: string, ...lines: string[]) =>
    options.has(part) && !options.has('short') && printLines(run, lines);
  print(
    'cmd',
    '',
    `; <<>> DiG 9.18.49 <<>> ${args.join(' ')}`,
    ...(given ? ['; (1 server found)'] : []),
    ';; global options: +cmd',
  );
  if (response === undefined) return printLines(run, [noServers]);
  const { code, isAuthoritative, answer, authority, additional } = response;
  if (options.has('short') && options.has('answer'))
    printLines(
      run,
      answer.map(({ data }) => data),
    );
  const counts = `ANSWER: ${answer.length}, AUTHORITY: ${authority.length}, ADDITIONAL: ${additional.length}`;
  print(
    'comments',
    ';; Got answer:',
    `;; ->>HEADER<<- opcode: QUERY, status: ${code}, id: ${Math.floor(run.environment.nowMs * 7919) % 65_536}`,
    `;; flags: qr ${isAuthoritative ? 'aa rd' : 'rd ra'}; QUERY: 1, ${counts}`,
    ...(isAuthoritative ? [';; WARNING: recursion requested but not available'] : []),
    '',
  );
  const format = (one: DnsRecord) => alignFields([`${one.name}.`, one.ttl, 'IN', one.type, one.data], [24, 32, 40, 48]);
  const sections = {
    question: [`;${alignFields([`${response.name}.`, 'IN', type], [32, 40])}`],
    answer: answer.map(format),
    authority: authority.map(format),
    additional: additional.map(format),
  };
  for (const [part, lines] of Object.entries(sections)) {
    if (lines.length > 0)
      print(part, ...(options.has('comments') ? [`;; ${part.toUpperCase()} SECTION:`, ...lines, ''] : lines));
  }
  print(
    'stats',
    `;; Query time: ${Math.round(run.call.answer?.tookMs ?? 0)} msec`,
    `;; SERVER: ${server}#53(${given ?? server}) (${isTcp ? 'TCP' : 'UDP'})`,
    `;; WHEN: ${formatDate('%a %b %d %H:%M:%S UTC %Y', run.environment.dateMs)}`,
    '',
  );
};

/** Returns the IPv4 lines of `/etc/hosts` as words: an address, its canonical name, and its aliases. */
export function readHosts(run: CommandRun): string[][] {
  return (readFile(run, '/etc/hosts') ?? '')
    .split('\n')
    .map((line) => (line.split('#', 1)[0] ?? '').trim().split(/\s+/))
    .filter(([ip = '']) => isAddress(ip));
}

/** Looks up a name in `/etc/hosts` and then by DNS, or an address in the same way. Returns lines like those of that file. */
function findHost(run: CommandRun, key: string, isReverse: boolean): string[][] {
  const known = readHosts(run).filter((words) => words.some((word) => word.toLowerCase() === key.toLowerCase()));
  if (known.length > 0) return known;
  if (isReverse) {
    const names = ask(run, reverseName(key), undefined, { type: 'PTR' })?.answer ?? [];
    return names.slice(0, 1).map(({ data }) => [key, withoutDot(data)]);
  }
  const { addresses = [], name = key } = queryCluster(run, { method: 'HOST', host: key, port: 0, path: '' });
  return addresses.map((address) => [address, name]);
}

const getent: ShellProgram = (run, args) => {
  const [database = '', key, other] = operands(args);
  if (other !== undefined) noteNotRun(run, 'getent with several keys', 'succeeds');
  let lines: string[] = [];
  if (database === 'passwd' || database === 'group') {
    const isMeant = (fields: string[]) => key === undefined || fields[0] === key || fields[2] === key;
    lines = (readFile(run, `/etc/${database}`) ?? '').split('\n').filter((line) => line && isMeant(line.split(':')));
  } else if (/^(hosts|ahosts|ahostsv4)$/.test(database)) {
    const found = key === undefined ? readHosts(run) : findHost(run, key, database === 'hosts' && isAddress(key));
    lines = found.flatMap(([ip = '', ...names], i) => {
      const rests =
        database === 'hosts' ? [names.join(' ')] : [`STREAM ${i === 0 ? names[0] : ''}`, 'DGRAM  ', 'RAW    '];
      return rests.map((rest) => `${ip.padEnd(15)} ${rest}`);
    });
  } else noteNotRun(run, `getent ${database}`, 'fails');
  printLines(run, lines);
  run.status = lines.length === 0 ? 2 : 0;
};

/** The simulated programs that look up names, by name. */
export const dnsPrograms: Readonly<Record<string, ShellProgram>> = { nslookup, dig, host, getent };
