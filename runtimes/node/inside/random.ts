/** The random numbers of the process, which its container's seed decides. */

import { setup } from './kernel.ts';

/** Returns the generator sfc32, which makes words of 32 bits. Each use has its own, so none changes another's numbers. */
function generator(use: number): () => number {
  const state = Uint32Array.from(setup.seed, (word) => word + use) as Uint32Array & [number, number, number, number];
  const next = () => {
    const word = (state[0] + state[1] + state[3]++) >>> 0;
    state[0] = state[1] ^ (state[1] >>> 9);
    state[1] = state[2] + (state[2] << 3);
    state[2] = ((state[2] << 21) | (state[2] >>> 11)) + word;
    return word;
  };
  for (let i = 0; i < 16; i++) next();
  return next;
}

function fractions(next: () => number): () => number {
  return () => (next() * 2 ** 21 + (next() >>> 11)) / 2 ** 53;
}

/** For Troupe's own choices, and for `Math.random`. They return numbers in [0, 1). */
export const random = fractions(generator(0));
export const programRandom = fractions(generator(1));

const nextSecret = generator(2);

export function randomBytes(count: number): Uint8Array {
  const words = new Uint32Array(Math.ceil(count / 4));
  for (let i = 0; i < words.length; i++) words[i] = nextSecret();
  return new Uint8Array(words.buffer, 0, count);
}
