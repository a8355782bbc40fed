/** `hexdump`, in its default format and with `-C`. */

import { encodeBytes } from '../../../protocol/byte-text.ts';
import { operands, type ShellProgram, spend } from './command-run.ts';
import { readAll, writeLines } from './standard-streams.ts';

const hex = (value: number, digits: number) => value.toString(16).padStart(digits, '0');

export const hexdump: ShellProgram = (run, args) => {
  const isCanonical = args.some((arg) => /^-v?C/.test(arg));
  const isWhole = args.some((arg) => /^-C?v/.test(arg));
  const bytes = encodeBytes(readAll(run, operands(args)));
  const digits = isCanonical ? 8 : 7;
  spend(run, bytes.length / 4);
  const lines: string[] = [];
  for (let at = 0, before = ''; at < bytes.length; at += 16) {
    const row = [...bytes.subarray(at, at + 16)];
    const pairs = row.map((byte) => hex(byte, 2));
    const text = String.fromCharCode(...row).replace(/[^ -~]/g, '.');
    const line = isCanonical
      ? `${pairs
          .map((pair, i) => (i % 8 === 0 ? ` ${pair}` : pair))
          .join(' ')
          .padEnd(49)}  |${text}|`
      : pairs
          .flatMap((pair, i) => (i % 2 === 0 ? (pairs[i + 1] ?? '00') + pair : []))
          .join(' ')
          .padEnd(39);
    if (line !== before || isWhole) lines.push(`${hex(at, digits)} ${line}`);
    else if (lines.at(-1) !== '*') lines.push('*');
    before = line;
  }
  if (bytes.length > 0) writeLines(run, [...lines, hex(bytes.length, digits)]);
};
