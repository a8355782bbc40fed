/** The manual as a site: `npm run docs` writes it to `dist/` in this folder. */

import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { defineConfig } from 'vitepress';
import { anchorOf, collectPages, contentsPage, sitePathOf } from '../../page/manual/pages.ts';
import { sidebarOf } from '../../page/manual/sidebar.ts';

const root = join(import.meta.dirname, '..', '..');
/** VitePress reads a copy, since the manual also links to files outside `docs/`. */
const srcDir = join(import.meta.dirname, 'cache', 'pages');
const base = `${process.env.DOCS_BASE ?? ''}/`.replace(/\/\/$/, '/');

const { files, deadLinks } = collectPages(root);
if (deadLinks.length > 0) throw new Error(`The manual has dead links:\n${deadLinks.join('\n')}`);
rmSync(srcDir, { recursive: true, force: true });
for (const [path, content] of files) {
  const copy = join(srcDir, sitePathOf(path));
  mkdirSync(dirname(copy), { recursive: true });
  writeFileSync(copy, content);
}
cpSync(join(root, 'page/site/icon.svg'), join(srcDir, 'public/icon.svg'));

/** Source files and the notes for contributors would crowd out the manual. */
const isSearched = (path: string) => !/^project\/(?!SECURITY)|-source\.md$|^index\.md$/.test(path);

export default defineConfig({
  title: 'Troupe',
  description: 'A Kubernetes cluster played by statechart actors: launch it, replay it, break it.',
  base,
  srcDir,
  metaChunk: true,
  head: [['link', { rel: 'icon', href: `${base}icon.svg` }]],
  markdown: {
    anchor: { slugify: anchorOf },
    theme: { light: 'github-light-high-contrast', dark: 'github-dark-default' },
    languageAlias: { promql: 'sh' },
    languages: ['sh'],
    // Braces in the manual are YAML or Go templates, never attributes or Vue.
    attrs: { disable: true },
    config(markdown) {
      const { rules } = markdown.renderer;
      const inlineCode = rules.code_inline!;
      const openLink = rules.link_open!;
      const block = rules.fence!;
      rules.code_inline = (...token) => inlineCode(...token).replace('<code', '<code v-pre');
      // A block that the reader is to save shows its file's name in place of its language.
      rules.fence = (tokens, index, ...rest) => {
        const file = /file=(\S+)/.exec(tokens[index]!.info)?.[1];
        return block(tokens, index, ...rest).replace(/(?<=class="lang">)[^<]*/, (language) => file ?? language);
      };
      // VitePress would rewrite the anchor of a link by its own rules.
      rules.link_open = (tokens, index, ...rest) => {
        const anchor = tokens[index]?.attrGet('href')?.split('#')[1];
        return openLink(tokens, index, ...rest).replace(/(href="[^"#]*)#[^"]*/, `$1#${anchor}`);
      };
    },
  },
  themeConfig: {
    logo: '/icon.svg',
    nav: [
      { text: 'Install', link: '/start/install' },
      { text: 'Commands', link: '/reference/commands' },
      { text: 'Glossary', link: '/glossary' },
      // The target keeps VitePress's router away from a page that is not its own.
      { text: 'Try it', link: '/try/', target: '_self' },
    ],
    sidebar: sidebarOf(String(files.get(contentsPage))),
    outline: [2, 3],
    search: {
      provider: 'local',
      options: {
        detailedView: true,
        _render: (text, page, markdown) => (isSearched(page.relativePath) ? markdown.render(text, page) : ''),
      },
    },
  },
  vite: { build: { chunkSizeWarningLimit: 2000 } },
  buildEnd({ outDir }) {
    const command = ['generate', 'site', join(outDir, 'try'), '--docs', '../'];
    execFileSync(process.execPath, [join(root, 'dist/cli/main.js'), ...command]);
    console.log(`To view it: python3 -m http.server --bind 127.0.0.1 --directory ${outDir}`);
  },
});
