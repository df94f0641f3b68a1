/** The parameters and `CRM_meta_*` variables of an agent call (Pacemaker Administration, "Environment Variables"). */
import type { Values } from "../../../cib/configuration.js";
import { timeoutOriginVariable } from "../../../cib/operations/unit-timeouts.js";
import { hangUpVariable } from "../../../cib/setups/storage.js";
import type { Millis } from "../../../model/duration.js";
import type { NodeName } from "../../../model/names.js";
import type { ExitCode } from "../../../model/ocf.js";
import type { CloneSettings, NodeSettings, OperationSettings, PrimitiveSettings } from "../resolve/settings.js";

export interface AgentCall {
  readonly primitive: PrimitiveSettings;
  readonly operation: OperationSettings;
  readonly node: NodeSettings;
  /** Defaults to success. */
  readonly expectedRc?: ExitCode | undefined;
  /** The number of a clone instance. */
  readonly instanceNumber?: number | undefined;
  readonly migration?: { readonly source: NodeName; readonly target: NodeName } | undefined;
  /** The operation is part of a recovery, so clients are waiting for it and have nothing to lose. */
  readonly isRecovery?: boolean | undefined;
  /** How long `ocf:quorate:notify` must wait for its commands, because a stop depends on them. */
  readonly scriptWaitMs?: Millis | undefined;
  /** The word for the resource in the commands that the agent advises. Defaults to its id. */
  readonly nameInCommand?: string | undefined;
  /** The result of `notificationVariables` or `notifyVariables`. */
  readonly notification?: Values | undefined;
}

/** Returns the value of `ResourceAction.params`. The executor adds the `OCF_RESKEY_` prefix. */
export function agentEnvironment(call: AgentCall): Values {
  const { primitive, operation, node, expectedRc, instanceNumber, migration, notification } = call;
  const variables: Record<string, string> = Object.assign({}, operation.parametersOn(node), notification);
  for (const [name, value] of Object.entries(operation.meta))
    variables[`CRM_meta_${name.replaceAll("-", "_")}`] = value;
  variables.CRM_meta_name = operation.name;
  variables.CRM_meta_timeout = String(operation.timeout);
  Object.assign(variables, timeoutOriginVariable(primitive.agent, operation.meta));
  variables.CRM_meta_on_node = node.name;
  variables.CRM_meta_on_node_uuid = node.id;
  // Agents recognize a probe by the absence of an interval, so one from `op_defaults` must not get through.
  if (operation.interval > 0) variables.CRM_meta_interval = String(operation.interval);
  else delete variables.CRM_meta_interval;
  if (expectedRc) variables.CRM_meta_op_target_rc = String(expectedRc);
  if (primitive.requires === "lease") variables.CRM_meta_requires = "lease";
  else delete variables.CRM_meta_requires;
  if (primitive.clone) Object.assign(variables, cloneVariables(primitive.clone));
  if (instanceNumber !== undefined) variables.CRM_meta_clone = String(instanceNumber);
  if (call.isRecovery) variables.CRM_meta_recovery = "true";
  if (call.scriptWaitMs) variables.CRM_meta_script_wait = String(call.scriptWaitMs);
  if (call.nameInCommand && call.nameInCommand !== primitive.id)
    variables.CRM_meta_name_in_command = call.nameInCommand;
  Object.assign(variables, hangUpVariable(primitive.agent, primitive.meta, operation.name));
  if (migration) {
    variables.CRM_meta_migrate_source = migration.source;
    variables.CRM_meta_migrate_target = migration.target;
  }
  return variables;
}

function cloneVariables(clone: CloneSettings): Values {
  return {
    CRM_meta_clone_max: String(clone.cloneMax),
    CRM_meta_clone_node_max: String(clone.cloneNodeMax),
    CRM_meta_globally_unique: String(clone.unique),
    CRM_meta_notify: String(clone.notify),
    ...(clone.promotable && {
      CRM_meta_promoted_max: String(clone.promotedMax),
      CRM_meta_promoted_node_max: String(clone.promotedNodeMax),
      // Many agents still read the deprecated names.
      CRM_meta_master_max: String(clone.promotedMax),
      CRM_meta_master_node_max: String(clone.promotedNodeMax),
    }),
  };
}
