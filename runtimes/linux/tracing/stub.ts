/**
 * The only program that the real kernel ever executes, as bytes, so that nobody needs a compiler. Every traced process
 * is a copy of it, into which Troupe maps the real program. It has a loop that makes system calls for Troupe, and a vDSO.
 */

import { elfHeaderBytes, segmentHeaderBytes, segmentTypes } from '../../../kernel/processes/elf-files.ts';
import { pageBytes } from '../../../protocol/files/pages.ts';
import { architecture } from '../processors/own-architecture.ts';
import { sharedAt, sharedBytes, stubAt, vdsoCodeOffset } from '../processors/stub-layout.ts';
import { hex, ints, words } from '../processors/words.ts';

const { elfMachine, stub } = architecture;
const codeAt = 0x100;
export const callsAt = stubAt + codeAt + stub.start.length;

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
    code: vdsoCodeOffset,
    end: 0x700,
  };
  const functions = Object.entries(stub.vdso);
  const names = `\0${Object.keys(stub.vdso).join('\0')}\0`;
  const code = Buffer.concat(Object.values(stub.vdso));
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
  return Buffer.concat([Buffer.concat([head, stub.start, stub.call, stub.afterCall], pageBytes), vdso()], size);
}

/**
 * Returns a seccomp filter that answers every call but those of the stub with SIGSYS. That goes before the errors of
 * Docker's filter. Where `PTRACE_SYSEMU` is used, only calls through the old page `vsyscall` get this far.
 */
export function seccompFilter(): Buffer {
  const place = callsAt + stub.call.length;
  const load = (offset: number) => ints(0x20, offset);
  const unlessEqual = (value: number, skipped: number) => ints(0x15 | (skipped << 24), value);
  const give = (action: number) => ints(0x06, action);
  const [allow, signal] = [0x7fff_0000, 0x3_0000].map(give) as [Buffer, Buffer];
  return Buffer.concat([
    load(12),
    unlessEqual(Math.floor(place / 2 ** 32), 3),
    load(8),
    unlessEqual(place, 1),
    allow,
    signal,
  ]);
}
