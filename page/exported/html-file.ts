/** A page as one HTML file: its script, its styles and its fonts, around the data that it shows. */

import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { showControls } from '../../protocol/text/control-characters.ts';
import { ExportError } from '../../replay/export/format.ts';
import { builtFolder } from '../server/page-files.ts';
import { embedData } from './data-elements.ts';

/** The script of every file. Unlike that of a served page, it loads no part later. */
const scriptFile = 'report.js';

/** Describes a file. */
export interface HtmlFileOptions {
  /** The page itself, or the report of a lab or a check. Both have the same drawing code. */
  readonly app: 'app' | 'report';
  readonly title: string;
  /** The folder of the built page; that of this program by default. */
  readonly folder?: string | undefined;
}

/**
 * Returns the text of a file before and after its data.
 *
 * @throws ExportError where the page is not built
 */
export function htmlFile({ app, title, folder = builtFolder }: HtmlFileOptions): { before: string; after: string } {
  if (!existsSync(join(folder, scriptFile)))
    throw new ExportError('cannot be exported: the page is not built', 'run npm run build, then dist/cli/main.js');
  const read = (name: string) => readFileSync(join(folder, name), 'utf8');
  // Within a script, these signs would end it or begin a comment.
  const script = read(scriptFile).replace(/<(?=!--|\/script)/gi, '\\x3c');
  const styles = [read('app.css'), ...(app === 'report' ? [read('report.css')] : [])].join('\n');
  const style = styles.replace(/url\((\w+\.woff2)\)/g, (_, font: string) => {
    return `url(data:font/woff2;base64,${readFileSync(join(folder, font)).toString('base64')})`;
  });
  // The file may run its own script and nothing else, and load nothing.
  const policy = [
    `default-src 'none'`,
    `script-src '${hashOf(script)}'`,
    `style-src '${hashOf(style)}'`,
    'font-src data:',
    `base-uri 'none'`,
    `form-action 'none'`,
  ].join('; ');
  const before = `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escapeHtml(title)}</title>
<style>${style}</style>
<script type="module">${script}</script>
</head>
<body${app === 'app' ? '' : ' class="report"'}>
<div class="root${app === 'app' ? ' page' : ''}"></div>
<noscript>This page needs JavaScript.</noscript>
`;
  return { before, after: `${embedData({ charts: '' }, read('charts.json'))}</body>\n</html>\n` };
}

function hashOf(text: string): string {
  return `sha256-${createHash('sha256').update(text).digest('base64')}`;
}

function escapeHtml(text: string): string {
  // A terminal that prints the file would obey control characters.
  return showControls(text)
    .replaceAll('\n', ' ')
    .replace(/[&<]/g, (sign) => (sign === '&' ? '&amp;' : '&lt;'));
}
