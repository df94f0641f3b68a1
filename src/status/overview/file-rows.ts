/** The table of managed files in the overview. */
import { fileState } from "../../core/cib/files/file-status.js";
import { type ManagedFile, NO_FILES } from "../../core/cib/files/managed-files.js";
import { EXPIRY_WARNING_MS } from "../../core/cib/health/served-certificates.js";
import type { StatusModel } from "../model.js";
import { pluralize } from "../text/lines.js";
import type { FileRow, Label } from "./schema.js";

const DAY_MS = 86_400_000;

export function fileRows(model: StatusModel): FileRow[] {
  return (model.state.revision.files ?? NO_FILES).current.map((file) => {
    const { path, version, resources, time, expires } = file;
    const certificate = expires !== undefined && { certificate: expiryLabel(expires - model.now) };
    return { path, version, resources, time, state: stateLabel(file, model), ...certificate };
  });
}

function stateLabel(file: ManagedFile, { state: { revision, status }, view }: StatusModel): Label {
  const files = revision.files ?? NO_FILES;
  if (files.rollout?.files.some(({ path }) => path === file.path)) return { text: "rolling out", tone: "warning" };
  const problems = (["outdated", "drifted"] as const).flatMap((problem) => {
    const nodes = view.nodes.filter(({ name }) => fileState(files, file, status, name).state === problem);
    return nodes.length > 0 ? `${problem} on ${nodes.map(({ name }) => name).join(" ")}` : [];
  });
  return problems.length > 0 ? { text: problems.join(", "), tone: "warning" } : { text: "current", tone: "good" };
}

function expiryLabel(remainingMs: number): Label {
  if (remainingMs <= 0) return { text: "EXPIRED", tone: "bad" };
  const days = Math.floor(remainingMs / DAY_MS);
  const text = days === 0 ? "expires within a day" : `expires in ${pluralize(days, "day")}`;
  return { text, tone: remainingMs < EXPIRY_WARNING_MS ? "warning" : "good" };
}
