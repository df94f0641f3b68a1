/** Configures VitePress. The pages are written for a repository browser, so their links and anchors are adapted here. */
import { copyFileSync, existsSync, mkdirSync, readFileSync, statSync } from "node:fs";
import { dirname, join, posix } from "node:path";
import { fileURLToPath } from "node:url";
import { defineConfig } from "vitepress";

const PROJECT = fileURLToPath(new URL("../../..", import.meta.url));
const OUTPUT = join(PROJECT, "dist/docs");

/** Files other than pages that a page links to, relative to the project. The site serves them as plain text. */
const linkedFiles = new Set();

/** Returns the anchor that GitHub derives from a heading. */
function slugify(heading) {
  return heading
    .toLowerCase()
    .replace(/[^\w -]/g, "")
    .replaceAll(" ", "-");
}

function adaptLinks(state) {
  const tokens = state.tokens.flatMap((token) => token.children ?? []);
  for (const [index, link] of tokens.entries()) {
    const href = link.type === "link_open" ? link.attrGet("href") : undefined;
    if (!href || /^(\w+:|#)/.test(href)) continue;
    const [path] = href.split("#");
    const file = posix.join(posix.dirname(state.env.relativePath ?? ""), path);
    if (path.endsWith(".md") || !existsSync(join(PROJECT, file))) {
      link.attrSet("href", href.replace(/\bREADME\.md/, "index.md"));
    } else if (statSync(join(PROJECT, file)).isDirectory()) {
      link.hidden = true;
      tokens.slice(index).find(({ type }) => type === "link_close").hidden = true;
    } else {
      linkedFiles.add(file);
      link.attrSet("href", `${path}.txt`);
      link.attrSet("target", "_self");
    }
  }
}

function copyLinkedFiles() {
  for (const file of linkedFiles) {
    mkdirSync(dirname(join(OUTPUT, file)), { recursive: true });
    copyFileSync(join(PROJECT, file), join(OUTPUT, `${file}.txt`));
  }
}

/** Returns one group for each section of the documentation index, with the pages that the section links to. */
function readSidebar() {
  const [, ...sections] = readFileSync(join(PROJECT, "docs/README.md"), "utf8").split(/^## /m);
  return sections.map((section, index) => ({
    text: section.slice(0, section.indexOf("\n")),
    collapsed: index > 0,
    items: [...section.matchAll(/\[([^\]]+)\]\(([^)#]+\.md)\)/g)].map(([, text, path]) => ({
      text: text.replaceAll("`", ""),
      link: posix.join("/docs", path).replace(/README\.md$/, ""),
    })),
  }));
}

export default defineConfig({
  title: "Quorate",
  description: "A high-availability cluster manager for Linux",
  base: process.env.DOCS_BASE ?? "/",
  srcDir: "dist",
  outDir: OUTPUT,
  rewrites: (page) => page.replace(/\bREADME\.md$/, "index.md"),
  markdown: {
    anchor: { slugify },
    attrs: { disable: true },
    config(markdown) {
      markdown.core.ruler.push("adapt-links", adaptLinks);
      // Vue would read {{ }} in inline code as a template.
      const { code_inline: render } = markdown.renderer.rules;
      markdown.renderer.rules.code_inline = (...args) => render(...args).replace("<code", "<code v-pre");
    },
  },
  buildEnd: copyLinkedFiles,
  vite: { build: { chunkSizeWarningLimit: 2000 } },
  themeConfig: {
    search: { provider: "local" },
    outline: [2, 3],
    nav: [
      { text: "Tutorial", link: "/docs/tutorials/first-cluster" },
      { text: "Documentation", link: "/docs/" },
      { text: "Troubleshooting", link: "/docs/troubleshooting" },
      { text: "Glossary", link: "/docs/glossary" },
    ],
    sidebar: readSidebar(),
  },
});
