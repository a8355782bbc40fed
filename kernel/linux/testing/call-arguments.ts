/**
 * The words of a script that stand for pointers. Each lays out its structure in memory, and says what a call has left
 * there. They define the structures of x86-64 independently, and share no code with the kernel.
 */

import { createHash } from 'node:crypto';
import { constants, eventNames } from './x86-64.ts';

/** Takes some bytes of the program's memory, and returns their address. */
export type Allocate = (content: Buffer) => number;
/** Returns a part of the memory after the call. */
export type Peek = (at: number, size: number) => Buffer;

export interface Argument {
  readonly values: readonly number[];
  /** Describes what a call that has succeeded has written. */
  show?(peek: Peek, result: number): string;
}

type Parse = (text: string, allocate: Allocate) => Argument;

/** Returns the value of numbers and constants that are joined by `|`. */
export function numberOf(text: string): number {
  const values = text.split('|').map((name) => constants.get(name) ?? Number(name));
  if (values.some(Number.isNaN)) throw new Error(`a script has the unknown word ${text}`);
  return values.reduce((all, one) => (all | one) >>> 0);
}

const ints = (...numbers: number[]) => Buffer.from(Int32Array.from(numbers).buffer);
const longs = (...numbers: number[]) => Buffer.from(BigInt64Array.from(numbers, BigInt).buffer);
const listOf = (text: string) => text.split(',').filter(Boolean);
const intsIn = (bytes: Buffer) => Array.from({ length: bytes.length >> 2 }, (_, i) => bytes.readInt32LE(4 * i));

const longsIn = (bytes: Buffer) => Array.from({ length: bytes.length >> 3 }, (_, i) => bytes.readBigInt64LE(8 * i));

/** A number stands for so many bytes, of all values. A caret before a letter makes that a control character. */
function bytesOf(text: string): Buffer {
  return /^\d+$/.test(text)
    ? Buffer.from(Array.from({ length: Number(text) }, (_, i) => i % 251))
    : Buffer.from(text.replace(/\^(.)/g, (_, letter) => String.fromCharCode(letter.charCodeAt(0) ^ 64)));
}

function showBytes(bytes: Buffer): string {
  if (bytes.length <= 40)
    return JSON.stringify(bytes.toString('latin1'))
      .replace(/\\u0000/g, '\\0')
      .replace(/[^ -~]/g, '?');
  return `#${createHash('sha1').update(bytes).digest('hex').slice(0, 8)}`;
}

function showEvents(events: number): string {
  const names = eventNames.entries().filter(([, bit]) => events & bit);
  return [...names.map(([name]) => name)].join('|') || '0';
}

/** Takes `127.0.0.1:80`, `[::]:80`, `[127.0.0.1]:80` for a mapped address, `none`, a path, or `@` and an abstract name. */
function addressOf(text: string): Buffer {
  const [, bracket, ip = '', port] = /^(\[?)([\d.:]+)\]?:(\d+)$/.exec(text) ?? [];
  if (text === 'none') return Buffer.alloc(16);
  if (port === undefined) return Buffer.from(`\x01\0${text.replace(/^@/, '\0')}`);
  const head = [bracket ? 10 : 2, 0, Number(port) >> 8, Number(port) & 0xff];
  const parts = ip.split('.').map(Number);
  const zeros = (count: number) => Array<number>(count).fill(0);
  if (!bracket) return Buffer.from([...head, ...parts, ...zeros(8)]);
  const last = ip.includes('.') ? [0xff, 0xff, ...parts] : [...zeros(5), Number(ip === '::1')];
  return Buffer.from([...head, ...zeros(14), ...last, ...zeros(4)]);
}

/** A port that the kernel has picked is `*`. */
function showAddress(bytes: Buffer): string {
  if (bytes.length === 0) return 'nobody';
  if (bytes.readUInt16LE() === 1) return showBytes(bytes.subarray(2));
  const port = bytes.readUInt16BE(2);
  const ip =
    bytes.length === 16 ? bytes.subarray(4, 8).join('.') : `[${bytes.toString('hex', 8, 24).replace(/^0+/, '::')}]`;
  return `${ip}:${port >= 32_768 ? '*' : port}`;
}

function pointerTo(content: Buffer, allocate: Allocate, show?: (bytes: Buffer, result: number) => string): Argument {
  const at = allocate(content);
  return { values: [at], ...(show && { show: (peek, result) => show(peek(at, content.length), result) }) };
}

function sized(
  content: Buffer,
  allocate: Allocate,
  show?: (bytes: Buffer, result: number) => string,
  count = content.length,
): Argument {
  const pointer = pointerTo(content, allocate, show);
  return { ...pointer, values: [...pointer.values, count] };
}

/** Room for an answer, and for its length. */
function answerOf(size: number, allocate: Allocate, show: (bytes: Buffer) => string): Argument {
  const at = allocate(Buffer.alloc(size));
  const sizeAt = allocate(ints(size));
  return { values: [at, sizeAt], show: (peek) => show(peek(at, peek(sizeAt, 4).readInt32LE())) };
}

function vectorsOf(contents: Buffer[], allocate: Allocate): Required<Argument> {
  const parts = contents.map((content) => [allocate(content), content.length] as const);
  return {
    values: [allocate(longs(...parts.flat())), parts.length],
    show: (peek, count) => showBytes(Buffer.concat(parts.map((part) => peek(...part))).subarray(0, count)),
  };
}

function showNames(bytes: Buffer, size: number): string {
  const names = [];
  for (let at = 0; at < size; at += bytes.readUInt16LE(at + 16))
    names.push(`${bytes.toString('latin1', at + 19, bytes.indexOf(0, at + 19))}:${bytes[at + 18]}`);
  return names.sort().join(' ');
}

/** The size of a directory depends on its file system. */
function showStatus(bytes: Buffer): string {
  const mode = bytes.readUInt32LE(24);
  return mode >> 12 === 4 ? mode.toString(8) : `${mode.toString(8)} links ${bytes[16]} size ${bytes.readUInt32LE(48)}`;
}

function showExtendedStatus(bytes: Buffer): string {
  return `${bytes.readUInt16LE(28).toString(8)} links ${bytes[16]} size ${bytes.readUInt32LE(40)} written ${longsIn(bytes.subarray(112, 128))}`;
}

/** Shows the events of inotify: each with its watch, its mask and its name. */
function showChanges(bytes: Buffer, size: number): string {
  const events = [];
  for (let at = 0; at < size; at += 16 + bytes.readInt32LE(at + 12)) {
    const name = bytes.toString('latin1', at + 16, at + 16 + bytes.readInt32LE(at + 12)).replaceAll('\0', '');
    events.push(`${bytes.readInt32LE(at)}:${bytes.readUInt32LE(at + 4).toString(16)}:${name}`);
  }
  return events.join(' ');
}

/** By the word before the parenthesis. */
export const argumentKinds: Readonly<Record<string, Parse>> = {
  /** Each character is one byte. A number after a star repeats the text before that. */
  path(text, allocate) {
    const [name = '', count = 1] = text.split('*');
    return pointerTo(Buffer.from(`${name.repeat(Number(count))}\0`, 'latin1'), allocate);
  },
  data: (text, allocate) => sized(bytesOf(text), allocate),
  room: (text, allocate) =>
    sized(Buffer.alloc(Number(text)), allocate, (bytes, count) => showBytes(bytes.subarray(0, count))),
  parts: (text, allocate) => ({ values: vectorsOf(listOf(text).map(bytesOf), allocate).values }),
  rooms: (text, allocate) =>
    vectorsOf(
      listOf(text).map((size) => Buffer.alloc(Number(size))),
      allocate,
    ),
  /** `int` and `ints` without a number are for an answer. */
  int: (text, allocate) =>
    pointerTo(ints(Number(text)), allocate, text ? undefined : (bytes) => `${bytes.readInt32LE()}`),
  ints: (text, allocate) =>
    text ? sized(ints(...listOf(text).map(Number)), allocate) : answerOf(16, allocate, (bytes) => intsIn(bytes).join()),
  time: (text, allocate) => pointerTo(longs(...listOf(text).map(Number)), allocate),
  /** Numbers of 64 bits that the call may change. */
  longs: (text, allocate) => pointerTo(longs(...listOf(text).map(Number)), allocate, (bytes) => longsIn(bytes).join()),
  /** A `struct stat`, of which it shows the device number, or else the times of the last access and write. */
  times: (_, allocate) => pointerTo(Buffer.alloc(144), allocate, (bytes) => longsIn(bytes.subarray(72, 104)).join()),
  device: (_, allocate) => pointerTo(Buffer.alloc(144), allocate, (bytes) => `${bytes.readUInt32LE(40)}`),
  extended: (_, allocate) => pointerTo(Buffer.alloc(256), allocate, showExtendedStatus),
  changes: (text, allocate) => sized(Buffer.alloc(Number(text || 1024)), allocate, showChanges),
  /** A `struct msghdr` with some data, and descriptors after a semicolon. */
  passing(text, allocate) {
    const [data = '', list = ''] = text.split(';');
    const fds = listOf(list).map(Number);
    const control = sized(Buffer.concat([longs(16 + 4 * fds.length), ints(1, 1, ...fds)]), allocate).values;
    return pointerTo(longs(0, 0, ...vectorsOf([bytesOf(data)], allocate).values, ...control, 0), allocate);
  },
  /** A `struct msghdr` with room for data, and for control messages. It shows those as numbers of 32 bits. */
  controlRooms(text, allocate) {
    const [size = 0, controlSize = 0] = listOf(text).map(Number);
    const vectors = vectorsOf([Buffer.alloc(size)], allocate);
    const controlAt = allocate(Buffer.alloc(controlSize));
    const at = allocate(longs(0, 0, ...vectors.values, controlAt, controlSize, 0));
    const show = (peek: Peek, count: number) => {
      const [used = 0, , flags] = intsIn(peek(at + 40, 12));
      return `${vectors.show(peek, count)} [${intsIn(peek(controlAt, used))}] flags ${flags}`;
    };
    return { values: [at], show };
  },
  /** Several `struct mmsghdr`, each with some data or so much room. It shows how many bytes each has transferred. */
  messages(text, allocate) {
    const headers = listOf(text).map((one) => longs(0, 0, ...vectorsOf([bytesOf(one)], allocate).values, 0, 0, 0, 0));
    const show = (bytes: Buffer) => headers.map((_, i) => bytes.readInt32LE(64 * i + 56)).join();
    return sized(Buffer.concat(headers), allocate, show, headers.length);
  },
  /** So many numbers of 32 bits that the call writes, and those that it reads. */
  wordRoom: (text, allocate) =>
    pointerTo(Buffer.alloc(4 * Number(text)), allocate, (bytes) =>
      intsIn(bytes)
        .map((one) => one.toString(16))
        .join(),
    ),
  words: (text, allocate) => pointerTo(ints(...listOf(text).map(Number)), allocate),
  pair: (_, allocate) => pointerTo(ints(0, 0), allocate, (bytes) => intsIn(bytes).join()),
  status: (_, allocate) => pointerTo(Buffer.alloc(144), allocate, showStatus),
  names: (_, allocate) => sized(Buffer.alloc(1024), allocate, showNames),
  address: (text, allocate) => (text ? sized(addressOf(text), allocate) : answerOf(128, allocate, showAddress)),
  lock(text, allocate) {
    const [type = 0, start = 0, length = 0] = listOf(text).map(numberOf);
    const show = (bytes: Buffer) => [bytes[0], bytes.readInt32LE(8), bytes.readInt32LE(16)].join();
    return pointerTo(longs(type, start, length, 0), allocate, show);
  },
  /** A `struct msghdr` with parts, after an address and a semicolon. */
  message(text, allocate) {
    const [to = '', parts = ''] = text.split(';');
    const name = to === '' ? [0, 0] : sized(addressOf(to), allocate).values;
    return pointerTo(longs(...name, ...vectorsOf(listOf(parts).map(bytesOf), allocate).values, 0, 0, 0), allocate);
  },
  messageRooms(text, allocate) {
    const nameAt = allocate(Buffer.alloc(128));
    const vectors = vectorsOf(
      listOf(text).map((size) => Buffer.alloc(Number(size))),
      allocate,
    );
    const at = allocate(longs(nameAt, 128, ...vectors.values, 0, 0, 0));
    const show = (peek: Peek, count: number) => {
      const from = showAddress(peek(nameAt, peek(at + 8, 4).readInt32LE()));
      return `${vectors.show(peek, count)} ${from} flags ${peek(at + 48, 4).readInt32LE()}`;
    };
    return { values: [at], show };
  },
  /** Descriptors, each with its events after a colon. Without those it asks for all. */
  polled(text, allocate) {
    const entries = listOf(text).map((entry) => entry.split(':'));
    const content = ints(...entries.flatMap(([fd, events = 'IN|OUT|RDHUP']) => [Number(fd), numberOf(events)]));
    const show = (bytes: Buffer) => entries.map((_, i) => showEvents(bytes.readUInt16LE(8 * i + 6))).join();
    return sized(content, allocate, show, entries.length);
  },
  set(text, allocate) {
    const bits = listOf(text).reduce((all, fd) => all | (1 << Number(fd)), 0);
    const show = (bytes: Buffer) => `{${listOf(text).filter((fd) => bytes.readInt32LE() & (1 << Number(fd)))}}`;
    return pointerTo(longs(bits), allocate, show);
  },
  event(text, allocate) {
    const [events = 0, tag = 0] = listOf(text).map(numberOf);
    return pointerTo(ints(events, tag, -tag), allocate);
  },
  /** They are sorted, since the order in which packets arrive is not Linux's. */
  events(text, allocate) {
    const show = (bytes: Buffer, count: number) =>
      Array.from({ length: count }, (_, i) => intsIn(bytes.subarray(12 * i, 12 * i + 12)))
        .map(([events = 0, low = 0, high = 0]) => `${low === -high ? low : 'broken'}:${showEvents(events)}`)
        .sort()
        .join();
    return sized(Buffer.alloc(12 * Number(text || 16)), allocate, show, Number(text || 16));
  },
};
