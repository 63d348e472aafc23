import { readdirSync, readFileSync } from 'node:fs';

const manual = new URL('../markdown/', import.meta.url);
const read = (page) => readFileSync(new URL(page, manual), 'utf8');
const unlisted = new Set(readdirSync(manual, { recursive: true }).filter((file) => file.endsWith('.md')));

// Each table row or list item that begins with a link is an entry. Below it stand the reference page in its last cell,
// or the entries of the directory whose index it names. DocumentationTest reads the same lines.
function entries(markdown, directory = '') {
  return [...markdown.matchAll(/^[|*] \[(.+?)\]\((\S+?\.md)\)(?:.*\]\((reference\/\S+\.md)\) \|$)?/gm)].map(([, text, page, reference]) => {
    if (page.endsWith('/index.md')) {
      return { ...entry(text, page), collapsed: true, items: entries(read(page), page.replace('index.md', '')) };
    }
    const items = reference && [{ ...entry('Reference', reference), docFooterText: `${text}: reference` }];
    return { ...entry(text, directory + page), items };
  });
}

function entry(text, page) {
  unlisted.delete(page);
  return { text, link: `/${page.replace(/(\bindex)?\.md$/, '')}` };
}

// The sections of a part's first page are its sidebar, so the site and the repository list the same pages.
function part(text, page) {
  const sections = read(page)
    .split(/^## /m)
    .slice(1)
    .map((section) => ({ text: section.split('\n', 1)[0], items: entries(section) }));
  return { ...entry(text, page), items: sections };
}

const links = ({ link, items = [] }) => [...(link ? [link] : []), ...items.flatMap(links)];
const sidebars = (of) => Object.fromEntries(links(of).map((link) => [link.endsWith('/') ? link : `${link}.md`, of.items]));

const guides = part('Manual', 'index.md');
const catalogs = part('Catalogs', 'catalogs.md');
const internals = part('Contributors', 'internals.md');

if (unlisted.size > 0) {
  throw new Error(`The sidebar lacks ${[...unlisted].join(', ')}: list each page on the first page of its part or directory.`);
}

export default {
  title: 'Muster',
  description: 'Raft clustering for Jakarta EE and MicroProfile services',
  base: process.env.SITE_BASE ?? '/',
  srcDir: 'markdown',
  outDir: '../../target/manual',
  cacheDir: '../../target/manual-cache',
  head: [
    ['link', { rel: 'icon', href: 'data:,' }],
    // Long keys and examples would push the last column of a table out of the page.
    ['style', {}, 'main .vp-doc :is(td, th) { padding: 8px } main .vp-doc td:last-child code { overflow-wrap: anywhere }'],
  ],
  markdown: {
    // The pages are plain Markdown: <name> and {label} are text, and anchors are those of GitHub.
    html: false,
    attrs: { disable: true },
    anchor: { slugify: (title) => title.trim().toLowerCase().replace(/[^\w -]/g, '').replaceAll(' ', '-') },
    config(markdown) {
      // Without HTML, the comments that mark generated tables would appear as text.
      markdown.core.ruler.before('block', 'drop-comments', (state) => {
        state.src = state.src.replace(/^<!--.*-->$/gm, '');
      });
      // The theme styles only fenced code, and the pages indent their commands.
      markdown.core.ruler.push('fence-indented-code', ({ tokens }) => {
        tokens.filter(({ type }) => type === 'code_block').forEach((token) => Object.assign(token, { type: 'fence', info: 'text' }));
      });
    },
  },
  themeConfig: {
    nav: [
      ...[guides, catalogs, internals].map(({ text, link }) => ({ text, link })),
      { text: 'Javadoc', link: '/apidocs/index.html', target: '_self' },
    ],
    sidebar: {
      ...sidebars(catalogs),
      ...sidebars(internals),
      '/': guides.items.map((section, number) => ({ ...section, collapsed: number > 0 })),
    },
    outline: [2, 3],
    search: { provider: 'local' },
  },
};
