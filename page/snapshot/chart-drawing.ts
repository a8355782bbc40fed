/** A statechart with the place of everything in it. */

/** A state. Its path names its parents: `serving.raft.follower`. */
export interface DrawnState {
  readonly path: string;
  readonly box: readonly [x: number, y: number, width: number, height: number];
  /** Set for the states in which the chart starts. */
  readonly isInitial?: true;
}

/** An arrow between two states. */
export interface DrawnTransition {
  readonly from: string;
  readonly to: string;
  /** What triggers it; absent between stages. */
  readonly events?: readonly string[];
  /** The guard of the first of them, in small charts. */
  readonly guard?: string;
  /** The middle of the name of its event; absent where that goes without saying. */
  readonly label?: readonly [x: number, y: number];
  readonly points: readonly (readonly [x: number, y: number])[];
}

/** The drawing of one kind of actor, or of the stages of a sync or a request. */
export interface ChartDrawing {
  readonly width: number;
  readonly height: number;
  readonly states: readonly DrawnState[];
  readonly transitions: readonly DrawnTransition[];
}

/** A chart with at most this many states always shows its names and guards. */
export const smallChartStates = 8;
