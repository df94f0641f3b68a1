/**
 * The files in which Pacemaker's `cibsecret` keeps secret parameters. Their names come from the CIB, and so from its
 * users. The rule for trusted paths does not fit: `hacluster`, who has full access anyway, often owns /var/lib/pacemaker.
 */
import { lstatSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { decodeText, findEncodingProblem } from "../core/model/text.js";
import { isTrusted } from "./trusted-path.js";

const DIRECTORY = "/var/lib/pacemaker/lrm/secrets";
const MAX_BYTES = 64 * 1024;

/** Throws if a name leads elsewhere, or if an existing part of the path from `directory` on is a link or not only root's. */
export function pacemakerSecretPath(resource: string, parameter: string, directory = DIRECTORY): string {
  if ([resource, parameter].some((name) => name.includes("/") || ["", ".", ".."].includes(name)))
    throw new Error(`the secret ${parameter} of ${resource} has no valid file name: rename it`);
  const path = join(directory, resource, parameter);
  for (const entry of [directory, dirname(path), path]) {
    const stats = lstatSync(entry, { throwIfNoEntry: false });
    if (stats && (stats.isSymbolicLink() || !isTrusted(stats)))
      throw new Error(`${entry} is a link, or another user can change it: let only root own and write to it`);
  }
  return path;
}

/** Throws if the file is missing or unsuitable. */
export function readPacemakerSecret(resource: string, parameter: string, directory = DIRECTORY): string {
  const path = pacemakerSecretPath(resource, parameter, directory);
  const stats = lstatSync(path, { throwIfNoEntry: false });
  if (!stats) throw new Error(`the secret ${path} is missing: run \`cibsecret sync\` on a node that has it`);
  if (!stats.isFile() || stats.size > MAX_BYTES)
    throw new Error(`the secret ${path} must be a file of at most ${MAX_BYTES} bytes`);
  const secret = decodeText(readFileSync(path)).trimEnd();
  const problem = findEncodingProblem(secret);
  if (problem) throw new Error(`the secret ${path}: ${problem}`);
  return secret;
}
