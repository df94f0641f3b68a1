/** `crm_rule`: tells whether a rule's date condition holds. pcs uses it to hide expired constraints. See crm_rule(8). */

import type { DateCondition, Rule } from "../../core/cib/configuration.js";
import { dateHolds, periodOf } from "../../core/resources/scheduler/resolve/dates.js";
import { readRule } from "../../formats/cib-xml/attribute-sets.js";
import { ElementReader } from "../../formats/cib-xml/attribute-values.js";
import { printCib } from "../../formats/cib-xml/printer.js";
import { CibProblems } from "../../formats/cib-xml/problems.js";
import { element, type XmlElement } from "../../formats/xml/element.js";
import { readXml } from "../../formats/xml/reader.js";
import { CommandError, noSuchObject, usageError } from "../common/command-error.js";
import type { ParsedOptions } from "../common/command-line.js";
import { ExitCode } from "../common/exit-codes.js";
import type { CommandOutput } from "../common/output.js";
import { readText } from "../operations/configuration-text.js";
import type { Session } from "../operations/session.js";
import { defineTool } from "../operations/tool.js";
import { readDate } from "./iso8601.js";

export const crmRule = defineTool({
  name: "crm_rule",
  usage: "--check --rule ID [options]",
  description:
    "Check the date condition of a rule. Exits with 0 if it is in effect, 110 if it has expired, 111 if it is not yet " +
    "in effect, and 3 if that does not depend on a single period.",
  options: {
    Options: [
      ["-c, --check", "Check the rules."],
      ["-r, --rule <id...>", "The rule. Can be repeated."],
      ["-d, --date <date>", "Check at this time instead of now."],
      ["-X, --xml-text <xml>", "Read this CIB instead of the cluster's; - means standard input."],
    ],
  },
  run,
});

const IN_EFFECT = { code: ExitCode.ok, text: "is still in effect" };
const EXPIRED = { code: ExitCode.expired, text: "is expired" };
const NOT_YET_IN_EFFECT = { code: ExitCode.notYetInEffect, text: "has not yet taken effect" };

async function run(options: ParsedOptions, session: Session): Promise<CommandOutput> {
  if (!options.has("check") || !options.has("rule")) throw usageError("no rule to check: add --check --rule ID");
  const date = options.get("date");
  const now = date === undefined ? Date.now() : readDate(date);
  const cib = await readInput(options.get("xml-text"), session);
  const results = options.all("rule").map((id) => ({ id, ...checkRule(findRule(cib, id), now) }));
  return {
    lines: results.map(({ id, text }) => `Rule ${id} ${text}`),
    xml: results.map(({ id, code }) => element("rule-check", { "rule-id": id, rc: code })),
    exitCode: results.findLast(({ code }) => code !== ExitCode.ok)?.code ?? ExitCode.ok,
  };
}

async function readInput(given: string | undefined, session: Session): Promise<XmlElement> {
  const text = given ?? printCib((await session.state()).revision.configuration);
  const result = readXml(text === "-" ? await readText("-") : text);
  if (result.kind === "error") throw new CommandError(ExitCode.data, `--xml-text: ${result.message}`);
  return result.root;
}

function findRule(cib: XmlElement, id: string): Rule {
  const search = (parent: XmlElement): XmlElement[] =>
    parent.tag === "rule" && parent.attributes.id === id ? [parent] : parent.children.flatMap(search);
  const [rule] = search(cib);
  if (!rule) throw noSuchObject(`no rule has the id ${id}`);
  return readRule(new ElementReader(new CibProblems("", "CIB")), rule);
}

function checkRule(rule: Rule, now: number): { readonly code: number; readonly text: string } {
  const periods = requiredPeriods(rule);
  if (periods.length === 0) {
    const reason = "it requires no single period of time; `crm why RSC NODE` shows which rules apply";
    throw new CommandError(ExitCode.unimplemented, `cannot tell whether rule ${rule.id} is in effect: ${reason}`);
  }
  if (periods.every((condition) => dateHolds(condition, now))) return IN_EFFECT;
  return periods.some((condition) => periodOf(condition).until <= now) ? EXPIRED : NOT_YET_IN_EFFECT;
}

/** Returns the date conditions without which the rule is false, apart from recurring ones. */
function requiredPeriods({ boolean, conditions }: Rule): readonly DateCondition[] {
  if (boolean === "or" && conditions.length > 1) return [];
  return conditions.flatMap((condition) => {
    if (condition.kind === "rule") return requiredPeriods(condition);
    return condition.kind === "date" && condition.operation !== "date_spec" ? [condition] : [];
  });
}
