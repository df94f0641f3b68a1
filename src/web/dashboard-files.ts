/** Serves the dashboard's built files from memory. No request ever names a path on disk. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { extname } from "node:path";
import type { FastifyInstance } from "fastify";

const DIRECTORY = new URL("../../dashboard/", import.meta.url);

const CONTENT_TYPES: Readonly<Record<string, string>> = {
  ".html": "text/html; charset=utf-8",
  ".css": "text/css; charset=utf-8",
  ".js": "text/javascript; charset=utf-8",
  ".svg": "image/svg+xml",
};

/** Serves dist/dashboard/NAME at /NAME, and index.html at /. */
export function addDashboard(app: FastifyInstance): void {
  for (const name of existsSync(DIRECTORY) ? readdirSync(DIRECTORY) : []) {
    const type = CONTENT_TYPES[extname(name)];
    if (type === undefined) continue;
    const content = readFileSync(new URL(name, DIRECTORY));
    app.get(name === "index.html" ? "/" : `/${name}`, (_, reply) => void reply.type(type).send(content));
  }
}
