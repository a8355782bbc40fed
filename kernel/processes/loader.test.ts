/** A program starts as execve(2) and the ABI of System V say: its interpreter, its memory, its stack and what it inherits. */

import { expect, test } from 'vitest';
import { layout } from '../memory/address-space.ts';
import { execute } from './loader.ts';
import { ScriptedContainer } from './testing/scripted-container.ts';

/** A program with 0x100 bytes of code, and 0x10 of data with 0x2000 in memory. `type` 3 is movable. */
function elf({ type = 2, machine = 62, linker = '' } = {}): Buffer {
  const start = type === 2 ? 0x40_0000 : 0;
  const segments = [
    [1, 5, 0, start, 0x100, 0x100],
    [1, 6, 0x100, start + 0x1100, 0x10, 0x2000],
    ...(linker ? [[3, 4, 0x110, 0, linker.length + 1, 0]] : []),
  ];
  const bytes = Buffer.alloc(0x140);
  bytes.write('\x7fELF\x02\x01');
  bytes.writeUInt32LE(type | (machine << 16), 16);
  bytes.writeUInt32LE(start + 0xf0, 24);
  bytes.writeUInt32LE(64, 32);
  bytes.writeUInt16LE(segments.length, 56);
  for (const [i, fields] of segments.entries())
    for (const [j, at] of [0, 4, 8, 16, 32, 40].entries()) bytes.writeUInt32LE(fields[j] ?? 0, 64 + 56 * i + at);
  bytes.write(linker, 0x110);
  return bytes;
}

function start(files: Record<string, string | Buffer>, container = new ScriptedContainer()) {
  for (const [name, content] of Object.entries({ sh: elf(), ...files })) container.addFile(name, content);
  execute(container.k, { path: './main', argv: ['name', 'a'], env: ['A=1'] });
  const stackAt = container.registers.get('1 stack') ?? 0;
  const textAt = (at = 0) => `${container.read(at, 64)}`.split('\0')[0];
  const stack = [...new BigUint64Array(Uint8Array.from(container.read(stackAt, 512)).buffer)].map(Number);
  const [count = 0] = stack;
  const pairs = stack.slice(count + 4);
  const vector = new Map<number | undefined, number | undefined>();
  for (let i = 0; pairs[i]; i += 2) vector.set(pairs[i], pairs[i + 1]);
  const texts = stack.slice(1, count + 4).map((at) => at && textAt(at));
  return {
    container,
    process: container.k.process,
    stackAt,
    textAt,
    texts,
    vector,
    entry: container.registers.get('1 instruction'),
  };
}

test('the stack has the arguments, the environment and the auxiliary vector, aligned to 16 bytes', () => {
  const { stackAt, texts, vector, textAt, entry } = start({ main: elf() });
  expect([stackAt % 16, entry, texts]).toEqual([0, 0x40_00f0, ['name', 'a', 0, 'A=1', 0]]);
  const ofProgram = { 3: 0x40_0040, 4: 56, 5: 2, 7: 0, 9: 0x40_00f0 };
  expect(Object.fromEntries(vector)).toMatchObject({ ...ofProgram, 6: 4096, 11: 0, 12: 0, 16: 0xf00, 17: 100, 23: 0 });
  expect([textAt(vector.get(15)), textAt(vector.get(31))]).toEqual(['x86_64', './main']);
});

test('segments are mapped by pages, with zeros after their stored bytes, and the heap follows them', () => {
  const container = new ScriptedContainer();
  container.write(0x40_110f, Buffer.from('ab'));
  const { space } = start({ main: elf() }, container).process;
  expect(space.mappings.map(({ start, end, protection, name }) => [start, end, protection, name])).toEqual([
    [0x40_0000, 0x40_1000, 5, '/data/main'],
    [0x40_1000, 0x40_2000, 3, '/data/main'],
    [0x40_2000, 0x40_4000, 3, ''],
    [layout.stackEnd - 8 * 2 ** 20, layout.stackEnd, 3, '[stack]'],
  ]);
  expect([space.heapStart, space.heapEnd, `${container.read(0x40_110f, 2)}`]).toEqual([0x40_4000, 0x40_4000, 'a\0']);
});

test('a dynamic program begins in its linker, which is told where both are', () => {
  const { vector, entry } = start({ main: elf({ type: 3, linker: '/data/ld' }), ld: elf({ type: 3 }) });
  const base = layout.mappingsEnd - 0x4000;
  expect([entry, vector.get(7), vector.get(9), vector.get(3)]).toEqual([
    base + 0xf0,
    base,
    layout.program + 0xf0,
    layout.program + 64,
  ]);
});

test.each<[Record<string, string>, string[]]>([
  [{ main: '#!/data/sh\necho' }, ['/data/sh', './main', 'a']],
  [{ main: '#! sh\t-e -u \n' }, ['sh', '-e -u', './main', 'a']],
  [{ main: '#!b', b: '#!c', c: '#!d', d: '#!sh' }, ['sh', 'd', 'c', 'b', './main', 'a']],
])('the script %j', (files, argv) => {
  const { process, texts } = start(files);
  expect(texts).toEqual([...argv, 0, 'A=1', 0]);
  expect([process.executable, process.threads[0]?.name]).toEqual(['/data/sh', 'main']);
});

test('an argument of the runtime comes second, and is no part of the command line', () => {
  const { texts, process } = start({ main: elf() }, Object.assign(new ScriptedContainer(), { addedArgument: '--own' }));
  expect([texts, process.argv]).toEqual([
    ['name', '--own', 'a', 0, 'A=1', 0],
    ['name', 'a'],
  ]);
});

test.each<[Record<string, string | Buffer>, string]>([
  [{}, 'No such file or directory'],
  [{ main: '#!sh\r\n' }, 'No such file or directory'],
  [{ main: elf({ linker: '/data/gone' }) }, 'No such file or directory'],
  [{ main: '#!/data' }, 'Permission denied'],
  [{ main: '#!text' }, 'Permission denied'],
  [{ main: 'echo' }, 'Exec format error'],
  [{ main: '#!\n' }, 'Exec format error'],
  [{ main: elf({ machine: 183 }) }, 'Exec format error'],
  [{ main: elf({ type: 1 }) }, 'Exec format error'],
  [{ main: elf().subarray(0, 100) }, 'Exec format error'],
  [{ main: '#!main' }, 'Too many levels of symbolic links'],
])('case %# fails, and the old program goes on', (files, error) => {
  const container = new ScriptedContainer();
  container.addFile('text', '#!sh', 0o644);
  expect(() => start(files, container)).toThrow(expect.objectContaining({ error }));
  expect(container.play(['getpid'])).toEqual(['getpid → 1']);
});

test('a new program keeps descriptors, ignored signals, its mask and its alarm, but no handlers, threads or timers', () => {
  const container = new ScriptedContainer();
  container.play([
    'eventfd2 0 0',
    'eventfd2 0 CLOEXEC',
    'rt_sigaction 10 time(4096,0,0,0) 0',
    'rt_sigaction 12 time(1,0,0,0) 0',
    'rt_sigprocmask 0 time(512) 0',
    'tkill 1 10',
    'alarm 5',
    'timer_create 1 0 int()',
    'clone 0x50f00',
    'getpid',
  ]);
  const { process } = start({ main: elf() }, container);
  expect([...process.actions].map(([signal, { handler }]) => [signal, handler])).toEqual([[12, 1]]);
  expect(process.threads).toMatchObject([{ id: 1, mask: 512n, pending: [{ signal: 10 }] }]);
  const transcript = ['fcntl 0 GETFD → 0', 'fcntl 1 GETFD → EBADF', 'alarm 0 → 5', 'timer_delete 0 → EINVAL'];
  expect(container.play(transcript)).toEqual(transcript);
});

test.each([
  [[], 0, 1],
  [['prctl 38 1'], 70, 0],
])('after %j, a setuid program of root runs as %i', (lines, uid, isCapable) => {
  const container = new ScriptedContainer();
  container.addFile('root', elf(), 0o4755);
  container.addFile('main', '#!root');
  container.play([...lines, 'setuid 70']);
  execute(container.k, { path: 'main', argv: [''], env: [] });
  const { uids, effective } = container.k.process.credentials;
  expect([uids, Number(effective.includes('KILL'))]).toEqual([[70, uid, uid], isCapable]);
});
