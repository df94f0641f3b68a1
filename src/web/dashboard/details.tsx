/** The dialog for the selected object. A modal dialog confines the keyboard focus, and restores it when it closes. */
import type { ComponentChildren } from "preact";
import { useContext, useLayoutEffect, useRef } from "preact/hooks";
import { backendArguments } from "../../core/health/forecast/backend-command.js";
import { shellLine } from "../../core/model/shell.js";
import type { FileRow, Label, NodeRow, Overview, ResourceRow, ServerRow } from "../../status/overview/schema.js";
import type { Explanation, FailureSimulation } from "../schemas.js";
import { type Answer, useDocument } from "./api.js";
import { capitalize, describeNodes, formatTime } from "./format.js";
import { NodeFacts } from "./nodes.js";
import { type Selection, serverId } from "./selection.js";
import { Command, Facts, HiddenCause, IsStale, Status } from "./widgets.js";

interface Content {
  readonly title: string;
  readonly state: Label;
  readonly body: ComponentChildren;
}

export function Details({ overview, selection }: { overview: Overview; selection: Selection }) {
  const isStale = useContext(IsStale);
  const onClose = () => history.state && history.back();
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => dialog.current?.showModal(), []);
  const { title, state, body } = findContent(overview, selection) ?? {
    title: selection.id,
    state: { text: "no longer exists", tone: "quiet" },
  };
  return (
    <dialog ref={dialog} class={isStale ? "stale" : ""} aria-labelledby="details" closedby="any" onClose={onClose}>
      <header>
        <h2 id="details">{title}</h2>
        <Status {...state} />
        <button type="button" onClick={() => dialog.current?.close()}>
          Close
        </button>
      </header>
      {isStale && (
        <p>
          <Status tone="warning" text="Disconnected: this information is stale." />
        </p>
      )}
      {body}
    </dialog>
  );
}

function findContent(overview: Overview, { kind, id }: Selection): Content | undefined {
  const { nodes, resources, servers, files } = overview;
  switch (kind) {
    case "node": {
      const node = nodes.find(({ name }) => name === id);
      return node && { title: id, state: node.state, body: <NodeDetails node={node} /> };
    }
    case "resource": {
      const row = resources.find((resource) => resource.id === id);
      return row && { title: id, state: row.state, body: <ResourceDetails row={row} /> };
    }
    case "server": {
      const row = servers.find((server) => serverId(server) === id);
      // A proxy that was added to the group of a unit is not what the service's name selects.
      const service = resources.find(({ id, group }) => id === row?.resource && !group)?.service;
      return (
        row && {
          title: `${row.backend}/${row.server}`,
          state: row.status,
          body: <ServerDetails row={row} service={service} />,
        }
      );
    }
    case "file": {
      const row = files.find(({ path }) => path === id);
      return row && { title: id, state: row.state, body: <FileDetails row={row} /> };
    }
  }
}

function ResourceDetails({ row }: { row: ResourceRow }) {
  const { agent, address, lastFailure, standby } = row;
  const answer = useDocument<Explanation>(`resources/${encodeURIComponent(row.clone ?? row.id)}/explanation`);
  const facts = {
    Service: row.service,
    Agent: agent,
    Address: address,
    Node: describeNodes(row),
    Standby: standby && [standby.text, standby.reason].filter(Boolean).join(": "),
    "Last failure": lastFailure && `${formatTime(lastFailure.time)}, ${lastFailure.text}`,
  };
  return (
    <>
      <Facts facts={facts} />
      <Question title={row.nodes.length > 0 ? "Why is it here?" : "Where does it run?"} answer={answer}>
        {answer.data?.paragraphs.map(({ heading, points }, index) => (
          <div key={index}>
            <h4>{heading}</h4>
            <ul class="points">
              {points.map(({ text, command }) => (
                <li key={command ?? text}>
                  {text}
                  {command && <Command line={command} />}
                </li>
              ))}
            </ul>
          </div>
        ))}
      </Question>
      {answer.data && <Actions actions={answer.data.actions} />}
    </>
  );
}

function NodeDetails({ node }: { node: NodeRow }) {
  const answer = useDocument<FailureSimulation>(`nodes/${encodeURIComponent(node.name)}/failure-simulation`);
  return (
    <>
      <NodeFacts node={node} />
      {node.online && (
        <Question title={`What if ${node.name} fails?`} answer={answer}>
          {answer.data && <Consequences simulation={answer.data} />}
        </Question>
      )}
      {answer.data && <Actions actions={answer.data.actions} />}
    </>
  );
}

function Consequences({ simulation }: { simulation: FailureSimulation }) {
  return (
    <>
      {simulation.consequences.length === 0 && (
        <Status tone="good" text="No service that is up would be interrupted." />
      )}
      {simulation.consequences.map((label) => (
        <Status key={label.text} {...label} />
      ))}
      {simulation.steps.length > 0 && <h4>The cluster would try to</h4>}
      <ul class="points">
        {simulation.steps.map((step) => (
          <li key={step}>{step}</li>
        ))}
      </ul>
    </>
  );
}

function ServerDetails({ row, service }: { row: ServerRow; service: string | undefined }) {
  const { resource, backend, server, state, weight = 1, reports } = row;
  const action = (description: string, verb: readonly string[], ...args: string[]) => {
    // The options of the verb must precede the `--` that a name with a leading hyphen needs.
    const operands = backendArguments("", [`${backend}/${server}`, ...args], service ?? resource).slice(2);
    return { description, command: shellLine(["crm", "backend", ...verb, ...operands]) };
  };
  const actions = [
    ...(state === "ready" ? [] : [action("Send it requests again", ["enable"])]),
    ...(state === "drain" ? [] : [action("Send it no new clients, and wait for its sessions", ["drain", "--wait"])]),
    ...(state === "maint" ? [] : [action("Put it in maintenance", ["disable"])]),
    action("Set its weight (change the number)", ["weight"], String(weight)),
  ];
  const seen = reports.map((each) => [
    `From ${each.node}`,
    `${each.state}, ${each.health}${each.reason ? ` (${each.reason})` : ""}, weight ${each.weight}`,
  ]);
  return (
    <>
      <Facts facts={{ Proxy: resource, ...Object.fromEntries(seen) }} />
      <Actions actions={actions} />
    </>
  );
}

function FileDetails({ row: { path, version, resources, time, certificate } }: { row: FileRow }) {
  const command = (verb: string) => shellLine(["crm", "file", verb, path]);
  const actions = [
    { description: "Roll out the copy on the node where you run this", command: command("push") },
    { description: "Undo local changes on all nodes", command: command("restore") },
    ...(version > 1 ? [{ description: "Return to the previous version", command: command("rollback") }] : []),
  ];
  const facts = {
    Version: `${version}, from ${formatTime(time)}`,
    "Used by": resources.join(", "),
    Certificate: certificate?.text,
  };
  return (
    <>
      <Facts facts={facts} />
      <Actions actions={actions} />
    </>
  );
}

interface QuestionProps {
  readonly title: string;
  readonly answer: Answer<{ readonly command: string }>;
  readonly children: ComponentChildren;
}

function Question({ title, answer: { data, error }, children }: QuestionProps) {
  return (
    <section aria-label={title}>
      <h3>{title}</h3>
      {error && <Status tone="warning" text={`${capitalize(error)}. Trying again.`} />}
      {!error && !data && <p class="muted">Asking the scheduler…</p>}
      {children}
      <HiddenCause within={data} />
      {data && <p>The same answer on the command line</p>}
      {data && <Command line={data.command} />}
    </section>
  );
}

function Actions({ actions }: { actions: Explanation["actions"] }) {
  return (
    <section aria-label="Commands">
      <h3>Commands</h3>
      <p class="muted">This page changes nothing. Run a command on any node.</p>
      {actions.length === 0 && <p>No command would be accepted on this node now.</p>}
      <ul class="actions">
        {actions.map(({ description, command }) => (
          <li key={command}>
            <p>{description}</p>
            <Command line={command} />
          </li>
        ))}
      </ul>
    </section>
  );
}
