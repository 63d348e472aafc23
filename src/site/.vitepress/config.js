import { readdirSync, readFileSync } from 'node:fs';

const manual = new URL('../markdown/', import.meta.url);
const read = (page) => readFileSync(new URL(page, manual), 'utf8');
const unlisted = new Set(readdirSync(manual, { recursive: true }).filter((file) => file.endsWith('.md') && file !== 'index.md'));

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

// The sections of index.md are the navigation, so the site and the repository list the same pages.
const sections = read('index.md')
  .split(/^## /m)
  .slice(1)
  .map((section, number) => ({ text: section.split('\n', 1)[0], collapsed: number > 0, items: entries(section) }));

if (unlisted.size > 0) {
  throw new Error(`The sidebar lacks ${[...unlisted].join(', ')}: list each page in index.md, or in the index of its directory.`);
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
      ...sections.map(({ text, items }) => ({ text, link: items[0].link })),
      { text: 'Javadoc', link: '/apidocs/index.html', target: '_self' },
    ],
    sidebar: sections,
    outline: [2, 3],
    search: { provider: 'local' },
  },
};
