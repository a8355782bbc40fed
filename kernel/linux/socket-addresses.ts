/** The addresses of sockets as programs have them: `struct sockaddr` for IPv4, IPv6 and Unix sockets. */

import { decodeBytes } from '../../protocol/byte-text.ts';
import type { SocketAddress } from '../../protocol/messages/network.ts';
import { fail } from '../calls/errors.ts';
import { checkAccess } from '../files/file-status.ts';
import { workingDirectory } from '../kernel.ts';
import { anyIpv6 } from '../sockets/ports.ts';
import type { AnyAddress, AnySocket, InternetSocket, UnixSocket } from '../sockets/sockets.ts';
import { bindUnix } from '../sockets/unix.ts';
import type { LinuxKernel } from './linux-kernel.ts';

export const families = { none: 0, unix: 1, ipv4: 2, ipv6: 10, netlink: 16, packet: 17 } as const;
const addressBytes = { ipv4: 16, ipv6: 28, unix: 110 } as const;
/** An address of IPv6 that begins so stands for one of IPv4. */
const mappedPrefix = '00000000000000000000ffff';

export function familyOf(socket: AnySocket): number {
  return families[socket.kind === 'unix' || socket.kind === 'netlink' ? socket.kind : socket.family];
}

/** Returns the bytes of an address that a program has passed. */
export function addressAt({ memory }: LinuxKernel, at: number, size: number): Buffer {
  return size < 2 || size > 128 ? fail('Invalid argument') : memory.read(at, size);
}

export function parseInternetAddress({ family }: InternetSocket, bytes: Buffer): SocketAddress {
  // An address of IPv6 may lack its scope.
  if (bytes.length < Math.min(addressBytes[family], 24)) fail('Invalid argument');
  if (bytes.readUInt16LE() !== families[family]) fail('Address family not supported by protocol');
  const port = bytes.readUInt16BE(2);
  if (family === 'ipv4') return { ip: bytes.subarray(4, 8).join('.'), port };
  const digits = bytes.toString('hex', 8, 24);
  if (digits.startsWith(mappedPrefix)) return { ip: bytes.subarray(20, 24).join('.'), port };
  // The pod has only these two, so any other need not be written well.
  return { ip: `${anyIpv6}${digits.replace(/^0+/, '')}`, port };
}

/** Returns the path of a Unix socket, or its abstract name, which begins with a zero. */
function parseUnixAddress(bytes: Buffer): string {
  if (bytes.length > addressBytes.unix || bytes.readUInt16LE() !== families.unix) fail('Invalid argument');
  const end = bytes.indexOf(0, 2);
  return bytes.toString('latin1', 2, end > 2 ? end : bytes.length);
}

/** Writes an address, as far as the program has room for it, and its whole length. Without one, that is 0. */
export function writeAddress(
  k: LinuxKernel,
  socket: AnySocket,
  address: AnyAddress | undefined,
  into: number,
  sizeAt: number,
): void {
  const room = k.int(sizeAt);
  if (room < 0) fail('Invalid argument');
  const bytes = address === undefined ? Buffer.alloc(0) : formatAddress(socket, address);
  k.setBytes(into, bytes.subarray(0, room));
  k.setInts(sizeAt, [bytes.length]);
}

export function formatAddress(socket: AnySocket, address: AnyAddress): Buffer {
  const family = familyOf(socket);
  if (typeof address === 'number') {
    const groups = socket.kind === 'netlink' && address !== 0 ? socket.groups : 0;
    return Buffer.from(Int32Array.of(family, address, groups).buffer);
  }
  if (typeof address === 'string') return Buffer.from(`\x01\0${address}${isPath(address) ? '\0' : ''}`, 'latin1');
  const { ip, port } = address;
  const bytes = Buffer.alloc(family === families.ipv4 ? addressBytes.ipv4 : addressBytes.ipv6);
  bytes.writeUInt16LE(family);
  bytes.writeUInt16BE(port, 2);
  if (ip.startsWith(anyIpv6)) bytes.write(ip.slice(2).padStart(32, '0'), 8, 'hex');
  else if (family === families.ipv4) bytes.set(ip.split('.').map(Number), 4);
  else bytes.set(ip.split('.').map(Number), 8 + bytes.write(mappedPrefix, 8, 'hex'));
  return bytes;
}

function isPath(name: string): boolean {
  return name !== '' && !name.startsWith('\0');
}

function pathOf(k: LinuxKernel, name: string): string {
  return k.resolve(workingDirectory, decodeBytes(Buffer.from(name, 'latin1')));
}

/** Gives a Unix socket a name. A path stays in the file system until somebody removes it. */
export function bindUnixAddress(k: LinuxKernel, socket: UnixSocket, bytes: Buffer): void {
  const name = parseUnixAddress(bytes) || `\0${socket.number.toString(16).padStart(5, '0')}`;
  const path = isPath(name) ? pathOf(k, name) : undefined;
  if (path !== undefined && k.tree.system.find(path, true).inode !== undefined) fail('Address already in use');
  if (socket.name !== '') fail('Invalid argument');
  if (path !== undefined) k.tree.make(path, 'socket', socket.access?.mode ?? 0o777);
  bindUnix(k.network, socket, name, path === undefined ? name : `${k.tree.find(path).number}`);
}

/** Returns the Unix socket that has an address. */
export function findUnixSocket(k: LinuxKernel, { type }: UnixSocket, bytes: Buffer): UnixSocket {
  const { unixNames } = k.state.network;
  const name = parseUnixAddress(bytes) || fail('Invalid argument');
  // Libraries look for journald with datagrams, and do well without it.
  const report = (isMinor: boolean) =>
    k.host.notSimulated('a Unix socket between containers', isMinor || type === 'datagram');
  if (!isPath(name)) {
    if (!unixNames.has(name)) report(true);
    return unixNames.get(name) ?? fail('Connection refused');
  }
  const path = pathOf(k, name);
  const { inode: status, path: place } = k.tree.system.find(path);
  const { volume, kind } = k.tree.mountOf(place);
  // A client may only be early. The node's own sockets are missing for good.
  if (volume !== undefined && status === undefined) report(kind !== 'shared');
  const inode = k.tree.find(path);
  checkAccess(k.tree, inode, 2);
  if (status?.type === 'socket' && status.maker !== k.host.config.name) report(false);
  return unixNames.get(`${inode.number}`) ?? fail('Connection refused');
}
