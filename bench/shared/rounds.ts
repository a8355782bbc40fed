/** Compares the costs of two versions, in more rounds if the first looks bad. */

import type { Figures } from './measure.ts';

/** A row fails if this version costs more than this multiple of the other. */
const ratioMax = 1.1;
const roundsMax = 3;

/** The means of a figure over all rounds. */
export interface MeanCosts {
  readonly name: string;
  readonly ours: number;
  readonly theirs: number;
  /** The ratio in the first round, if there were more. */
  readonly firstRatio?: number;
}

/** What both versions cost while they ran side by side. */
export interface RoundCosts {
  readonly ours: Figures;
  readonly theirs: Figures;
}

/** Returns the mean of each figure in both versions. A row that seems too costly gets more rounds, and all of them count. */
export async function meansOf(runRound: () => Promise<RoundCosts>): Promise<MeanCosts[]> {
  const first = await runRound();
  const rounds = [first];
  while (rounds.length < roundsMax && !averageRounds(first, rounds).every(isWithinBound)) rounds.push(await runRound());
  return averageRounds(first, rounds);
}

/** Tells whether this version costs no more than it may. A figure that either version lacks is not within the bound. */
export function isWithinBound({ ours, theirs }: MeanCosts): boolean {
  return ours / theirs <= ratioMax;
}

function averageRounds(first: RoundCosts, rounds: readonly RoundCosts[]): MeanCosts[] {
  const mean = (side: keyof RoundCosts, name: string) =>
    rounds.reduce((sum, round) => sum + Number(round[side][name]), 0) / rounds.length;
  return Object.keys({ ...first.ours, ...first.theirs }).map((name) => ({
    name,
    ours: mean('ours', name),
    theirs: mean('theirs', name),
    ...(rounds.length > 1 && { firstRatio: Number(first.ours[name]) / Number(first.theirs[name]) }),
  }));
}
