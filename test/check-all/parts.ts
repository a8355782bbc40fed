/** The parts of `npm run check:all`. */

import { tableLines } from '../../bench/table.ts';

/** The commit of the last release. Each release changes it. */
export const lastRelease = '00db6ba1d2597df615d06c0c0e6bd508828f8a9e';

/** One check, or one row of the benchmark. */
export interface Part {
  /** A line for `sh`, which runs in the root. The part has passed if it exits with 0. */
  readonly command: string;
  /** The files that it runs or reads, besides the product. A change of these, or of what they import, outdates its result. */
  readonly own?: RegExp;
  /** Roughly, on two cores. */
  readonly minutes: number;
  /** Reads the figures from its output. Returns undefined if the output lacks them. */
  readonly figuresIn?: (output: string) => Record<string, number> | undefined;
}

/** Returns a reader of the numbers in the named groups of a pattern. A group that is absent counts as 0. */
function groupsOf(pattern: RegExp): NonNullable<Part['figuresIn']> {
  return (output) => {
    const groups = pattern.exec(output)?.groups;
    return groups && Object.fromEntries(Object.entries(groups).map(([name, text]) => [name, Number(text ?? 0)]));
  };
}

const testCounts = groupsOf(/^(?<passed>\d+) passed, (?<failed>\d+) failed/m);
const specCounts = groupsOf(/^(?:(?<skipped>\d+) skipped themselves\n)?(?<passed>\d+) passed, (?<failed>\d+) failed;/m);
const scenarioCounts = groupsOf(
  /^(?<measured>\d+) measured, (?<notMeasured>\d+) not measured; (?<differAtFirst>\d+) differ in the first run, (?<differ>\d+) in the end, (?<unknown>\d+) not known$/m,
);

/** Builds the last release in the folder `$release`. */
const withRelease = `release="$(mktemp -d)" && trap 'rm -rf "$release"' EXIT &&
  git archive ${lastRelease} | tar -x -C "$release" && (cd "$release" && npm ci --no-audit --no-fund)`;

const upgrade = `${withRelease} &&
  TROUPE_UPGRADE_FROM="$release/dist/cli/main.js" npx vitest run --project=live test/rolling-upgrade`;

/** The minutes of the rows that take more than one. */
const longRows: Readonly<Record<string, number>> = { large: 5, check: 4, traces: 2, page: 3, variants: 3 };

const ofBench = /^bench\/(?!.*\.test\.ts$)/;

const jsonLine = (output: string) => JSON.parse(/^\{.*\}$/m.exec(output)?.[0] ?? 'null') ?? undefined;

function benchRow(row: string): Part {
  return {
    command: `npm run --silent bench alone ${row}`,
    own: ofBench,
    minutes: longRows[row] ?? 1,
    figuresIn: jsonLine,
  };
}

/** The parts by name, in the order in which they run. */
export const parts: Readonly<Record<string, Part>> = {
  test: { command: 'npm test', own: /./, minutes: 6, figuresIn: testCounts },
  stories: {
    command: 'npm run test:stories',
    own: /^(?!.*\.test\.tsx?$)|\.story\.test\.ts$/,
    minutes: 20,
    figuresIn: testCounts,
  },
  live: {
    command: 'npm run test:live',
    own: /^(?!.*\.test\.tsx?$)|\.live\.test\.ts$/,
    minutes: 24,
    figuresIn: testCounts,
  },
  soak: {
    command: 'npm run test:soak',
    own: /^bench\/soak\/|^test\/(run\.mjs|sample\.ts)$/,
    minutes: 6,
    figuresIn: testCounts,
  },
  'newest-node': {
    command: 'node test/run.mjs newest-node',
    own: /^(?!.*\.(story|live)\.test\.ts$)/,
    minutes: 4,
    figuresIn: testCounts,
  },
  upgrade: {
    command: upgrade,
    own: /^test\/rolling-upgrade\./,
    minutes: 2,
    figuresIn: groupsOf(/^ +Tests +(?:(?<passed>\d+) passed|(?<failed>\d+) failed)/m),
  },
  'pull-requests': {
    command: 'npm run bench pull-requests',
    own: ofBench,
    minutes: 15,
    figuresIn: groupsOf(
      /^(?<caught>\d+) of (?<weakening>\d+) failed, as[\s\S]*?^(?<passed>\d+) of (?<harmless>\d+) passed, as/m,
    ),
  },
  outages: {
    command: 'npm run check:outages',
    minutes: 30,
    figuresIn: groupsOf(
      /^seeds 1\.\.(?<seeds>\d+): (?<right>\d+) outages? fails? only without the fix(?:; (?<wrong>\d+))?/m,
    ),
  },
  hosts: {
    command: 'npm run check:hosts',
    own: /^test\/live-stories\//,
    minutes: 40,
    figuresIn: groupsOf(
      /^(?<same>\d+) same verdict, (?<differ>\d+) differs, (?<unfit>\d+) does not fit, (?<notRun>\d+) not run$/m,
    ),
  },
  conformance: {
    command: 'npm run check:conformance',
    own: /^test\/conformance\//,
    minutes: 20,
    figuresIn: specCounts,
  },
  'other-specs': {
    command: 'npm run check:conformance -- --others',
    own: /^test\/conformance\//,
    minutes: 45,
    figuresIn: specCounts,
  },
  kubernetes: { command: 'npm run check:kubernetes', own: /^test\/upstream\//, minutes: 10 },
  'fast-forward': { command: 'npm run check:fast-forward', own: /^test\/fast-forward\//, minutes: 60 },
  etcd: { command: 'npm run check:etcd && npm run check:etcd -- --members 3', own: /^test\/etcd\//, minutes: 5 },
  linux: {
    command: 'npm run check:linux -- --except cluster',
    own: /^test\/reality\//,
    minutes: 20,
    figuresIn: scenarioCounts,
  },
  'real-cluster': {
    command: 'npm run check:linux -- cluster',
    own: /^test\/reality\//,
    minutes: 70,
    figuresIn: scenarioCounts,
  },
  ...Object.fromEntries(tableLines.map(([, row]) => [`bench:${row}`, benchRow(row)])),
  'bench:release': {
    command: `${withRelease} && npm run --silent bench against "$release/dist"`,
    own: ofBench,
    minutes: 30,
    figuresIn: jsonLine,
  },
};

/** Returns the parts that a word names: `bench` names all that begin with `bench:`. */
export function partsNamed(word: string): string[] {
  return Object.keys(parts).filter((name) => name === word || name.startsWith(`${word}:`));
}
