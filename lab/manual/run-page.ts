/** Runs the examples of a page of the manual in a lab of their own. */
import { setTimeout as delay } from "node:timers/promises";
import { isMap, parseDocument } from "yaml";
import { LabError } from "../common/command.js";
import { DOCUMENTED_SUBNET, LAB_SUBNET, withDocumentedAddresses } from "../common/guides.js";
import { monotonicMs } from "../common/monotonic.js";
import { LabShell, quote, type ShellResult } from "./lab-shell.js";
import type { Action, Page, Step } from "./page.js";
import { findWrongLine } from "./samples.js";

const WAIT_MS = 45_000;
const POLL_MS = 1000;

/** Returns one message for each place where the page is wrong. Prints every step with its output. */
export async function runPage(page: Page, print: (text: string) => void): Promise<string[]> {
  const image = page.image === undefined ? [] : [`--${page.image}`];
  const shell = new LabShell(page.lab === "systemd" ? ["--systemd", "--bare", ...image] : []);
  const run = async (commands: string): Promise<ShellResult> => {
    if (page.lab === "plain") return shell.run(commands);
    const { exitCode, output } = await shell.run(commands.replaceAll(DOCUMENTED_SUBNET, LAB_SUBNET));
    return { exitCode, output: withDocumentedAddresses(output) };
  };
  const errors: string[] = [];
  try {
    // Discards the lab's welcome text.
    await run("true");
    for (const step of page.steps) {
      for (const machine of step.machines) {
        print(`--- ${step.location} on ${machine}\n${describeAction(step.action)}`);
        const result = await runStep(step, machine, run);
        const found = findErrors(step, result);
        print([result.output.trimEnd(), ...found].join("\n"));
        errors.push(...found);
      }
    }
  } finally {
    await shell.close();
  }
  return errors;
}

type Run = (commands: string) => Promise<ShellResult>;

async function runStep(step: Step, machine: string, run: Run): Promise<ShellResult> {
  const deadline = monotonicMs() + (step.waits ? WAIT_MS : 0);
  for (;;) {
    const result = await perform(step.action, machine, run);
    if (monotonicMs() >= deadline || findErrors(step, result).length === 0) return result;
    await delay(POLL_MS);
  }
}

async function perform(action: Action, machine: string, run: Run): Promise<ShellResult> {
  switch (action.kind) {
    case "run": {
      const command = onMachine(machine, action.commands);
      return run(action.answer === undefined ? command : `answer ${action.answer} ${quote(command)}`);
    }
    case "write": {
      const path = quote(action.path);
      return run(onMachine(machine, `mkdir -p "$(dirname ${path})"; printf %s ${quote(action.text)} >${path}`));
    }
    case "replace-keys": {
      const old = await run(onMachine(machine, `cat ${quote(action.path)}`));
      if (old.exitCode !== 0) return old;
      return perform({ kind: "write", path: action.path, text: replaceKeys(old.output, action.text) }, machine, run);
    }
  }
}

function onMachine(machine: string, commands: string): string {
  if (machine === "lab") return commands;
  // Only nodes with systemd have a home directory of their own. The other machines see the host's.
  const enterDirectory = 'cd "$LAB" 2>/dev/null || cd /root';
  return `on ${machine} bash -ec ${quote(`${enterDirectory}; ${commands}`)}`;
}

/** Returns the YAML file with the top-level keys of the excerpt in place of its own. */
function replaceKeys(file: string, excerpt: string): string {
  const document = parseDocument(file);
  const { contents, errors } = parseDocument(excerpt);
  if (errors.length > 0 || !isMap(contents)) throw new LabError(`this is not a YAML mapping:\n${excerpt}`);
  for (const { key, value } of contents.items) document.set(String(key), value);
  return document.toString({ lineWidth: 0 });
}

function findErrors(step: Step, { exitCode, output }: ShellResult): string[] {
  const wrongLines = step.samples.flatMap((sample) => findWrongLine(sample, output) ?? []);
  const errors = wrongLines.map((line) => `the output lacks this line, or the one before it is longer: ${line}`);
  if (exitCode !== step.exitCode) errors.unshift(`the exit code is ${exitCode}, not ${step.exitCode}`);
  return errors.map((error) => `WRONG ${step.location}: ${error}`);
}

function describeAction(action: Action): string {
  return action.kind === "run" ? action.commands.trimEnd().replace(/^/gm, "$ ") : `(writes ${action.path})`;
}
