/** The version of a CIB, and patches that are tied to a version. */
import { createHash } from "node:crypto";
import { diffXml } from "../../../formats/xml/diff.js";
import { childOf, element, type XmlElement } from "../../../formats/xml/element.js";
import { applyPatch, PatchError } from "../../../formats/xml/patch.js";
import { printXmlFlat } from "../../../formats/xml/printer.js";
import { CommandError, commandFailed } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";

/** The attributes of `<cib>` that make up its version, most significant first. */
const VERSION_ATTRIBUTES = ["admin_epoch", "epoch", "num_updates"];

function versionOf(holder: XmlElement | undefined): readonly number[] {
  return VERSION_ATTRIBUTES.map((name) => Number(holder?.attributes[name]) || 0);
}

/** Returns a negative number if `left` is older than `right`, a positive one if it is newer, and otherwise 0. */
export function compareCibVersions(left: XmlElement | undefined, right: XmlElement | undefined): number {
  const other = versionOf(right);
  return versionOf(left).reduce((order, part, index) => order || part - (other[index] as number), 0);
}

/** Throws CommandError (exit code 103) if `update` has an older version than `cib`. */
export function requireNotOlder(update: XmlElement | undefined, cib: XmlElement): void {
  if (compareCibVersions(update, cib) >= 0) return;
  const [given, current] = [update, cib].map((each) => versionOf(each).join("."));
  throw new CommandError(
    ExitCode.outdated,
    `Update was older than existing configuration (${given}, but the CIB is at ${current}); ` +
      "query the CIB again and repeat the change",
  );
}

/** Returns undefined if nothing differs. A patch without versions applies to any version of the CIB. */
export function createCibPatch(before: XmlElement, after: XmlElement, withVersions: boolean): XmlElement | undefined {
  const changes = diffXml(before, withVersions ? after : withVersionOf(before, after));
  if (changes.length === 0) return undefined;
  const version = element("version", {}, [versionElement("source", before), versionElement("target", after)]);
  return element("diff", { format: 2 }, withVersions ? [version, ...changes] : changes);
}

function versionElement(tag: string, cib: XmlElement): XmlElement {
  return withVersionOf(cib, element(tag));
}

function withVersionOf(source: XmlElement, target: XmlElement): XmlElement {
  const version = Object.fromEntries(VERSION_ATTRIBUTES.map((name) => [name, source.attributes[name]]));
  return element(target.tag, { ...target.attributes, ...version }, target.children);
}

/** Applies a patch. With `checkVersions`, a patch that names versions must start at the CIB's and must advance it. */
export function applyCibPatch(cib: XmlElement, patch: XmlElement, checkVersions: boolean): XmlElement {
  try {
    const version = childOf(patch, "version");
    if (version && checkVersions) checkPatchVersions(cib, childOf(version, "source"), childOf(version, "target"));
    const patched = applyPatch(cib, patch);
    const { digest } = patch.attributes;
    if (digest !== undefined && digest !== cibDigest(patched))
      throw new PatchError("the result does not match its digest, so it was made for a different CIB");
    // A change to another attribute of <cib> repeats the version that the patch was made from.
    return version ? patched : withVersionOf(cib, patched);
  } catch (error) {
    if (!(error instanceof PatchError)) throw error;
    throw commandFailed(`cannot apply the patch: ${error.message}`);
  }
}

function checkPatchVersions(cib: XmlElement, source: XmlElement | undefined, target: XmlElement | undefined): void {
  requireNotOlder(source, cib);
  if (compareCibVersions(source, cib) > 0)
    throw new PatchError(`it was made for version ${versionOf(source).join(".")}, which is newer than the CIB`);
  if (compareCibVersions(target, source) <= 0)
    throw new CommandError(
      ExitCode.outdated,
      "the patch does not advance the version: increase epoch in the new CIB, or use crm_diff --no-version",
    );
}

const UNDIGESTED_ATTRIBUTES = / (?:cib-last-written|update-origin|update-client|update-user|crm-debug-origin)="[^"]*"/g;

/**
 * Returns the digest of the patched CIB that `crm_diff --cib` adds. The rule was found by comparing with crm_diff 2.1.
 */
export function cibDigest(cib: XmlElement): string {
  const text = printXmlFlat(cib)
    .replace(UNDIGESTED_ATTRIBUTES, "")
    .replaceAll("'", "&apos;")
    .replaceAll("&#10;", "\\n");
  return createHash("md5").update(text).digest("hex");
}
