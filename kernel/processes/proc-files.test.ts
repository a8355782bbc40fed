/** The files of processes and sockets in `/proc` have what proc_pid(5) and proc_net(5) say. */

import { expect, test } from 'vitest';
import { attributesKey } from '../../protocol/files/changes.ts';
import { removed } from '../files/inodes.ts';
import { layout } from '../memory/address-space.ts';
import { takeSetting, unnamedFileAt, withProcessFiles } from './proc-files.ts';
import { ScriptedContainer } from './testing/scripted-container.ts';

function procAfter(...lines: string[]) {
  const container = new ScriptedContainer();
  const { k, host } = container;
  container.play([...lines, 'getpid']);
  k.process.executable = '/bin/a-very-long-program';
  const store = withProcessFiles(host.fileSystem().store, k);
  const read = (path: string) => store.read(`/proc/${path}`) as string;
  const statusOf = (id: number | string) =>
    Object.fromEntries(
      read(`${id}/status`)
        .split('\n')
        .map((line) => line.split(/:\t/)),
    );
  return { container, k, store, read, statusOf };
}

const hex = (digits: string) => digits.padStart(16, '0');

test('status has the user, the signals and the capabilities', () => {
  const { statusOf } = procAfter(
    'fork',
    '2: umask 0o27',
    '2: setgroups 2 words(9,8)',
    '2: setresgid 4 5 6',
    '2: setresuid 0 2 3',
    '2: rt_sigaction 1 time(1,0,0,0) 0',
    '2: rt_sigaction 2 time(4096,0,0,0) 0',
    '2: rt_sigprocmask 0 time(0xa00) 0',
    'tkill 2 10',
    'kill 2 12',
    '2: prctl 38 1',
    '2: clone 0x50f00',
  );
  expect(statusOf(2)).toMatchObject({
    Name: 'main',
    Umask: '0027',
    Tgid: '2',
    Pid: '2',
    PPid: '1',
    Uid: '0\t2\t3\t2',
    Gid: '4\t5\t6\t5',
    Groups: '8 9 ',
    VmSize: '      64 kB',
    Threads: '2',
    SigPnd: hex('200'),
    ShdPnd: hex('800'),
    SigBlk: hex('a00'),
    SigIgn: hex('1'),
    SigCgt: hex('2'),
    CapInh: hex('0'),
    CapPrm: hex('1e0'),
    CapEff: hex('0'),
    CapBnd: hex('1e0'),
    NoNewPrivs: '1',
    Cpus_allowed_list: '0-1',
  });
  for (const id of ['3', '2/task/3']) expect(statusOf(id)).toMatchObject({ Tgid: '2', Pid: '3', SigPnd: hex('0') });
  expect(statusOf(1)).toMatchObject({ PPid: '0', NoNewPrivs: '0' });
});

test('a process runs, sleeps, is stopped or is a zombie, which has the name of its program', () => {
  const { statusOf, read, k } = procAfter('fork', 'fork', 'fork', '2: pause', 'kill 3 19', '4: exit 0');
  k.processAt(4).executable = '/bin/a-very-long-program';
  expect([1, 2, 3, 4].map((id) => statusOf(id).State)).toEqual([
    'R (running)',
    'S (sleeping)',
    'T (stopped)',
    'Z (zombie)',
  ]);
  expect([read('4/comm'), read('4/cmdline')]).toEqual(['a-very-long-pro\n', '']);
});

test('stat has its 52 fields, and statm counts pages', () => {
  const { read, k } = procAfter('sleep', 'fork', '2: setpgid 0 0', '2: setpriority 0 0 5');
  Object.assign(k.processAt(2), { cpuNs: 70e6, childrenCpuNs: 90e6 }).space.usedBytes = 8192;
  const fields = read('2/stat').trimEnd().split(' ');
  expect(fields).toHaveLength(52);
  expect(fields.slice(0, 25).join(' ')).toBe(
    '2 (main) R 1 2 1 0 -1 0 0 0 0 0 7 0 9 0 25 5 1 0 150 65536 2 18446744073709551615',
  );
  expect(read('2/statm')).toBe('16 2 0 0 0 0 0\n');
});

test('limits and maps are tables', () => {
  const { read } = procAfter(
    'setrlimit 7 time(10,20)',
    'openat CWD path(a) RDWR|CREAT 0o644',
    'mmap 0x100000 4096 5 1 0 8192',
    'mmap 0x200000 4096 1 2 0 0',
  );
  const limits = read('1/limits').split('\n');
  expect([limits[0], limits[4], limits[8]].map((line) => line?.trim().split(/ {2,}/))).toEqual([
    ['Limit', 'Soft Limit', 'Hard Limit', 'Units'],
    ['Max stack size', '8388608', 'unlimited'],
    ['Max open files', '10', '20'],
  ]);
  expect(read('1/maps').replace(/ +/g, ' ').split('\n')).toEqual([
    '00100000-00101000 r-xs 00002000 00:00 0 /data/a',
    '00200000-00201000 r--p 00000000 00:00 0 /data/a',
    '10000000-10010000 rw-p 00000000 00:00 0 ',
    '',
  ]);
});

test.each([
  ['db\0-x\0A=1\0', 'db\0-x\0'],
  ['db: idle\0\0', 'db: idle\0'],
])('with %j on the stack, the command line is %j', (texts, line) => {
  const { container, k, read } = procAfter();
  const top = Buffer.from(`${texts}/bin/db${'\0'.repeat(9)}`);
  container.write(layout.stackEnd - top.length, top);
  Object.assign(k.process, { argv: ['db', '-x'], env: ['A=1'] });
  expect([read('1/cmdline'), read('1/environ')]).toEqual([line, texts.slice(6)]);
});

test('links lead to the caller, its program and its open files', () => {
  const { store, k } = procAfter('openat CWD path(a) RDWR|CREAT 0o644', 'pipe2 pair() 0', 'socket UNIX STREAM 0');
  const targetOf = (path: string) => Object(store.madeUp?.(path)).target;
  const links = {
    '/proc/self': '1',
    '/proc/thread-self': '1/task/1',
    '/proc/net': 'self/net',
    '/dev/fd': '/proc/self/fd',
    '/dev/stderr': '/proc/self/fd/2',
    '/proc/1/cwd': '/data',
    '/proc/1/exe': '/bin/a-very-long-program',
    '/proc/1/fd/0': '/data/a',
    '/proc/1/fd/1': expect.stringMatching(/^pipe:\[\d+\]$/),
    '/proc/1/fd/3': expect.stringMatching(/^socket:\[\d+\]$/),
  };
  expect(Object.fromEntries(Object.keys(links).map((path) => [path, targetOf(path)]))).toEqual(links);
  expect(unnamedFileAt(k, `/proc/1/fd/${targetOf('/proc/1/fd/3')}`)).toBe(k.fileAt(3));
  expect(unnamedFileAt(k, '/proc/1/status')).toBeUndefined();
});

test('the folders list what exists, and belong to the user of their process', () => {
  const { store } = procAfter('eventfd2 0 0', 'fork', '2: setuid 70', '2: clone 0x50f00');
  const keysOf = (directory: string, ...names: string[]) => names.map((name) => attributesKey(`${directory}/${name}`));
  expect(store.keys('/proc')).toEqual(keysOf('/proc', '1', '2', 'thread-self', 'net'));
  expect(store.keys('/proc/2/task')).toEqual(keysOf('/proc/2/task', '2', '3'));
  expect(store.keys('/proc/2/fd')).toEqual(keysOf('/proc/2/fd', '0'));
  expect(store.keys('/dev')).toEqual(keysOf('/dev', 'fd', 'stdin', 'stdout', 'stderr'));
  expect(['2', '2/stat', '2/oom_score_adj', '1/cwd'].map((path) => store.madeUp?.(`/proc/${path}`))).toMatchObject([
    { type: 'directory', mode: 0o555, uid: 70 },
    { type: 'file', mode: 0o444, uid: 70 },
    { type: 'file', mode: 0o644 },
    { type: 'link', mode: 0o777, uid: 0, size: 5 },
  ]);
  for (const path of ['9', '1/task/3', '1/fd/1', '1/stat/a', '1/constructor'])
    expect(store.madeUp?.(`/proc/${path}`), path).toBe(removed);
  expect(store.madeUp?.('/proc/meminfo')).toBeUndefined();
});

test('oom_score_adj goes up to 1000, and not below that of the container', () => {
  const { k, read } = procAfter();
  const set = (text: string, name = 'oom_score_adj') => takeSetting(k, `/proc/1/${name}`, Buffer.from(text));
  for (const text of ['1001', '1.5', ''])
    expect(() => set(text)).toThrow(expect.objectContaining({ error: 'Invalid argument' }));
  expect(() => set('-1')).toThrow(expect.objectContaining({ error: 'Permission denied' }));
  expect([set('0'), set('1000\n'), set('5', 'comm'), read('1/oom_score_adj')]).toEqual([true, true, false, '1000\n']);
});

test('the tables of sockets have addresses in hexadecimal, with their states', () => {
  const { read } = procAfter(
    ...['INET STREAM', 'INET6 STREAM', 'INET DGRAM', 'INET6 DGRAM'].map((kind) => `socket ${kind} 0`),
    'bind 0 address(127.0.0.1:8080)',
    'bind 1 address([::1]:8081)',
    'listen 0 1',
    'listen 1 1',
    'bind 2 address(0.0.0.0:5353)',
    'bind 3 address([127.0.0.1]:5354)',
    'connect 3 address([127.0.0.1]:53)',
  );
  const rowsOf = (name: string) =>
    read(`1/net/${name}`)
      .split('\n')
      .slice(1, -1)
      .map((row) => row.trim().split(' ').slice(0, 4).join(' '));
  const zeros = (count: number) => '0'.repeat(count);
  expect(['tcp', 'tcp6', 'udp', 'udp6'].map(rowsOf)).toEqual([
    ['0: 0100007F:1F90 00000000:0000 0A'],
    [`0: ${zeros(24)}01000000:1F91 ${zeros(32)}:0000 0A`],
    ['0: 00000000:14E9 00000000:0000 07'],
    [`0: ${zeros(16)}FFFF00000100007F:14EA ${zeros(16)}FFFF00000100007F:0035 01`],
  ]);
});
