/** The files of the site: the built page, the cluster that plays in its worker, and the experiments. */

import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { FileError } from '../../protocol/text/file-error.ts';
import { builtFolder } from '../server/page-files.ts';
import { shippedExperiments, startListOf } from './shipped-list.ts';
import { formatRelease, releaseFile } from './site-release.ts';

/** A file of the site, by its path in the folder. */
export interface SiteFile {
  readonly path: string;
  readonly content: Buffer;
}

/** What the server of a live cluster needs, and the site does not. */
const isOfServer = /^(index\.html|report\.js)$/;

/**
 * Returns all files. The last one is the service worker, which names the others.
 *
 * @param folder the built page; that of this program by default
 * @param docsUrl the manual that the start page links to
 * @throws FileError where the page is not built
 */
export function siteFiles(folder = builtFolder, stories = shippedExperiments(), docsUrl?: string): SiteFile[] {
  const siteFolder = join(folder, '..', 'site');
  if (!existsSync(join(siteFolder, releaseFile)))
    throw new FileError(siteFolder, 'is not built', 'run npm run build, then dist/cli/main.js');
  const read = (from: string, path: string) => ({
    path,
    content: withoutLicences(readFileSync(join(from, path)), path),
  });
  const ofPage = readdirSync(folder).filter((name) => !isOfServer.test(name));
  const ofSite = readdirSync(siteFolder).filter((name) => name !== releaseFile);
  const experiments = Buffer.from(JSON.stringify(stories));
  const files = [
    ...ofPage.map((name) => read(folder, name)),
    ...ofSite.map((name) => withDocsUrl(read(siteFolder, name), docsUrl)),
    { path: 'experiments.json', content: experiments },
    { path: 'start.json', content: Buffer.from(JSON.stringify(startListOf(stories))) },
  ];
  const hashes = Object.fromEntries(files.map(({ path, content }) => [path, hashOf(content)]));
  const id = hashOf(JSON.stringify(hashes)).slice(0, 12);
  const worker = read(siteFolder, releaseFile);
  const release = Buffer.from(formatRelease({ id, files: hashes }));
  return [...files, { path: releaseFile, content: Buffer.concat([release, worker.content]) }];
}

function withDocsUrl({ path, content }: SiteFile, url: string | undefined): SiteFile {
  if (path !== 'index.html' || url === undefined) return { path, content };
  const escaped = url.replaceAll('&', '&amp;').replaceAll('"', '&quot;');
  return { path, content: Buffer.from(content.toString().replace('<html', () => `<html data-docs="${escaped}"`)) };
}

/** A page that is exported as one file has the licences in it. Here they have a file of their own. */
function withoutLicences(content: Buffer, path: string): Buffer {
  if (!path.endsWith('.js')) return content;
  const end = content.indexOf('*/');
  return content.subarray(0, 3).toString() === '/*!' ? content.subarray(end + 3) : content;
}

/** Returns the hash of a file as its release has it. */
export function hashOf(content: Uint8Array | string): string {
  return createHash('sha256').update(content).digest('hex');
}
