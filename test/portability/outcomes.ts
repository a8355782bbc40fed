/** Reads what `troupe run --json` has printed in a place, and decides what is wrong with it. */

/** How a story has ended. */
export interface StoryEnding {
  readonly verdict: string;
  readonly fingerprint: string;
}

/** Returns the ending in the last line of the output, or undefined if the run did not get there. */
export function parseEnding(output: string): StoryEnding | undefined {
  const last = output.trimEnd().split('\n').at(-1) ?? '';
  if (!last.startsWith('{"type":"end"')) return undefined;
  const { verdict, fingerprint } = JSON.parse(last) as StoryEnding;
  return { verdict, fingerprint };
}

export type RunJudgement = 'crashed' | 'failed' | 'differs' | 'passed';

/** Judges a run, and compares it with the first run of its architecture. A difference matters more than a verdict. */
export function judgeEnding(ending: StoryEnding | undefined, first: StoryEnding | undefined): RunJudgement {
  if (ending === undefined) return 'crashed';
  if (first !== undefined && first.fingerprint !== ending.fingerprint) return 'differs';
  return ending.verdict === 'passed' ? 'passed' : 'failed';
}
