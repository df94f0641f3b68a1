/**
 * Parses the cluster configuration in `quorate.yaml`.
 *
 *     setup:
 *       - address: { vip: 192.0.2.53, check: dns://127.0.0.1/localhost, prefer: ns1 }
 *     configuration:
 *       properties: { timing: fast }
 *
 * `configuration` is cluster YAML, on top of the defaults of `crm cluster init`. Each entry of `setup` then adds what
 * the `crm setup` command of that name would add. fence-entries.ts reads `fence`, and arbitration-entries.ts `etcd` and
 * `tickets`.
 */

import * as z from "zod/mini";
import { findAddressConflicts } from "../../core/cib/addresses/address-conflicts.js";
import { declarationKeys } from "../../core/cib/applied-file/declarations.js";
import { type Configuration, EMPTY_CONFIGURATION, type Options } from "../../core/cib/configuration.js";
import { mapResources } from "../../core/cib/editing/map-resources.js";
import { nodeIdsByName } from "../../core/cib/membership/membership-config.js";
import { definedNames, effectiveValues, optionsOf } from "../../core/cib/options/attribute-sets.js";
import { changeUnconditionalSets } from "../../core/cib/options/changes.js";
import { SETUP_META, type SetupKind } from "../../core/cib/setups/setup-owner.js";
import { initialConfiguration } from "../../core/cluster/joining/initial-configuration.js";
import { nearestName } from "../../core/model/nearest-name.js";
import { pick } from "../../core/model/records.js";
import { readConfigurationItem } from "../cluster-yaml/parser.js";
import { type ConfigurationContext, type ConfigurationResult, validateParsed } from "../common/configuration-result.js";
import { createProblemList, quoted, START_OF_FILE } from "../common/problem.js";
import { type KeyPath, mapping, SettingsDocument, selected } from "../common/settings-schema.js";
import { SourceMap } from "../common/source-map.js";
import type { TokenFile } from "../common/token-file.js";
import { readMapping, readYaml } from "../common/yaml-item.js";
import { SetupConflict } from "../setups/configuration.js";
import { SETUP_OPTIONS, SetupOptionError, type SetupValues } from "../setups/option-values.js";
import { parseSetup, type Setup } from "../setups/options.js";
import { SetupSeries } from "../setups/series.js";
import { readArbitration } from "./arbitration-entries.js";
import { readFenceEntries } from "./fence-entries.js";
import { checkSettings } from "./quorate-yaml.js";

const VALUE_LIST = z.array(z.string());
const SINGLE_VALUE = z.pipe(
  z.string(),
  z.transform((value) => [value]),
);

/** An option that may be repeated on the command line takes a list. */
const OPTION = z.optional(selected<string[]>((value) => (Array.isArray(value) ? VALUE_LIST : SINGLE_VALUE)));

const SETUP = mapping(
  Object.fromEntries(
    Object.entries(SETUP_OPTIONS).map(([kind, words]) => [
      kind,
      z.optional(mapping(Object.fromEntries(words.map((word) => [word, OPTION])))),
    ]),
  ),
);

const SETUPS = z.object({ setup: z._default(z.array(SETUP), []) });

/**
 * Returns the validated cluster configuration that a quorate.yaml declares, or the problems of the whole file. The
 * daemon and the commands all read the file here, so they agree. If `given` has no nodes, those of the file apply.
 */
export function parseFileConfiguration(text: string, file: string, given: ConfigurationContext): ConfigurationResult {
  const { problems, report } = createProblemList(file);
  const root = readYaml(text, report);
  if (!root) return { kind: "problems", problems };
  const document = new SettingsDocument(root, "quorate.yaml", report);
  const membership = checkSettings(document);
  const isOffline = Object.keys(given.nodeIds).length === 0;
  const context = isOffline && membership ? { ...given, nodeIds: nodeIdsByName(membership) } : given;
  const item = readMapping(root, "quorate.yaml", report).find(({ key }) => key === "configuration")?.value;
  // A misspelt key is the more likely cause.
  if (problems.length === 0 && !item && !document.has(["setup"]) && !document.has(["fence"])) {
    const purpose = document.has(["etcd"]) ? "to declare no resources" : "to delete all resources";
    report(START_OF_FILE, `the file has neither "setup" nor "configuration": ${purpose}, write "setup: []"`);
  }
  const written = item && readConfigurationItem(item, report);
  const sourceMap = written?.sourceMap ?? new SourceMap();
  const entries = (document.validate(SETUPS)?.setup ?? []).flatMap((entry, index) =>
    Object.entries(entry).map(([kind, values]) => ({ kind, values, path: ["setup", index, kind] })),
  );
  const series = new SetupSeries(withInitialDefaults(written?.configuration ?? EMPTY_CONFIGURATION));
  const names = new Set<string>();
  const setups: Setup[] = [];
  const tokenFiles: TokenFile[] = [];
  for (const { kind, values, path } of entries) {
    try {
      const setup = parseSetup(kind as SetupKind, values as SetupValues);
      if (names.has(setup.name))
        throw new SetupOptionError("name", `${quoted(setup.name)} is already in use: give each entry its own name`);
      names.add(setup.name);
      checkNodes(document, path, setup, Object.keys(context.nodeIds));
      const tokenFile = setup.provider?.tokenFile;
      if (tokenFile?.startsWith("/") === false) throw new SetupOptionError("token-file", "must be an absolute path");
      const plan = series.apply(setup);
      // Validation reports the new objects at the entry that created them.
      for (const section of ["resources", "constraints"] as const)
        for (const { id } of plan.configuration[section])
          if (!sourceMap.has([section, id])) sourceMap.record([section, id], document.position(path));
      setups.push(setup);
      if (tokenFile !== undefined) {
        const position = document.position([...path, "token-file"]);
        tokenFiles.push({ path: tokenFile, resources: plan.vips.map(({ id }) => id), position });
      }
    } catch (error) {
      if (error instanceof SetupOptionError)
        document.report([...path, error.option], `${error.option} ${error.message}`);
      else if (error instanceof SetupConflict) document.report(path, error.message);
      else throw error;
    }
  }
  const configuration = series.result();
  const defaults = findDefaults(configuration, written?.configuration ?? EMPTY_CONFIGURATION, setups);
  const fence = readFenceEntries(document, configuration, context, sourceMap);
  for (const resource of fence.configuration.resources) {
    const conflicts = membership && findAddressConflicts({ ...fence.configuration, resources: [resource] }, membership);
    for (const message of conflicts ?? []) report(sourceMap.find(["resources", resource.id]), message);
  }
  const arbitration = readArbitration(document);
  const result = validateParsed(fence.configuration, context, { file, sourceMap, problems, report, defaults });
  if (result.kind !== "ok") return result;
  const declared = arbitration ? { ...result.declared, arbitration } : result.declared;
  return { ...result, declared, tokenFiles: [...tokenFiles, ...fence.passwordFiles], fenceDevices: fence.devices };
}

/**
 * Returns the keys of the values in `complete` that the file does not spell out. A set-up gives an existing resource
 * only what its options say, so running it on blank resources tells these from the initial values.
 */
function findDefaults(complete: Configuration, written: Configuration, setups: readonly Setup[]): string[] {
  const blank = mapResources(complete, (resource) => {
    if (resource.kind !== "primitive") return resource;
    // A set-up recognizes its parts by these. `strict` is declared even by default, because the declared rule depends on it.
    const params = optionsOf(pick(effectiveValues(resource.params), "ip", "target", "strict", "directory"));
    const meta = optionsOf(pick(effectiveValues(resource.meta), SETUP_META));
    return { ...resource, params, meta, operations: [] };
  });
  const series = new SetupSeries(blank);
  for (const setup of setups) series.apply(setup);
  const { resources, constraints } = series.result();
  const explicit = { ...EMPTY_CONFIGURATION, resources, constraints };
  const declared = new Set([written, explicit].flatMap(declarationKeys));
  return declarationKeys(complete).filter((key) => !declared.has(key));
}

function checkNodes(document: SettingsDocument, path: KeyPath, setup: Setup, nodes: readonly string[]): void {
  // As in validation, no nodes mean that the cluster is not known.
  if (nodes.length === 0) return;
  const named = { prefer: setup.prefer ? [setup.prefer] : [], nodes: setup.kind === "service" ? setup.nodes : [] };
  for (const [option, names] of Object.entries(named))
    for (const node of names.filter((each) => !nodes.includes(each))) {
      const problem = `${option} names ${quoted(node)}, which is not in the list of nodes`;
      document.report([...path, option], problem, nearestName(node, nodes));
    }
}

function withInitialDefaults(configuration: Configuration): Configuration {
  const initial = initialConfiguration(undefined);
  const complete = (options: Options, defaults: Options) => {
    const missing = Object.entries(effectiveValues(defaults)).filter(([name]) => !definedNames(options).includes(name));
    return changeUnconditionalSets(options, { set: Object.fromEntries(missing), remove: [] });
  };
  return {
    ...configuration,
    properties: complete(configuration.properties, initial.properties),
    rscDefaults: complete(configuration.rscDefaults, initial.rscDefaults),
  };
}
