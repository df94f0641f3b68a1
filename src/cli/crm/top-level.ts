/** The commands of `crm` that have no level. */
import type { CommandOption, Commands } from "./command.js";
import { EXPLAIN, WHY } from "./resource/explain.js";
import { STATUS } from "./status.js";

const REPORT_OPTIONS: readonly CommandOption[] = [
  {
    flags: "-f, --from <time>",
    summary:
      "Start time, such as 2026-11-21T09:28, 09:28, yesterday, or 2h for two hours ago (default: 12 hours before the end).",
  },
  { flags: "-t, --to <time>", summary: "End time (default: now)." },
  { flags: "-l, --log <file...>", summary: "Include this log file." },
  { flags: "-E, --extra <file...>", summary: "Include this additional file." },
  {
    flags: "-p, --secret <name...>",
    summary: "Also mask the values of parameters that match this pattern, such as usern*.",
  },
  { flags: "-s, --sanitize", summary: "Ignored: passwords are always masked.", isInapplicable: true },
  { flags: "-S, --single-node", summary: "Ignored: one node's report covers the whole cluster.", isInapplicable: true },
  { flags: "-Q, --quick", summary: "Ignored: no slow steps are performed.", isInapplicable: true },
  {
    flags: "-n, --nodes <names>",
    summary: "Not supported: one node's report covers the whole cluster.",
    isInapplicable: true,
  },
  { flags: "-u, --user <name>", summary: "Not supported: the report does not use SSH.", isInapplicable: true },
  {
    flags: "-L, --look-for <pattern>",
    summary: "Not supported: search the log in the report with grep.",
    isInapplicable: true,
  },
  { flags: "-M, --no-own-log", summary: "Omit the daemon's log." },
  { flags: "-d, --directory", summary: "Create a directory instead of an archive." },
];

export const TOP_LEVEL: Commands = {
  status: STATUS,
  verify: {
    arguments: "[scores]",
    summary: "Validate the configuration and show what the cluster would do next.",
    run: async (call) => (await import("./preview.js")).verify(call),
  },
  simulate: {
    summary: "Show what the cluster would do if nodes left, failed or joined.",
    options: [
      { flags: "--down <node...>", summary: "Simulate a clean shutdown of this node." },
      { flags: "--fail <node...>", summary: "Simulate the loss of this node, which requires fencing." },
      { flags: "--up <node...>", summary: "Simulate this node coming online." },
    ],
    run: async (call) => (await import("./preview.js")).simulate(call),
  },
  report: {
    arguments: "[destination]",
    summary: "Collect the journal, configuration, status, versions and daemon log in an archive for troubleshooting.",
    options: REPORT_OPTIONS,
    run: async (call) => (await import("./report/report.js")).report(call),
  },
  explain: EXPLAIN,
  why: WHY,
};
