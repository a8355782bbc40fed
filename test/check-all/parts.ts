/** The parts of `npm run check:all`. */

import { tableLines } from '../../bench/table.ts';

/** The commit of the last release. Each release changes it. */
export const lastRelease = 'a6ec7fa754835dbc7547f24917ee7a85ac390bf1';

/** One check, or one row of the benchmark. */
export interface Part {
  /** A line for `sh`, which runs in the root. To pass, it must exit with 0 and hand over its figures (`verdict.ts`). */
  readonly command: string;
  /** The files that it runs or reads, besides the product. A change of these, or of what they import, outdates its result. */
  readonly own?: RegExp;
  /**
   * The modules of all commands of `troupe` that it starts. With this list, it is outdated only by the layers that these
   * and its own files import. Without it, it is outdated by the whole product.
   */
  readonly starts?: readonly string[];
  /** Roughly, on two cores. */
  readonly minutes: number;
}

/** Builds the last release in the folder `$release`. */
const withRelease = `release="$(mktemp -d)" && trap 'rm -rf "$release"' EXIT &&
  git archive ${lastRelease} | tar -x -C "$release" && (cd "$release" && npm ci --no-audit --no-fund)`;

const upgrade = `${withRelease} &&
  TROUPE_UPGRADE_FROM="$release/dist/cli/main.js" node test/run.mjs from-last-release`;

/** The minutes of the rows that take more than one. */
const longRows: Readonly<Record<string, number>> = { large: 5, check: 4, traces: 2, page: 3, variants: 3 };

/** Matches the files of some folders, except for their tests. */
const filesIn = (...folders: string[]) => new RegExp(String.raw`^(${folders.join('|')})/(?!.*\.test\.ts$)`);

const ofBench = filesIn('bench');
const ofConformance = filesIn('test/conformance', 'test/upstream/go');
const ofReality = filesIn('test/reality');

function benchRow(row: string): Part {
  return { command: `npm run --silent bench alone ${row}`, own: ofBench, minutes: longRows[row] ?? 1 };
}

/** The parts by name, in the order in which they run. */
export const parts: Readonly<Record<string, Part>> = {
  test: { command: 'npm test', own: /./, minutes: 3 },
  stories: { command: 'npm run test:stories', own: /^(?!.*\.test\.tsx?$)|\.story\.test\.ts$/, minutes: 23 },
  live: { command: 'npm run test:live', own: /^(?!.*\.test\.tsx?$)|\.live\.test\.ts$/, minutes: 24 },
  soak: { command: 'npm run test:soak', own: /^bench\/(soak\/|main\.ts$)|^test\/run\.mjs$/, minutes: 6 },
  'newest-node': { command: 'node test/run.mjs newest-node', own: /^(?!.*\.(story|live)\.test\.ts$)/, minutes: 2 },
  upgrade: { command: upgrade, own: /^test\/(rolling-upgrade|run|seeded)\.|^vitest\.config\./, minutes: 2 },
  'pull-requests': { command: 'npm run bench pull-requests', own: ofBench, minutes: 15 },
  outages: {
    command: 'npm run --silent check:outages -- --json > "$TROUPE_FIGURES"',
    starts: ['cli/lab/outages.ts'],
    minutes: 30,
  },
  hosts: {
    command: 'npm run check:hosts',
    own: filesIn('test/live-stories'),
    starts: ['cli/up.ts', 'cli/run.ts', 'cli/cluster/join.ts', 'cli/cluster/speed.ts'],
    minutes: 40,
  },
  conformance: { command: 'npm run check:conformance', own: ofConformance, starts: ['cli/up.ts'], minutes: 20 },
  'other-specs': {
    command: 'npm run check:conformance -- --others',
    own: ofConformance,
    starts: ['cli/up.ts'],
    minutes: 45,
  },
  kubernetes: { command: 'npm run check:kubernetes', own: filesIn('test/upstream'), starts: [], minutes: 10 },
  'fast-forward': { command: 'npm run check:fast-forward', own: filesIn('test/fast-forward'), starts: [], minutes: 60 },
  etcd: {
    command: 'npm run check:etcd && npm run check:etcd -- --members 3',
    own: filesIn('test/etcd'),
    starts: [],
    minutes: 5,
  },
  linux: { command: 'npm run check:linux -- --except cluster', own: ofReality, minutes: 20 },
  'real-cluster': { command: 'npm run check:linux -- cluster', own: ofReality, minutes: 70 },
  ...Object.fromEntries(tableLines.map(([, row]) => [`bench:${row}`, benchRow(row)])),
  'bench:release': {
    command: `${withRelease} && npm run --silent bench against "$release/dist"`,
    own: ofBench,
    minutes: 30,
  },
};

/** Returns the parts that a word names: `bench` names all that begin with `bench:`. */
export function partsNamed(word: string): string[] {
  return Object.keys(parts).filter((name) => name === word || name.startsWith(`${word}:`));
}
