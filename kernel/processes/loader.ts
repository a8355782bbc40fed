/** execve(2): finds the program behind a path, and gives a process its memory and its first stack. */

import { decodeBytes, encodeBytes } from '../../protocol/byte-text.ts';
import { pageBytes } from '../../protocol/files/pages.ts';
import { check, fail, refuse } from '../calls/errors.ts';
import type { KnownInode } from '../files/file-state.ts';
import { workingDirectory } from '../kernel.ts';
import { findRoom, layout, makeAddressSpace, pageEnd, pageStart, protections } from '../memory/address-space.ts';
import { afterExec } from './credentials.ts';
import { type ElfFile, parseElf, segmentHeaderBytes, segmentTypes } from './elf-files.ts';
import { endProgram } from './life-cycle.ts';
import { addMapping, mapFile } from './mappings.ts';
import type { ProcessKernel } from './process-kernel.ts';
import { addThread, resources, setCredentials } from './process-table.ts';
import { changeMask, defaultAction, ignoringHandler } from './signals.ts';
import { setTimer } from './timers.ts';

export interface Command {
  readonly path: string;
  readonly argv: readonly string[];
  readonly env: readonly string[];
}

interface Binary extends ElfFile {
  readonly inode: KnownInode;
}

const readWrite = protections.read | protections.write;
/** A script's interpreter may be a script. */
const scriptDepthMax = 4;
const firstLineBytesMax = 256;
const stackBytesMax = 2 ** 30;
export const argumentBytesMax = 2 ** 21;

/** Replaces the program of the present process. Its new thread is the present one afterwards. @throws CallFailure */
export function execute(k: ProcessKernel, command: Command): void {
  const { program, argv } = findProgram(k, command.path, command.argv, 0);
  const named = program.segments.find(({ type }) => type === segmentTypes.interpreter);
  const linkerPath = named && decodeBytes(readFile(k, program.inode, named.offset, named.storedBytes - 1));
  const linker = linkerPath === undefined ? undefined : findProgram(k, linkerPath, [], scriptDepthMax).program;

  beginProgram(k, program.inode, { ...command, argv });
  const { space, credentials } = k.process;
  const base = program.isMovable ? layout.program : 0;
  space.heapStart = mapBinary(k, program, base);
  space.heapEnd = space.heapStart;
  const linkerBase = linker?.isMovable ? (findRoom(space, endOf(linker)) as number) : 0;
  if (linker !== undefined) mapBinary(k, linker, linkerBase);

  const { uids, gids } = credentials;
  const [first] = loadedSegments(program);
  makeStack(k, command.path, [
    ...k.processor.auxiliaryVector,
    [3, base + (first?.address ?? 0) - (first?.offset ?? 0) + program.segmentsAt], // AT_PHDR
    [4, segmentHeaderBytes], // AT_PHENT
    [5, program.segments.length], // AT_PHNUM
    [6, pageBytes], // AT_PAGESZ
    [7, linkerBase], // AT_BASE
    [9, base + program.entry], // AT_ENTRY
    [11, uids[0]], // AT_UID
    [12, uids[1]], // AT_EUID
    [13, gids[0]], // AT_GID
    [14, gids[1]], // AT_EGID
    [17, 100], // AT_CLKTCK
    [23, Number(uids[0] !== uids[1] || gids[0] !== gids[1])], // AT_SECURE
  ]);
  k.processor.setRegister(k.thread, 'instruction', linker ? linkerBase + linker.entry : base + program.entry);
  k.state.waits.woken.push(k.thread);
}

function readFile(k: ProcessKernel, inode: KnownInode, at: number, size: number): Buffer {
  const bytes = Buffer.alloc(Math.max(0, Math.min(size, inode.content.size - at)));
  k.tree.readContent(inode, at, bytes);
  return bytes;
}

/** Returns the binary that runs for a path, which may be that of a script, with its arguments. */
function findProgram(
  k: ProcessKernel,
  path: string,
  argv: readonly string[],
  depth: number,
): { program: Binary; argv: readonly string[] } {
  const whole = k.resolve(workingDirectory, path);
  const inode = k.tree.find(whole);
  check(inode.status.type === 'file' ? k.tree.system.accessError(whole, 'x') : 'Permission denied');
  const elf = parseElf((at, size) => readFile(k, inode, at, size));
  if (elf !== undefined) {
    if (elf.machine !== k.processor.elfMachine)
      refuse(k.host, `${path}, a program for another processor,`, 'Exec format error');
    if (endOf(elf) > layout.end - layout.program) fail('Exec format error');
    return { program: { ...elf, inode }, argv };
  }
  const [line = ''] = decodeBytes(readFile(k, inode, 0, firstLineBytesMax)).split('\n', 1);
  if (line.startsWith('\x7fELF\x01')) refuse(k.host, `${path}, a program with 32 bits,`, 'Exec format error');
  // A carriage return is part of the name, as on Linux.
  const [interpreter, ...words] = line.startsWith('#!') ? line.slice(2).split(/[ \t]/).filter(Boolean) : [];
  if (interpreter === undefined) fail('Exec format error');
  if (depth === scriptDepthMax) fail('Too many levels of symbolic links');
  const option = words.length === 0 ? [] : [words.join(' ')];
  return findProgram(k, interpreter, [interpreter, ...option, path, ...argv.slice(1)], depth + 1);
}

/** Ends the old program, and keeps of the process what a new one inherits. */
function beginProgram(k: ProcessKernel, { path: executable, status }: KnownInode, { path, argv, env }: Command): void {
  const { table, process } = k;
  const { mask, pending, scheduling } =
    process.threads.length > 0 ? k.current : { mask: 0n, pending: [], scheduling: {} };
  endProgram(k, process);
  for (const [fd, { closesOnExec }] of process.descriptors.open) if (closesOnExec) k.close(fd);
  for (const [id, timer] of process.timers)
    if (id >= 0 && process.timers.delete(id)) setTimer(table, timer, Number.POSITIVE_INFINITY);
  const ignored = process.actions.entries().filter(([, { handler }]) => handler === ignoringHandler);
  process.actions = new Map(ignored.map(([signal]) => [signal, { ...defaultAction, handler: ignoringHandler }]));
  setCredentials(process, afterExec(process.credentials, status));
  Object.assign(process, { executable, argv, env, hasExecuted: true, space: makeAddressSpace(++table.spaceCount) });
  const thread = addThread(table, process, process.pid, path.slice(path.lastIndexOf('/') + 1).slice(0, 15), 0n);
  thread.pending.push(...pending);
  thread.scheduling = scheduling;
  changeMask(k, thread, mask);
  k.processor.start(thread.id);
  k.select(thread);
}

function loadedSegments({ segments }: ElfFile) {
  return segments.filter(({ type }) => type === segmentTypes.load);
}

function endOf(elf: ElfFile): number {
  return pageEnd(Math.max(0, ...loadedSegments(elf).map(({ address, bytes }) => address + bytes)));
}

/** Returns the address at which it ends. */
function mapBinary(k: ProcessKernel, binary: Binary, base: number): number {
  const { inode } = binary;
  for (const { protection, offset, address, storedBytes, bytes } of loadedSegments(binary)) {
    const start = pageStart(base + address);
    const storedEnd = base + address + storedBytes;
    const zerosAt = storedBytes > 0 ? pageEnd(storedEnd) : start;
    const end = pageEnd(base + address + bytes);
    if (storedBytes > 0)
      mapFile(
        k,
        { start, end: zerosAt, protection, name: inode.path, offset: pageStart(offset), isPrivate: true },
        inode,
      );
    if (end > zerosAt) addMapping(k, { start: zerosAt, end, protection, name: '', offset: 0 });
    if (storedBytes > 0 && bytes > storedBytes)
      k.processor.write(k.thread, storedEnd, new Uint8Array(zerosAt - storedEnd));
  }
  return base + endOf(binary);
}

/** From the top, a stack has the texts, random bytes, and a table of pointers to both, which ends with the auxiliary vector. */
function makeStack(k: ProcessKernel, path: string, facts: readonly (readonly [number, number])[]): void {
  const { argv, env, limits } = k.process;
  const { stackEnd } = layout;
  const size = pageEnd(Math.min(Math.max(limits[resources.stack]?.[0] ?? 0, 2 * argumentBytesMax), stackBytesMax));
  addMapping(k, { start: stackEnd - size, end: stackEnd, protection: readWrite, name: '[stack]', offset: 0 });
  const random = new Uint8Array(16).map(() => k.host.random() * 256);
  const added = k.watcher.addedArgument();
  const texts = [k.abi.machine, ...(added === undefined ? [] : [added]), ...argv, ...env, path].map((text) =>
    encodeBytes(`${text}\0`),
  );
  const data = Buffer.concat([random, ...texts, new Uint8Array(8)]);
  const dataAt = stackEnd - data.length;
  let next = dataAt + random.length;
  const [platformAt = 0, ...pointers] = texts.map(({ length }) => {
    next += length;
    return next - length;
  });
  // The text of an added argument is below the command line, and its place is the second.
  if (added !== undefined) pointers.splice(0, 2, ...pointers.slice(0, 2).reverse());
  const count = argv.length + Number(added !== undefined);
  // AT_PLATFORM, AT_RANDOM, AT_EXECFN and AT_NULL
  const vector = [...facts, [15, platformAt], [25, dataAt], [31, pointers.pop() ?? 0], [0, 0]].flat();
  const numbers = [count, ...pointers.slice(0, count), 0, ...pointers.slice(count), 0, ...vector];
  const top = 16 * Math.floor((dataAt - 8 * numbers.length) / 16);
  k.setBytes(dataAt, data);
  k.setNumbers(top, numbers);
  k.processor.setRegister(k.thread, 'stack', top);
  k.process.space.stackStart = top;
}
