/** `troupe generate site`: writes the static folder in which a cluster runs in the browser. */

import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { hashOf, type SiteFile, siteFiles } from '../../page/site/site-files.ts';
import { parseRelease, releaseFile } from '../../page/site/site-release.ts';
import { FileError } from '../../protocol/text/file-error.ts';
import { refuseExtra } from '../shared/arguments.ts';
import { defineCommand, option, outputFolder, positional } from '../shared/cli-command.ts';
import { printLine } from '../shared/terminal.ts';
import { writeFiles } from '../shared/write-files.ts';

/** The command. */
export const command = defineCommand({
  description:
    'Writes a static site that runs a cluster in the browser, with all experiments. Any web server can serve it under any path, including GitHub Pages (docs/reference/site.md). A site from an earlier version is updated. Exit code: 0 done, 1 the files cannot be written, 2 bad usage.',
  examples: `EXAMPLES

  troupe generate site site
  python3 -m http.server --directory site  then open http://localhost:8000/
`,
  args: {
    folder: outputFolder(positional('The folder to write to')),
    docs: option('URL', 'Links the start page to the manual at this address'),
  },
  run({ args }) {
    const { folder } = args;
    refuseExtra(args._, 1);
    const files = siteFiles(undefined, undefined, args.docs);
    const obsolete = earlierFiles(folder, files);
    const prepared = files.map(({ path, content }) => ({ path: join(folder, path), content, mode: 0o644 }));
    writeFiles(prepared, { overwrites: true });
    for (const path of obsolete) rmSync(path);
    const bytes = files.reduce((sum, { content }) => sum + gzipSync(content).length, 0);
    printLine(`${folder}  ${files.length} files, ${(bytes / 1e6).toFixed(2)} MB compressed`);
    printLine(`To view it: python3 -m http.server --directory ${folder}, then open http://localhost:8000/`);
    return 0;
  },
});

/**
 * Returns the files of an earlier release that this one lacks.
 *
 * @throws FileError for a file that is in the way and is not as `troupe generate site` has written it
 */
function earlierFiles(folder: string, files: readonly SiteFile[]): string[] {
  const worker = join(folder, releaseFile);
  const earlier = existsSync(worker) ? parseRelease(readFileSync(worker, 'utf8')) : undefined;
  const isOwn = (path: string) => {
    if (path === releaseFile) return earlier !== undefined;
    return earlier?.files[path] === hashOf(readFileSync(join(folder, path)));
  };
  const isThere = (path: string) => existsSync(join(folder, path));
  const changed = files.find(({ path, content }) => {
    return isThere(path) && !readFileSync(join(folder, path)).equals(content) && !isOwn(path);
  });
  if (changed !== undefined) {
    const fix = 'name another folder, or delete this file';
    throw new FileError(join(folder, changed.path), 'already exists, and was not written by troupe generate site', fix);
  }
  const written = new Set(files.map(({ path }) => path));
  return Object.keys(earlier?.files ?? {})
    .filter((path) => !written.has(path) && isThere(path) && isOwn(path))
    .map((path) => join(folder, path));
}
