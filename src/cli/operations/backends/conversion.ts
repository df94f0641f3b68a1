/** Converts between CIB XML and the cluster state that commands work on. */

import { type Configuration, withoutEmptyNodes } from "../../../core/cib/configuration.js";
import { restoreIds } from "../../../core/cib/editing/restore-ids.js";
import { nodeIdsByName } from "../../../core/cib/membership/membership-config.js";
import type { RevisionVersion } from "../../../core/cib/revisions/revision.js";
import { countIssues, describeSize } from "../../../core/cib/validation/limits.js";
import { inputWithSecrets } from "../../../core/client/scheduler-input.js";
import { sum } from "../../../core/model/collections.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { schedulerInputElement } from "../../../formats/cib-xml/print-status.js";
import { CIB_FEATURE_SET, printCib } from "../../../formats/cib-xml/printer.js";
import {
  type CibDocument,
  type ReadCibOptions,
  readCib,
  readConfigurationElement,
} from "../../../formats/cib-xml/reader.js";
import { formatProblem, problemText } from "../../../formats/common/problem.js";
import { childOf, type XmlElement } from "../../../formats/xml/element.js";
import { printXml } from "../../../formats/xml/printer.js";
import { formatDate } from "../../../status/text/date.js";
import { invalidConfiguration } from "../../common/command-error.js";

/** Returns the whole CIB, with its status and passwords but without the values of secrets. */
export function stateElement(state: ClusterState): XmlElement {
  const { version, time, author, configuration } = state.revision;
  return schedulerInputElement(
    { ...inputWithSecrets(state, Date.now()), configuration },
    {
      crm_feature_set: CIB_FEATURE_SET,
      admin_epoch: String(version.epoch),
      epoch: String(version.number),
      num_updates: "0",
      "cib-last-written": formatDate(time),
      "update-user": author,
    },
  );
}

export function versionOf(attributes: XmlElement["attributes"]): RevisionVersion {
  return { epoch: Number(attributes.admin_epoch) || 0, number: Number(attributes.epoch) || 0 };
}

/** Throws CommandError (exit code 78) with the position of each problem. */
export function parseText(text: string, file: string, options?: ReadCibOptions): CibDocument {
  const document = readCib(text, file, options);
  if (document.problems.length === 0) return document;
  throw invalidConfiguration(document.problems.map(formatProblem).join("\n"));
}

/**
 * Returns the parsed CIB like `parseText`, but reports errors without positions, because the user has not seen this XML
 * as a whole.
 */
export function parseElement(element: XmlElement, options?: ReadCibOptions): CibDocument {
  const document = readCib(printXml(element), "", options);
  if (document.problems.length === 0) return document;
  throw invalidConfiguration(document.problems.map(problemText).join("\n"));
}

/**
 * Returns the parsed CIB `after`, which is a change of `before`. The reader ignores invalid and unsupported parts with
 * a warning, and a query would still show them, so a change that adds such a part is refused (exit code 78).
 */
export function parseChange(before: XmlElement, after: XmlElement, options?: ReadCibOptions): CibDocument {
  const document = parseElement(after, options);
  if (document.warnings.length === 0) return document;
  const known = readCib(printXml(before), "", { ...options, notes: false }).warnings.map(problemText);
  const added = document.warnings.map(problemText).filter((warning) => {
    const index = known.indexOf(warning);
    if (index >= 0) known.splice(index, 1);
    return index < 0;
  });
  if (added.length === 0) return document;
  const summary = "nothing was changed, because these parts of the new CIB would have no effect:";
  throw invalidConfiguration([summary, ...added].join("\n"));
}

/**
 * Throws CommandError (exit code 78) if the CIB is certain to exceed a limit of the cluster. The exact sizes are known only
 * after `rebasedConfiguration`, which prints the configuration several times.
 */
export function refuseExcess(cib: XmlElement, { membership }: ClusterState): void {
  const section = childOf(cib, "configuration");
  if (!section) return;
  const excess =
    describeSize("the configuration", valueLength(section)) ??
    countIssues(readConfigurationElement(section), Object.keys(membership.nodes).length)[0]?.message;
  if (excess) throw invalidConfiguration(excess);
}

function valueLength({ attributes, children }: XmlElement): number {
  return (attributes.value?.length ?? 0) + sum(children.map(valueLength));
}

/**
 * Adapts a configuration that was read from XML to the cluster: drops the ids and XML notes that only the round trip
 * through XML has added. Returns the cluster's own configuration object if nothing else differs.
 */
export function rebasedConfiguration(parsed: Configuration, { revision, membership }: ClusterState): Configuration {
  const base = revision.configuration;
  const print = (configuration: Configuration) => printCib(configuration, { nodeIds: nodeIdsByName(membership) });
  const exact = withoutEmptyNodes(parsed);
  const text = print(exact);
  if (text === print(base)) return base;
  const { xmlNotes: _notes, ...restored } = restoreIds(exact, base);
  const candidates = [base, exact].map(({ xmlNotes }) => ({ ...restored, ...(xmlNotes ? { xmlNotes } : {}) }));
  return candidates.find((candidate) => print(candidate) === text) ?? exact;
}
