/** The parts of `npm run check:all`. */

import { tableLines } from '../../bench/table.ts';

/** The commit of the last release. Each release changes it. */
export const lastRelease = '05d6153853a9a66403e3963571ed5d9927a230f7';

/** The steps of a release, in their order. */
export const releaseSteps = ['comparison', 'final'] as const;

/** One check, or one row of the benchmark. */
export interface Part {
  /** A line for `sh`, which runs in the root. To pass, it must exit with 0 and hand over its figures (`verdict.ts`). */
  readonly command: string;
  /** When a release needs it: once after the last feature, or on the final commit. */
  readonly step: (typeof releaseSteps)[number];
  /** Roughly, on two cores. */
  readonly minutes: number;
  /** The folders that have all the code and data that it uses, if that is not the whole program. */
  readonly folders?: readonly string[] | undefined;
}

/** Builds the last release in the folder `$release`. */
const withRelease = `release="$(mktemp -d)" && trap 'rm -rf "$release"' EXIT &&
  git archive ${lastRelease} | tar -x -C "$release" && (cd "$release" && npm ci --no-audit --no-fund)`;

const upgrade = `${withRelease} &&
  TROUPE_UPGRADE_FROM="$release/dist/cli/main.js" node test/run.mjs from-last-release`;

/** The minutes of the rows that take more than one. */
const longRows: Readonly<Record<string, number>> = { large: 5, check: 4, traces: 2, page: 3, variants: 3 };

const final = (command: string, minutes: number): Part => ({ command, step: 'final', minutes });
const comparison = (command: string, minutes: number, folders?: string[]): Part => {
  return { command, step: 'comparison', minutes, folders };
};
const actorFolders = ['protocol', 'kernel', 'engine', 'actors', 'bench/shared'];
const storyFolders = [
  ...actorFolders,
  'runtimes',
  'cluster',
  'faults',
  'trace',
  'deploy',
  'story',
  'lab',
  'experiments',
];
const benchRow = (row: string) => comparison(`npm run --silent bench alone ${row}`, longRows[row] ?? 1);

/** The parts by name, in the order in which they run. */
export const parts: Readonly<Record<string, Part>> = {
  test: final('npm test', 5),
  stories: final('npm run test:stories', 35),
  live: final('npm run test:live', 47),
  soak: final('npm run test:soak', 6),
  upgrade: final(upgrade, 3),
  conformance: final('npm run check:conformance', 20),
  'pull-requests': comparison('npm run bench pull-requests', 15),
  outages: comparison('npm run --silent check:outages -- --json > "$TROUPE_FIGURES"', 30),
  hosts: comparison('npm run check:hosts', 40),
  'other-specs': comparison('npm run check:conformance -- --others', 45),
  kubernetes: comparison('npm run check:kubernetes', 10, ['test/upstream', 'gateway/testing', ...actorFolders]),
  'fast-forward': comparison('npm run check:fast-forward', 60, ['test/fast-forward', ...storyFolders]),
  etcd: comparison('npm run check:etcd && npm run check:etcd -- --members 3', 5, ['test/etcd', ...actorFolders]),
  linux: comparison('npm run check:linux -- --except cluster', 20),
  portability: comparison('npm run check:portability', 90),
  'real-cluster': comparison('npm run check:linux -- cluster', 70),
  ...Object.fromEntries(tableLines.map(([, row]) => [`bench:${row}`, benchRow(row)])),
  'bench:release': comparison(`${withRelease} && npm run --silent bench against "$release/dist"`, 30),
};

/** Returns the parts that a word names: `bench` names all that begin with `bench:`. */
export function partsNamed(word: string): string[] {
  return Object.keys(parts).filter((name) => name === word || name.startsWith(`${word}:`));
}
