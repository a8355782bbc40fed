/** The requests of `ioctl` with which a program reads its network interfaces: netdevice(7). */

import { fail } from '../calls/errors.ts';
import { interfacesOf, type PodInterface } from '../sockets/interfaces.ts';
import type { LinuxKernel } from './linux-kernel.ts';

/** SIOCGIFNAME, SIOCGIFCONF and SIOCETHTOOL */
const nameRequest = 0x8910;
const listRequest = 0x8912;
const driverRequest = 0x8946;
/** A `struct ifreq` has a name, and then the answer. */
const nameBytes = 16;
const requestBytes = 40;

const int = (number: number) => [...new Uint8Array(Int32Array.of(number).buffer)];
const socketAddress = (bytes: readonly number[] = [0, 0, 0, 0]) => [2, 0, 0, 0, ...bytes, ...Array<number>(8).fill(0)];

/** By their numbers: SIOCGIFFLAGS, ADDR, DSTADDR, BRDADDR, NETMASK, METRIC, MTU, HWADDR, INDEX and TXQLEN. */
const answers: Readonly<Record<number, (one: PodInterface) => readonly number[]>> = {
  35091: ({ flags }) => int(flags).slice(0, 2),
  35093: ({ addresses }) => socketAddress(addresses[0].bytes),
  35095: ({ addresses }) => socketAddress(addresses[0].bytes),
  35097: ({ addresses }) => socketAddress(addresses[0].broadcast),
  35099: ({ addresses }) => socketAddress(int(-1 << (32 - addresses[0].prefixLength)).reverse()),
  35101: () => int(0),
  35105: ({ mtu }) => int(mtu),
  35111: ({ hardwareType, hardwareAddress }) => [...int(hardwareType).slice(0, 2), ...hardwareAddress],
  35123: ({ index }) => int(index),
  35138: () => int(1000),
};

/** Answers a request. Returns false if it is none of these. */
export function controlInterface(k: LinuxKernel, request: number, at: number): boolean {
  const all = interfacesOf(k.host.ip);
  const answer = answers[request];
  if (request === listRequest) listInterfaces(k, all, at);
  else if (request === nameRequest)
    k.setBytes(at, nameOf(all.find(({ index }) => index === k.int(at + nameBytes)) ?? fail('No such device')));
  else if (request === driverRequest) {
    // Programs only ask it for their metrics.
    k.host.notSimulated('the driver of a network interface', true);
    fail('Operation not supported');
  } else if (answer === undefined) return false;
  else {
    const [asked] = k.memory.read(at, nameBytes).toString('latin1').split('\0');
    k.setBytes(
      at + nameBytes,
      Uint8Array.from(answer(all.find(({ name }) => name === asked) ?? fail('No such device'))),
    );
  }
  return true;
}

function nameOf({ name }: PodInterface): Buffer {
  return Buffer.from(name.padEnd(nameBytes, '\0'));
}

/** Fills a `struct ifconf`. Without a buffer, it only gets the size. */
function listInterfaces(k: LinuxKernel, all: readonly PodInterface[], at: number): void {
  const [into = 0] = k.numbers(at + 8, 1);
  const listed = into === 0 ? all : all.slice(0, Math.max(0, Math.floor(k.int(at) / requestBytes)));
  const entries = listed.map((one) =>
    Buffer.concat([nameOf(one), Buffer.from(socketAddress(one.addresses[0].bytes))], requestBytes),
  );
  if (into !== 0) k.setBytes(into, Buffer.concat(entries));
  k.setInts(at, [listed.length * requestBytes]);
}
