/** The decision which step `npm run release` takes, from its command line and the state of the checkout. */

import { parseArgs } from 'node:util';

export const usage = `npm run release -- VERSION [--run] [--record]

Sets the version if it is new; do that after the last feature. Otherwise it accepts the commit if each comparison of
check:all has passed once since then, and the final checks have passed on this code.
Exit code: 0 accepted or recorded, 1 not yet, 2 bad usage.

  --run     runs what is missing of the comparisons, or else of the final checks; needs an idle machine
  --record  after the release: keeps what it writes, so that later versions are tested against it`;

/** The state of the checkout. */
export interface ReleaseCheckout {
  /** The version in package.json. */
  readonly version: string;
  /** The output of `git status --short`. */
  readonly changes: string;
  /** The versions whose files are in `test/released`. */
  readonly recordedVersions: readonly string[];
  /** The tags of other commits than the current one. */
  readonly otherTags: readonly string[];
}

/** What the command does. The exit code of `judge` depends on the parts. */
export type ReleaseStep =
  | { readonly action: 'stop'; readonly message: string; readonly exitCode: number }
  | { readonly action: 'set version' | 'record'; readonly version: string; readonly exitCode: number }
  | { readonly action: 'judge'; readonly version: string; readonly mayRunParts: boolean };

const stop = (exitCode: number, message: string): ReleaseStep => ({ action: 'stop', message, exitCode });

/** Decides what to do next. */
export function decideStep(args: string[], checkout: ReleaseCheckout): ReleaseStep {
  const line = parseLine(args);
  if (line instanceof Error) return stop(2, line.message);
  const { help, run = false, record = false } = line.values;
  const [version = '', extra] = line.positionals;
  if (help) return stop(0, usage);
  if (extra !== undefined || !/^\d+\.\d+\.\d+$/.test(version)) return stop(2, usage);

  const obstacle = findObstacle(version, record, checkout);
  if (obstacle !== undefined) return stop(1, obstacle);
  if (version !== checkout.version) return { action: 'set version', version, exitCode: 1 };
  if (record) return { action: 'record', version, exitCode: 0 };
  return { action: 'judge', version, mayRunParts: run };
}

function parseLine(args: string[]) {
  const flag = { type: 'boolean' } as const;
  const options = { run: flag, record: flag, help: flag } as const;
  try {
    return parseArgs({ args, options, allowPositionals: true });
  } catch (error) {
    return error as Error;
  }
}

/** Returns why this checkout cannot become the version, or be recorded as it. */
function findObstacle(version: string, isRecording: boolean, checkout: ReleaseCheckout): string | undefined {
  if (checkout.recordedVersions.includes(version)) return `${version} is already released`;
  if (checkout.changes !== '') return `a release is one commit, so commit these changes first:\n${checkout.changes}`;
  if (checkout.otherTags.includes(`v${version}`)) return `another commit has the tag v${version}: check it out first`;
  if (isRecording && version !== checkout.version) return `this commit has the version ${checkout.version}`;
  const isOlder = version.localeCompare(checkout.version, 'en', { numeric: true }) < 0;
  return isOlder ? `${version} is older than ${checkout.version}` : undefined;
}
