/** What became of the gate's plan: the files that it left out, and those that hang. All functions are pure. */

import { posix } from 'node:path';
import type { FileRun } from '../file-log.ts';
import type { PlannedFile, TierPlan } from './plan.ts';

/** A file that is stopped at the deadline hangs if it has run for longer than both of these. */
const hang = { seconds: 300, timesUsual: 20 };

/** Returns the failures of a plan: files that hang, and those that every gate must run and that did not end. */
export function findUnfinished({ files, deadlineMs }: TierPlan, runs: readonly FileRun[]): string[] {
  return files.flatMap(({ file, reason, seconds }) => {
    const run = runs.find((one) => one.file === file);
    if (reason === 'always' && !hasRun(run)) return `${file} must run in every gate, and has not run to its end`;
    if (run?.endMs !== undefined) return [];
    const ranSeconds = run === undefined ? 0 : Math.round((deadlineMs - run.startMs) / 1000);
    const hangs = ranSeconds > Math.max(hang.seconds, hang.timesUsual * seconds);
    return hangs
      ? `${file} hangs: it usually takes ${Math.round(seconds)} s, and has not ended in ${ranSeconds} s`
      : [];
  });
}

/** Says how many files ran, and names all that did not run whole. */
export function describeLeftOut({ files }: TierPlan, runs: readonly FileRun[]): string {
  const runOf = ({ file }: PlannedFile) => runs.find((one) => one.file === file);
  const ran = files.filter((file) => hasRun(runOf(file)));
  const stopped = files.filter((file) => runOf(file) !== undefined && runOf(file)?.endMs === undefined);
  const leftOut = files.filter((file) => !ran.includes(file) && !stopped.includes(file));
  const isNear = ({ reason }: PlannedFile) => reason === 'near';
  const groups = {
    'Only some cases ran': ran.filter(({ share }) => share < 1),
    'Stopped at the deadline': stopped,
    'Left out, although near to the change': leftOut.filter(isNear),
    'Left out of the sample': leftOut.filter((file) => !isNear(file)),
  };
  const near = `${ran.filter(isNear).length} of the ${files.filter(isNear).length} that are near to the change`;
  const lists = Object.entries(groups)
    .filter(([, group]) => group.length > 0)
    .map(([title, group]) => `${title} (${group.length}):\n${listByFolder(group)}`);
  return [`${ran.length} of ${files.length} files ran, with ${near}.`, ...lists].join('\n');
}

function hasRun(run: FileRun | undefined): boolean {
  return run?.endMs !== undefined && run.passed + run.skipped + run.failures.length > 0;
}

/** Returns a line for each folder, with the names of its files without their endings. */
function listByFolder(files: readonly PlannedFile[]): string {
  const folders = new Map<string, string[]>();
  for (const file of files.map((one) => one.file).sort()) {
    const folder = posix.dirname(file);
    folders.set(folder, [...(folders.get(folder) ?? []), posix.basename(file).replace(/\.\w+\.test\.ts$/, '')]);
  }
  return [...folders].map(([folder, names]) => `  ${folder}/  ${names.join(' ')}`).join('\n');
}
