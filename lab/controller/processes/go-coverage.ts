/**
 * What a Go program that is built with `go build -cover` has run of its own code. Each process writes its counters into the
 * folder `GOCOVERDIR` when it ends by itself or at SIGTERM; the tools of Go read them.
 */

import { execFile } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { runFolder } from '../../../deploy/live/run-file.ts';
import { removeOldFiles } from './saved-progress.ts';

const run = promisify(execFile);

/** What the runs of a test have covered. */
export interface ProgramCoverage {
  /** The folder with the merged counters. */
  readonly folder: string;
  /** Undefined where nobody can tell. */
  readonly statements?: StatementCounts;
  /** Why nobody can tell. */
  readonly problem?: string;
  /** The functions of the reconciler's packages that no run has entered: `controllers/web.go:66 *WebReconciler.finalize`. */
  readonly missed: readonly string[];
}

/** Statements of the program's own code. */
interface StatementCounts {
  readonly all: number;
  /** Those that the workload runs without a fault. */
  readonly byWorkload: number;
  /** Those that any run has run. */
  readonly covered: number;
}

/** The runs of a test whose counters are kept apart. */
type CoveredRuns = 'workload' | 'plans';

/** Returns whether a program has begun to write into its folder: it has counters. */
export function hasCounters(folder: string): boolean {
  return existsSync(folder) && readdirSync(folder).some((name) => name.startsWith('covmeta.'));
}

/** The counters of one test. */
export class GoCoverage {
  readonly #folder: string;
  readonly #target: string;

  /** `id` is that of the test. The merged counters go into `target`, or stay with the saved progress. */
  constructor(id: string, target: string | undefined) {
    const all = join(runFolder(), 'controller-coverage');
    this.#folder = join(all, id);
    this.#target = resolve(target ?? join(this.#folder, 'merged'));
    mkdirSync(all, { recursive: true, mode: 0o700 });
    removeOldFiles(all);
  }

  /** Forgets earlier runs. Those of plans stay where the test goes on with the plans that are left. */
  clear(goesOn: boolean): void {
    for (const part of ['merged', 'workload', ...(goesOn ? [] : ['plans'])])
      rmSync(join(this.#folder, part), { recursive: true, force: true });
  }

  /** Removes all but the merged counters, when the test is over. */
  end(): void {
    for (const part of ['workload', 'workload.txt', 'plans'])
      rmSync(join(this.#folder, part), { recursive: true, force: true });
    if (readdirSync(this.#folder).length === 0) rmSync(this.#folder, { recursive: true });
  }

  /** Returns the folder for the counters of some runs. */
  folderOf(runs: CoveredRuns): string {
    const folder = join(this.#folder, runs);
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    return folder;
  }

  /** Returns what all runs until now have covered; undefined where the program has no counters. */
  async read(): Promise<ProgramCoverage | undefined> {
    const folders = [this.folderOf('workload'), this.folderOf('plans')].filter(hasCounters);
    if (folders.length === 0) return undefined;
    mkdirSync(this.#target, { recursive: true });
    try {
      return { folder: this.#target, ...(await this.#readWithGo(folders)) };
    } catch (error) {
      // The counters are kept for a machine that can read them.
      for (const folder of folders) cpSync(folder, this.#target, { recursive: true });
      const { code, message } = error as NodeJS.ErrnoException;
      const problem = code === 'ENOENT' ? 'Go is not installed' : message.trim().replaceAll('\n', ': ');
      return { folder: this.#target, missed: [], problem };
    }
  }

  async #readWithGo(folders: readonly string[]): Promise<Omit<ProgramCoverage, 'folder'>> {
    const workload = this.folderOf('workload');
    const ofWorkload = join(this.#folder, 'workload.txt');
    if (!readdirSync(workload).some((name) => name.startsWith('covcounters.')))
      throw new Error('the program did not exit within 10 seconds of SIGTERM');
    const all = folders.join();
    const profile = join(this.#target, 'coverage.txt');
    await covdata('merge', all, this.#target);
    await covdata('textfmt', all, profile);
    await covdata('textfmt', workload, ofWorkload);
    const { covered } = countStatements(readFileSync(ofWorkload, 'utf8'));
    const statements = { ...countStatements(readFileSync(profile, 'utf8')), byWorkload: covered };
    return { statements, missed: missedFunctions(await covdata('func', all)) };
  }
}

/** Calls a command of `go tool covdata`, and returns what it prints. */
async function covdata(command: string, folders: string, output?: string): Promise<string> {
  const args = ['tool', 'covdata', command, `-i=${folders}`, ...(output === undefined ? [] : [`-o=${output}`])];
  return (await run('go', args, { maxBuffer: 2 ** 28 })).stdout;
}

/** Counts the statements of a profile. Its lines are as `example.com/web/main.go:12.13,15.16 3 1`: statements, and runs. */
export function countStatements(profile: string): Omit<StatementCounts, 'byWorkload'> {
  let all = 0;
  let covered = 0;
  for (const line of profile.split('\n').slice(1)) {
    const [, statements = 0, runs = 0] = line.split(' ').map(Number);
    all += statements;
    if (runs > 0) covered += statements;
  }
  return { all, covered };
}

/** The names of functions that show where a reconciler is: of controller-runtime, and of controllers with a queue. */
const reconcilerName = /^(?:\*?\w+\.)?(?:Reconcile|reconcile|sync\w*|processNext\w*)$/;

/**
 * Returns the functions that were never entered in the packages that have a reconciler, without generated ones. The lines
 * of `covdata func` are as `example.com/web/controllers/web.go:66:   *WebReconciler.finalize   0.0%`.
 */
export function missedFunctions(functions: string): string[] {
  const all = functions.split('\n').flatMap((line) => {
    const [, folder = '', file = '', name = '', share = ''] =
      /^(.*)\/([^/]+:\d+):\s+(\S+)\s+([\d.]+)%$/.exec(line) ?? [];
    return name === '' ? [] : [{ folder, file, name, isMissed: Number(share) === 0 }];
  });
  const folders = new Set(all.filter(({ name }) => reconcilerName.test(name)).map(({ folder }) => folder));
  return all
    .filter(({ folder, file, isMissed }) => isMissed && folders.has(folder) && !file.startsWith('zz_generated'))
    .map(({ folder, file, name }) => `${folder.split('/').at(-1)}/${file} ${name}`);
}
