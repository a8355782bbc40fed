/** The release of a site: all its files with their hashes. It stands in the first line of the site's service worker. */

/** A release. */
export interface SiteRelease {
  readonly id: string;
  /** The SHA-256 of each file, in hexadecimal digits, by its path. */
  readonly files: Readonly<Record<string, string>>;
}

/** The file that has the release. */
export const releaseFile = 'service-worker.js';

/** The experiment that plays below the start page. */
export const startStory = 'shop';

/** The drawings of the statecharts, and the texts of the other experiments. */
export const laterTables: readonly string[] = ['charts.json', 'experiments.json'];

/** Returns whether a browser loads a file only when it is needed. The start page and its cluster need no such file. */
export function isLoadedLater(path: string): boolean {
  return ['check.js', 'site-check.js', 'report.css', ...laterTables].includes(path) || path.endsWith('.txt');
}

/** The response header by which a server says that it does not serve that file. */
export const onlineOnlyHeader = 'troupe-online-only';

/** Writes the line. */
export function formatRelease(release: SiteRelease): string {
  return `const release = ${JSON.stringify(release)};\n`;
}

/** Reads it again; returns undefined for the file of somebody else. */
export function parseRelease(text: string): SiteRelease | undefined {
  const [, json] = /^const release = (\{"id":.*\});$/m.exec(text) ?? [];
  return json === undefined ? undefined : (JSON.parse(json) as SiteRelease);
}
