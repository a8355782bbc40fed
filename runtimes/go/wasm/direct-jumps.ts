/**
 * Makes the forward jumps of a Go function direct. Go compiles each jump to `i32.const N, local.set 0, br LOOP`, and a
 * `br_table` at the start of the loop then leaves as many blocks as lie before its target. Only a backward jump needs that.
 */

import { Reader } from './reader.ts';
import { skipOperands } from './sections.ts';

const codes = { block: 0x02, if: 0x04, end: 0x0b, br: 0x0c, brTable: 0x0e, get: 0x20, set: 0x21, const: 0x41 } as const;

/** Changes the code of a function from just within its `loop`, up to any unknown instruction. Its length stays the same. */
export function jumpDirectly(code: Uint8Array): void {
  const reader = new Reader(code);
  while (code[reader.at] === codes.block) reader.at += 2;
  const blockCount = reader.at / 2;
  if (![codes.get, 0, codes.brTable].every((byte) => code[reader.at++] === byte)) return;
  const table = Array.from({ length: reader.number() + 1 }, () => reader.number());
  // The blocks that are open within the loop, and how many of them lead to a target of the table.
  let depth = blockCount;
  let ahead = blockCount;
  while (ahead > 0) {
    const opcode = code[reader.at++] ?? -1;
    if (opcode === codes.const) {
      const target = table[reader.number()];
      if (code[reader.at] !== codes.set || code[reader.at + 1] !== 0 || code[reader.at + 2] !== codes.br) continue;
      reader.at += 3;
      const labelAt = reader.at;
      if (reader.number() === depth && target !== undefined && blockCount - target <= ahead)
        overwrite(code.subarray(labelAt, reader.at), depth - (blockCount - target));
    } else if (opcode === codes.end) ahead = Math.min(ahead, --depth);
    else if (!skipOperands(reader, opcode)) return;
    else if (opcode >= codes.block && opcode <= codes.if) depth++;
  }
}

/** Writes a number in LEB128 into all of some bytes. */
function overwrite(bytes: Uint8Array, value: number): void {
  for (let i = 0; i < bytes.length; i++) bytes[i] = ((value >> (7 * i)) & 0x7f) | (i < bytes.length - 1 ? 0x80 : 0);
}
