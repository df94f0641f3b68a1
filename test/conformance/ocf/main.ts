/**
 * `npm run conformance -- ocf`: runs `meta-data` and `validate-all` of every third-party OCF agent on this machine, and
 * prints the results. With `--life`, it instead takes selected agents through start, failure and recovery on a lab
 * cluster.
 *
 * Both modes run in the lab's namespaces with a private /etc, /var and /run, so agents leave nothing behind. The survey
 * exits with 0 even if agents misbehave. `--life` exits with 0 only if every agent recovered.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { createCommand, parseOrExit } from "../../../lab/common/command-line.js";
import { labToolsMissing } from "../../../lab/common/tools.js";
import { Lab } from "../../../lab/lab.js";
import { insideLab, onShutdownRequest, runIsolated, whyLabUnavailable } from "../../../lab/namespaces/isolation.js";
import { overlaySystemDirectories } from "../../../lab/namespaces/system-overlay.js";
import { runLifeCycles } from "./life-cycles.js";
import { type AgentFinding, checkAgent, privateExecutor, thirdPartyAgents } from "./survey.js";
import { formatSurvey } from "./table.js";

const DIRECTORY_VARIABLE = "QUORATE_CONFORMANCE_DIRECTORY";
const GRACE_MS = 5000;
const EXIT_SIGTERM = 128 + 15;

async function launch(withLifeCycles: boolean): Promise<number> {
  const unavailableReason =
    process.getuid?.() === 0 ? (labToolsMissing() ?? whyLabUnavailable()) : "root privileges are required";
  if (unavailableReason) {
    console.error(`cannot run the agents: ${unavailableReason}`);
    return 1;
  }
  const directory = mkdtempSync(join(tmpdir(), "quorate-conformance-"));
  const env = { [DIRECTORY_VARIABLE]: directory };
  const code = await runIsolated(fileURLToPath(import.meta.url), process.argv.slice(2), { env, graceMs: GRACE_MS });
  if (code === 0 || !withLifeCycles) rmSync(directory, { recursive: true, force: true });
  else console.log(`logs: ${directory}`);
  return code;
}

async function survey(): Promise<number> {
  const executor = privateExecutor();
  const findings: AgentFinding[] = [];
  for (const agent of thirdPartyAgents()) findings.push(await checkAgent(agent, executor));
  executor.close();
  console.log(formatSurvey(findings).join("\n"));
  if (findings.length > 0) return 0;
  console.error("no agents are installed: apt-get install resource-agents pacemaker-resource-agents");
  return 1;
}

async function testLifeCycles(directory: string): Promise<number> {
  const lab = await Lab.open({ directory, bootDelayMs: 200 });
  try {
    return (await runLifeCycles(lab, (line) => console.log(line))) ? 0 : 1;
  } finally {
    await lab.close();
  }
}

const command = createCommand(
  "npm run conformance -- ocf",
  "Run third-party OCF agents through Quorate's executor.",
).option("--life", "test start, recovery, failover and stop on a lab cluster", false);
const { life } = parseOrExit((args) => command.parse(args, { from: "user" })).opts<{ life: boolean }>();
if (!insideLab()) process.exit(await launch(life));
onShutdownRequest(() => process.exit(EXIT_SIGTERM));
await overlaySystemDirectories();
process.exit(await (life ? testLifeCycles(process.env[DIRECTORY_VARIABLE] ?? "") : survey()));
