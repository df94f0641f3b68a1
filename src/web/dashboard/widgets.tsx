/** The elements that all sections share. Texts are always children, never markup, so HTML in them is inert. */
import { type ComponentChildren, createContext, Fragment } from "preact";
import { useContext, useEffect, useRef, useState } from "preact/hooks";
import { HIDDEN_OUTPUT } from "../../core/model/public-text.js";
import type { Label, Tone } from "../../status/overview/schema.js";
import { type Selection, select } from "./selection.js";

/** Each tone has its own shape, so that none depends on color. */
const SHAPES: Readonly<Record<Tone, string>> = {
  good: "M8 1.5a6.5 6.5 0 1 0 0 13 6.5 6.5 0 0 0 0-13M5.2 8.2l2 2 3.6-4",
  warning: "M8 1.8 1.2 13.8h13.6zM8 6.4v3M8 11.6v.1",
  bad: "M5.3 1.5h5.4l3.8 3.8v5.4l-3.8 3.8H5.3l-3.8-3.8V5.3zM5.8 5.8l4.4 4.4M10.2 5.8l-4.4 4.4",
  quiet: "M8 1.5a6.5 6.5 0 1 0 0 13 6.5 6.5 0 0 0 0-13M5.3 8h5.4",
};

export function Icon({ tone }: { tone: Tone }) {
  return (
    <svg class={`icon ${tone}`} viewBox="0 0 16 16" aria-hidden="true">
      <path d={SHAPES[tone]} />
    </svg>
  );
}

export function Status({ tone, text }: Label) {
  return (
    <span class={`status ${tone}`}>
      <Icon tone={tone} />
      <span>{text}</span>
    </span>
  );
}

/** True while the page is disconnected, and shows the last data that it has received. */
export const IsStale = createContext(false);

interface SectionProps {
  readonly title: string;
  /** The number of rows. It is shown if some may be scrolled out of sight. */
  readonly count?: number;
  /** Shown beside the title. */
  readonly tools?: ComponentChildren;
  readonly children: ComponentChildren;
}

export function Section({ title, count = 0, tools, children }: SectionProps) {
  return (
    <section class="card" aria-label={title}>
      <header>
        <h2>{title}</h2>
        {count > 5 && <span class="tag">{count}</span>}
        {useContext(IsStale) && <span class="tag">stale</span>}
        <div class="tools">{tools}</div>
      </header>
      {children}
    </section>
  );
}

type Cell = ComponentChildren | Label;

export interface Row {
  readonly key: string;
  /** The first cell names the row. */
  readonly cells: readonly Cell[];
  /** The row is a part of one above it. */
  readonly isMember?: boolean;
  readonly note?: string | undefined;
}

type TableProps = { readonly columns: readonly string[]; readonly rows: readonly Row[] };

/** Renders a table. On a narrow screen each row becomes a block, in which the cells show their column's name. */
export function Table({ columns, rows }: TableProps) {
  const headings = columns.map((column) => <th key={column}>{column}</th>);
  return (
    <div class="scroll">
      <table>
        <thead>
          <tr>{headings}</tr>
        </thead>
        <tbody>
          {rows.map(({ key, cells: [name, ...cells], isMember, note }) => (
            <Fragment key={key}>
              <tr>
                <th scope="row" class={isMember ? "member" : undefined}>
                  {renderCell(name)}
                </th>
                {columns.slice(1).map((column, index) => (
                  <td key={column} data-column={column}>
                    {renderCell(cells[index])}
                  </td>
                ))}
              </tr>
              {note && (
                <tr class="note">
                  <td colSpan={columns.length}>{note}</td>
                </tr>
              )}
            </Fragment>
          ))}
        </tbody>
      </table>
    </div>
  );
}

/** An empty string would leave a text node, which CSS does not count as empty. */
function renderCell(cell: Cell): ComponentChildren {
  if (cell && typeof cell === "object" && "tone" in cell) return <Status {...(cell as Label)} />;
  return cell === "" ? undefined : cell;
}

/** Renders nothing without rows. */
export function TableSection({ title, columns, rows }: TableProps & { title: string }) {
  if (rows.length === 0) return null;
  return (
    <Section title={title} count={rows.length}>
      <Table columns={columns} rows={rows} />
    </Section>
  );
}

/** Omits the facts that have no value. */
export function Facts({ facts }: { facts: Readonly<Record<string, ComponentChildren>> }) {
  return (
    <dl>
      {Object.entries(facts).map(([name, value]) => value && [<dt key="n">{name}</dt>, <dd key="v">{value}</dd>])}
    </dl>
  );
}

/** Opens the dialog of an object. `note` follows the button. */
export function detailsButton(kind: Selection["kind"], id: string, text = id, note?: string | false) {
  return (
    <>
      <button type="button" class="link" aria-haspopup="dialog" onClick={() => select({ kind, id })}>
        {text}
      </button>{" "}
      {note && <span class="muted">{note}</span>}
    </>
  );
}

/** Says how to see the output of a program, if the public view has left it out of these data. */
export function HiddenCause({ within, command = "sudo crm why" }: { within: unknown; command?: string }) {
  if (!JSON.stringify(within)?.includes(HIDDEN_OUTPUT)) return null;
  return (
    <div class="advice">
      <p>The details are hidden because a program's output can contain secrets. To see them, run on a node:</p>
      <Command line={command} />
    </div>
  );
}

/** Renders a command line with a button that copies it. */
export function Command({ line }: { line: string }) {
  const code = useRef<HTMLElement>(null);
  const [notice, setNotice] = useState("");
  useEffect(() => {
    const timer = notice ? window.setTimeout(() => setNotice(""), 2000) : undefined;
    return () => clearTimeout(timer);
  }, [notice]);
  const copy = async () => {
    try {
      await navigator.clipboard.writeText(line);
      setNotice("Copied");
    } catch {
      // The clipboard needs a secure context and the user's permission.
      if (code.current) getSelection()?.selectAllChildren(code.current);
      setNotice("Selected");
    }
  };
  return (
    <div class="command">
      <code ref={code}>{line}</code>
      <button type="button" aria-label={`Copy ${line}`} onClick={copy}>
        <span aria-live="polite">{notice || "Copy"}</span>
      </button>
    </div>
  );
}
