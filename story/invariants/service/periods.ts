/** Periods of a run. Times are in ms since the start. */

export interface Period {
  readonly fromMs: number;
  readonly untilMs: number;
}

export function lengthOf({ fromMs, untilMs }: Period): number {
  return untilMs - fromMs;
}

export function longer<One extends Period>(one: One | undefined, other: One): One {
  return one !== undefined && lengthOf(one) >= lengthOf(other) ? one : other;
}

export function covers({ fromMs, untilMs }: Period, atMs: number): boolean {
  return fromMs <= atMs && atMs < untilMs;
}

export function overlaps(one: Period, other: Period): boolean {
  return one.fromMs < other.untilMs && other.fromMs < one.untilMs;
}
