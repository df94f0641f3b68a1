/** Reads the examples of a page of the manual. See "Test a page of the manual" in CONTRIBUTING.md. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import MarkdownIt from "markdown-it";
import { LabError } from "../common/command.js";
import { PROJECT } from "../common/project.js";

const PAGE_MARKER = /^<!-- tested in the (plain|systemd) lab(?: with (certbot|storage))?(, also as a pair)? -->$/m;
const HIDDEN_STEP = /^\s*<!-- lab:(.*?)-->\s*$/s;
const ATTRIBUTES = ["on", "file", "keys", "exit", "terminal", "answer", "wait", "any-node", "untested"];

export type Action =
  /** Commands with an `answer` run on a terminal. */
  | { readonly kind: "run"; readonly commands: string; readonly answer: string | undefined }
  | { readonly kind: "write"; readonly path: string; readonly text: string }
  | { readonly kind: "replace-keys"; readonly path: string; readonly text: string };

export interface Sample {
  readonly text: string;
  /** Whether one node's name matches another's. */
  readonly anyNode: boolean;
}

export interface Step {
  /** The place in the page, as FILE:LINE. */
  readonly location: string;
  readonly action: Action;
  /** The machines on which the action runs, in turn. `lab` is the shell outside all machines. */
  readonly machines: readonly string[];
  readonly exitCode: number;
  /** Whether the action is repeated until it gives the documented result. */
  readonly waits: boolean;
  readonly samples: Sample[];
}

export interface Page {
  readonly file: string;
  readonly lab: "plain" | "systemd";
  /** The image of the systemd lab, if the page needs more than the usual packages (scripts/debian-image.sh). */
  readonly image?: string;
  /** Whether the page must also be right for a cluster without lb3. */
  readonly alsoAsPair: boolean;
  readonly steps: readonly Step[];
}

type Attributes = ReadonlyMap<string, string>;

/** Returns the pages of the manual that are marked as tested, with paths relative to the project. */
export function readTestedPages(): Page[] {
  const names = readdirSync(join(PROJECT, "docs"), { recursive: true, encoding: "utf8" });
  const files = ["README.md", ...names.filter((name) => name.endsWith(".md")).map((name) => join("docs", name))];
  return files.flatMap((file) => parsePage(file, readFileSync(join(PROJECT, file), "utf8")) ?? []);
}

/** Returns the steps of a page, or undefined if it is not marked as tested. Throws LabError for a malformed block. */
export function parsePage(file: string, markdown: string): Page | undefined {
  const [, lab, image, pair] = PAGE_MARKER.exec(markdown) ?? [];
  if (lab !== "plain" && lab !== "systemd") return undefined;
  const steps = parseSteps(file, markdown, lab === "plain" ? "lab" : "lb1");
  return { file, lab, ...(image && { image }), alsoAsPair: pair !== undefined, steps };
}

/** Returns the steps of a page or of a part of it. Throws LabError for a malformed block. */
export function parseSteps(file: string, markdown: string, defaultMachine: string): Step[] {
  const steps: Step[] = [];
  for (const { type, info, content, map } of new MarkdownIt({ html: true }).parse(markdown, {})) {
    const location = `${file}:${(map?.[0] ?? 0) + 1}`;
    const hidden = type === "html_block" ? HIDDEN_STEP.exec(content)?.[1] : undefined;
    if (hidden !== undefined) steps.push(createStep(location, hidden.trim(), new Map(), "lab"));
    if (type !== "fence") continue;

    const [language, ...words] = info.trim().split(/ +/);
    const attributes = parseAttributes(location, words);
    if (attributes.has("untested")) continue;
    const previous = steps.at(-1);
    if (language === "sh" || attributes.has("file") || attributes.has("keys")) {
      steps.push(createStep(location, content, attributes, defaultMachine));
    } else if (language === "text" && previous?.action.kind === "run") {
      if (content.trim() === "") throw new LabError(`${location}: this sample is empty; paste the real output`);
      previous.samples.push({ text: content, anyNode: attributes.has("any-node") });
    } else {
      throw new LabError(`${location}: this block is no command, output or file; add file=PATH, or untested`);
    }
  }
  return steps;
}

function parseAttributes(location: string, words: readonly string[]): Attributes {
  const attributes = new Map<string, string>();
  for (const word of words) {
    const [name = "", value = ""] = word.split("=");
    if (!ATTRIBUTES.includes(name)) {
      throw new LabError(`${location}: unknown attribute ${name}; use one of ${ATTRIBUTES.join(", ")}`);
    }
    attributes.set(name, value);
  }
  return attributes;
}

function createStep(location: string, text: string, attributes: Attributes, defaultMachine: string): Step {
  const on = attributes.get("on") ?? defaultMachine;
  return {
    location,
    action: createAction(text, attributes),
    machines: on === "all" ? ["lb1", "lb2", "lb3"] : on.split(","),
    exitCode: Number(attributes.get("exit") ?? 0),
    waits: attributes.has("wait"),
    samples: [],
  };
}

function createAction(text: string, attributes: Attributes): Action {
  const path = attributes.get("file");
  if (attributes.has("keys")) return { kind: "replace-keys", path: path ?? "/etc/quorate/quorate.yaml", text };
  if (path !== undefined) return { kind: "write", path, text };
  // An unexpected question is declined, which makes its command fail.
  const answer = attributes.get("answer") ?? (attributes.has("terminal") ? "n" : undefined);
  return { kind: "run", commands: text, answer };
}
