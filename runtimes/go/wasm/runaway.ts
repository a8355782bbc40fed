/** Notices a program that never blocks, and finds the place in its code. It counts work and not time, so every run agrees. */

/** The words at the top of a goroutine's stack. For a loop, its program counter comes first. */
export type StackTop = BigUint64Array;

/** As much of a stack as the runtime's overlay describes. */
export const stackBytesMax = 32_768;
/** The calls and rounds of loops that a program gets without blocking: enough to decode 80 MB of JSON. */
const roundsMax = 2e9;
/** The search for the primes of an RSA key takes a random time: for 4,096 bits, 10⁹ rounds on average. */
const keyRoundsMax = 3e10;
/** The random bytes of a candidate for the prime of a key of 2,048 bits. */
const primeBytes = 128;
/** A system call takes as long as this many rounds. */
const roundsPerCall = 200;
const sampleCount = 200;

interface Sample {
  /** The address of its `g`. */
  readonly goroutine: number;
  readonly sp: number;
  readonly stack: StackTop;
}

/** The work of one run. Once that is too much, it collects samples of the stack. */
export class RunawayWatch {
  #rounds = 0;
  #limit = roundsMax;
  readonly #samples: Sample[] = [];

  get isDone(): boolean {
    return this.#samples.length >= sampleCount;
  }

  /** Counts a system call, which may ask for random bytes. */
  countCall(randomBytes: number): void {
    this.#rounds += roundsPerCall;
    if (randomBytes >= primeBytes && this.#rounds < roundsMax) this.#limit = keyRoundsMax;
  }

  /** Returns whether the program has had more than it gets. */
  countRounds(count: number): boolean {
    this.#rounds += count;
    return this.#rounds > this.#limit;
  }

  sample(sample: Sample): void {
    this.#samples.push(sample);
  }

  /** Returns the shortest stack of the goroutine that has run most: its top is closest to the loop. */
  loopingStack(): StackTop {
    const goroutines = this.#samples.map(({ goroutine }) => goroutine);
    // The scheduler and the allocator run on a `g` that lies below the heap.
    const lowest = Math.min(...goroutines);
    const [busiest = lowest] = commonest(goroutines.filter((one) => one !== lowest));
    const own = this.#samples.filter(({ goroutine }) => goroutine === busiest);
    return own.reduce((a, b) => (b.sp > a.sp ? b : a)).stack;
  }
}

/** Returns the values that occur most often, in ascending order. Counts that differ by one are the same. */
function commonest<Value extends number | bigint>(values: Iterable<Value>): Value[] {
  const counts = new Map<Value, number>();
  for (const value of values) counts.set(value, (counts.get(value) ?? 0) + 1);
  const most = Math.max(...counts.values());
  return [...counts.keys()]
    .filter((value) => (counts.get(value) ?? 0) >= most - 1)
    .sort((a, b) => Number(a) - Number(b));
}

/**
 * Returns the stacks that a recursion may begin with, one for each word that repeats and can be a return address. How
 * deep it got depends on V8, and these do not.
 */
export function recursionStarts(stack: StackTop): StackTop[] {
  const addresses = stack.filter((word) => word >= 0x1000_0000n && word < 0x10_0000_0000n);
  return commonest(addresses)
    .slice(0, 8)
    .map((address) => stack.subarray(stack.indexOf(address)).slice(0, stackBytesMax / 8));
}
