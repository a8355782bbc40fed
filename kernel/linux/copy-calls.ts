/** The calls that move bytes from one descriptor to another. */

import { fail, wouldBlock } from '../calls/errors.ts';
import { type CallOutcome, isWait } from '../calls/waits.ts';
import { openFlags, readOnly, writeOnly } from '../files/open-flags.ts';
import { isSocket, type OpenFile } from '../open-files.ts';
import { block, doneBytesOf, isStream, readNow, writeNow } from '../transfers.ts';
import type { CallTable, LinuxKernel } from './linux-kernel.ts';
import { checkFlags } from './path-arguments.ts';
import { readableBytesMax, withSigpipe } from './transfer-calls.ts';

/** A file, and the address of the offset that takes the place of its position, or 0. */
interface Side {
  readonly file: OpenFile;
  readonly offsetAt: number;
}

const pieceBytesMax = 256 * 1024;
/** `SPLICE_F_NONBLOCK`. The other three flags are hints. */
const dontWaitFlag = 2;
const spliceFlags = 0xf;

export const copyCalls: CallTable = {
  sendfile(k, toFd, fromFd, offsetAt, size) {
    const [from, to] = sidesOf(k, fromFd, offsetAt, toFd, 0);
    const isFromDisk = from.file.kind === 'disk' && from.file.inode.status.type !== 'directory';
    const mayCopy = isFromDisk || (isSocket(from.file) && to.file.kind === 'pipe');
    if (!mayCopy || to.file.flags & openFlags.append) fail('Invalid argument');
    return copy(k, from, to, size);
  },
  copy_file_range(k, fromFd, fromAt, toFd, toAt, size, flags) {
    checkFlags(flags, 0);
    const [source, target] = [fromFd, toFd].map((fd) => k.diskFileAt(fd).inode);
    for (const type of [source?.status.type, target?.status.type])
      if (type !== 'file') fail(type === 'directory' ? 'Is a directory' : 'Invalid argument');
    const [from, to] = sidesOf(k, fromFd, fromAt, toFd, toAt);
    if (to.file.flags & openFlags.append) fail('Bad file descriptor');
    if (k.tree.mountOf(source?.path ?? '') !== k.tree.mountOf(target?.path ?? '')) fail('Invalid cross-device link');
    const [start = 0, targetStart = 0] = [from, to].map((side) => offsetOf(k, side) ?? positionOf(side));
    const count = Math.min(size < 0 ? Number.POSITIVE_INFINITY : size, (source?.content.size ?? 0) - start);
    if (source === target && Math.abs(start - targetStart) < count) fail('Invalid argument');
    return copy(k, from, to, Math.max(0, count));
  },
  splice(k, fromFd, fromAt, toFd, toAt, size, flags) {
    checkFlags(flags, spliceFlags);
    const [from, to] = sidesOf(k, fromFd, fromAt, toFd, toAt);
    const [source, target] = [from, to].map(({ file }) => (file.kind === 'pipe' ? file.pipe : undefined));
    if (source === target || (to.file.kind === 'disk' && to.file.flags & openFlags.append)) fail('Invalid argument');
    return copy(k, from, to, size, flags);
  },
  tee(k, fromFd, toFd, size, flags) {
    checkFlags(flags, spliceFlags);
    const [from, to] = sidesOf(k, fromFd, 0, toFd, 0);
    if (from.file.kind !== 'pipe' || to.file.kind !== 'pipe' || from.file.pipe === to.file.pipe)
      fail('Invalid argument');
    return copy(k, from, to, size, flags, true);
  },
};

function sidesOf(k: LinuxKernel, fromFd: number, fromAt: number, toFd: number, toAt: number): [Side, Side] {
  const sideOf = (fd: number, offsetAt: number, wrongAccess: number) => {
    const file = k.fileAt(fd);
    if ((file.flags & openFlags.access) === wrongAccess) fail('Bad file descriptor');
    if (offsetAt !== 0 && file.kind !== 'disk') fail('Illegal seek');
    return file.kind === 'disk' || file.kind === 'pipe' || isSocket(file)
      ? { file, offsetAt }
      : fail('Invalid argument');
  };
  return [sideOf(fromFd, fromAt, writeOnly), sideOf(toFd, toAt, readOnly)];
}

function offsetOf(k: LinuxKernel, { offsetAt }: Side): number | undefined {
  const [offset] = offsetAt === 0 ? [] : k.numbers(offsetAt, 1);
  return offset !== undefined && offset < 0 ? fail('Invalid argument') : offset;
}

function positionOf({ file }: Side): number {
  return file.kind === 'disk' ? file.position : 0;
}

/** Returns the next bytes of a file, which keeps them. Undefined if the reader has to wait. */
function peek(k: LinuxKernel, side: Side, bytesMax: number): Buffer | undefined {
  const { file } = side;
  const at = offsetOf(k, side) ?? positionOf(side);
  const into = Buffer.allocUnsafe(Math.min(bytesMax, pieceBytesMax, readableBytesMax(file, at)));
  const count = file.kind === 'disk' ? k.disk.read(file, into, at) : readNow(k, file, into, true)?.count;
  return count === undefined ? undefined : into.subarray(0, count);
}

/** Moves on in a file by some bytes that have been copied. */
function advance(k: LinuxKernel, side: Side, bytes: Buffer): void {
  const offset = offsetOf(k, side);
  if (offset !== undefined) k.setNumbers(side.offsetAt, [offset + bytes.length]);
  else if (side.file.kind === 'disk') side.file.position += bytes.length;
  else readNow(k, side.file, bytes);
}

/** A call that copies from a disk to a stream waits until it has sent all. Any other returns as soon as it has copied some. */
function copy(k: LinuxKernel, from: Side, to: Side, size: number, flags = 0, keepsSource = false): CallOutcome {
  const isWhole = from.file.kind === 'disk' && isStream(to.file);
  let doneBytes = doneBytesOf(k);
  const waitFor = (file: OpenFile, way: 'send' | 'receive') => {
    if (doneBytes > 0 && !isWhole) return doneBytes;
    if (flags & dontWaitFlag && file.kind === 'pipe') return wouldBlock;
    const outcome = block(k, file, way, false, doneBytes);
    // The call has two descriptors, so its wait holds neither.
    return isWait(outcome) ? { for: outcome.for, files: outcome.files, untilMs: outcome.untilMs, doneBytes } : outcome;
  };
  if (size < 0) fail('Invalid argument');
  while (doneBytes < size) {
    if (doneBytes > 0 && isSocket(to.file) && to.file.isWriteShut) break;
    const bytes = peek(k, from, size - doneBytes);
    if (bytes === undefined) return waitFor(from.file, 'receive');
    if (bytes.length === 0) break;
    const { file } = to;
    const written =
      file.kind === 'disk'
        ? k.disk.write(file, bytes, offsetOf(k, to))
        : withSigpipe(k, file, () => writeNow(k, file, bytes));
    if (written === undefined) return waitFor(file, 'send');
    const count = typeof written === 'number' ? written : written.for === 'sync' ? written.result : 0;
    if (!keepsSource) advance(k, from, bytes.subarray(0, count));
    if (to.offsetAt !== 0) advance(k, to, bytes.subarray(0, count));
    doneBytes += count;
    if (typeof written !== 'number') return { for: 'sync', result: doneBytes };
    if (from.file.kind !== 'disk' || (count < bytes.length && !isWhole)) break;
  }
  return doneBytes;
}
