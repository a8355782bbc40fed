/** The control messages of `sendmsg` and `recvmsg`: cmsg(3). */

import type { SocketAddress } from '../../protocol/messages/network.ts';
import { fail, refuse } from '../calls/errors.ts';
import { descriptorAt } from '../descriptors.ts';
import type { OpenFile } from '../open-files.ts';
import { isIpv6, isOwnIp, sourceIpFor } from '../sockets/ports.ts';
import type { AnySocket, PeerCredentials, Received, UdpSocket } from '../sockets/sockets.ts';
import type { Envelope } from '../transfers.ts';
import { type LinuxKernel, writeNumber } from './linux-kernel.ts';
import { formatAddress } from './socket-addresses.ts';
import { ints, levels } from './socket-options.ts';

/** Each has its level and its type. */
const kinds = {
  files: [levels.socket, 1],
  credentials: [levels.socket, 2],
  typeOfService: [levels.ip, 1],
  destination: [levels.ip, 8],
  destination6: [levels.ipv6, 50],
  hops: [levels.ipv6, 52],
  trafficClass: [levels.ipv6, 67],
} as const;
type Kind = keyof typeof kinds;

const headBytes = 16;
/** `SCM_MAX_FD`, and net.core.optmem_max */
const filesMax = 253;
const controlBytesMax = 131_072;

const aligned = (size: number) => 8 * Math.ceil(size / 8);

/** Returns what the control messages of a write say. */
export function readControl(k: LinuxKernel, socket: AnySocket, at: number, size: number): Envelope {
  if (size > controlBytesMax) fail('No buffer space available');
  const files: OpenFile[] = [];
  const header: { hops?: number; trafficClass?: number } = {};
  let credentials: PeerCredentials | undefined;
  for (let rest = k.memory.read(at, size); rest.length >= headBytes;) {
    const [length = 0, high, level, type] = intsOf(rest.subarray(0, headBytes));
    if (length < headBytes || length > rest.length || high !== 0) fail('Invalid argument');
    const values = intsOf(rest.subarray(headBytes, length));
    const kind = (Object.keys(kinds) as Kind[]).find((one) => kinds[one][0] === level && kinds[one][1] === type);
    rest = rest.subarray(aligned(length));
    // A socket skips those of other protocols.
    if (level !== levels.socket && (socket.kind !== 'udp' || (level !== levels.ip && level !== levels.ipv6))) continue;
    if (kind === undefined) refuse(k.host, `the control message ${type} of the level ${level}`, 'Invalid argument');
    if (level === levels.socket && socket.kind !== 'unix') continue;
    if (kind === 'files') files.push(...values.map((fd) => descriptorAt(k.process.descriptors, fd).file));
    else if (kind === 'credentials') credentials = claimedCredentials(k, values);
    else if (kind === 'hops' || kind === 'trafficClass') {
      const [value = 0] = values;
      if (length !== headBytes + 4 || value < -1 || value > 255) fail('Invalid argument');
      if (value >= 0) header[kind] = value;
    }
  }
  if (files.length > filesMax) fail('Invalid argument');
  return { header, ...(files.length > 0 && { files }), ...(credentials && { credentials }) };
}

function intsOf(bytes: Buffer): number[] {
  return Array.from({ length: bytes.length >> 2 }, (_, i) => bytes.readInt32LE(4 * i));
}

function claimedCredentials(k: LinuxKernel, values: readonly number[]): PeerCredentials {
  const [pid = 0, uid = 0, gid = 0] = values;
  const { system } = k.tree;
  const users = [k.user, k.realUser];
  if (values.length !== 3) fail('Invalid argument');
  const isAllowed =
    (pid === k.process.pid || system.can('SYS_ADMIN')) &&
    (users.some((user) => user?.uid === uid) || system.can('SETUID')) &&
    (users.some((user) => user?.gid === gid) || system.can('SETGID'));
  return isAllowed ? { pid, uid, gid } : fail('Operation not permitted');
}

/** Writes the control messages of a read, as far as there is room. Files for which there is none are closed. */
export function writeControl(
  k: LinuxKernel,
  socket: AnySocket,
  received: Received,
  at: number,
  room: number,
  closesOnExec: boolean,
): { size: number; isCut: boolean } {
  const written = { size: 0, isCut: false };
  const put = (kind: Kind, content: Uint8Array) => {
    const length = Math.min(headBytes + content.length, room - written.size);
    written.isCut ||= length < headBytes + content.length;
    if (length < headBytes) return;
    const bytes = Buffer.concat([ints(0, 0, ...kinds[kind]), content], length);
    writeNumber(bytes, 0, length);
    k.setBytes(at + written.size, bytes);
    written.size = Math.min(room, written.size + aligned(length));
  };
  const { credentials, files } = received;
  if (socket.kind === 'udp' && received.from !== undefined) describeDatagram(k, socket, received, put);
  if (socket.options.passesCredentials && credentials !== undefined)
    put('credentials', ints(credentials.pid, credentials.uid, credentials.gid));
  if (files === undefined) return written;
  try {
    const taken = files.slice(0, Math.max(0, (room - written.size - headBytes) >> 2));
    written.isCut ||= taken.length < files.length;
    if (taken.length > 0) put('files', ints(...taken.map((file) => k.add(file as OpenFile, closesOnExec))));
  } finally {
    for (const file of files) k.release(file as OpenFile);
  }
  return written;
}

function describeDatagram(
  { network }: LinuxKernel,
  socket: UdpSocket,
  { from, header }: Received,
  put: (kind: Kind, content: Uint8Array) => void,
): void {
  const { options } = socket;
  const { ip: peerIp } = from as SocketAddress;
  const ip = sourceIpFor(network, peerIp);
  const index = ints(isOwnIp(network, peerIp) ? 1 : 2);
  if (options.receivesDestination6)
    put('destination6', Buffer.concat([formatAddress(socket, { ip, port: 0 }).subarray(8, 24), index]));
  if (isIpv6(ip)) {
    if (options.receivesHops) put('hops', ints(header?.hops ?? 64));
    if (options.receivesClass) put('trafficClass', ints(header?.trafficClass ?? 0));
  } else if (options.receivesDestination) {
    const bytes = Buffer.from(ip.split('.').map(Number));
    put('destination', Buffer.concat([index, bytes, bytes]));
  }
}
