// Tags: nightly, timed
/**
 * Runs the `sh` code blocks of the short guides on the README's cluster: three nodes, `crm setup load-balancer`, and no
 * fence device. After each section the service must answer, and no resource may be stopped or waiting for a device.
 * The main guides also show output, and test-pages.ts runs them.
 */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { test } from "node:test";
import { PROJECT } from "../../../lab/common/project.js";
import { readTestedPages } from "../../../lab/manual/page.js";
import { whyLabUnavailable } from "../../../lab/namespaces/isolation.js";

const GUIDES = join(PROJECT, "docs/how-to");
/** Ends a guide that waits for something that never happens. */
const TIMEOUT_MS = 600_000;

interface Section {
  readonly guide: string;
  readonly heading: string;
}

const sections = (guide: string, ...headings: string[]): Section[] => headings.map((heading) => ({ guide, heading }));

/** In the order in which they run. */
const SECTIONS: readonly Section[] = [
  ...sections("../reference/checks.md", "Add a check to any resource"),
  ...sections("backends.md", "Take a server out for maintenance"),
  ...sections("tune-failure-detection.md", "Choose a token timeout"),
  ...sections("secrets.md", "Set a secret"),
  ...sections("access-control.md", "Use ACLs"),
];

/** The guides that need more than this cluster, or that have a test of their own. */
const OTHER_GUIDES: Readonly<Record<string, string>> = {
  "backups-keys-upgrades.md": "backup.test.ts, cluster-setup.test.ts and test/release/upgrade-*.test.ts",
  "bgp-anycast.md": "needs a router",
  "cloud.md": "needs a cloud",
  "etcd.md": "needs etcd",
  "fencing.md": "needs a fence device",
  "install.md": "apt-install.test.ts",
  "migrate-from-keepalived.md": "keepalived-takeover.test.ts",
  "migrate-from-pacemaker.md": "pacemaker-takeover.test.ts",
  "nfs.md": "test/vm/nfs.test.ts",
  "nodes.md": "the last step of this test",
  "two-sites.md": "two-sites.test.ts",
  "work-offline.md": "needs no cluster",
};

const SET_UP = `
set -e; exec 2>&1
join=$(on lb1 crm cluster init --yes -q --name web </dev/null | tail -n 1)
for node in lb2 lb3; do on $node $join -q; done
for node in lb1 lb2 lb3; do on $node cp examples/three-nodes/haproxy.cfg /etc/haproxy/; done
on lb1 crm setup load-balancer --vip 198.18.0.100 --proxy haproxy --yes
on lb1 crm resource locate lb-vip | grep -q lb1 || on lb1 crm --wait resource move lb-vip lb1
eventually() { local end=$((SECONDS + 30)); until "$@"; do [ $SECONDS -lt $end ] || return 1; sleep 0.2; done; }
is_served() { on client curl -fsm 1 http://198.18.0.100/ >/dev/null; }
is_sound() { is_served && ! on lb1 crm_mon -s | grep -E 'CRIT|fenc'; }
`;

/** The files, the service and the resource that the guides assume. */
const EXAMPLES = `
for node in lb1 lb2 lb3; do on $node setsid -f node dist/lab/programs/web-server.js $node 8080 >/dev/null 2>&1; done
printf /run/app.state >"$LAB/password.txt"
on lb1 crm configure primitive app ocf:quorate:Dummy meta requires=quorum
`;

/** After a removal and without another `crm setup`, the remaining pair fails over. */
const SHRINK = `
on lb3 crm cluster stop
on lb1 crm --yes cluster remove lb3
on lb1 crm status | grep 'lb-vip.*: availability mode'
power off "$(on lb1 crm resource locate lb-vip | awk '{ print $NF }')"
eventually is_served
`;

/** The section's commands, with this cluster's names in place of the guide's examples. */
function commandsOf({ guide, heading }: Section): string {
  const text = readFileSync(join(GUIDES, guide), "utf8")
    .split(/^## /m)
    .find((each) => each.startsWith(`${heading}\n`));
  const blocks = [...(text ?? "").matchAll(/^ *```(\w*)\n(.*?)\n *```$/gms)];
  const commands = blocks.flatMap(([, language, body = ""]) => (language === "sh" || language === "" ? body : []));
  assert.ok(commands.length > 0, `${guide} has no commands under "${heading}"`);
  return commands
    .join("\n")
    .replace(/^(INFO:|usermod) .*$/gm, "")
    .replace("fence-lb1 set password", "app set state")
    .replace("meta:web:", "meta:lb-vip:")
    .replace(/(?<= )(web|vip)(?=\s|$|\.monitor)/g, "lb-vip")
    .replaceAll(" app/", " servers/");
}

function stepOf(section: Section): string {
  return [
    `echo "=== ${section.guide}: ${section.heading}"`,
    `cat >"$LAB/section.sh" <<'END_OF_SECTION'\n${commandsOf(section)}\nEND_OF_SECTION`,
    `on lb1 sh -c 'cd "$LAB" && bash -ex section.sh' </dev/null`,
    "eventually is_sound",
  ].join("\n");
}

test("every how-to guide is run here, or has a reason why not", () => {
  const tested = readTestedPages().map(({ file }) => relative("docs/how-to", file));
  const listed = new Set([...tested, ...SECTIONS.map(({ guide }) => guide), ...Object.keys(OTHER_GUIDES)]);
  assert.deepEqual(readdirSync(GUIDES).sort(), [...listed].filter((guide) => !guide.startsWith("../")).sort());
});

test("the how-to guides work on the README's cluster", { skip: whyLabUnavailable() }, () => {
  const script = [SET_UP, EXAMPLES, ...SECTIONS.map(stepOf), SHRINK].join("\n");
  const { status, stdout } = spawnSync(process.execPath, [join(PROJECT, "dist/lab/shell/main.js"), "-c", script], {
    cwd: PROJECT,
    encoding: "utf8",
    timeout: TIMEOUT_MS,
  });
  assert.equal(status, 0, stdout.slice(Math.max(0, stdout.lastIndexOf("=== "))));
});
