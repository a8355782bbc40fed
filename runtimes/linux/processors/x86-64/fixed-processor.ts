/** The processor that programs see on every x86-64 machine, with a clock and random numbers that repeat. */

import type { ProcessMemory, VirtualInputs } from '../architecture.ts';
import { getWord, setWord } from '../words.ts';
import { encodedPlaces, places, placesOf } from './registers.ts';

const vendor = Buffer.from('AuthenticAMD');
/** x86-64-v2, with AES and carry-less multiplication. */
export const features = { ecx: 0x298_2203, edx: 0x78b_fbff } as const;
/** eax, ebx, ecx and edx for each leaf. The last three have the sizes of caches and addresses. */
const leaves: ReadonlyMap<number, readonly number[]> = new Map([
  [0, [1, vendor.readInt32LE(0), vendor.readInt32LE(8), vendor.readInt32LE(4)]],
  [1, [0x60_0f20, 0x800, features.ecx, features.edx]],
  [0x8000_0000, [0x8000_0008, 0, 0, 0]],
  [0x8000_0001, [0, 0, 1, 0x2810_0800]],
  [0x8000_0005, [0, 0, 0x2008_0140, 0x2008_0140]],
  [0x8000_0006, [0, 0, 0x200_6140, 0x100_9140]],
  [0x8000_0008, [0x3030, 0, 1, 0]],
]);

const cpuidPlaces = placesOf('rax rbx rcx rdx');
/** The flags that results of arithmetic set. */
const resultFlags = { carry: 1, all: 0x8d5 } as const;

/** These instructions in hex, each with its second byte as it is, or as `replacements.ts` leaves it. */
const forms =
  /^(?<prefix>66|f3)?(?:4(?<rex>.))?0f(?:(?<cpuid>a2|04)|(?<counter>31|01f9)|(?<xgetbv>01d0|0cd0)|(?:c7|0a)f(?<operand>.))/;
const formBytesMax = 5;

/** The counter of `rdtsc` has the virtual time. `cpuid` offers neither `xgetbv` nor `rdrand`, but some programs never ask. */
export function emulate(memory: ProcessMemory, registers: Int32Array, inputs: VirtualInputs): boolean {
  const at = getWord(registers, places.rip);
  const found = forms.exec(memory.peek(at, formBytesMax).toString('hex'));
  if (found === null) return false;
  const { prefix, rex = '0', cpuid, counter, xgetbv, operand = '0' } = found.groups ?? {};
  const set = (place: number, value = 0) => setWord(registers, place, value >>> 0);
  const extension = Number.parseInt(rex, 16);
  const target = encodedPlaces[8 * (extension & 1) + (Number.parseInt(operand, 16) & 7)] as number;
  if (cpuid !== undefined) {
    const values = leaves.get((registers[2 * places.rax] as number) >>> 0) ?? [];
    for (const [i, place] of cpuidPlaces.entries()) set(place, values[i]);
  } else if (counter !== undefined) {
    const nowNs = inputs.readClockNs();
    set(places.rax, nowNs);
    set(places.rdx, nowNs / 2 ** 32);
    // `rdtscp` has the core too.
    if (counter !== '31') set(places.rcx);
  } else if (xgetbv !== undefined) {
    // x87 and SSE
    set(places.rax, 3);
    set(places.rdx);
  }
  // With that prefix it is `rdpid`, which gives the core.
  else if (prefix === 'f3') set(target);
  else drawNumber(registers, target, extension & 8 ? 8 : prefix === '66' ? 2 : 4, inputs);
  setWord(registers, places.rip, at + found[0].length / 2);
  return true;
}

/** `rdrand` and `rdseed`. Only a register of two bytes keeps the rest. */
function drawNumber(registers: Int32Array, place: number, size: number, inputs: VirtualInputs): void {
  if (size > 2) setWord(registers, place, 0);
  const bytes = new Uint8Array(registers.buffer, 8 * place, size);
  bytes.set(bytes.map(() => 256 * inputs.random()));
  setWord(registers, places.flags, (getWord(registers, places.flags) & ~resultFlags.all) | resultFlags.carry);
}
