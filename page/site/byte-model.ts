/**
 * Predicts the bytes of a text after the Burrows-Wheeler transform, bit by bit, for an arithmetic coder. The build packs
 * with this model, and browsers unpack with it. Its weights and rates were tried on the site's program.
 */

/** Writes a bit that is 1 with this probability in 65,536, or reads one in its place. Returns the bit. */
export type BitCoder = (probability: number, bit: number) => number;

/** Codes all bytes. When it unpacks, it fills them in. */
export function codeBytes(bytes: Uint8Array, code: BitCoder): void {
  const probabilities = (count: number) => new Uint16Array(count).fill(0x8000);
  const [byRepeats, byByte] = [probabilities(0x400), probabilities(0x200)];
  const [fast, slow] = [probabilities(0x100), probabilities(0x100)];
  const [byLast, refined] = [probabilities(0x10000), probabilities(0x900)];
  let [last, beforeLast, repeats] = [0, 0, 0];
  for (let at = 0; at < bytes.length; at++) {
    const byte = bytes[at]!;
    // Most bytes repeat the one before, so that is the first bit.
    const i = repeats & 0x3ff;
    const j = (last << 1) | (repeats & 1);
    const isRepeat = code((3 * byRepeats[i]! + 5 * byByte[j]!) >> 3, byte === last ? 1 : 0);
    learn(byRepeats, i, isRepeat, 7);
    learn(byByte, j, isRepeat, 4);
    repeats = (repeats << 1) | isRepeat;
    if (isRepeat === 0) {
      /** The bits so far, after a leading 1. */
      let bits = 1;
      for (let shift = 7; shift >= 0; shift--) {
        const mixed = (7 * fast[bits]! + 3 * slow[bits]! + 6 * byLast[(last << 8) | bits]!) >> 4;
        const k = ((3 * hint(last, bits, shift) + hint(beforeLast, bits, shift)) * 8 + shift) * 32 + (mixed >> 11);
        const bit = code((mixed + 7 * refined[k]!) >> 3, (byte >> shift) & 1);
        learn(fast, bits, bit, 2);
        learn(slow, bits, bit, 4);
        learn(byLast, (last << 8) | bits, bit, 3);
        learn(refined, k, bit, 6);
        bits = (bits << 1) | bit;
      }
      beforeLast = last;
      last = bits & 0xff;
    }
    bytes[at] = last;
  }
}

/** Returns 1 more than the next bit of an earlier byte, or 0 if that byte begins with other bits. */
function hint(earlier: number, bits: number, shift: number): number {
  return (earlier | 0x100) >> (shift + 1) === bits ? 1 + ((earlier >> shift) & 1) : 0;
}

/** Moves a probability towards a bit. Each step of `slowness` halves the move. */
function learn(probabilities: Uint16Array, at: number, bit: number, slowness: number): void {
  const probability = probabilities[at]!;
  probabilities[at]! += bit === 1 ? (0xffff - probability) >> slowness : -(probability >> slowness);
}
