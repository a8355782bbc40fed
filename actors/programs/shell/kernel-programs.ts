/** The simulated programs that show what the kernel knows, as BusyBox's do. Most of them read `/proc`. */

import { dottedSysctl, sysctlPath } from '../../../protocol/kubernetes/sysctl-name.ts';
import { type CommandRun, noteNotRun, operands, type ShellProgram } from './command-run.ts';
import { formatDate } from './date-format.ts';
import { readHosts } from './dns-programs.ts';
import { noteMissingFile, readFile } from './file-access.ts';
import { failWithMessage, writeOutput } from './standard-streams.ts';

function readValue(run: CommandRun, path: string): string {
  return readFile(run, path)?.trim() ?? '';
}

/** Returns the letters of all short options. */
function lettersOf(args: readonly string[]): string {
  return args.filter((arg) => /^-\w/.test(arg)).join('');
}

function hostnameOf(run: CommandRun): string {
  return readValue(run, '/proc/sys/kernel/hostname') || (run.proc.variables.get('HOSTNAME') ?? '');
}

const hostname: ShellProgram = (run, args) => {
  const letters = args.includes('--fqdn') ? 'f' : lettersOf(args);
  let name = hostnameOf(run);
  if (operands(args).length > 0) return failWithMessage(run, 'hostname: sethostname: Operation not permitted');
  if (/[fd]/.test(letters)) name = readHosts(run).find((words) => words.includes(name))?.[1] ?? name;
  const [short, ...domain] = name.split('.');
  if (/[iI]/.test(letters)) writeOutput(run, `${run.environment.ip ?? ''}\n`);
  else if (!letters.includes('d')) writeOutput(run, `${letters.includes('s') ? short : name}\n`);
  else if (domain.length > 0) writeOutput(run, `${domain.join('.')}\n`);
};

const uname: ShellProgram = (run, args) => {
  const letters = lettersOf(args) || 's';
  const release = readValue(run, '/proc/sys/kernel/osrelease');
  const fields = { s: 'Linux', n: hostnameOf(run), r: release, v: '#1 SMP', m: 'x86_64', o: 'GNU/Linux' };
  const shown = Object.entries(fields).filter(([letter]) => letters.includes(letter) || letters.includes('a'));
  writeOutput(run, `${shown.map(([, value]) => value).join(' ')}\n`);
};

const free: ShellProgram = (run, args) => {
  const letters = lettersOf(args);
  const [total = 0, left = 0] = (readValue(run, '/proc/meminfo').match(/\d+/g) ?? []).map(Number);
  const format = (kilobytes: number) => {
    if (!letters.includes('h'))
      return Math.round(kilobytes * 1024 ** (1 - 'bkmg'.indexOf(/[bmg]/.exec(letters)?.[0] ?? 'k')));
    const power = Math.floor(Math.log2(kilobytes) / 10);
    return kilobytes === 0 ? 0 : `${(kilobytes / 1024 ** power).toFixed(1)}${'KMGT'[power]}`;
  };
  const row = (name: string, cells: readonly (string | number)[]) =>
    `${name.padEnd(7)}${cells.map((cell) => `${cell}`.padStart(12)).join('')}\n`;
  writeOutput(run, row('', ['total', 'used', 'free', 'shared', 'buff/cache', 'available']));
  writeOutput(run, row('Mem:', [total, total - left, left, 0, 0, left].map(format)) + row('Swap:', [0, 0, 0]));
};

const uptime: ShellProgram = (run) => {
  const minutes = Math.floor(Number.parseFloat(readValue(run, '/proc/uptime')) / 60);
  const days = Math.floor(minutes / 1440);
  const hours = Math.floor(minutes / 60) % 24;
  const rest = hours === 0 ? `${minutes % 60} min` : `${`${hours}`.padStart(2)}:${`${minutes % 60}`.padStart(2, '0')}`;
  const up = days === 0 ? rest : `${days} day${days > 1 ? 's' : ''}, ${rest}`;
  const loads = readValue(run, '/proc/loadavg').split(' ', 3).join(', ');
  writeOutput(run, ` ${formatDate('%H:%M:%S', run.environment.dateMs)} up ${up},  0 users,  load average: ${loads}\n`);
};

const sysctl: ShellProgram = (run, args) => {
  const letters = lettersOf(args);
  const paths = letters.includes('a') ? run.environment.files.store.keys('/proc/sys') : [];
  const all = paths.flatMap((path) => (path.startsWith('/proc/sys/') ? path.slice('/proc/sys/'.length) : []));
  for (const operand of [...all.sort(), ...operands(args)]) {
    const [key = '', given] = operand.split('=', 2);
    const name = dottedSysctl(key);
    const path = sysctlPath(key);
    const value = given ?? readFile(run, path)?.slice(0, -1);
    if (value === undefined) {
      noteMissingFile(run, path);
      if (!letters.includes('e')) failWithMessage(run, `sysctl: error: '${name}' is an unknown key`);
    } else if (given !== undefined && !run.environment.files.store.config.security?.isPrivileged)
      failWithMessage(run, `sysctl: error setting key '${name}': Read-only file system`);
    else {
      if (given !== undefined) noteNotRun(run, `sysctl -w ${name}`, 'succeeds');
      if (!letters.includes('q')) writeOutput(run, `${letters.includes('n') ? '' : `${name} = `}${value}\n`);
    }
  }
};

/** The interfaces of a pod as Flannel makes them, with its node's subnet of 256 addresses. */
function interfacesOf(ip: string) {
  const mac = ['0a', '58', ...ip.split('.').map((part) => Number(part).toString(16).padStart(2, '0'))].join(':');
  return [
    {
      name: 'lo',
      head: 'lo: <LOOPBACK,UP,LOWER_UP> mtu 65536 qdisc noqueue qlen 1000',
      link: 'link/loopback 00:00:00:00:00:00 brd 00:00:00:00:00:00',
      inet: 'inet 127.0.0.1/8 scope host lo',
    },
    {
      name: 'eth0',
      head: 'eth0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1450 qdisc noqueue',
      link: `link/ether ${mac} brd ff:ff:ff:ff:ff:ff`,
      inet: `inet ${ip}/24 brd ${ip.replace(/\d{1,3}$/, '255')} scope global eth0`,
    },
  ];
}

const ip: ShellProgram = (run, args) => {
  const [object = '', verb = 'show', ...rest] = operands(args);
  const own = run.environment.ip ?? '';
  const is = (word: string, full: string) => word !== '' && full.startsWith(word);
  if (/^(a|add|d|del|delete|set|change|replace|flush)$/.test(verb)) {
    if (run.environment.files.user.capabilities.includes('NET_ADMIN'))
      noteNotRun(run, `ip ${object} ${verb}`, 'succeeds');
    else failWithMessage(run, 'ip: RTNETLINK answers: Operation not permitted', 2);
    return;
  }
  if (readValue(run, '/etc/hosts').includes('(host network)'))
    noteNotRun(run, "the node's interfaces and routes", 'succeeds');
  const isShown = is(verb, 'show') || is(verb, 'list');
  const gateway = `via ${own.replace(/\d{1,3}$/, '1')} dev eth0`;
  if (is(object, 'route') && isShown && rest.every((word) => word === 'default')) {
    writeOutput(run, `default ${gateway} \n`);
    if (rest.length === 0) writeOutput(run, `${own.replace(/\d{1,3}$/, '0')}/24 dev eth0 scope link  src ${own} \n`);
  } else if (is(object, 'route') && is(verb, 'get')) writeOutput(run, `${rest[0]} ${gateway}  src ${own} \n`);
  else if ((is(object, 'address') || is(object, 'link')) && isShown && rest.length <= (rest[0] === 'dev' ? 2 : 1)) {
    const device = rest.at(-1);
    const isOneLine = args.includes('-o');
    const texts = interfacesOf(own).flatMap(({ name, head, link, inet }, i) => {
      const address = [`    ${inet}`, '       valid_lft forever preferred_lft forever'];
      let lines = [head, `    ${link}`];
      if (is(object, 'address'))
        lines = isOneLine ? [name + address.join('\\')] : [...lines.slice(0, args.includes('-4') ? 1 : 2), ...address];
      return (device ?? name) === name ? `${i + 1}: ${lines.join(isOneLine ? '\\' : '\n')}\n` : [];
    });
    if (texts.length === 0) failWithMessage(run, `ip: can't find device '${device}'`);
    writeOutput(run, texts.join(''));
  } else {
    run.status = 1;
    noteNotRun(run, `ip ${args.join(' ')}`, 'fails');
  }
};

/** The simulated programs that show what the kernel knows, by name. */
export const kernelPrograms: Readonly<Record<string, ShellProgram>> = {
  hostname,
  uname,
  free,
  uptime,
  sysctl,
  ip,
  nproc: (run) => writeOutput(run, `${readValue(run, '/proc/cpuinfo').split('\n\n').length}\n`),
};
