/**
 * `npm run conformance -- fence-agents [FORM...]`: gives the installed Pacemaker and Quorate the same fence devices, and
 * compares what the agents receive. Exits with 0 only if every call means what agent-kinds.ts expects.
 *
 * Each step runs in a lab of its own, which has no route to any other host.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { Argument } from "commander";
import { createCommand, parseOrExit } from "../../../lab/common/command-line.js";
import { labToolsMissing } from "../../../lab/common/tools.js";
import { insideLab, onShutdownRequest, runIsolated, whyLabUnavailable } from "../../../lab/namespaces/isolation.js";
import { FORM_NAMES, type Form, type Stack } from "../../unit/core/resources/fencing/agent-kinds.js";
import { recordedCalls, savedMetadata, saveMetadata } from "./recorders.js";
import { record } from "./recording.js";
import { checkProfiles, compare, describeContext, type Recording } from "./report.js";

const GRACE_MS = 5000;
const EXIT_SIGTERM = 128 + 15;

async function compareClusters(forms: readonly Form[], directory: string): Promise<readonly string[]> {
  const runInLab = async (...step: readonly string[]): Promise<void> => {
    const code = await runIsolated(fileURLToPath(import.meta.url), [directory, ...step], { graceMs: GRACE_MS });
    if (code !== 0) throw new Error(`the step "${step.join(" ")}" has failed; its logs are in ${directory}`);
  };
  await runInLab("metadata");
  const agents = savedMetadata(directory);
  if (agents.size === 0) return ["no agent prints metadata: install fence-agents"];
  console.log(`${agents.size} agents print metadata`);
  const surprises = [...checkProfiles(agents)];
  const recordings: Recording[] = [];
  for (const form of forms) {
    const callsOf = async (stack: Stack): Promise<Recording[Stack]> => {
      await runInLab(stack, form);
      return recordedCalls(join(directory, `${stack}-${form}`));
    };
    const recording = { pacemaker: await callsOf("pacemaker"), quorate: await callsOf("quorate") };
    const report = compare(form, agents, recording);
    console.log(report.lines.join("\n"));
    recordings.push(recording);
    surprises.push(...report.surprises);
  }
  console.log(describeContext(recordings).join("\n"));
  return surprises;
}

async function launch(): Promise<number> {
  const command = createCommand(
    "npm run conformance -- fence-agents",
    "Compare what fence agents receive from Pacemaker and from Quorate.",
  )
    .addArgument(new Argument("[form...]", "the forms of device to compare; by default, all").choices(FORM_NAMES))
    .option("--keep", "keep the recorded calls and the logs", false);
  const parsed = parseOrExit((args) => command.parse(args, { from: "user" }));
  const unavailableReason =
    process.getuid?.() === 0 ? (labToolsMissing() ?? whyLabUnavailable()) : "root privileges are required";
  if (unavailableReason) {
    console.error(`cannot run the clusters: ${unavailableReason}`);
    return 1;
  }
  const directory = mkdtempSync(join(tmpdir(), "quorate-fence-agents-"));
  const surprises = await compareClusters(parsed.args.length > 0 ? (parsed.args as Form[]) : FORM_NAMES, directory);
  for (const surprise of surprises) console.log(`UNEXPECTED ${surprise}`);
  if (surprises.length > 0 || parsed.opts<{ keep: boolean }>().keep) console.log(`calls and logs: ${directory}`);
  else rmSync(directory, { recursive: true, force: true });
  return surprises.length > 0 ? 1 : 0;
}

if (!insideLab()) process.exit(await launch());
onShutdownRequest(() => process.exit(EXIT_SIGTERM));
const [directory, step, form] = process.argv.slice(2) as [string, Stack | "metadata", Form];
if (step === "metadata") for (const agent of await saveMetadata(directory)) console.log(`${agent} prints no metadata`);
else await record(step, form, directory, join(directory, `${step}-${form}`));
process.exit(0);
