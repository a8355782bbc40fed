/** The folders of processes in `/proc`, and the links in `/dev` that lead there: proc_pid(5). */

import { decodeBytes, encodeBytes } from '../../protocol/byte-text.ts';
import { attributesKey } from '../../protocol/files/changes.ts';
import { pageBytes } from '../../protocol/files/pages.ts';
import { fail } from '../calls/errors.ts';
import { type FileStore, type Inode, removed } from '../files/inodes.ts';
import { layout, mappedBytes } from '../memory/address-space.ts';
import type { OpenFile } from '../open-files.ts';
import { bitOf } from '../signal-queues.ts';
import { socketTables } from '../sockets/socket-tables.ts';
import { ticksOf } from './calls/time-calls.ts';
import { maskOfCapabilities } from './credentials.ts';
import type { ProcessKernel } from './process-kernel.ts';
import { type Process, type Thread, unmeasuredWorkMax } from './process-table.ts';
import { ignoringHandler } from './signals.ts';

/** What is at a path: the text of a file, or the names in a directory, or the target of a link, or an open file. */
type Entry = { owner?: Process } & (
  | { readonly type: 'file'; readonly text: string; readonly isSetting?: boolean }
  | { readonly type: 'directory'; readonly names: () => readonly string[] }
  | { readonly type: 'link'; readonly target: string }
  | { readonly type: 'device'; readonly file: OpenFile }
);

interface Subject {
  readonly k: ProcessKernel;
  readonly process: Process;
  /** Undefined once the process has ended. */
  readonly thread: Thread | undefined;
}

const deviceLinks: Readonly<Record<string, string>> = {
  '/dev/fd': '/proc/self/fd',
  '/dev/stdin': '/proc/self/fd/0',
  '/dev/stdout': '/proc/self/fd/1',
  '/dev/stderr': '/proc/self/fd/2',
};
const ownPath = /^\/(proc\/(\d+|self|thread-self|net)|dev\/(fd|std(in|out|err)))(\/|$)/;
/** These are the same for all processes of a container, which has them itself. */
const commonFiles = ['cgroup', 'gid_map', 'mountinfo', 'mounts', 'uid_map'];
const limitNames = `cpu time, file size, data size, stack size, core file size, resident set, processes, open files,
  locked memory, address space, file locks, pending signals, msgqueue size, nice priority, realtime priority,
  realtime timeout`.split(/,\s+/);

const texts: Readonly<Record<string, (subject: Subject) => string>> = {
  cmdline: describeCommandLine,
  comm: (subject) => `${nameOf(subject)}\n`,
  environ: (subject) => decodeBytes(startTextsOf(subject).env),
  limits: describeLimits,
  maps: describeMappings,
  oom_score_adj: ({ k, process }) => `${process.oomScoreAdj ?? k.host.config.oomScoreAdj ?? 0}\n`,
  stat: describeNumbers,
  statm: (subject) =>
    `${mappedBytes(subject.process.space) / pageBytes} ${residentBytes(subject) / pageBytes} 0 0 0 0 0\n`,
  status: describeStatus,
};

/** Returns the files of a container with those of its processes. They show the moment of the present call. */
export function withProcessFiles(store: FileStore, k: ProcessKernel): FileStore {
  const known = new Map<string, Entry | undefined>();
  let knownAtNs = 0;
  const find = (path: string) => {
    if (knownAtNs !== k.table.clock.nowNs) known.clear();
    knownAtNs = k.table.clock.nowNs;
    return known.getOrInsertComputed(path, () => entryAt(k, store, path));
  };
  return {
    ...store,
    madeUp: (path) => (ownPath.test(path) ? inodeOf(find(path), store.startedAt) : undefined),
    read(key) {
      if (!ownPath.test(key)) return store.read(key);
      const entry = find(key);
      return entry?.type === 'file' ? entry.text : undefined;
    },
    keys(directory) {
      if (directory === undefined) return store.keys();
      const entry = ownPath.test(directory) ? find(directory) : undefined;
      if (entry?.type === 'directory') return entry.names().map((name) => attributesKey(`${directory}/${name}`));
      const ids = directory === '/proc' ? [...k.table.processes.keys(), 'thread-self', 'net'] : [];
      const added = directory === '/dev' ? Object.keys(deviceLinks) : ids.map((id) => `/proc/${id}`);
      return [...store.keys(directory), ...added.map(attributesKey)];
    },
  };
}

/** Returns the open file that a path without links stands for, if that has no name in the file system. */
export function unnamedFileAt(k: ProcessKernel, path: string): OpenFile | undefined {
  const entry = path.startsWith('/proc/') ? entryAt(k, k.tree.system.store, path) : undefined;
  return entry?.type === 'device' ? entry.file : undefined;
}

/** Sets the `oom_score_adj` of a process, if that is at the path. Going below the container's takes a capability. @throws CallFailure */
export function takeSetting(k: ProcessKernel, path: string, bytes: Uint8Array): boolean {
  const [, pid] = /^\/proc\/(\d+)\/(?:task\/\d+\/)?oom_score_adj$/.exec(path) ?? [];
  if (pid === undefined) return false;
  const process = k.processAt(Number(pid));
  const text = decodeBytes(bytes).trim();
  const value = Number(text);
  if (!/^[+-]?\d+$/.test(text) || Math.abs(value) > 1000) fail('Invalid argument');
  const ofContainer = k.host.config.oomScoreAdj ?? 0;
  if (value < ofContainer && !k.can('SYS_RESOURCE')) fail('Permission denied');
  if (value !== ofContainer)
    k.host.notSimulated("the effect of a process's oom_score_adj on which container is killed", true);
  process.oomScoreAdj = value;
  return true;
}

function inodeOf(entry: Entry | undefined, modifiedMs: number): Inode | typeof removed {
  if (entry === undefined) return removed;
  const { type } = entry;
  const { uid = 0, gid = 0 } = entry.owner?.user ?? {};
  if (type === 'link')
    return { type, mode: 0o777, uid, gid, size: entry.target.length, modifiedMs, target: entry.target };
  const mode = type === 'file' ? (entry.isSetting ? 0o644 : 0o444) : type === 'directory' ? 0o555 : 0o666;
  return { type, mode, uid, gid, size: 0, modifiedMs };
}

function entryAt(k: ProcessKernel, store: FileStore, path: string): Entry | undefined {
  const { processes, threads } = k.table;
  const [, top, id = '', ...names] = path.split('/');
  if (top === 'dev') return path in deviceLinks ? { type: 'link', target: deviceLinks[path] as string } : undefined;
  if (id === 'net') return { type: 'link', target: 'self/net' };
  if (id.endsWith('self'))
    return { type: 'link', target: `${k.process.pid}${id === 'self' ? '' : `/task/${k.thread}`}` };
  const process = processes.get(Number(id)) ?? threads.get(Number(id))?.process;
  if (process === undefined) return undefined;
  const isOfTask = names[0] === 'task' && names.length > 1;
  const thread = threads.get(Number(isOfTask ? names[1] : id)) ?? (isOfTask ? undefined : process.threads[0]);
  if (isOfTask && thread?.process !== process) return undefined;
  const entry = entryOf({ k, process, thread }, store, names.slice(isOfTask ? 2 : 0));
  if (entry !== undefined) entry.owner = process;
  return entry;
}

function entryOf(subject: Subject, store: FileStore, [name, below, ...rest]: readonly string[]): Entry | undefined {
  const { process } = subject;
  const { open } = process.descriptors;
  const links: Readonly<Record<string, string>> = { cwd: process.directory, exe: process.executable, root: '/' };
  if (name === undefined)
    return {
      type: 'directory',
      names: () => [...Object.keys({ ...texts, ...links }), ...commonFiles, 'fd', 'net', 'task'],
    };
  if (name === 'fd' && below !== undefined && rest.length === 0) {
    const file = open.get(Number(below))?.file;
    if (file !== undefined) return { type: 'link', target: targetOf(file) };
    const unnamed = open.values().find((one) => targetOf(one.file) === below);
    return unnamed && { type: 'device', file: unnamed.file };
  }
  if (name === 'net' && below !== undefined && rest.length === 0 && Object.hasOwn(socketTables, below)) {
    subject.k.host.notSimulated("the owners and timers of sockets in /proc/net, and other containers' sockets", true);
    return { type: 'file', text: socketTables[below]?.(subject.k.state.network) ?? '' };
  }
  if (below !== undefined) return undefined;
  if (name === 'net') return { type: 'directory', names: () => Object.keys(socketTables) };
  if (name === 'fd') return { type: 'directory', names: () => [...open.keys()].map(String) };
  if (name === 'task') return { type: 'directory', names: () => process.threads.map(({ id }) => `${id}`) };
  if (Object.hasOwn(links, name)) return { type: 'link', target: links[name] as string };
  if (commonFiles.includes(name)) return { type: 'file', text: store.read(`/proc/1/${name}`) as string };
  if (!Object.hasOwn(texts, name)) return undefined;
  return { type: 'file', text: texts[name]?.(subject) ?? '', isSetting: name === 'oom_score_adj' };
}

/** A file without a path has a name that is found in the folder of its link. */
function targetOf(file: OpenFile): string {
  if (file.kind === 'disk') return file.inode.isLinked ? file.inode.path : `deleted:[${file.inode.number}]`;
  if ('inode' in file && file.inode?.isLinked) return file.inode.path;
  if (file.kind === 'pipe') return `pipe:[${file.pipe.number}]`;
  return 'number' in file ? `socket:[${file.number}]` : `anon_inode:[${file.kind}]`;
}

function nameOf({ process, thread }: Subject): string {
  return thread?.name ?? process.executable.slice(process.executable.lastIndexOf('/') + 1).slice(0, 15);
}

/** Returns what is now where a program has found its arguments and its environment. Servers write their title there. */
function startTextsOf({ k, process, thread }: Subject): { argv: Buffer; env: Buffer } {
  const read = (end: number, size: number) =>
    Buffer.from(thread === undefined ? [] : k.processor.peek(thread.id, end - size, size));
  const bytesOf = (texts: readonly string[]) => texts.reduce((sum, text) => sum + encodeBytes(text).length + 1, 0);
  // Above them, the stack has only the path of the program, its zero and eight more.
  const pathEnd = layout.stackEnd - 9;
  const envEnd = pathEnd - pageBytes + read(pathEnd, pageBytes).lastIndexOf(0) + 1;
  const envBytes = bytesOf(process.env);
  return { argv: read(envEnd - envBytes, bytesOf(process.argv)), env: read(envEnd, envBytes) };
}

/** As `get_mm_cmdline`: a title that has replaced the last zero of the arguments goes on to the next one. */
function describeCommandLine(subject: Subject): string {
  const { argv, env } = startTextsOf(subject);
  if (argv.at(-1) === 0) return decodeBytes(argv);
  const title = Buffer.concat([argv, env]).subarray(0, pageBytes);
  return decodeBytes(title.subarray(0, title.indexOf(0) + 1 || undefined));
}

function stateOf({ k, process, thread }: Subject): string {
  if (thread === undefined) return 'Z (zombie)';
  if (process.stopped !== undefined) return 'T (stopped)';
  return k.state.waits.sleepers.get(thread.id)?.isWoken === false ? 'S (sleeping)' : 'R (running)';
}

/** Measuring is costly, so the last figure holds until much has happened. */
function residentBytes({ k, process, thread }: Subject): number {
  const isOutdated = thread !== undefined && k.table.unmeasuredWork >= unmeasuredWorkMax;
  return isOutdated ? k.processor.bytesOf(thread.id) : process.space.usedBytes;
}

function describeNumbers(subject: Subject): string {
  const { process, thread } = subject;
  const { pid, parent, group, session, niceness, threads, space } = process;
  const family = `${thread?.id ?? pid} (${nameOf(subject)}) ${stateOf(subject)[0]} ${parent?.pid ?? 0} ${group} ${session}`;
  const times = `${ticksOf(process.cpuNs)} 0 ${ticksOf(process.childrenCpuNs)} 0`;
  const scheduling = `${20 + niceness} ${niceness} ${threads.length} 0 ${ticksOf(process.startedNs)}`;
  const memory = `${mappedBytes(space)} ${residentBytes(subject) / pageBytes} ${2n ** 64n - 1n} 0 0 ${space.stackStart}`;
  return `${family} 0 -1 0 0 0 0 0 ${times} ${scheduling} ${memory}${' 0'.repeat(24)}\n`;
}

function describeStatus(subject: Subject): string {
  const { k, process, thread } = subject;
  const { pid, parent, space, credentials, actions } = process;
  const { uids, gids, groups } = credentials;
  const hex = (mask: number | bigint) => mask.toString(16).padStart(16, '0');
  const maskOf = (signals: Iterable<number>) => hex([...signals].reduce((mask, signal) => mask | bitOf(signal), 0n));
  const handledBy = (isMeant: (handler: number) => boolean) =>
    maskOf(actions.keys().filter((one) => isMeant(actions.get(one)?.handler ?? 0)));
  const kilobytes = (bytes: number) => `${`${bytes / 1024}`.padStart(8)} kB`;
  const resident = kilobytes(residentBytes(subject));
  return Object.entries({
    Name: nameOf(subject),
    Umask: process.umask.toString(8).padStart(4, '0'),
    State: stateOf(subject),
    Tgid: pid,
    Pid: thread?.id ?? pid,
    PPid: parent?.pid ?? 0,
    TracerPid: 0,
    Uid: [...uids, uids[1]].join('\t'),
    Gid: [...gids, gids[1]].join('\t'),
    Groups: `${groups.join(' ')} `,
    VmSize: kilobytes(mappedBytes(space)),
    VmHWM: resident,
    VmRSS: resident,
    Threads: process.threads.length,
    SigPnd: maskOf(thread?.pending.map(({ signal }) => signal) ?? []),
    ShdPnd: maskOf(process.pending.map(({ signal }) => signal)),
    SigBlk: hex(thread?.mask ?? 0),
    SigIgn: handledBy((handler) => handler === ignoringHandler),
    SigCgt: handledBy((handler) => handler > ignoringHandler),
    CapInh: hex(maskOfCapabilities(credentials.inheritable)),
    CapPrm: hex(maskOfCapabilities(credentials.permitted)),
    CapEff: hex(maskOfCapabilities(credentials.effective)),
    CapBnd: hex(maskOfCapabilities(credentials.bounding)),
    CapAmb: hex(0),
    NoNewPrivs: Number(!credentials.canEscalate),
    Cpus_allowed_list: k.cores > 1 ? `0-${k.cores - 1}` : '0',
  })
    .map(([name, value]) => `${name}:\t${value}\n`)
    .join('');
}

function describeLimits({ process }: Subject): string {
  const row = (...cells: unknown[]) => `${cells.map((cell, i) => `${cell}`.padEnd(i === 0 ? 25 : 20)).join(' ')}\n`;
  const rows = process.limits.map((limit, i) =>
    row(`Max ${limitNames[i]}`, ...limit.map((value) => (Number.isFinite(value) ? value : 'unlimited'))),
  );
  return row('Limit', 'Soft Limit', 'Hard Limit', 'Units') + rows.join('');
}

function describeMappings({ process: { space } }: Subject): string {
  const hex = (number: number) => number.toString(16).padStart(8, '0');
  const lines = space.mappings.map(({ start, end, protection, shared, isPrivate, offset, name }) => {
    const letters = [...'rwx'].map((letter, bit) => (protection & (1 << bit) ? letter : '-')).join('');
    const head = `${hex(start)}-${hex(end)} ${letters}${shared && !isPrivate ? 's' : 'p'} ${hex(name.startsWith('/') ? offset : 0)} 00:00 0 `;
    return name === '' ? `${head}\n` : `${head.padEnd(73)}${name}\n`;
  });
  return lines.join('');
}
