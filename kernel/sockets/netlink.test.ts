/** A program finds `lo` and `eth0` with their addresses, through rtnetlink(7) and through netdevice(7). */

import { expect, test } from 'vitest';
import { memoryStart } from '../linux/testing/scripts.ts';
import { TestHost } from '../linux/testing/test-host.ts';
import { makeNetlinkSocket, readNetlink, writeNetlink } from './netlink.ts';

const dump = 0x301;

/** Sends a request with the number 7 from process 9, and returns the messages that answer it. */
function ask(type: number, flags: number, body: number[] = [0, 0, 0, 0], mayChange = false) {
  const host = new TestHost();
  const { network: state, waits } = host.state;
  const socket = makeNetlinkSocket(state, 'raw');
  const request = Buffer.from([
    16 + body.length,
    0,
    0,
    0,
    type,
    0,
    flags & 255,
    flags >> 8,
    7,
    ...Array(7).fill(0),
    ...body,
  ]);
  expect(writeNetlink({ host, state, waits }, socket, request, 9, mayChange)).toBe(request.length);
  const messages = [];
  for (let into = Buffer.alloc(4096); socket.received.length > 0; into = Buffer.alloc(4096)) {
    expect(readNetlink(socket, Buffer.alloc(1), true)?.count).toBe(1);
    for (
      let rest = into.subarray(0, readNetlink(socket, into, false)?.size);
      rest.length > 0;
      rest = rest.subarray(rest.readUInt32LE())
    ) {
      expect([rest.readUInt32LE(8), rest.readUInt32LE(12)]).toEqual([7, 9]);
      messages.push({
        type: rest.readUInt16LE(4),
        flags: rest.readUInt16LE(6),
        body: rest.subarray(16, rest.readUInt32LE()),
      });
    }
  }
  return messages;
}

function attributesOf(bytes: Buffer): Record<number, string> {
  if (bytes.length === 0) return {};
  const size = bytes.readUInt16LE();
  return { [bytes.readUInt16LE(2)]: bytes.toString('hex', 4, size), ...attributesOf(bytes.subarray((size + 3) & ~3)) };
}

const partsOf = (body: Buffer, headBytes: number) => [
  body.toString('hex', 0, headBytes),
  attributesOf(body.subarray(headBytes)),
];
const lo = '6c6f00';
const eth0 = '6574683000';

test('the links have their types, flags, names, sizes and hardware addresses', () => {
  const messages = ask(18, dump);
  expect(messages.map(({ type, flags }) => `${type} ${flags}`)).toEqual(['16 2', '16 2', '3 2']);
  expect(messages.slice(0, 2).map(({ body }) => partsOf(body, 16))).toEqual([
    [
      '00000403010000004900010000000000',
      { 1: '000000000000', 2: '000000000000', 3: lo, 4: '00000100', 13: 'e8030000', 16: '00' },
    ],
    [
      '00000100020000004310010000000000',
      { 1: '0a580af40002', 2: 'ffffffffffff', 3: eth0, 4: 'dc050000', 13: 'e8030000', 16: '06' },
    ],
  ]);
});

const ipv4 = [
  ['020880fe01000000', { 1: '7f000001', 2: '7f000001', 3: lo }],
  ['0218800002000000', { 1: '0af40002', 2: '0af40002', 3: eth0, 4: '0af400ff' }],
];
const ipv6 = [
  ['0a8080fe01000000', { 1: '1'.padStart(32, '0') }],
  ['0a4080fd02000000', { 1: 'fe8000000000000008580afffef40002' }],
];

test.each([
  [0, [...ipv4, ...ipv6]],
  [2, ipv4],
  [10, ipv6],
])('the addresses of the family %i', (family, addresses) => {
  const messages = ask(22, dump, [family, 0, 0, 0]);
  expect(messages.pop()?.type).toBe(3);
  expect(messages.map(({ body }) => partsOf(body, 8))).toEqual(addresses);
});

const link = (index: number, ...rest: number[]) => [0, 0, 0, 0, index, ...Array(11).fill(0), ...rest];

test.each<[Parameters<typeof ask>, string[]]>([
  [[18, 1, link(2)], ['link 2']],
  [
    [18, 5, link(0, 7, 0, 3, 0, ...Buffer.from('lo\0\0'))],
    ['link 1', 'error 0'],
  ],
  [[18, 1, link(3)], ['error -19']],
  [[18, 0, link(2)], []],
  [[20, 1], ['error -1']],
  [[20, 1, [], true], ['error -95']],
  [[26, dump], ['error -95']],
])('the request %j is answered with %j', (request, answers) => {
  const words = ask(...request).map(({ type, body }) =>
    type === 2 ? `error ${body.readInt32LE()}` : `link ${body[4]}`,
  );
  expect(words).toEqual(answers);
});

test.each([
  [0x8913, '1043,0'],
  [0x8915, '2,200f40a'],
  [0x8919, '2,-ff0bf6'],
  [0x891b, '2,ffffff'],
  [0x8921, '5dc,0'],
  [0x8927, '580a0001,200f40a'],
  [0x8933, '2,0'],
])('the ioctl %i for eth0', (request, answer) => {
  // The name is read into the start of the structure, which the first line shows as it is at the end.
  const naming = ['pipe2 pair() 0', 'write 5 data(eth0)', `read 4 ${memoryStart} 4`];
  const lines = ['getpid wordRoom(10)', 'socket INET DGRAM 0', ...naming, `ioctl 3 ${request} ${memoryStart}`];
  expect(new TestHost().play(lines)[0]).toBe(`getpid wordRoom(10) → 1 30687465,0,0,0,${answer},0,0,0,0`);
});
