/** Lets `import`, `verify FILE` and `plan FILE` run without a daemon, so that users can try them before they migrate. */

import { nodesById } from "../../../core/cib/membership/membership-config.js";
import { mentionedNodes } from "../../../core/cib/mentioned-nodes.js";
import { clusterProperty } from "../../../core/cib/options/registry.js";
import type { SecretValues } from "../../../core/cib/revisions/revision.js";
import { secretParameters } from "../../../core/cib/secrets/secret-values.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { hasNodeStates } from "../../../formats/cib-xml/status.js";
import { detectKind } from "../../../formats/file-kind.js";
import { CommandError, RequestError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { readText } from "../../operations/configuration-text.js";
import { requirePermissionToPlan } from "../../operations/hidden-values.js";
import { readTokenFiles } from "../../operations/provider-tokens.js";
import type { Session } from "../../operations/session.js";
import { type ParsedConfiguration, type ReadOptions, readConfiguration, readNodeSettings } from "./reader.js";

/** Stand-ins for a configuration that names no node. */
const PLACEHOLDER_NODES = ["node1", "node2"];

export interface Preview extends ParsedConfiguration {
  /** The cluster that the configuration would be loaded into. */
  readonly state: ClusterState;
  /** Whether `state` is that of a running cluster, whose nodes can try a change. */
  readonly isLive: boolean;
  /** The tokens that the running cluster would have to store. */
  readonly secrets?: SecretValues | undefined;
}

/**
 * Reads and validates a configuration for the selected CIB, and prints its warnings. If no daemon runs, the cluster is
 * taken from the text: a CIB's own nodes and status, or else an idle cluster of the nodes that the text lists or mentions.
 */
export async function readForPreview(session: Session, text: string, options: ReadOptions): Promise<Preview> {
  const state = await session.pendingChanges.state().catch((error: unknown) => {
    if (error instanceof CommandError && error.exitCode === ExitCode.disconnected) return undefined;
    throw error;
  });
  if (state && (options.method === "apply" || options.method === "prune"))
    await requirePermissionToPlan(session, state);
  const preview = state
    ? { ...(await readConfiguration(text, state, options)), state, isLive: session.isLive }
    : await readOffline(session, text, options);
  for (const warning of preview.warnings) session.warn(warning);
  const secrets = preview.isLive ? await readTokenFiles(session, preview.state.revision, preview) : undefined;
  if (state?.quorate && session.isLive) await validateWithCluster(session, preview, secrets, options);
  else warnOfRequirements(session, preview);
  return { ...preview, secrets };
}

/**
 * Asks the DC to validate the configuration. It has further checks, which depend on its secrets, its nodes and their
 * settings.
 */
async function validateWithCluster(
  session: Session,
  preview: Preview,
  secrets: SecretValues | undefined,
  { dropInvalid }: ReadOptions,
): Promise<void> {
  const { configuration } = preview;
  try {
    await session.validate({ kind: "replace-configuration", configuration, comment: "", ...(secrets && { secrets }) });
  } catch (error) {
    if (!(error instanceof RequestError)) throw error;
    // A preview needs neither quorum nor the permission to write.
    if (error.exitCode !== ExitCode.invalidConfiguration) warnOfRequirements(session, preview);
    else if (dropInvalid) session.warn(error.message);
    else throw error;
  }
}

/** Names the settings that only a running cluster can validate. */
function warnOfRequirements(session: Session, { configuration, tokenFiles }: Preview): void {
  const supplied = tokenFiles.flatMap(({ resources }) => resources);
  for (const { owner, name } of secretParameters(configuration).filter(({ owner }) => !supplied.includes(owner)))
    session.warn(
      `${name} of ${owner} refers to a secret: only a cluster that stores it, or \`crm setup from-pacemaker\`, can load this`,
    );
  if (clusterProperty(configuration, "fence-reaction") === "panic")
    session.warn("fence-reaction=panic: only a cluster whose nodes have a reboot command can load this");
}

/** Throws CommandError if the file is invalid. */
export async function verifyFile(session: Session, file: string): Promise<number> {
  const text = await readText(file);
  const kind = await detectKind(text);
  const settings = kind === "quorate.yaml" ? await readNodeSettings(text) : undefined;
  if (settings && !settings.hasResources) session.warn(`${file} has only the settings of a node, and nothing to apply`);
  else await readForPreview(session, text, { file, kind, method: "replace", checkAgents: !session.options.force });
  return ExitCode.ok;
}

async function readOffline(session: Session, text: string, options: ReadOptions): Promise<Preview> {
  const [{ documentState, idleState }, { readCib }] = await Promise.all([
    import("../../operations/backends/file-state.js"),
    import("../../../formats/cib-xml/reader.js"),
  ]);
  const kind = options.kind ?? (await detectKind(text));
  const settings = kind === "quorate.yaml" ? await readNodeSettings(text) : undefined;
  const document = kind === "CIB XML" ? readCib(text, "") : undefined;
  const listed = settings
    ? nodesById(settings.membership)
    : (document?.status.imported.nodes.map(({ name }) => name) ?? []);
  const parsed = await readConfiguration(text, idleState(listed), { ...options, kind });
  if (document && hasNodeStates(document.status)) {
    session.info("no daemon answers; using the nodes and the status in the file");
    return { ...parsed, state: documentState(document), isLive: false };
  }
  const named = listed.length > 0 ? listed : mentionedNodes(parsed.configuration);
  const nodes = named.length > 0 ? named : PLACEHOLDER_NODES;
  session.info(`no daemon answers; assuming an idle cluster with the nodes ${nodes.join(", ")}`);
  return { ...parsed, state: idleState(nodes), isLive: false };
}
