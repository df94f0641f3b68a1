/** Managed files for readers who may not see everything (projection.ts): their states, but no content and no hash. */
import { allResources, type Configuration, type Values } from "../cib/configuration.js";
import { FILE_REPORT_ATTRIBUTE, type FileReport, fileReport, INSTALL_ATTRIBUTE } from "../cib/file-status.js";
import { type ManagedFiles, mapFiles } from "../cib/managed-files.js";
import { pick } from "../model/records.js";

/** Filters text that can quote a validator, and so a file. */
type OutputFilter = (text: string) => string;

/** `visible` is the configuration that the reader sees. */
export function projectFiles(files: ManagedFiles, visible: Configuration, output: OutputFilter): ManagedFiles {
  const ids = new Set(allResources(visible).map(({ id }) => id));
  const results = files.results.map((result) => ({
    ...pick(result, "id", "paths", "outcome", "time"),
    reason: output(result.reason),
  }));
  return mapFiles({ ...files, results }, (file) => ({
    ...pick(file, "path", "owner", "group", "mode", "secret", "expires", "version", "rollout", "author", "time"),
    resources: file.resources.filter((id) => ids.has(id)),
    size: file.secret ? 0 : file.size,
    content: "",
    hash: "",
  }));
}

/** The attributes of a node that describe its files. */
export function projectFileAttributes(attributes: Values, output: OutputFilter): Values {
  const [report, installing] = [fileReport(attributes), attributes[INSTALL_ATTRIBUTE]];
  return {
    ...(report && { [FILE_REPORT_ATTRIBUTE]: JSON.stringify(projectReport(report, output)) }),
    ...(installing !== undefined && { [INSTALL_ATTRIBUTE]: installing }),
  };
}

function projectReport({ installed, drift, error, rollout }: FileReport, output: OutputFilter): FileReport {
  return {
    installed,
    drift,
    ...(error !== undefined && { error: output(error) }),
    ...(rollout && { rollout: { ...pick(rollout, "id", "state"), reason: output(rollout.reason) } }),
  };
}
