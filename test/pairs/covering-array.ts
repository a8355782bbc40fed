/** Covering arrays: few rows in which every pair of values of two factors occurs. */

/** The values of each factor. */
export type Factors = Readonly<Record<string, readonly string[]>>;

/** One value of each factor. */
export type RowOf<Of extends Factors> = { readonly [Name in keyof Of]: Of[Name][number] };

type PartialRow = Readonly<Record<string, string>>;

/** Returns the pairs of a row, such as `command=lab step=patch`. */
export function pairsOf(row: PartialRow): string[] {
  const values = Object.entries(row)
    .map(([name, value]) => `${name}=${value}`)
    .sort();
  return values.flatMap((one, i) => values.slice(i + 1).map((other) => `${one} ${other}`));
}

/** Returns each pair of values as a row of two factors, those of the largest factors first. */
export function allPairs(factors: Factors): PartialRow[] {
  const entries = Object.entries(factors).sort(([, a], [, b]) => b.length - a.length);
  return entries.flatMap(([name, values], i) =>
    entries
      .slice(i + 1)
      .flatMap(([other, others]) => values.flatMap((value) => others.map((one) => ({ [name]: value, [other]: one })))),
  );
}

/**
 * Returns rows that cover all pairs, greedily. `isRefused` says whether some values cannot go together. Such a pair gets
 * a row, but covers nothing else, since that row ends early.
 */
export function coveringArray<Of extends Factors>(
  factors: Of,
  isRefused: (row: PartialRow) => boolean,
  random: () => number,
): RowOf<Of>[] {
  const covered = new Set<string>();
  const gainOf = (row: PartialRow) => pairsOf(row).filter((pair) => !covered.has(pair)).length;
  const rows: PartialRow[] = [];
  for (const pair of allPairs(factors)) {
    if (gainOf(pair) === 0) continue;
    let row = pair;
    for (const [name, values] of Object.entries(factors)) {
      if (name in row) continue;
      const scoreOf = (value: string) =>
        isRefused({ ...row, [name]: value }) && !isRefused(row) ? -1 : gainOf({ ...row, [name]: value }) + random();
      const [best] = values.map((value) => ({ value, score: scoreOf(value) })).sort((a, b) => b.score - a.score);
      row = { ...row, [name]: best?.value ?? '' };
    }
    for (const one of pairsOf(isRefused(pair) ? pair : row)) covered.add(one);
    rows.push(row);
  }
  return rows as RowOf<Of>[];
}
