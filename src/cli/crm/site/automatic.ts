/** The commands for automatic tickets: `crm site ticket add|remove` and `crm site switchover`. */

import { DEFAULT_TICKET_LEASE_MS, type TicketOptions } from "../../../core/cib/membership/membership-config.js";
import { findTicket } from "../../../core/cib/tickets.js";
import { formatDuration, parseDuration } from "../../../core/model/duration.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { constraintWarnings, watchdogWarnings } from "../../../status/cluster/ticket-warnings.js";
import { commandFailed, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { describeActivity, type PolledState } from "../../operations/activity.js";
import { waitUntilQuiet } from "../../operations/changes/wait.js";
import type { Session } from "../../operations/session.js";
import type { Command, CommandOption, Invocation } from "../command.js";
import type { TicketCommand } from "./ticket.js";

export const ADD_OPTIONS: readonly CommandOption[] = [
  {
    flags: "--lease <duration>",
    summary: `With add: how long the site keeps the ticket without etcd (default ${formatDuration(DEFAULT_TICKET_LEASE_MS)}).`,
  },
  { flags: "--preferred <site>", summary: "With add: the cluster that takes the ticket if no site has it." },
];

export const AUTOMATIC_TICKET_COMMANDS: Readonly<Record<string, TicketCommand>> = {
  add: async (ticket, call) => {
    const { session } = call;
    await configureTicket(call, ticket, parseOptions(call.options));
    session.info(`ticket ${ticket} is now granted automatically; add it at every other site too`);
    await warnOfTicket(session, ticket);
  },
  remove: async (ticket, call) => {
    const { session } = call;
    const isGranted = findTicket((await session.liveState()).status.tickets, ticket)?.granted;
    const warning =
      "WARNING: this revokes the ticket and applies its loss policies; to avoid that, first run `crm site switchover`";
    if (isGranted && !(await session.confirm(`Remove ticket ${ticket}`, [warning]))) return ExitCode.error;
    await configureTicket(call, ticket, undefined);
    session.info(`ticket ${ticket} is now manual at this site; do not grant it while it is automatic at another one`);
    return ExitCode.ok;
  },
};

/** Warns of what could keep this site from giving up an automatic ticket. */
export async function warnOfTicket(session: Session, ticket: string): Promise<void> {
  const state = await session.state();
  for (const warning of [...constraintWarnings(state, ticket, Date.now()), ...watchdogWarnings(state)])
    session.warnOnce(warning);
}

function parseOptions({ lease, preferred }: Invocation["options"]): TicketOptions {
  const leaseMs = lease === undefined ? DEFAULT_TICKET_LEASE_MS : parseDuration(String(lease));
  if (leaseMs === undefined) throw usageError(`invalid lease '${String(lease)}': specify a duration, such as 10s`);
  return { leaseMs, ...(preferred !== undefined && { preferredSite: String(preferred) }) };
}

async function configureTicket({ session, line }: Invocation, ticket: string, options: TicketOptions | undefined) {
  const edits = [{ kind: "ticket", ticket, ...(options && { options }) } as const];
  await session.requestLive({ kind: "change-membership", edits, force: false, comment: line });
}

export const SWITCHOVER: Command = {
  arguments: "<ticket> <site>",
  summary:
    "Move an automatic ticket to another site, and wait until it is granted there. " +
    "With --force, take it from a lost site that had suspended automatic takeover.",
  run: async ({ args: [ticket = "", site = ""], session }) => {
    await session.requestLive({ kind: "switch-ticket", ticket, site, force: session.options.force });
    const waitMs = arbitrationOf(await session.liveState(), ticket)?.waitMs ?? 0;
    // Stopping takes at most one waiting time. If the release is interrupted, the target waits for another.
    const timeoutMs = 2 * waitMs + START_TIMEOUT_MS;
    const state = await waitUntilQuiet(session, (each) => describeProgress(each, ticket, site), timeoutMs);
    const { holder, problem } = arbitrationOf(state, ticket) ?? {};
    if (holder !== site) {
      const outcome = holder === undefined ? "no site holds it now" : `${holder} holds it`;
      const cause = problem ?? `see \`crm status\` at ${site}`;
      throw commandFailed(`ticket ${ticket} did not move to ${site}, and ${outcome}: ${cause}`);
    }
    session.print([`ticket ${ticket} is granted to ${site}`]);
  },
};

const START_TIMEOUT_MS = 300_000;

function arbitrationOf({ status }: ClusterState, ticket: string) {
  return findTicket(status.tickets, ticket)?.arbitration;
}

function describeProgress(state: PolledState, ticket: string, site: string): string | undefined {
  if (state.dc === undefined) return describeActivity(state);
  const { holder, target, problem } = arbitrationOf(state, ticket) ?? {};
  if (holder === site) return site === state.cluster ? describeActivity(state) : undefined;
  if (target !== site) return undefined;
  return problem ?? (holder === undefined ? `${site} has yet to take the ticket` : `${holder} is releasing the ticket`);
}
