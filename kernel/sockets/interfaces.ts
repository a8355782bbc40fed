/** The network interfaces of a pod: `lo` and `eth0`. */

export interface InterfaceAddress {
  /** Four bytes for IPv4, and sixteen for IPv6. */
  readonly bytes: readonly number[];
  readonly prefixLength: number;
  readonly broadcast?: readonly number[];
}

export interface PodInterface {
  readonly index: number;
  readonly name: string;
  /** `IFF_UP` and the others. */
  readonly flags: number;
  readonly mtu: number;
  /** `ARPHRD_LOOPBACK` or `ARPHRD_ETHER`. */
  readonly hardwareType: number;
  readonly hardwareAddress: readonly number[];
  /** The first is that of IPv4. */
  readonly addresses: readonly [InterfaceAddress, ...InterfaceAddress[]];
}

export function interfacesOf(podIp: string): PodInterface[] {
  const bytes = podIp.split('.').map(Number);
  const loopback6 = { bytes: [...Array<number>(15).fill(0), 1], prefixLength: 128 };
  const hardwareAddress = [0x0a, 0x58, ...bytes];
  // It leads nowhere, but with it the C library also looks for addresses of IPv6, as in a real pod.
  const linkLocal = [0xfe, 0x80, 0, 0, 0, 0, 0, 0, 0x08, ...hardwareAddress.slice(1).toSpliced(2, 0, 0xff, 0xfe)];
  return [
    {
      index: 1,
      name: 'lo',
      flags: 0x1_0049,
      mtu: 65_536,
      hardwareType: 772,
      hardwareAddress: [0, 0, 0, 0, 0, 0],
      addresses: [{ bytes: [127, 0, 0, 1], prefixLength: 8 }, loopback6],
    },
    {
      index: 2,
      name: 'eth0',
      flags: 0x1_1043,
      mtu: 1500,
      hardwareType: 1,
      hardwareAddress,
      addresses: [
        { bytes, prefixLength: 24, broadcast: bytes.with(3, 255) },
        { bytes: linkLocal, prefixLength: 64 },
      ],
    },
  ];
}
