/** Reads a manifest file, or renders the folder of a project, and says what is wrong if that fails. */

import { FileError } from '../../../protocol/text/file-error.ts';
import { shellQuote } from '../../../protocol/text/shell-quote.ts';
import { disk } from '../../files/disk.ts';
import type { Files } from '../../files/files.ts';
import type { ManifestProblem } from '../problem.ts';
import { chartFile, mainFileIn, readChart } from '../project.ts';
import { readTextFile } from '../text-file.ts';
import type { RenderOptions } from './render-options.ts';
import { runHelm, runKustomize } from './tools.ts';

/** Returns the text of a manifest file; of a project's folder, what its tool makes of it. @throws FileError */
export function readManifestFile(path: string, files = disk, options: RenderOptions = {}): string {
  if (files.kindOf(path) !== 'folder') return readTextFile(path, files);
  return (files.rendered ?? new Map<string, string>()).getOrInsertComputed(path, () => render(path, files, options));
}

/** Returns an error of `readManifestFile` as a problem. It can be about a file that the folder at `path` refers to. */
export function problemOfFile({ path, what, fix, line }: FileError, files: Files): ManifestProblem {
  const subject = files.kindOf(path) === 'folder' ? 'folder' : 'file';
  return { file: path, ...(line && { line }), object: '', field: '', what: `the ${subject} ${what}`, fix };
}

function render(folder: string, files: Files, options: RenderOptions): string {
  const chart = mainFileIn(folder, files) === chartFile ? readChart(folder, files) : undefined;
  if (chart?.isLibrary)
    throw new FileError(folder, 'is a library chart, which has no objects of its own', 'pass a chart that uses it');
  const asOperand = (path: string) => shellQuote(path.startsWith('-') ? `./${path}` : path);
  const values = (options.values ?? []).map((file) => ` --values ${asOperand(file)}`).join('');
  const command =
    chart === undefined
      ? `kubectl kustomize ${asOperand(folder)}`
      : `helm template ${chart.release} ${asOperand(folder)} --include-crds --skip-tests${values}`;
  const run = chart === undefined ? runKustomize : runHelm;
  if (files.realPath === undefined) {
    const what = `needs ${chart === undefined ? 'Kustomize' : 'Helm'}, which does not run in a browser`;
    throw new FileError(folder, what, `render it yourself, and drop the result here: ${command} > manifests.yaml`);
  }
  const result = run(folder, files, options);
  if (result === undefined) {
    const missing = chart === undefined ? 'Kustomize, but neither kubectl nor kustomize is' : 'Helm, but helm is not';
    const fix = `render it on a machine that has the tool, and pass the result: ${command} > manifests.yaml`;
    throw new FileError(folder, `needs ${missing} installed`, fix);
  }
  if ('text' in result) return result.text;
  throw new FileError(folder, `cannot be rendered: ${result.error}`, result.fix ?? `try it yourself: ${command}`);
}
