/** Checks files in memory as `troupe check` checks those of a disk, and returns what `--fix` would write. */

import { basename } from 'node:path';
import { zipSync } from 'fflate';
import type { CheckInput } from '../../../check/check-application.ts';
import { type CheckedTarget, TargetsCheck } from '../../../check/check-targets.ts';
import { failingFindings } from '../../../check/report/base.ts';
import type { CheckReport } from '../../../check/report/check-report.ts';
import { planAllFixes } from '../../../check/target-fixes.ts';
import { TargetChoice } from '../../../check/targets/target-choice.ts';
import { filesInMemory } from '../../../cluster/files/files.ts';
import { ManifestError } from '../../../cluster/manifests/problem.ts';
import { plural } from '../../../protocol/text/counts.ts';
import { InputError } from '../../../protocol/text/input-error.ts';
import { applicationFileName } from '../../../story/application/file/file-format.ts';
import { mistakeOfProblem } from '../../../story/story-manifests.ts';
import { checkContentsOf } from '../../exported/check-contents.ts';
import type { CheckDownload, CheckRequest, FromCheckWorker } from './check-messages.ts';

/** Returns the report, or what is wrong with the files. */
export async function checkFiles(
  request: Omit<CheckRequest, 'parallel'>,
  how: Pick<CheckInput, 'play' | 'onProgress'>,
): Promise<FromCheckWorker> {
  const { name, entry } = request;
  const files = filesInMemory(request.files);
  const names = Object.keys(request.files).toSorted((a, b) => a.length - b.length);
  const applicationFile = names.find((path) => basename(path) === applicationFileName);
  const paths = [...new Set(names.map((path) => path.split('/', 1)[0] ?? path))].toSorted();
  try {
    const choice = new TargetChoice(paths, { files, applicationFile, entry });
    const check = new TargetsCheck(choice, { ...how, fixesAll: true });
    const report = await check.run();
    const known = check.checked.slice(0, 1).map(({ head }) => ({
      label: `Download ${applicationFileName}`,
      name: applicationFileName,
      content: head.fileText,
    }));
    const downloads = [...fixedFilesOf(report, check.checked), ...known];
    return { is: 'report', report: checkContentsOf(report, { name, playsStories: true }), downloads };
  } catch (error) {
    if (error instanceof ManifestError) return { is: 'refused', mistakes: error.problems.map(mistakeOfProblem) };
    if (!(error instanceof InputError)) throw error;
    return { is: 'refused', mistakes: error.mistakes };
  }
}

/** Returns the only changed file, an archive of several, and a text with the fixes that cannot be written. */
function fixedFilesOf(report: CheckReport, checked: readonly CheckedTarget[]): CheckDownload[] {
  const failing = failingFindings(report);
  const { edits, fixed, patches } = planAllFixes(checked);
  const downloads: CheckDownload[] = [];
  const [first] = edits;
  const share = `${fixed.length} of ${plural(failing.length, 'finding', 'findings')}`;
  if (first !== undefined && edits.length === 1)
    downloads.push({ label: `Download the fixed file (${share})`, name: basename(first.path), content: first.content });
  else if (first !== undefined) {
    const archive = zipSync(Object.fromEntries(edits.map(({ path, content }) => [path, content])));
    downloads.push({ label: `Download ${edits.length} fixed files (${share})`, name: 'fixed.zip', content: archive });
  }
  const text = patches.map(({ caption, yaml }) => `${caption}\n\n${yaml}\n`).join('\n');
  return text === '' ? downloads : [...downloads, { label: 'Download patches', name: 'patches.txt', content: text }];
}
