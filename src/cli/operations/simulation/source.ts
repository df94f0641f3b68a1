/** Reads the cluster to simulate from CIB XML, from YAML or from the live cluster. Each reader is loaded on demand. */
import type { ScheduleInput } from "../../../core/resources/scheduler/input.js";
import type { CibDocument } from "../../../formats/cib-xml/reader.js";
import { formatProblem } from "../../../formats/common/problem.js";
import { detectSyntax } from "../../../formats/common/syntax.js";
import { CommandError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { readText } from "../configuration-text.js";
import type { SimulationSource } from "./options.js";

export interface LoadedCluster {
  /** `now` is the CIB's execution date if it has one, otherwise the current time. */
  readonly input: ScheduleInput;
  /** The parsed CIB, if the source was XML. */
  readonly document: Pick<CibDocument, "attributes" | "executionDate"> | undefined;
}

/** Reads the source. With `keepXmlDetails`, the CIB can be written back unchanged. */
export async function readSource(source: SimulationSource, keepXmlDetails: boolean): Promise<LoadedCluster> {
  if (source.kind === "live") return (await import("./live-source.js")).readLiveCluster(Date.now(), keepXmlDetails);
  const name = source.kind === "stdin" ? "standard input" : source.path;
  const text = await readText(source.kind === "stdin" ? "-" : source.path);
  if (detectSyntax(text) === "xml") return readXmlSource(text, name, keepXmlDetails);
  const { readYamlCluster } = await import("./yaml-source.js");
  return { input: readYamlCluster(text, name, Date.now()), document: undefined };
}

async function readXmlSource(text: string, name: string, keepXmlDetails: boolean): Promise<LoadedCluster> {
  const { readCib, toSchedulerInput } = await import("../../../formats/cib-xml/reader.js");
  const document = readCib(text, name, { notes: keepXmlDetails });
  if (document.problems.length > 0) {
    const exitCode = document.problemKind === "data" ? ExitCode.data : ExitCode.invalidConfiguration;
    throw new CommandError(exitCode, document.problems.map(formatProblem).join("\n"));
  }
  const input = toSchedulerInput(document, document.executionDate ?? Date.now());
  return { input, document };
}
