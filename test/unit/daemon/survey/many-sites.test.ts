/** The work of a survey must grow only in proportion to the number of sites. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { backendFinder, listSections } from "../../../../src/agents/builtin/servers/haproxy/sections.js";
import { NGINX } from "../../../../src/agents/builtin/servers/nginx/nginx.js";
import { listNginxBackends } from "../../../../src/daemon/survey/nginx.js";
import { listNginxServers } from "../../../../src/daemon/survey/nginx-configuration.js";

function nginxText(sites: number): string {
  const site = (index: number) =>
    `upstream u${index} { server 198.18.0.1; } server { location / { proxy_pass http://$u; } }`;
  return `http { ${Array.from({ length: sites }, (_, index) => site(index)).join("\n")} }`;
}

test("the same text of nginx is parsed once, and another text anew", () => {
  assert.equal(listNginxServers(nginxText(2)), listNginxServers(nginxText(2)));
  assert.equal(listNginxServers(nginxText(3)).length, 3);
});

test("the upstreams are listed once, however many sites select one with a variable", async (context) => {
  const blocks = listNginxServers(nginxText(5));
  const listing = context.mock.method(blocks[0]?.upstreams ?? new Map(), "keys");
  assert.equal((await listNginxBackends(blocks, () => false)).length, 5);
  assert.equal(listing.mock.callCount(), 1);
});

test("the sites of nginx share their listeners", () =>
  assert.equal(NGINX.listeners("http { server { listen 80; } server { listen 80; listen 443 ssl; } }").length, 2));

test("only a dynamic route of HAProxy searches the backends", (context) => {
  const backends = listSections("backend app1\nbackend app2\nbackend other\n");
  const search = context.mock.fn(backends.filter);
  const backendsOf = backendFinder(Object.assign(backends, { filter: search }));
  const namesFor = (target: string) => backendsOf(["use_backend", target]).map(({ name }) => name);
  assert.deepEqual([namesFor("app2"), namesFor("app"), search.mock.callCount()], [["app2"], [], 0]);
  assert.deepEqual(namesFor("app%[hdr(x)]"), ["app1", "app2"]);
});
