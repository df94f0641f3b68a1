/**
 * Writes an edited CIB to a running cluster, which stores only the `<configuration>`. A change to another part is
 * refused or reported, so that it is never lost silently.
 */

import { readNodeName } from "../../../formats/cib-xml/configuration.js";
import { childOf, type XmlElement } from "../../../formats/xml/element.js";
import { isSameXml } from "../../../formats/xml/tree.js";
import { invalidConfiguration, notSupported } from "../../common/command-error.js";
import type { CibXml } from "../../operations/backends/backend.js";
import type { Session } from "../../operations/session.js";
import { compareCibVersions } from "./versions.js";

/** The attributes of `<cib>` that the cluster sets itself. A saved CIB or a patch repeats their earlier values. */
const MAINTAINED_ATTRIBUTES: ReadonlySet<string> = new Set([
  ...["admin_epoch", "epoch", "num_updates", "validate-with", "crm_feature_set", "have-quorum", "dc-uuid"],
  ...["cib-last-written", "update-origin", "update-client", "update-user", "execution-date", "no-quorum-panic"],
]);

interface LiveWrite {
  readonly comment: string;
  /** Whether the input may be a saved CIB, whose status is usually out of date rather than edited. */
  readonly isWhole: boolean;
  readonly isPatch: boolean;
}

export async function writeLiveCib(session: Session, cib: XmlElement, base: CibXml, write: LiveWrite): Promise<void> {
  const isChanged = (tag: string) => !isSameXml(childOf(cib, tag), childOf(base.element, tag));
  refuseUnknownParts(cib);
  const hasNoStatus = !childOf(cib, "status")?.children.length;
  // A patch from the live CIB to a shadow deletes the whole status, because the shadow has none.
  const isCopy = (write.isWhole && isChanged("configuration")) || (write.isPatch && hasNoStatus);
  const omitsStatus = write.isWhole && hasNoStatus;
  const writesStatus = isChanged("status") && !omitsStatus;
  if (writesStatus && !isCopy)
    throw notSupported(
      "changing the status section of a running cluster",
      "use `crm_attribute --lifetime reboot` or `crm_resource --cleanup`, or add `--scope configuration`",
    );
  checkNodeList(session, cib, base.element);
  const advancesVersion = compareCibVersions(cib, base.element) > 0;
  if (isChanged("configuration") || !advancesVersion) await session.writeCibXml(cib, base, write.comment);
  else {
    const { configuration } = (await session.state()).revision;
    await session.request({ kind: "replace-configuration", configuration, base: base.version, comment: write.comment });
  }
  if (writesStatus) session.warn("only the configuration was replaced; the cluster keeps its own status section");
  if (cib.attributes.admin_epoch !== base.element.attributes.admin_epoch)
    session.warn("admin_epoch was not changed, because the cluster assigns it; epoch was increased instead");
}

/**
 * Refuses a change that only adds or removes nodes, and otherwise warns of added ones. `<nodes>` lists the members of
 * the cluster, so an entry without settings can be neither added nor removed.
 */
function checkNodeList(session: Session, cib: XmlElement, current: XmlElement): void {
  const sections = (root: XmlElement) => childOf(root, "configuration")?.children ?? [];
  const nodes = (root: XmlElement) => sections(root).find(({ tag }) => tag === "nodes")?.children ?? [];
  const onlyIn = (root: XmlElement, other: XmlElement) =>
    nodes(root)
      .filter(({ children }) => children.length === 0)
      .map(readNodeName)
      .filter((name) => !nodes(other).some((node) => readNodeName(node) === name));
  const added = onlyIn(cib, current);
  const names = [...added, ...onlyIn(current, cib)];
  const advice = "use `crm cluster add NODE ADDRESSES` or `crm cluster remove NODE`";
  const isOnlyChange = sections(cib).every(
    (section, index) => section.tag === "nodes" || isSameXml(section, sections(current)[index]),
  );
  if (names.length > 0 && isOnlyChange) throw notSupported(`adding or removing ${names.join(", ")} in <nodes>`, advice);
  if (added.length > 0) session.warn(`not members of the cluster, and left out: ${added.join(", ")}; ${advice}`);
}

function refuseUnknownParts(cib: XmlElement): void {
  const attribute = Object.keys(cib.attributes).find((name) => !MAINTAINED_ATTRIBUTES.has(name));
  if (attribute !== undefined) throw notSupported(`the attribute ${attribute} of <cib>`, "remove it from the input");
  const misplaced = cib.children.find(
    (child) => !["configuration", "status"].includes(child.tag) || childOf(cib, child.tag) !== child,
  );
  if (misplaced) throw invalidConfiguration(`<${misplaced.tag}> is not allowed in <cib>; add --scope`);
}
