/** The words for what the canary test has tested on each port, and for the checks that would test the rest. */

import type { Configuration } from "../../../core/cib/configuration.js";
import type { Gap, Page, PortCoverage } from "../../../core/cib/files/canary-report.js";
import { addressesOf, listSetups } from "../../../core/cib/setups/setups.js";
import type { Coverage } from "../../../core/health/canary/coverage.js";
import type { PortCheck } from "../../../core/health/canary/plan.js";
import { divideGaps, type PortGap, type Touch } from "../../../core/health/canary/touched-gaps.js";
import { listNames } from "../../../core/health/forecast/faults.js";
import { at } from "../../../core/model/collections.js";
import { shellLine, shellQuote } from "../../../core/model/shell.js";
import { readSetup } from "../../../formats/setups/stored.js";
import type { Session } from "../../operations/session.js";

/** With more gaps, as in a range of ports, those of one kind share a line and the check of their first port. */
const MAX_SEPARATE_GAPS = 8;
/** The advice on these gaps names no check. */
const WITHOUT_CHECK: readonly Gap["kind"][] = ["unstated", "removed-paths", "client-addresses"];
const DNS_PORT = 53;
const LITERAL_PATH = /^\/[\w./-]*$/;
const LITERAL_HOST = /^\w[\w.-]*\w$/;

const USUAL_GAPS: Readonly<Record<Gap["kind"], string>> = {
  unstated: "anything",
  replies: "the replies",
  "failing-sites": "the sites that give an error",
  "other-sites": "further sites",
  paths: "other paths",
  "removed-paths": "other paths",
  "client-addresses": "the rules for client addresses",
};

const HEADINGS = {
  result: { tested: "tested", untested: "not tested" },
  preview: { tested: "would test", untested: "would not test" },
};

export interface Edit {
  readonly touches: readonly Touch[];
  /** The checks that may cover the touched paths. */
  readonly checks: readonly PortCheck[];
}

/** Warns of each gap that the edit touches, and then prints the tests and the other gaps in one line. */
export function printCoverage(
  session: Pick<Session, "info" | "warn">,
  configuration: Configuration,
  coverage: Coverage,
  { touches, checks }: Edit,
  occasion: keyof typeof HEADINGS,
): void {
  const { tested, untested } = HEADINGS[occasion];
  const { commandChecks, untriedUpstreams } = coverage;
  const ports = coverage.ports.toSorted((a, b) => a.port - b.port);
  const { touched, usual } = divideGaps(coverage, touches, checks);
  const lineOf = ({ port, gap }: PortGap) =>
    [touched.length <= MAX_SEPARATE_GAPS && port.port, port.protocol, describeGap(gap, port)].join();
  for (const same of Map.groupBy(touched, lineOf).values()) {
    const { port, gap } = at(same, 0);
    const statement = `${untested} on ${namePorts(portsOf(same), ports)}: ${describeGap(gap, port)}`;
    // No check closes this gap, so a warning would never end.
    if (gap.kind === "client-addresses") session.info(`${statement}; try it from a client`);
    else if (gap.kind === "replies" && commandChecks.length > 0)
      session.info(`${statement}, unless the command of the check ${listNames(commandChecks)} asks for them`);
    else session.warn(`${statement}; ${adviseOnGap(gap, port)}`);
  }
  const connections = untriedUpstreams.length > 0 ? [`the connection to ${listNames(untriedUpstreams)}`] : [];
  const namesServer = touches.some((touch) => touch.namesServer);
  for (const each of namesServer ? connections : [])
    session.warn(`${untested}: ${each}; add a --check for a page that it serves`);
  const checkable = touched.filter(({ gap }) => !WITHOUT_CHECK.includes(gap.kind));
  for (const line of new Set(checkable.map(({ port }) => explainChecks(configuration, port)))) session.info(line);
  const tests = listTests(ports);
  const gaps = [...listUsualGaps(usual, ports), ...(namesServer ? [] : connections)];
  const parts = [
    ...(tests.length > 0 ? [`${tested} ${tests.join("; ")}`] : []),
    ...(gaps.length > 0 ? [`${untested}: ${gaps.join("; ")}`] : []),
  ];
  if (parts.length > 0) session.info(parts.join("; "));
}

function portsOf(gaps: readonly PortGap[]): PortCoverage[] {
  return gaps.map(({ port }) => port);
}

/** Ports with the same result share an entry. */
function listTests(ports: readonly PortCoverage[]): string[] {
  const compared = ports.filter(({ gaps }) => gaps.every(({ kind }) => kind !== "unstated"));
  return [...Map.groupBy(compared, describeTests)].map(([tests, same]) => `on ${namePorts(same, ports)}: ${tests}`);
}

function listUsualGaps(gaps: readonly PortGap[], ports: readonly PortCoverage[]): string[] {
  const hasPaths = ports.some(({ roots }) => roots > 0) || gaps.some(({ gap }) => gap.kind === "paths");
  const others = gaps.filter(({ gap }) => gap.kind !== "paths");
  return [
    ...(hasPaths ? ["other paths"] : []),
    ...[...Map.groupBy(others, ({ gap }) => USUAL_GAPS[gap.kind])].map(
      ([subject, same]) => `${subject} on ${namePorts(portsOf(same), ports)}`,
    ),
  ];
}

/** Returns a phrase such as `ports 80, 53/udp`. It names the address if the port has another result on another one. */
function namePorts(ports: readonly PortCoverage[], all: readonly PortCoverage[]): string {
  const label = ({ port, protocol }: PortCoverage) => (protocol === "udp" ? `${port}/udp` : String(port));
  const others = new Set(all.filter((each) => !ports.includes(each)).map(label));
  const names = new Set(
    ports.map((each) => (others.has(label(each)) ? `${label(each)} of ${each.address}` : label(each))),
  );
  return `${names.size > 1 ? "ports" : "port"} ${[...names].join(", ")}`;
}

function describeTests({ roots, handshakes, checks }: PortCoverage): string {
  const times = (test: string, count: number) => (count > 1 ? `${test} for ${count} sites` : test);
  const tests = [
    ...(handshakes > 0 ? [times("the TLS handshake", handshakes)] : []),
    ...(roots > 0 ? [times("the status of GET /", roots)] : []),
    ...checks.map((id) => `the check ${id}`),
  ];
  return tests.join(", ") || "only that the port is open";
}

function describeGap({ kind, examples, count }: Gap, { protocol }: PortCoverage): string {
  const more = count > examples.length ? ` and ${count - examples.length} more` : "";
  const list = (describe: (page: Page) => string) => examples.map(describe).join(", ") + more;
  const paths = () =>
    `${count > 1 ? "the paths" : "the path"} ${list(({ host, path = "" }) => (host ? `${path} of ${host}` : path))}`;
  switch (kind) {
    case "unstated":
      return "anything, because --port does not name it";
    case "replies":
      return protocol === "udp" ? "the replies and the servers" : "the replies";
    case "failing-sites":
      return list(({ host, reply }) => `${host ? `the site ${host}` : "the default site"}, which gives ${reply}`);
    case "other-sites":
      return `${count > 1 ? "the sites" : "the site"} ${list(({ host = "" }) => host)}`;
    case "paths":
      return paths();
    case "removed-paths":
      return `${paths()}, for which the new files no longer have a rule`;
    case "client-addresses":
      return "which client addresses its rules admit";
  }
}

function adviseOnGap(gap: Gap, port: PortCoverage): string {
  if (gap.kind === "unstated") return "add it there if clients use it";
  if (gap.kind === "removed-paths") return "if clients still ask for that, return with `crm file rollback`";
  const listener = port.isBoundToAddress ? `listen on ${loopbackOf(port)} too, and ` : "";
  const condition = gap.kind === "failing-sites" ? "if that is no mistake" : "to test that";
  return `${condition}, ${listener}give the set-up --check ${shellQuote(suggestCheck(gap, port))}`;
}

function loopbackOf({ address, port }: PortCoverage): string {
  return `${address.includes(":") ? "[::1]" : "127.0.0.1"}:${port}`;
}

/** Returns a check for the first example of the gap. Words in capitals are for the administrator to replace. */
function suggestCheck({ kind, examples }: Gap, coverage: PortCoverage): string {
  const { protocol, port } = coverage;
  const endpoint = loopbackOf(coverage);
  if (protocol === "udp" && port === DNS_PORT) return `dns://${endpoint}/NAME`;
  if (protocol === "udp") return `command:UDP_CLIENT ${endpoint}`;
  if (protocol === "tcp" || protocol === "tls") return `command:CLIENT ${endpoint}`;
  const { host, path = kind === "failing-sites" ? "" : "/" } = examples[0] ?? {};
  return [
    `${protocol === "http" ? "http" : "https"}://${endpoint}${LITERAL_PATH.test(path) ? nameExample(path) : "/PATH"}`,
    ...(host ? [`host=${LITERAL_HOST.test(host) ? host : "NAME"}`] : []),
    ...(protocol === "http" ? [] : ["verify=false"]),
  ].join(" ");
}

function nameExample(path: string): string {
  return path !== "/" && path.endsWith("/") ? `${path}PAGE` : path;
}

/** Returns the command that takes the option. It does not quote the existing checks, which may contain passwords. */
function explainChecks(configuration: Configuration, { address }: PortCoverage): string {
  const caution = "a check runs all the time, so choose a request that has no effects";
  const setup = listSetups(configuration).find(({ vips }) => vips.flatMap(addressesOf).includes(address));
  if (!setup) return `without a set-up, --check stands for a resource of the type ocf:quorate:check; ${caution}`;
  const others = readSetup(setup).values.check?.length
    ? `, which must repeat the checks in \`crm setup show ${shellQuote(setup.name)}\``
    : "";
  return `--check is an option of \`crm setup ${shellLine([setup.kind, "--name", setup.name])}\`${others}; ${caution}`;
}
