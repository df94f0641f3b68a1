/**
 * The commands of cibadmin that change the CIB. Each reads the CIB, edits it and writes it with compare-and-swap. After
 * a concurrent change it starts again, and then fails only if its input names the version that has been superseded.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { CIB_SCHEMA } from "../../../formats/cib-xml/printer.js";
import { upgradeCib } from "../../../formats/cib-xml/upgrade.js";
import { element, type XmlElement } from "../../../formats/xml/element.js";
import { elementAt, updateAt } from "../../../formats/xml/tree.js";
import { CommandError, noSuchObject, unsafe, usageError } from "../../common/command-error.js";
import type { ParsedOptions } from "../../common/command-line.js";
import { ExitCode } from "../../common/exit-codes.js";
import type { Session } from "../../operations/session.js";
import { createElement, deleteAddresses, deleteElement, modifyElement, replaceElement } from "./edits.js";
import { parseXmlInput, readXmlInput } from "./input.js";
import { writeLiveCib } from "./live-write.js";
import { requireMatches, scopeName, sectionAddress, selectTargets, withSection } from "./selection.js";
import { applyCibPatch, requireNotOlder } from "./versions.js";

export const CHANGE_COMMANDS = [
  "create",
  "modify",
  "replace",
  "patch",
  "delete",
  "delete-all",
  "bump",
  "upgrade",
] as const;

type ChangeCommand = (typeof CHANGE_COMMANDS)[number];

/** In each round one of the competing writers succeeds, so this is also how many of them are certain to. */
const MAX_ATTEMPTS = 50;
const MAX_BACKOFF_MS = 500;

export async function changeCib(command: ChangeCommand, options: ParsedOptions, session: Session): Promise<void> {
  if ((command === "delete-all" || command === "upgrade") && !options.has("force"))
    throw unsafe(`--${command} can change the whole CIB; add --force to confirm`);
  const needsInput = !["bump", "upgrade"].includes(command) && !(command.startsWith("delete") && options.has("xpath"));
  const input = needsInput ? await readInput(options) : undefined;
  // The input can contain passwords, so it stays out of the history.
  const scope = scopeName(options);
  const comment = `cibadmin --${command}${scope === undefined ? "" : ` --scope ${scope}`}`;
  const isWhole = command === "replace" && input?.tag === "cib" && scope === undefined;
  const isPatch = command === "patch";
  for (let attempt = 1; ; attempt++) {
    const base = await session.readCibXml();
    const edited = await (input
      ? applyInput(command, base.element, input, options)
      : applyCommand(command, base.element, options));
    const changed = session.isLive ? withClusterAdminEpoch(edited, base.element) : edited;
    requireNotOlder(changed, base.element);
    try {
      if (session.isLive) return await writeLiveCib(session, changed, base, { comment, isWhole, isPatch });
      return await session.writeCibXml(changed, base, comment);
    } catch (error) {
      const isConflict = error instanceof CommandError && error.exitCode === ExitCode.outdated;
      if (!isConflict || attempt === MAX_ATTEMPTS) throw error;
      await sleep(Math.random() * Math.min(20 * attempt, MAX_BACKOFF_MS));
    }
  }
}

/**
 * Returns the CIB with the cluster's admin_epoch if its own is 0. Our admin_epoch is the membership epoch, while
 * Pacemaker's stays 0 unless an administrator raises it. A CIB that was written from scratch or saved from Pacemaker is
 * therefore compared by its epoch alone.
 */
function withClusterAdminEpoch(cib: XmlElement, current: XmlElement): XmlElement {
  if (cib.attributes.admin_epoch !== "0") return cib;
  return withAttributes(cib, { admin_epoch: current.attributes.admin_epoch });
}

async function applyCommand(command: ChangeCommand, cib: XmlElement, options: ParsedOptions): Promise<XmlElement> {
  if (command === "bump") return withAttributes(cib, { epoch: Number(cib.attributes.epoch ?? 0) + 1 });
  if (command === "upgrade") return upgrade(cib);
  const matches = await selectTargets(cib, options);
  return deleteAddresses(cib, command === "delete-all" ? matches : matches.slice(0, 1));
}

async function applyInput(
  command: ChangeCommand,
  original: XmlElement,
  input: XmlElement,
  options: ParsedOptions,
): Promise<XmlElement> {
  if (command === "patch") return applyCibPatch(original, input, true);
  if (command.startsWith("delete")) {
    const [scope] = await selectTargets(original, options);
    return scope ? deleteElement(original, scope, input) : original;
  }
  if (command === "create" && scopeName(options) === undefined && !options.has("xpath"))
    throw noSuchObject("--create needs the parent of the new element: add --scope SECTION or --xpath EXPRESSION");
  const cib = withSection(original, scopeName(options));
  const [scope] = requireMatches(await selectTargets(cib, options), options);
  const content = sectionOf(input, options);
  if (command === "create") return createElement(cib, scope, content);
  if (command === "modify") return modifyElement(cib, scope, content, options.has("allow-create"));
  return options.has("xpath") ? updateAt(cib, scope, () => content) : replaceElement(cib, scope, content);
}

/** Returns the section that `--scope` selects if the input is a whole CIB, and otherwise the input. */
function sectionOf(input: XmlElement, options: ParsedOptions): XmlElement {
  if (input.tag !== "cib") return input;
  const address = sectionAddress(input, scopeName(options));
  if (!address) throw noSuchObject(`the input has no <${scopeName(options)}> section`);
  return elementAt(input, address);
}

function upgrade(cib: XmlElement): XmlElement {
  const schema = cib.attributes["validate-with"] ?? "";
  const isCurrent = /^pacemaker-\d/.test(schema) && schema.localeCompare(CIB_SCHEMA, "en", { numeric: true }) >= 0;
  return isCurrent ? cib : withAttributes(upgradeCib(cib), { "validate-with": CIB_SCHEMA });
}

function withAttributes(cib: XmlElement, attributes: Parameters<typeof element>[1]): XmlElement {
  return element(cib.tag, { ...cib.attributes, ...attributes }, cib.children);
}

/** Returns the XML from `--xml-file`, `--xml-text` or `--xml-pipe`. Unreadable input has Pacemaker's exit code, 78. */
async function readInput(options: ParsedOptions): Promise<XmlElement> {
  const file = options.get("xml-file");
  if (file !== undefined) return readXmlInput(file, ExitCode.invalidConfiguration);
  const text = options.get("xml-text");
  if (text !== undefined) return parseXmlInput(text, "--xml-text", ExitCode.invalidConfiguration);
  if (options.has("xml-pipe")) return readXmlInput("-", ExitCode.invalidConfiguration);
  throw usageError("no input given: add --xml-text XML, --xml-file FILE or --xml-pipe");
}
