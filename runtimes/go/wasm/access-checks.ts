/**
 * Makes a Go binary report how it uses some pointers, in place of the page faults that WebAssembly does not have.
 *
 * Go's pointers have 64 bits, and each access drops the upper half with `i32.wrap_i64`. So that half can mark the pointers
 * into a mapping, and a comparison before the `wrap` finds them. That slows the program down, so it gets these checks only
 * when it first maps a file for writing.
 */

import { Reader } from './reader.ts';
import { editSections, encode, readImports, sections, skipOperands, withExportedGlobals } from './sections.ts';

/** The least pointers whose writes, and whose reads, are reported. */
export const checkedFrom = { write: 2 ** 32, read: 2 ** 33 } as const;
/** A report calls `tick` with the size and one of these, which no function has as its number. */
export const accessCodes = { read: 1, write: 2 } as const;

type Access = keyof typeof accessCodes;

/** How many values a function takes and returns. */
interface FunctionType {
  readonly takes: number;
  readonly returns: number;
}

/** What the code of all functions needs. */
interface Linkage {
  types: readonly FunctionType[];
  /** The type of each function, the imported ones first. */
  functions: readonly FunctionType[];
  importCount: number;
  tick: number;
  /** The global that has the pointer of a report. */
  pointer: number;
}

const codes = { call: 0x10, callIndirect: 0x11, get: 0x20, tee: 0x22, wrap: 0xa7, bulk: 0xfc } as const;
const bulkCodes = { copy: 10, fill: 11 } as const;
const firstLoad = 0x28;
const firstStore = 0x36;
/** The bytes that each load and store moves, in the order of their opcodes. */
const widths = [4, 8, 4, 8, 1, 1, 2, 2, 1, 1, 2, 2, 4, 4, 4, 8, 4, 8, 1, 2, 1, 2, 4];
/** The other instructions from which a store gets its address: that of the stack, or a constant. */
const otherAddresses = [codes.get, codes.tee, 0x23, 0x41, 0x6a, 0x6b];

/** Returns a metered binary with the checks. @throws Error if its code has a form in which a write could be missed */
export function checkAccesses(binary: Uint8Array): Uint8Array {
  const linkage: Linkage = { types: [], functions: [], importCount: 0, tick: 0, pointer: 0 };
  const typeAt = (index: number) => linkage.types[index] as FunctionType;
  return editSections(binary, (id, section) => {
    if (id === sections.type) linkage.types = readTypes(section);
    else if (id === sections.import) {
      const imports = readImports(section);
      linkage.functions = imports.map(({ type }) => typeAt(type));
      linkage.importCount = imports.length;
      linkage.tick = imports.findIndex(({ name }) => name === 'troupe.tick');
    } else if (id === sections.function)
      linkage.functions = linkage.functions.concat(
        Array.from({ length: section.number() }, () => typeAt(section.number())),
      );
    else if (id === sections.global) {
      linkage.pointer = section.number();
      // A variable f64 that is 0.
      return Uint8Array.of(linkage.pointer + 1, ...section.rest(), 0x7c, 1, 0x44, ...new Uint8Array(8), 0x0b);
    } else if (id === sections.export) return withExportedGlobals(section, { pointer: linkage.pointer });
    else if (id === sections.code) {
      const count = section.number();
      const bodies = Array.from({ length: count }, (_, i) => checkFunction(new Reader(section.sized()), i, linkage));
      return Buffer.concat([Uint8Array.from(encode(count)), ...bodies]);
    }
    return undefined;
  });
}

function readTypes(section: Reader): FunctionType[] {
  return Array.from({ length: section.number() }, () => {
    section.at++;
    return { takes: section.sized().length, returns: section.sized().length };
  });
}

/** Returns the body of a function with its checks and four more locals, after its size. */
function checkFunction(body: Reader, index: number, linkage: Linkage): Uint8Array {
  const groupCount = body.number();
  const groupsAt = body.at;
  let localCount = linkage.functions[linkage.importCount + index]?.takes ?? 0;
  for (let i = 0; i < groupCount; i++) {
    localCount += body.number();
    body.at++;
  }
  const head = [...encode(groupCount + 2), ...body.bytes.subarray(groupsAt, body.at), 3, 0x7e, 1, 0x7f];
  const code = body.rest();
  const added = findChecks(new Reader(code), localCount, linkage).sort((one, other) => one.at - other.at);
  const size = added.reduce((sum, { bytes }) => sum + bytes.length, head.length + code.length);
  const start = [...encode(size), ...head];
  const result = Buffer.allocUnsafe(start.length - head.length + size);
  result.set(start);
  let from = 0;
  let to = start.length;
  for (const { at, bytes } of added) {
    while (from < at) result[to++] = code[from++] as number;
    for (const byte of bytes) result[to++] = byte;
  }
  code.copy(result, to, from);
  return result;
}

/** Follows the values on the stack, to see what each `wrap` is for. Returns the code to insert before some instructions. */
function findChecks(code: Reader, firstLocal: number, linkage: Linkage): { at: number; bytes: number[] }[] {
  const [single, target, source, length] = [0, 1, 2, 3].map((i) => encode(firstLocal + i)) as [
    number[],
    number[],
    number[],
    number[],
  ];
  const added: { at: number; bytes: number[] }[] = [];
  /** For each value, the place of the instruction that has made it. */
  const stack: number[] = [];
  /** Keeps the pointer behind an address in a local. Returns false if the address is not made from one. */
  const keep = (at: number | undefined, local: number[], access: Access, then: number[] = []) => {
    const opcode = code.bytes[at ?? -1] ?? -1;
    if (opcode === codes.wrap) added.push({ at: at as number, bytes: [codes.tee, ...local, ...then] });
    else if (access === 'write' && !otherAddresses.includes(opcode))
      throw new Error("Go's functions write to memory in another way than expected");
    return opcode === codes.wrap;
  };
  const check = (at: number | undefined, access: Access, offset: number, width: number) =>
    keep(at, single, access, reportCode(single, access, offset, [0x41, width], linkage));
  while (code.at < code.bytes.length) {
    const at = code.at++;
    const opcode = code.bytes[at] as number;
    const first = code.bytes[code.at] ?? 0;
    const width = widths[opcode - firstLoad];
    let type: FunctionType;
    if (width !== undefined) {
      const isStore = opcode >= firstStore;
      code.at++;
      check(stack.at(isStore ? -2 : -1), isStore ? 'write' : 'read', code.number(), width);
      type = isStore ? effects.store : effects.unary;
    } else if (opcode === codes.call) {
      const called = code.number();
      type = linkage.functions[called] as FunctionType;
      // Some functions in assembly take addresses, to compare and search.
      if (called >= linkage.importCount) for (let i = 1; i <= type.takes; i++) check(stack.at(-i), 'read', 0, 1);
    } else if (opcode === codes.callIndirect) {
      const { takes, returns } = linkage.types[code.number()] as FunctionType;
      code.number();
      type = { takes: takes + 1, returns };
    } else if (!skipOperands(code, opcode)) throw new Error(`Go's functions have the unknown instruction ${opcode}`);
    else if (opcode === codes.bulk && first >= bulkCodes.copy) {
      const size = [codes.get, ...length];
      const writes = keep(stack.at(-3), target, 'write') ? reportCode(target, 'write', 0, size, linkage) : [];
      const isRead = first === bulkCodes.copy && keep(stack.at(-2), source, 'read');
      const reads = isRead ? reportCode(source, 'read', 0, size, linkage) : [];
      added.push({ at, bytes: [codes.tee, ...length, ...reads, ...writes] });
      type = effects.bulk;
    } else type = effectOf(opcode);
    stack.length = Math.max(0, stack.length - type.takes);
    for (let i = 0; i < type.returns; i++) stack.push(at);
  }
  return added;
}

const leastPointers = { read: encode(checkedFrom.read), write: encode(checkedFrom.write) };

/** `if (local >= least) { pointer = local + offset; tick(size, access) }` */
function reportCode(
  local: number[],
  access: Access,
  offset: number,
  size: number[],
  { pointer, tick }: Linkage,
): number[] {
  const condition = [codes.get, ...local, 0x42, ...leastPointers[access], 0x5a];
  const store = [codes.get, ...local, 0x42, ...encode(offset), 0x7c, 0xba, 0x24, pointer];
  const call = [...size, 0x41, accessCodes[access], codes.call, ...encode(tick), 0x1a];
  return [...condition, 0x04, 0x40, ...store, ...call, 0x0b];
}

const effects = {
  none: { takes: 0, returns: 0 },
  push: { takes: 0, returns: 1 },
  pop: { takes: 1, returns: 0 },
  unary: { takes: 1, returns: 1 },
  binary: { takes: 2, returns: 1 },
  select: { takes: 3, returns: 1 },
  store: { takes: 2, returns: 0 },
  bulk: { takes: 3, returns: 0 },
} as const;

/** Returns what any other instruction does to the stack. Go leaves no result at the end of a block. */
function effectOf(opcode: number): FunctionType {
  const isWithin = (first: number, last: number) => opcode >= first && opcode <= last;
  if (opcode === codes.get || opcode === 0x23 || opcode === 0x3f || isWithin(0x41, 0x44)) return effects.push;
  if (opcode === 0x04 || isWithin(0x0d, 0x0e) || opcode === 0x1a || opcode === 0x21 || opcode === 0x24)
    return effects.pop;
  if (opcode === 0x1b) return effects.select;
  if (opcode < codes.get) return effects.none;
  const isComparison = isWithin(0x46, 0x66) && opcode !== 0x50;
  const isArithmetic = isWithin(0x6a, 0x78) || isWithin(0x7c, 0x8a) || isWithin(0x92, 0x98) || isWithin(0xa0, 0xa6);
  return isComparison || isArithmetic ? effects.binary : effects.unary;
}
