/** The parts of a WebAssembly binary that Troupe changes, and the operands of its instructions. */

import { Reader } from './reader.ts';

export const sections = { type: 1, import: 2, function: 3, global: 6, export: 7, code: 10 } as const;

/** Returns a number in a form of LEB128 that is right both with and without a sign. */
export function encode(value: number): number[] {
  return value < 64 ? [value] : [(value % 128) | 0x80, ...encode(Math.floor(value / 128))];
}

/** Returns a binary with other sections. `edit` gets each in its order, and returns nothing for one that stays. */
export function editSections(
  binary: Uint8Array,
  edit: (id: number, content: Reader) => Uint8Array | undefined,
): Uint8Array {
  const reader = new Reader(binary);
  reader.at = 8;
  const parts: Uint8Array[] = [binary.subarray(0, 8)];
  while (reader.at < binary.length) {
    const id = reader.number();
    const old = reader.sized();
    const content = edit(id, new Reader(old)) ?? old;
    parts.push(Uint8Array.of(id, ...encode(content.length)), content);
  }
  return Buffer.concat(parts);
}

/** Returns the imported functions, which have the first indexes. */
export function readImports(section: Reader): { readonly name: string; readonly type: number }[] {
  return Array.from({ length: section.number() }, () => {
    const name = `${section.sized()}.${section.sized()}`;
    section.at++;
    return { name, type: section.number() };
  });
}

/** Returns a section of exports with some globals, by their indexes. */
export function withExportedGlobals(section: Reader, globals: Readonly<Record<string, number>>): Uint8Array {
  const added = Object.entries(globals).map(([name, index]) => [name.length, ...Buffer.from(name), 3, index]);
  return Uint8Array.of(...encode(section.number() + added.length), ...section.rest(), ...added.flat());
}

/** Moves past the operands of an instruction. Returns false for one that Go is not known to use. */
export function skipOperands(reader: Reader, opcode: number): boolean {
  const isWithin = (first: number, last: number) => opcode >= first && opcode <= last;
  let numbers = 0;
  if (isWithin(0x02, 0x04) || isWithin(0x0c, 0x0d) || opcode === 0x10 || isWithin(0x20, 0x24) || isWithin(0x3f, 0x42))
    numbers = 1;
  else if (opcode === 0x11 || isWithin(0x28, 0x3e)) numbers = 2;
  else if (opcode === 0x0e) numbers = reader.number() + 1;
  else if (isWithin(0x43, 0x44)) reader.at += opcode === 0x43 ? 4 : 8;
  else if (opcode === 0xfc) {
    // Saturating conversions, memory.copy and memory.fill.
    const second = reader.number();
    if (second > 7 && second !== 10 && second !== 11) return false;
    numbers = second > 7 ? 12 - second : 0;
  } else if (
    !(isWithin(0, 1) || opcode === 0x05 || isWithin(0x0b, 0x0f) || isWithin(0x1a, 0x1b) || isWithin(0x45, 0xc4))
  )
    return false;
  for (let i = 0; i < numbers; i++) reader.number();
  return true;
}
