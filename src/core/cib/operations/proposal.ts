/** A proposal tells an agent about a definition that is not in effect yet. See docs/internals/service-health.md. */
import { OcfRc } from "../../model/ocf.js";
import type { Values } from "../configuration.js";

/** The exit code with which a built-in agent refuses to try a proposed resource that has such a file. */
export const EXPOSED_PATH_RC = OcfRc.invalidParameter;

export interface Proposal {
  /** Whatever competes with the resource is an error, and a health check makes one attempt. */
  readonly isStrict: boolean;
  /** The proxy, or its configuration file, is new to the cluster. */
  readonly isAdded: boolean;
  /** Only the given configuration counts, not the last good one. */
  readonly isCandidate: boolean;
  /** The type of the agent whose server stops first, and so may still hold the ports. */
  readonly replaces: string | undefined;
  /** The addresses at which a proxy has to serve. */
  readonly servedAddresses: readonly string[];
  /** The addresses that no host may have yet. */
  readonly newAddresses: readonly string[];
  /** The health check belongs to another resource, which configures it with meta-attributes. */
  readonly isCheckOfResource: boolean;
  /** The names of the parameters whose values are secrets. */
  readonly secretNames: readonly string[];
  /** For a unit: the agent types of the other units that will be resources. */
  readonly otherUnits: readonly string[];
}

/** Returns the agent's parameters for a proposal. Every one is set, so that a configuration cannot supply its own. */
export function proposalParameters(proposal: Partial<Proposal>): Values {
  return {
    CRM_meta_proposed: String(proposal.isStrict === true),
    CRM_meta_added: String(proposal.isAdded === true),
    CRM_meta_candidate: String(proposal.isCandidate === true),
    CRM_meta_replaces: proposal.replaces ?? "",
    CRM_meta_addresses: proposal.servedAddresses?.join(" ") ?? "",
    CRM_meta_new_addresses: proposal.newAddresses?.join(" ") ?? "",
    CRM_meta_check_owner: proposal.isCheckOfResource ? "resource" : "",
    CRM_meta_secret_names: proposal.secretNames?.join(" ") ?? "",
    CRM_meta_proposed_units: proposal.otherUnits?.join(" ") ?? "",
  };
}

/** Returns the proposal in an agent's parameters. Outside a trial, all its fields are false or empty. */
export function readProposal(parameter: (name: string) => string | undefined): Proposal {
  const words = (name: string) => parameter(name)?.match(/\S+/g) ?? [];
  return {
    isStrict: parameter("CRM_meta_proposed") === "true",
    isAdded: parameter("CRM_meta_added") === "true",
    isCandidate: parameter("CRM_meta_candidate") === "true",
    replaces: parameter("CRM_meta_replaces") || undefined,
    servedAddresses: words("CRM_meta_addresses"),
    newAddresses: words("CRM_meta_new_addresses"),
    isCheckOfResource: parameter("CRM_meta_check_owner") === "resource",
    secretNames: words("CRM_meta_secret_names"),
    otherUnits: words("CRM_meta_proposed_units"),
  };
}
