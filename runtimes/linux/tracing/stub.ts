/**
 * The only program that the real kernel ever executes, as bytes, so that nobody needs a compiler. Every traced process
 * is a copy of it, into which Troupe maps the real program. It has a loop that makes system calls for Troupe, and a vDSO.
 */

import { layout } from '../../../kernel/memory/address-space.ts';
import { elfHeaderBytes, segmentHeaderBytes, segmentTypes } from '../../../kernel/processes/elf-files.ts';
import { pageBytes } from '../../../protocol/files/pages.ts';

export const elfMachine = 62;
const stubAt = layout.end;
export const vdsoAt = stubAt + pageBytes;
/** The memory that all traced processes share with Troupe: a page for the clock, then calls, then their texts. */
export const sharedAt = stubAt + 16 * pageBytes;
export const sharedBytes = 16 * pageBytes;
/** The words of the clock's page. After them come the offsets of eight clocks. */
export const clockWords = { now: 0, limit: 1, step: 2, offsets: 3 } as const;

const codeAt = 0x100;

const hex = (...lines: string[]) => Buffer.from(lines.join('').replaceAll(' ', ''), 'hex');
const words = (...values: number[]) => Buffer.from(BigInt64Array.from(values, BigInt).buffer);
const ints = (...values: number[]) => Buffer.from(Int32Array.from(values).buffer);

const start = hex(
  'b865000000 31ff 0f05', //       ptrace(PTRACE_TRACEME)
  '4889c7 4885c0 7407', //         if that has failed:
  'b83c000000 0f05', //              exit
  'cc', //                         int3
);
/** `rbx` points to calls of eight words each: the number, six arguments, and the result. A negative number ends them. */
const calls = hex(
  '488b03 4885c0 7824', //                                       load the number, or go to the end
  '488b7b08 488b7310 488b5318 4c8b5320 4c8b4328 4c8b4b30', //    load the arguments
  '0f05',
);
const afterCall = hex(
  '48894338 4883c340 ebd4', //     store the result, and go on with the next call
  'cc', //                         int3
);
export const callsAt = stubAt + codeAt + start.length;

const vdsoFunctions = {
  __vdso_clock_gettime: hex(
    '83ff07 773f b8f3000000 0fa3f8 7335', //      for a clock of CPU time, or above 7, make the call
    `49b8 ${words(sharedAt).toString('hex')}`,
    '498b00 49034010 493b4008 731e', //           add a step to the time; at the limit, make the call
    '498900 89ff 490344f818', //                  store the time, and add the clock's offset
    '31d2 b900ca9a3b 48f7f1', //                  divide by 10^9
    '488906 48895608 31c0 c3', //                 fill the timespec
    'b8e4000000 0f05 c3', //                      the call
  ),
  __vdso_gettimeofday: hex(
    '4885f6 7404 48832600', //                                the time zone is 0
    '4885ff 741c 4889fe 31ff e89cffffff', //                  clock_gettime(0, rdi)
    '488b4608 31d2 b9e8030000 48f7f1 48894608 31c0 c3', //    divide its ns by 1000
  ),
  __vdso_time: hex(
    '57 50 50 4889e6 31ff e87affffff', //         clock_gettime(0, rsp)
    '58 59 5f 4885ff 7403 488907 c3', //          return its seconds, and store them if rdi is set
  ),
  __vdso_getcpu: hex('31c0 4885ff 7402 8907 4885f6 7402 8906 c3'), //    the core and the node are 0
};

type Segment = readonly [type: number, flags: number, offset: number, address: number, stored: number, size: number];

function elfHead(type: number, entry: number, segments: readonly Segment[]): Buffer {
  const head = [
    hex('7f454c46 020101 000000000000000000'),
    ints(type | (elfMachine << 16), 1),
    words(entry, elfHeaderBytes, 0),
  ];
  const sizes = ints(0, elfHeaderBytes | (segmentHeaderBytes << 16), segments.length, 0);
  const table = segments.flatMap(([kind, flags, offset, address, stored, size]) => [
    ints(kind, flags),
    words(offset, address, address, stored, size, pageBytes),
  ]);
  return Buffer.concat([...head, sizes, ...table], codeAt);
}

/** Returns the smallest shared library that glibc, musl and Go accept. Each of its parts has 256 bytes. */
function vdso(): Buffer {
  const places = {
    dynamic: 0x100,
    hash: 0x200,
    symbols: 0x300,
    names: 0x400,
    versions: 0x500,
    code: 0x600,
    end: 0x700,
  };
  const functions = Object.entries(vdsoFunctions);
  const names = `\0${Object.keys(vdsoFunctions).join('\0')}\0`;
  const code = Buffer.concat(Object.values(vdsoFunctions));
  const symbolBytes = 24;
  const symbols = functions.flatMap(([name, bytes]) => [
    // A global function in the first section.
    ints(names.indexOf(`${name}\0`), 0x1_0012),
    words(places.code + code.indexOf(bytes), bytes.length),
  ]);
  const parts = [
    elfHead(3, 0, [
      [segmentTypes.load, 5, 0, 0, places.end, places.end],
      [2, 4, places.dynamic, places.dynamic, 0x100, 0x100],
    ]),
    // DT_HASH, DT_STRTAB, DT_SYMTAB, DT_STRSZ, DT_SYMENT and DT_VERDEF
    words(
      4,
      places.hash,
      5,
      places.names,
      6,
      places.symbols,
      10,
      names.length,
      11,
      symbolBytes,
      0x6fff_fffc,
      places.versions,
    ),
    // One bucket, whose chain has all symbols.
    ints(1, functions.length + 1, 1, 0, ...functions.map((_, i) => (i + 2) % (functions.length + 1))),
    Buffer.concat([Buffer.alloc(symbolBytes), ...symbols]),
    Buffer.from(names),
    ints(0x1_0001),
    code,
  ];
  return Buffer.concat(parts.map((part) => Buffer.concat([part], 0x100)));
}

export function stubFile(): Buffer {
  const size = 2 * pageBytes;
  const head = elfHead(2, stubAt + codeAt, [
    [segmentTypes.load, 5, 0, stubAt, size, size],
    [segmentTypes.load, 6, 0, sharedAt, 0, sharedBytes],
    // PT_GNU_STACK, without which all readable memory would be executable.
    [0x6474_e551, 6, 0, 0, 0, 0],
  ]);
  return Buffer.concat([Buffer.concat([head, start, calls, afterCall], pageBytes), vdso()], size);
}

/**
 * Returns a seccomp filter that fails every call but those of the stub. Tracing already keeps a program's calls from the
 * real kernel, apart from those through the old page `vsyscall`.
 */
export function seccompFilter(): Buffer {
  const place = callsAt + calls.length;
  const load = (offset: number) => ints(0x20, offset);
  const unlessEqual = (value: number, skipped: number) => ints(0x15 | (skipped << 24), value);
  const give = (action: number) => ints(0x06, action);
  const [allow, failWithEnosys] = [0x7fff_0000, 0x5_0026].map(give) as [Buffer, Buffer];
  return Buffer.concat([
    load(12),
    unlessEqual(Math.floor(place / 2 ** 32), 3),
    load(8),
    unlessEqual(place, 1),
    allow,
    failWithEnosys,
  ]);
}
