import { readFileSync } from 'node:fs';

// The sections and tables of index.md are the navigation, so the site and the repository list the same pages.
const sections = readFileSync(new URL('../markdown/index.md', import.meta.url), 'utf8')
  .split(/^## /m)
  .slice(1)
  .map((section, number) => ({
    text: section.split('\n', 1)[0],
    collapsed: number > 0,
    items: [...section.matchAll(/^\| \[(.+?)\]\((.+?)\.md\)/gm)].map(([, text, page]) => ({ text, link: `/${page}` })),
  }));

export default {
  title: 'Muster',
  description: 'Raft clustering for Jakarta EE and MicroProfile services',
  base: process.env.SITE_BASE ?? '/',
  srcDir: 'markdown',
  outDir: '../../target/manual',
  cacheDir: '../../target/manual-cache',
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  markdown: {
    // The pages are plain Markdown: <name> and {label} are text, and anchors are those of GitHub.
    html: false,
    attrs: { disable: true },
    anchor: { slugify: (title) => title.trim().toLowerCase().replace(/[^\w -]/g, '').replaceAll(' ', '-') },
    config(markdown) {
      // The theme styles only fenced code, and the pages indent their commands.
      markdown.core.ruler.push('fence-indented-code', ({ tokens }) => {
        tokens.filter(({ type }) => type === 'code_block').forEach((token) => Object.assign(token, { type: 'fence', info: 'text' }));
      });
    },
  },
  themeConfig: {
    nav: [
      ...sections.map(({ text, items }) => ({ text, link: items[0].link })),
      { text: 'Javadoc', link: '/apidocs/index.html', target: '_self' },
    ],
    sidebar: sections,
    search: { provider: 'local' },
  },
};
