/** Decodes the instructions of x86-64. */

import { createRequire } from 'node:module';
import type * as Iced from 'iced-x86';
import type { ProcessMemory, WrittenPlace } from '../architecture.ts';
import { getWord } from '../words.ts';
import { encodedPlaces, places } from './registers.ts';

const instructionBytesMax = 15;

let iced: typeof Iced | undefined;

/** Returns the decoder of instructions, which takes a while to load. */
export function loadDecoder(): typeof Iced {
  iced ??= createRequire(import.meta.url)('iced-x86') as typeof Iced;
  return iced;
}

export function writesOfNext(memory: ProcessMemory, registers: Int32Array): WrittenPlace[] | undefined {
  const { Decoder, FlowControl, InstructionInfoFactory, MemorySizeExt, Mnemonic, OpAccess, Register } = loadDecoder();
  const rip = getWord(registers, places.rip);
  const decoder = new Decoder(64, memory.peek(rip, instructionBytesMax), 0);
  decoder.ip = BigInt(rip);
  const instruction = decoder.decode();
  const factory = new InstructionInfoFactory();
  const info = factory.info(instruction);
  const used: Iced.UsedMemory[] = info.usedMemory();
  const read = (register: number) => {
    if (register === Register.FS) return getWord(registers, places.fs);
    const isZero = register === Register.None || (Register.ES <= register && register <= Register.DS);
    const place = encodedPlaces[register - Register.RAX];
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
