/**
 * `npm run picture`: regenerates docs/failover.svg, the picture in README.md. It runs a failover in the lab shell and
 * draws the commands and their real output as a terminal window.
 */
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { withDocumentedAddresses } from "../common/guides.js";
import { PROJECT } from "../common/project.js";

const PROMPT = "$ ";

/** Standard output becomes the picture. Setup and waiting write to standard error. */
const SESSION = `
set -e
show() { echo "${PROMPT}$*"; on lb1 env NO_COLOR=1 TERM=dumb script -qec "$*" /dev/null </dev/null; }
{
  join_command=$(on lb1 crm cluster init --yes --name web)
  on lb2 $join_command
  on lb3 $join_command
  for node in lb1 lb2 lb3; do on $node cp examples/three-nodes/haproxy.cfg /etc/haproxy/; done
  for node in lb1 lb2 lb3; do on $node node -e 'http.createServer((_, reply) => reply.end()).listen(8081)' & done
  on lb1 crm setup load-balancer --yes --vip 198.18.0.100 --proxy haproxy
  on lb1 crm setup address --yes --name api --vip 198.18.0.101 --check http://127.0.0.1:8081/ --prefer lb2
  on lb1 crm resource locate lb | grep lb3 || on lb1 crm --wait resource move lb lb3
} >&2
show crm status
echo
echo "${PROMPT}power off lb3"
power off lb3
on client curl -fs --max-time 1 --retry 60 --retry-delay 1 --retry-all-errors http://198.18.0.100/ >&2
until on lb1 crm history latest | grep complete >&2; do sleep 1; done
show crm status
`;

const FONT_SIZE = 13;
const CHARACTER_WIDTH = 0.605 * FONT_SIZE;
const LINE_HEIGHT = 19;
const PADDING = 16;

function recordSession(): string[] {
  const shell = join(PROJECT, "dist/lab/shell/main.js");
  const output = execFileSync(process.execPath, [shell, "-c", SESSION], { cwd: PROJECT, encoding: "utf8" });
  const lines = withDocumentedAddresses(output).trimEnd().split(/\r?\n/);
  return lines.slice(lines.findIndex((line) => line.startsWith(PROMPT)));
}

function lineColor(line: string): string {
  if (line.startsWith(PROMPT)) return "#79c0ff";
  if (/: healthy /.test(line)) return "#7ee787";
  return /WARNING|^offline/.test(line) ? "#e3b341" : "#d0d7de";
}

function drawTerminal(lines: readonly string[]): string {
  const width = Math.ceil(Math.max(...lines.map((line) => line.length)) * CHARACTER_WIDTH) + 2 * PADDING;
  const height = lines.length * LINE_HEIGHT + 2 * PADDING;
  const rows = lines.map((line, index) => {
    // Browsers collapse ordinary spaces in SVG text.
    const text = line.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(" ", "\u00a0");
    const baseline = PADDING + FONT_SIZE + index * LINE_HEIGHT;
    return `<text x="${PADDING}" y="${baseline}" fill="${lineColor(line)}">${text}</text>`;
  });
  const size = `width="${width}" height="${height}" viewBox="0 0 ${width} ${height}"`;
  const font = `font-family="DejaVu Sans Mono, Menlo, Consolas, monospace" font-size="${FONT_SIZE}"`;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" ${size} ${font}>`,
    "<title>A failover in a three-node Quorate cluster</title>",
    '<rect width="100%" height="100%" rx="8" fill="#0d1117"/>',
    ...rows,
    "</svg>\n",
  ].join("\n");
}

writeFileSync(join(PROJECT, "docs/failover.svg"), drawTerminal(recordSession()));
