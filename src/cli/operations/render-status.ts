/** Renders the cluster status once, in the requested output format. */

import { resourceNames } from "../../core/cib/setups/resource-names.js";
import { sortedKeys } from "../../core/model/names.js";
import { suggestName } from "../../core/model/nearest-name.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { DEFAULT_DISPLAY, type DisplayOptions } from "../../status/display-options.js";
import { filterResources, isNodeShown } from "../../status/filter.js";
import { DEFAULT_PAGE, type PageOptions, statusHtml } from "../../status/html.js";
import { statusJson } from "../../status/json/json.js";
import { buildStatusModel, type StatusModel } from "../../status/model.js";
import { checkHealth } from "../../status/problems/summary.js";
import { joinSections, plainText } from "../../status/text/lines.js";
import { serviceLines } from "../../status/text/service-lines.js";
import { statusText } from "../../status/text/status-text.js";
import { verdictLines } from "../../status/text/verdict-lines.js";
import { legacyStatusXml, statusXml } from "../../status/xml/status-xml.js";
import { type CommandError, noSuchObject } from "../common/command-error.js";
import { multiLine, type Output } from "../common/output.js";

const DEFAULT_REFRESH_MS = 5000;

export type StatusForm = "services" | "text" | "html" | "json" | "xml" | "legacy-xml" | "simple" | "none";

export interface StatusRequest {
  readonly display: DisplayOptions;
  readonly form: StatusForm;
  readonly colour: boolean;
  readonly page?: PageOptions;
  /** Reload interval of the HTML page. */
  readonly refreshMs?: number;
  /** Whether the text begins with the verdict. */
  readonly withVerdict?: boolean;
  /** The width of the terminal, if it is known. */
  readonly columns?: number | undefined;
}

export interface StatusOutput {
  readonly lines: readonly Output[];
  readonly exitCode: number;
}

/**
 * Returns the status in the requested format, and an exit code. `now` is in milliseconds since the epoch. The exit code
 * is the health for `simple` and 0 for all other formats.
 *
 * Throws a CommandError if the node or resource filter matches nothing.
 */
export function renderStatus(state: ClusterState, now: number, request: StatusRequest): StatusOutput {
  const model = buildStatusModel(state, now);
  checkFilters(model, request.display);
  if (request.form !== "simple") return { lines: statusLines(model, request), exitCode: 0 };
  const { text, exitCode } = checkHealth(model);
  return { lines: [text], exitCode };
}

function statusLines(model: StatusModel, request: StatusRequest): readonly Output[] {
  const { display, form, colour, page = DEFAULT_PAGE, refreshMs = DEFAULT_REFRESH_MS } = request;
  switch (form) {
    case "json":
      return [multiLine(JSON.stringify(statusJson(model), undefined, 2))];
    case "xml":
      return [multiLine(statusXml(model, display))];
    case "legacy-xml":
      return [multiLine(legacyStatusXml(model, display))];
    case "html":
      return [multiLine(statusHtml(statusText(model, display), checkHealth(model), page, refreshMs))];
    case "services":
      return serviceLines(model, request.columns).map((line) => (colour ? line : plainText(line)));
    case "text": {
      const verdict = request.withVerdict ? verdictLines(model) : [];
      const lines = joinSections([verdict, statusText(model, { ...display, followsVerdict: verdict.length > 0 })]);
      return lines.map((line) => (colour ? line : plainText(line)));
    }
    default:
      return [];
  }
}

/** Rejects unknown names: the empty output for a misspelt name would look like a healthy node. */
function checkFilters(model: StatusModel, options: DisplayOptions): void {
  const { onlyNode, onlyResource } = options;
  const { membership, revision } = model.state;
  const tags = (revision.configuration.tags ?? []).map(({ id }) => id);
  if (onlyNode !== undefined && !model.view.nodes.some(({ name }) => isNodeShown(name, model, options)))
    throw unknownNameError("node", onlyNode, [...sortedKeys(membership.nodes), ...tags]);
  if (onlyResource !== undefined && filterResources(model, { ...DEFAULT_DISPLAY, onlyResource }).length === 0)
    throw unknownNameError("resource", onlyResource, [...resourceNames(revision.configuration), ...tags]);
}

function unknownNameError(kind: string, name: string, known: readonly string[]): CommandError {
  return noSuchObject(`no ${kind} or tag named '${name}'${suggestName(name, known)}`);
}
