/**
 * Parses the key `fence` of quorate.yaml. Each entry declares what `crm fence add` would store.
 *
 *     fence:
 *       - agent: fence_ipmilan
 *         params: { username: admin, lanplus: 1 }
 *         password-file: /etc/quorate/bmc.password
 *         nodes: { lb1: 192.0.2.101, lb2: 192.0.2.102 }
 */
import * as z from "zod/mini";
import type { Configuration } from "../../core/cib/configuration.js";
import type { FenceAgentReport } from "../../core/cib/health/fence-agents.js";
import { SECRET_PLACEHOLDER } from "../../core/cib/secrets/secret-values.js";
import { sortedKeys } from "../../core/model/names.js";
import {
  DeclarationError,
  type DeclaredDevice,
  declareDevices,
  type FenceTarget,
  requirePasswordParameter,
  withDevices,
} from "../../core/resources/fencing/declaration.js";
import { hasProfile } from "../../core/resources/fencing/profile.js";
import type { ConfigurationContext } from "../common/configuration-result.js";
import {
  ABSOLUTE_PATH,
  ifValid,
  type KeyPath,
  mapping,
  nonEmptyList,
  SettingsDocument,
  selected,
  textMatching,
} from "../common/settings-schema.js";
import type { SourceMap } from "../common/source-map.js";
import type { TokenFile } from "../common/token-file.js";
import { readYaml } from "../common/yaml-item.js";

const AGENT = textMatching("the name of a fence agent, such as fence_ipmilan", hasProfile);

const NODE_LIST = z.pipe(
  nonEmptyList(textMatching("a node; for plugs, write a mapping such as { lb1: 101 }", (text) => !text.includes("="))),
  z.transform((nodes): FenceTarget[] => nodes.map((node) => ({ node }))),
);

const NODE_MAPPING = z.pipe(
  z.record(z.string(), z.nullable(z.string())),
  z.transform((plugs): FenceTarget[] =>
    Object.entries(plugs).map(([node, plug]) => ({ node, plug: plug ?? undefined })),
  ),
);

const ENTRY = mapping({
  agent: AGENT,
  name: z.optional(z.string()),
  params: z.nullish(z.record(z.string(), z.string())),
  "password-file": z.optional(ABSOLUTE_PATH),
  nodes: z.optional(selected<FenceTarget[]>((value) => (Array.isArray(value) ? NODE_LIST : NODE_MAPPING))),
});

const ENTRIES = z.object({ fence: z._default(z.array(ENTRY), []) });
const AGENTS = z.object({ fence: z.array(ifValid(z.object({ agent: AGENT }))) });

export interface FenceEntries {
  readonly configuration: Configuration;
  readonly devices: readonly DeclaredDevice[];
  readonly passwordFiles: readonly TokenFile[];
}

/** Returns the agents whose metadata `parseFileConfiguration` needs in its context. */
export function listFenceAgents(text: string): string[] {
  const ignore = () => undefined;
  const root = text.includes("fence") ? readYaml(text, ignore) : undefined;
  const entries = root && new SettingsDocument(root, "quorate.yaml", ignore).extract(AGENTS)?.fence;
  return [...new Set(entries?.flatMap((entry) => entry?.agent ?? []))];
}

/** Returns `initial` with the devices of the entries. Reports each entry that it leaves out. */
export function readFenceEntries(
  document: SettingsDocument,
  initial: Configuration,
  context: ConfigurationContext,
  sourceMap: SourceMap,
): FenceEntries {
  let configuration = initial;
  const devices: DeclaredDevice[] = [];
  const passwordFiles: TokenFile[] = [];
  for (const [index, entry] of (document.validate(ENTRIES)?.fence ?? []).entries()) {
    const path = ["fence", index];
    const { agent, name, "password-file": file } = entry;
    const profile = findProfile(document, path, agent, context.fenceAgents);
    if (!profile) continue;
    try {
      const parameter = file === undefined ? undefined : requirePasswordParameter({ agent, profile });
      const declaration = { agent, profile, name, params: entry.params ?? {}, targets: entry.nodes ?? [] };
      const added = declareDevices(declaration, sortedKeys(context.nodeIds), configuration).map((device) =>
        parameter ? { ...device, params: { ...device.params, [parameter]: SECRET_PLACEHOLDER } } : device,
      );
      const resources = added.map(({ id }) => id);
      const taken = configuration.resources.find(({ id }) => resources.includes(id));
      if (taken) throw new DeclarationError("name", `${taken.id} is already in use: give each entry its own name`);
      for (const device of added) requireMachineIds(device);
      configuration = withDevices(configuration, added);
      devices.push(...added);
      const position = document.position([...path, "password-file"]);
      if (file !== undefined) passwordFiles.push({ path: file, resources, position, passwordParameter: parameter });
      recordPositions(document, path, configuration, added, sourceMap);
    } catch (error) {
      if (!(error instanceof DeclarationError)) throw error;
      document.report([...path, error.field], error.message);
    }
  }
  return { configuration, devices, passwordFiles };
}

/** Proxmox VE lists names but takes only ids, and a first start cannot look them up. Its monitor would pass all the same. */
function requireMachineIds({ agent, targets }: DeclaredDevice): void {
  const unknown = targets.find(({ plug = "" }) => agent === "fence_pve" && !/^\d+$/.test(plug));
  if (unknown)
    throw new DeclarationError(
      "nodes",
      `${agent} needs each machine's id: write nodes such as { ${unknown.node}: 101 }`,
    );
}

function findProfile(
  document: SettingsDocument,
  path: KeyPath,
  agent: string,
  reports: readonly FenceAgentReport[] = [],
) {
  const { profile, problem } = reports.find((each) => each.agent === agent) ?? {};
  if (!profile)
    document.report([...path, "agent"], `cannot read the metadata of ${agent}: ${problem ?? "it is unknown"}`);
  return profile;
}

/** Validation reports the new objects at the entry that created them. */
function recordPositions(
  document: SettingsDocument,
  path: KeyPath,
  { constraints }: Configuration,
  devices: readonly DeclaredDevice[],
  sourceMap: SourceMap,
): void {
  for (const { id, params } of devices) {
    sourceMap.record(["resources", id], document.position(path));
    for (const name of Object.keys(params))
      sourceMap.record(["resources", id, "params", name], document.position([...path, "params", name]));
  }
  for (const { id } of constraints)
    if (!sourceMap.has(["constraints", id])) sourceMap.record(["constraints", id], document.position(path));
}
