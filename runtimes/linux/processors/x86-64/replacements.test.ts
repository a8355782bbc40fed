/** Only real instructions that show the processor are made invalid, and never data that looks like them. */

import { expect, test } from 'vitest';
import { type ElfFile, segmentTypes } from '../../../../kernel/processes/elf-files.ts';
import { hex, ints } from '../words.ts';
import { replaceInstructions } from './replacements.ts';

const nops = '90'.repeat(40);
/** No instruction of x86-64 begins so. */
const data = '06'.repeat(40);

test.each([
  ['cpuid', '0fa2', '0f04'],
  ['rdrand eax', '0fc7f0', '0f0af0'],
  ['rdseed rax', '480fc7f8', '480f0af8'],
  ['rdpid', 'f30fc7f8', 'f30f0af8'],
  ['xgetbv', '0f01d0', '0f0cd0'],
  ['two in a row', '0fa2 0fa2', '0f04 0f04'],
  ['cmpxchg8b', '0fc70f', undefined],
  ['xend', '0f01d5', undefined],
  ['a constant in mov', 'b8 0fa20000', undefined],
  ['bytes before data', `0fa2 ${data}`, undefined],
  ['bytes after data', `${data} 0fa2`, undefined],
])('without an unwind table: %s', (_, code, replaced = code) => {
  const file = hex(nops, code, nops);
  const changed = replaceInstructions({ file, start: 0, end: file.length });
  expect(file).toEqual(hex(nops, replaced, nops));
  expect(changed).toEqual([...file.keys()].filter((at) => file[at] !== hex(nops, code, nops)[at]));
});

test('with an unwind table, the instructions of a function are found even if data follows at once', () => {
  // Three functions of four bytes. Data with the bytes of cpuid lies before, between and behind them.
  const codeWith = (cpuid: string) =>
    hex(`0fa2 ${data} ${cpuid} 90c3 0fa2 ${data} 90${cpuid}c3 ${data} 9090${cpuid} 0fa2 ${data}`);
  const code = codeWith('0fa2');
  const starts = [42, 88, 132];
  const recordAt = (i: number) => 12 + 8 * starts.length + 16 * i;
  const table = [
    hex('011b033b'),
    ints(0, starts.length),
    ...starts.map((at, i) => ints(at - code.length, recordAt(i))),
  ];
  const records = starts.map((at, i) => ints(12, 0, at - code.length - recordAt(i) - 8, 4));
  const file = Buffer.concat([code, ...table, ...records]);
  const segments = [
    { type: segmentTypes.load, offset: 0, address: 0x1000, storedBytes: code.length },
    { type: segmentTypes.unwindTable, offset: code.length, address: 0x1000 + code.length },
  ];
  replaceInstructions({ file, elf: { segments } as unknown as ElfFile, start: 0, end: code.length });
  expect(file.subarray(0, code.length)).toEqual(codeWith('0f04'));
});
