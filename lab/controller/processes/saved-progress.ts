/** The results of a test that was ended early, so that the same command goes on with the plans that are left. */

import { createHash } from 'node:crypto';
import { appendFileSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { runFolder } from '../../../deploy/live/run-file.ts';
import { completeLinesOf } from '../../../engine/disk/durable-files.ts';
import { version } from '../../../engine/process/version.ts';
import { planName } from '../plan.ts';
import type { PlanResult } from '../play.ts';
import type { ControllerTest } from './controller-test.ts';

/** Results are kept for a week. */
const keptMs = 7 * 86_400_000;

/** The results until now, one a line in a file of their own. */
export class SavedProgress {
  readonly #path: string;
  /** The same for each run of one test. */
  readonly id: string;

  /** The file belongs to this test: its workload and its program. */
  constructor(test: ControllerTest) {
    const folder = join(runFolder(), 'controller-tests');
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    removeOldFiles(folder);
    const identity = JSON.stringify([version(), test.workload, test.command, filesOf(test)]);
    this.id = createHash('sha256').update(identity).digest('hex').slice(0, 16);
    this.#path = join(folder, `${this.id}.jsonl`);
  }

  /** Returns the results of earlier runs of the command, by the names of their plans. */
  read(): ReadonlyMap<string, PlanResult> {
    let text: string;
    try {
      text = readFileSync(this.#path, 'utf8');
    } catch {
      return new Map();
    }
    const complete = completeLinesOf(text);
    // The next result must begin on a line of its own.
    if (complete !== text) truncateSync(this.#path, Buffer.byteLength(complete));
    const lines = complete.split('\n');
    const results = lines.filter((line) => line !== '').map((line) => JSON.parse(line) as PlanResult);
    return new Map(results.map((result) => [planName(result.plan), result]));
  }

  /** Adds a result, with as much of its run as a report needs. */
  add(result: PlanResult): void {
    const run = { ...result.run, objects: {}, versions: [], creations: {} };
    appendFileSync(this.#path, `${JSON.stringify({ ...result, run })}\n`);
  }

  remove(): void {
    rmSync(this.#path, { force: true });
  }
}

/** Removes what tests of more than a week ago have left in a folder. */
export function removeOldFiles(folder: string): void {
  for (const name of readdirSync(folder)) {
    const path = join(folder, name);
    const { mtimeMs } = statSync(path, { throwIfNoEntry: false }) ?? {};
    if (mtimeMs !== undefined && mtimeMs < Date.now() - keptMs) rmSync(path, { recursive: true, force: true });
  }
}

/** Returns the size and time of each file that the command line names: another build is another test. */
function filesOf({ command }: ControllerTest): readonly unknown[] {
  // A module has the hash of its binary.
  const names = 'restart' in command || 'module' in command ? [] : [command.program, ...command.args];
  return names.map((name) => {
    const { size, mtimeMs } = statSync(name, { throwIfNoEntry: false }) ?? {};
    return [size, mtimeMs];
  });
}
