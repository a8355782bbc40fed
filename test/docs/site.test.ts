/** The site of the manual has every page, and no dead link. This needs no VitePress. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { collectPages, contentsPage, sitePathOf } from '../../page/manual/pages.ts';
import { type SidebarItem, sidebarOf } from '../../page/manual/sidebar.ts';
import { readPages, root } from './transcripts.ts';

const { files, deadLinks } = collectPages(root);

test('every link of the manual leads to a file and a heading', () => {
  expect(deadLinks).toEqual([]);
});

test('docs/README.md lists every page for the navigation, apart from the single experiments', () => {
  const linksIn = (items: SidebarItem[] = []): string[] =>
    items.flatMap((item) => (item.link === undefined ? linksIn(item.items) : [`${item.link}.md`]));
  const listed = linksIn(sidebarOf(String(files.get(contentsPage))));
  const paths = readPages().map(({ path }) => path);
  expect(paths.filter((path) => !/README|\/experiments\//.test(path) && !listed.includes(sitePathOf(path)))).toEqual(
    [],
  );
});

test('the path of a newcomer and the whole manual stay short enough to read', () => {
  const wordsOf = (pattern: RegExp) =>
    readPages()
      .filter(({ path }) => pattern.test(path))
      .reduce((sum, { text }) => sum + text.trim().split(/\s+/).length, 0);
  expect(wordsOf(/^(README|docs\/(README|glossary|start|guides|concepts))/)).toBeLessThanOrEqual(13_000);
  expect(wordsOf(/^(README|docs\/)/)).toBeLessThan(160_000);
});

test('a missing file or heading is a dead link, and what looks like a link or a heading in code is not', () => {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-manual-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, 'docs'));
  writeFileSync(join(folder, 'a.yaml'), 'a: "[b](c)"');
  const links = '[a](#1-run-it) [b](#comment) [`c`](gone.md) [d](../a.yaml) `[e](f)`';
  writeFileSync(join(folder, contentsPage), `# 1. Run \`it\`\n\n${links}\n\n\`\`\`sh\n# comment\n\`\`\`\n`);
  const site = collectPages(folder);
  expect(site.deadLinks).toEqual([
    'docs/README.md links to #comment, but docs/README.md has no such heading',
    'docs/README.md links to gone.md, but docs/gone.md does not exist',
  ]);
  expect(site.files.get(contentsPage)).toContain('[d](/project/a-yaml-source.md)');
  expect(site.files.get('a.yaml')).toContain('```yaml\na: "[b](c)"\n');
});
