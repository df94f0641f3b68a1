import { type Configuration, EMPTY_CONFIGURATION } from "../../../src/core/cib/configuration.js";
import { readDocument } from "../../../src/formats/cluster-yaml/parser.js";
import { createProblemList, type Problem } from "../../../src/formats/common/problem.js";

/** Parses without validating. The configuration is empty if there are syntax errors. */
export function readClusterYaml(
  text: string,
  file: string,
): { readonly configuration: Configuration; readonly problems: readonly Problem[] } {
  const { problems, report } = createProblemList(file);
  const document = readDocument(text, report);
  return { configuration: problems.length === 0 && document ? document.configuration : EMPTY_CONFIGURATION, problems };
}
