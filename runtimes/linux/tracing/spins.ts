/**
 * Finds a thread that spins: it waits for another one in a loop without a call. Its registers and its memory then run
 * through the same states again and again, so it can be stopped at the same one of them in every run, whenever the
 * search has begun.
 */

import { createRequire } from 'node:module';
import type * as Iced from 'iced-x86';
import { getWord, setWord } from './own-calls.ts';
import { places, type Tracee } from './tracee.ts';

/** The longest round that is found, in instructions. */
export const roundMax = 2048;
const instructionBytesMax = 15;
/** x87, SSE and AVX, in an `xsave` area. */
const vectorBytes = 832;
/** The order of the registers in iced-x86. */
const decodedPlaces = 'rax rcx rdx rbx rsp rbp rsi rdi r8 r9 r10 r11 r12 r13 r14 r15'
  .split(' ')
  .map((name) => places[name as keyof typeof places]);

let iced: typeof Iced | undefined;

/** Returns the decoder of instructions, which takes a while to load. */
export function loadDecoder(): typeof Iced {
  iced ??= createRequire(import.meta.url)('iced-x86') as typeof Iced;
  return iced;
}

/**
 * Steps through up to so many instructions, and returns whether the thread spins. `registers` are those of the real
 * process, before and afterwards. The program cannot tell these steps from its own.
 */
export function stopsInSpin(tracee: Tracee, registers: Int32Array, stepsMax: number): boolean {
  const vectorsOf = () => tracee.getVectors().toString('latin1', 0, vectorBytes);
  const vectors = vectorsOf();
  const round = [stateOf(registers)];
  /** What was at each place to which it has written. */
  const before: { at: number; bytes: Buffer }[] = [];
  const seen = new Set<string>();
  while (round.length <= stepsMax) {
    const written = writesOfNext(tracee, registers);
    if (written === undefined) return false;
    for (const [at, size] of written) {
      if (!seen.has(`${at} ${size}`)) before.push({ at, bytes: Buffer.from(tracee.peek(at, size)) });
      seen.add(`${at} ${size}`);
    }
    if (!tracee.step(registers)) return false;
    const isBack = stateOf(registers) === round[0] && isUnchanged(tracee, before) && vectorsOf() === vectors;
    if (isBack) return stepToLeast(tracee, registers, round);
    round.push(stateOf(registers));
  }
  return false;
}

/** The flag for resuming only tells how the thread has stopped. */
function stateOf(registers: Int32Array): string {
  const state = registers.slice();
  setWord(state, places.call, 0);
  setWord(state, places.flags, getWord(state, places.flags) & 0xffff);
  return state.join();
}

/** Where places overlap, the earliest one has what was there at first. */
function isUnchanged(tracee: Tracee, before: readonly { at: number; bytes: Buffer }[]): boolean {
  const first = new Map<number, number>();
  for (const { at, bytes } of before) for (const [i, byte] of bytes.entries()) first.getOrInsert(at + i, byte);
  return before.every(({ at, bytes }) => tracee.peek(at, bytes.length).every((byte, i) => byte === first.get(at + i)));
}

/** Goes on to the least state that a round has only once. */
function stepToLeast(tracee: Tracee, registers: Int32Array, round: readonly string[]): boolean {
  const [least] =
    Map.groupBy(round.toSorted(), (state) => state)
      .values()
      .find(({ length }) => length === 1) ?? [];
  if (least === undefined) return false;
  for (let left = round.indexOf(least); left > 0; left--) tracee.step(registers);
  return true;
}

/** Returns the places to which the next instruction may write, or undefined if it must not be stepped through. */
function writesOfNext(tracee: Tracee, registers: Int32Array): (readonly [at: number, size: number])[] | undefined {
  const { Decoder, FlowControl, InstructionInfoFactory, MemorySizeExt, Mnemonic, OpAccess, Register } = loadDecoder();
  const rip = getWord(registers, places.rip);
  const decoder = new Decoder(64, tracee.peek(rip, instructionBytesMax), 0);
  decoder.ip = BigInt(rip);
  const instruction = decoder.decode();
  const factory = new InstructionInfoFactory();
  const info = factory.info(instruction);
  const used: Iced.UsedMemory[] = info.usedMemory();
  const read = (register: number) => {
    if (register === Register.FS) return getWord(registers, places.fs);
    const isZero = register === Register.None || (Register.ES <= register && register <= Register.DS);
    const place = decodedPlaces[register - Register.RAX];
    return isZero ? 0 : place === undefined ? Number.NaN : getWord(registers, place);
  };
  const written = used
    .filter(({ access }) => access >= OpAccess.Write && access <= OpAccess.ReadCondWrite)
    .map(({ segment, base, index, scale, displacement, memorySize }) => {
      const at = read(segment) + read(base) + read(index) * scale + Number(BigInt.asIntN(64, displacement));
      return [at, MemorySizeExt.size(memorySize)] as const;
    });
  // These leave the program, or would show the flag for single steps.
  const { mnemonic, flowControl } = instruction;
  const isLeaving =
    flowControl === FlowControl.Interrupt || mnemonic === Mnemonic.Syscall || mnemonic === Mnemonic.Sysenter;
  const usesFlags = [Mnemonic.Pushf, Mnemonic.Pushfq, Mnemonic.Popf, Mnemonic.Popfq].includes(mnemonic);
  for (const one of [...used, info, factory, instruction, decoder]) one.free();
  return isLeaving || usesFlags || written.some(([at, size]) => Number.isNaN(at) || size === 0) ? undefined : written;
}
