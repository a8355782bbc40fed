/** The calls that send and receive with an address, or with control messages. */

import { CallFailure, fail } from '../calls/errors.ts';
import { type CallOutcome, isWait } from '../calls/waits.ts';
import type { AnySocket } from '../sockets/sockets.ts';
import { doneBytesOf, type Envelope } from '../transfers.ts';
import { readControl, writeControl } from './control-messages.ts';
import type { CallTable, LinuxKernel } from './linux-kernel.ts';
import { addressAt, findUnixSocket, parseInternetAddress, writeAddress } from './socket-addresses.ts';
import { socketAt } from './socket-calls.ts';
import { messageFlags, receive, send, sourceOf, vectorsAt } from './transfer-calls.ts';

/** Where `struct msghdr` has the length of its address, that of its control messages, and its flags. */
const headerFields = { nameSize: 8, controlSize: 40, flags: 48 } as const;
/** A `struct mmsghdr` has the number of bytes after its `struct msghdr`. */
const entry = { count: 56, bytes: 64 } as const;
const messagesMax = 1024;
/** `MSG_CTRUNC` and `MSG_WAITFORONE` */
const controlTruncated = 0x8;
const waitsForOne = 0x1_0000;

export const messageCalls: CallTable = {
  sendto(k, fd, at, size, flags, toAt, toSize) {
    const socket = socketAt(k, fd);
    const to = destinationAt(k, socket, toAt, toSize);
    return send(k, socket, sourceOf(k, [[at, size]]), flags, to && { to });
  },
  recvfrom(k, fd, at, size, flags, fromAt, fromSizeAt) {
    const socket = socketAt(k, fd);
    return receive(k, socket, [[at, size]], flags, (received) => {
      writeControl(k, socket, received, 0, 0, false);
      if (fromAt !== 0) writeAddress(k, socket, received.from === '' ? undefined : received.from, fromAt, fromSizeAt);
    });
  },
  sendmsg: (k, fd, headerAt, flags) => sendMessage(k, socketAt(k, fd), headerAt, flags),
  recvmsg: (k, fd, headerAt, flags) => receiveMessage(k, socketAt(k, fd), headerAt, flags),
  sendmmsg(k, fd, at, count, flags) {
    const socket = socketAt(k, fd);
    // Only the first message waits for room.
    return eachMessage(k, at, 0, count, (headerAt, i) =>
      sendMessage(k, socket, headerAt, i === 0 ? flags : flags | messageFlags.dontWait),
    );
  },
  recvmmsg(k, fd, at, count, given, timeAt) {
    const socket = socketAt(k, fd);
    const flags = given & ~waitsForOne;
    if (timeAt !== 0) k.host.notSimulated('the timeout of recvmmsg');
    return eachMessage(k, at, doneBytesOf(k), count, (headerAt, i) =>
      receiveMessage(k, socket, headerAt, i > 0 && given & waitsForOne ? flags | messageFlags.dontWait : flags),
    );
  },
};

/** Returns how many messages were transferred. A wait has that number in place of its bytes. */
function eachMessage(
  k: LinuxKernel,
  at: number,
  first: number,
  count: number,
  transfer: (headerAt: number, i: number) => CallOutcome,
): CallOutcome {
  const { resumed } = k;
  let i = first;
  try {
    for (; i < Math.min(count >>> 0, messagesMax); i++) {
      if (i > 0) k.resumed = undefined;
      const outcome = transfer(at + entry.bytes * i, i);
      if (isWait(outcome)) return i > 0 && outcome.for === 'readiness' ? { ...outcome, doneBytes: i } : outcome;
      if (outcome instanceof CallFailure) return i || outcome;
      k.setInts(at + entry.bytes * i + entry.count, [outcome]);
    }
  } catch (error) {
    if (i === 0 || !(error instanceof CallFailure)) throw error;
  } finally {
    k.resumed = resumed;
  }
  return i;
}

function sendMessage(k: LinuxKernel, socket: AnySocket, headerAt: number, flags: number): CallOutcome {
  const [toAt = 0, toSize = 0, at = 0, count = 0, controlAt = 0, controlSize = 0] = k.numbers(headerAt, 6);
  const to = destinationAt(k, socket, toAt, toSize | 0);
  const source = sourceOf(k, vectorsAt(k, at, count));
  const hasControl = controlSize > 0 && doneBytesOf(k) === 0;
  return send(k, socket, source, flags, { to, ...(hasControl && readControl(k, socket, controlAt, controlSize)) });
}

function receiveMessage(k: LinuxKernel, socket: AnySocket, headerAt: number, flags: number): CallOutcome {
  const [fromAt = 0, , at = 0, vectorCount = 0, controlAt = 0, controlRoom = 0] = k.numbers(headerAt, 6);
  return receive(k, socket, vectorsAt(k, at, vectorCount), flags, (received) => {
    const { count, size = count, from } = received;
    const closesOnExec = flags & messageFlags.closeOnExec;
    const control = writeControl(k, socket, received, controlAt, controlAt === 0 ? 0 : controlRoom, closesOnExec !== 0);
    if (fromAt !== 0) writeAddress(k, socket, from === '' ? undefined : from, fromAt, headerAt + headerFields.nameSize);
    const cuts = (size > count ? messageFlags.truncated : 0) | (control.isCut ? controlTruncated : 0);
    k.setNumbers(headerAt + headerFields.controlSize, [control.size]);
    k.setInts(headerAt + headerFields.flags, [cuts | closesOnExec]);
  });
}

/** A stream ignores an address, or refuses it. */
function destinationAt(k: LinuxKernel, socket: AnySocket, at: number, size: number): Envelope['to'] {
  if (at === 0 || size === 0 || socket.kind === 'tcp' || socket.kind === 'netlink') return undefined;
  if (socket.kind === 'udp') return parseInternetAddress(socket, addressAt(k, at, size));
  if (socket.type === 'stream')
    fail(socket.peer ? 'Transport endpoint is already connected' : 'Operation not supported');
  return socket.type === 'datagram' ? findUnixSocket(k, socket, addressAt(k, at, size)) : undefined;
}
