/** The report of a check as a page: for `--report`, and served beside the site that plays its stories for `--page`. */

import { randomUUID } from 'node:crypto';
import { join, relative, resolve } from 'node:path';
import type { ComparedReport } from '../../check/report/base.ts';
import { isInside } from '../../engine/disk/folders.ts';
import { version } from '../../engine/process/version.ts';
import { checkContentsOf } from '../../page/exported/check-contents.ts';
import { renderCheck } from '../../page/exported/report-file.ts';
import { siteFiles } from '../../page/site/site-files.ts';
import { type ServedSite, serveSite } from '../../page/site/site-server.ts';
import { packageFolder } from '../../story/shipped-experiments.ts';
import { openPage } from '../live/page-access.ts';
import { whenAborted } from '../live/start-up.ts';
import { printNote } from '../shared/terminal.ts';

/** Returns the HTML of a report. `storyFiles` are by the keys of the findings. */
export function reportPageOf(
  report: ComparedReport,
  paths: readonly string[],
  storyFiles: ReadonlyMap<string, string> = new Map(),
  playsStories = false,
): string {
  const names = paths.map(titleOfPath);
  const name = names.length > 3 ? `${names[0]} and ${names.length - 1} more` : names.join(', ');
  return renderCheck(checkContentsOf(report, { name, troupe: version(), storyFiles, playsStories }));
}

/** Names an example of the package as the user did, and not by the place of the installation. */
export function titleOfPath(path: string): string {
  const isExample = isInside(join(packageFolder, 'examples'), resolve(path));
  return isExample && !isInside(packageFolder, resolve()) ? relative(packageFolder, path) : path;
}

/** The server of `--page`. It listens before the check begins, so that a port that is taken costs no check. */
export class ServedReport {
  readonly #site: ServedSite;
  readonly #paths: readonly string[];
  #url: string | undefined;

  private constructor(site: ServedSite, paths: readonly string[]) {
    this.#site = site;
    this.#paths = paths;
  }

  /** @throws InputError where the port is taken */
  static async open(paths: readonly string[], port: number): Promise<ServedReport> {
    return new ServedReport(await openPage(port, () => serveSite(siteFiles(), port)), paths);
  }

  /** Serves a report. Its stories contain the manifests, so its address cannot be guessed. */
  show(report: ComparedReport, storyFiles: ReadonlyMap<string, string>): void {
    const path = `check-${randomUUID()}.html`;
    this.#site.add({ path, content: Buffer.from(reportPageOf(report, this.#paths, storyFiles, true)) });
    this.#url = this.#site.url + path;
  }

  /** Prints the address of the report and waits, if there is one. */
  async serveUntil(signal: AbortSignal): Promise<void> {
    if (this.#url === undefined) return;
    printNote(`\nThe report is served until Ctrl-C: ${this.#url}`);
    await whenAborted(signal);
  }

  close(): Promise<void> {
    return this.#site.close();
  }
}
