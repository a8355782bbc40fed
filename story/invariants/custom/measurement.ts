/** The type of a measured value. */

/** A measured number. Durations are in ms. */
export interface Measurement {
  readonly value: number;
  readonly unit: 'number' | 'duration';
}
