/** The real CPU time of programs, which takes no virtual time. A state has its meter as `computing`. */

export interface Computation {
  readonly executable: string;
  /** For how long one thread has computed without a pause. */
  readonly ms: number;
}

export interface ComputingMeter {
  /** Returns the longest computation that has gone on since the last call. */
  takeLongest(): Computation | undefined;
}
