/** Finds what would gain a meaning, or lose a restriction, when Quorate loads a configuration of Pacemaker. */
import type { Configuration } from "../../../core/cib/configuration.js";
import { findIgnoredDenials } from "../../../formats/cib-xml/access.js";
import { listQuorateSettings } from "../../../formats/cib-xml/quorate-options.js";
import { readXml } from "../../../formats/xml/reader.js";
import { unsafe } from "../../common/command-error.js";

/** The response to a finding that could give one of Pacemaker's users more rights. The others are always warnings. */
export type ImportPolicy = "refuse" | "warn";

/**
 * Returns warnings about settings that Quorate treats differently from Pacemaker, or throws CommandError if the policy
 * refuses them. `configuration` was read from `text`.
 */
export function reviewImport(text: string, configuration: Configuration, policy: ImportPolicy): string[] {
  const xml = readXml(text, { lenient: true });
  const findings = [
    ...listQuorateSettings(configuration).map(({ owner, name, value, actsAsRoot }) => ({
      message: `${owner}: Pacemaker ignores ${name}=${value}, but Quorate acts on it${actsAsRoot ? ", possibly as root" : ""}`,
      grantsRights: actsAsRoot,
    })),
    ...(xml.kind === "ok" ? findIgnoredDenials(xml.root) : []).map(({ group, role }) => ({
      message: `Quorate has no ACLs for groups, so the role ${role} would deny nothing to ${group}: give it to each member`,
      grantsRights: true,
    })),
  ];
  const refused = findings.filter(({ grantsRights }) => grantsRights && policy === "refuse");
  if (refused.length === 0) return findings.map(({ message }) => message);
  const advice = "nothing was changed; remove that from Pacemaker's configuration, or accept it with --force";
  throw unsafe([...refused.map(({ message }) => message), advice].join("\n"));
}
