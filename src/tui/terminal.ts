/** The terminal: raw keys in, rows out. It uses only ECMA-48 sequences and the alternate screen. */
import { createInterface, emitKeypressEvents, type Key } from "node:readline";
import { ASCII_SYMBOLS, type Row, type Style } from "./text.js";

const CSI = "\u001b[";
/** Switches to the alternate screen, hides the cursor and disables line wrap. LEAVE undoes this. */
const ENTER = `${CSI}?1049h${CSI}?25l${CSI}?7l`;
const LEAVE = `${CSI}0m${CSI}?7h${CSI}?25h${CSI}?1049l`;
/** How long to wait for the rest of a key's sequence before a lone Esc is reported. */
const ESCAPE_TIMEOUT_MS = 100;

/** SGR parameters by style. `selection` is added to every span of the selected row. */
type Palette = Readonly<Partial<Record<Style, string>>> & { readonly selection: string };

const MONOCHROME: Palette = {
  heading: "1",
  bad: "1",
  columns: "1;4",
  key: "1",
  "badge-good": "1;7",
  "badge-warning": "1;7",
  "badge-bad": "1;7",
  selection: "7",
};

const COLOURS: Palette = {
  heading: "1",
  good: "32",
  warning: "33",
  bad: "1;31",
  quiet: "2",
  columns: "1;4;36",
  key: "1;36",
  "badge-good": "30;42",
  "badge-warning": "30;43",
  "badge-bad": "1;37;41",
  selection: "7",
};

/** The selected row sets both colours, so that it is legible on light and dark backgrounds. */
const SELECTION_256 = "38;5;255;48;5;237";

interface Capabilities {
  readonly palette: Palette;
  readonly unicode: boolean;
}

function detectCapabilities(env: NodeJS.ProcessEnv): Capabilities {
  const unicode = /utf-?8/i.test(env.LC_ALL || env.LC_CTYPE || env.LANG || "");
  const term = env.TERM ?? "";
  if (env.NO_COLOR || /^vt\d|-m(ono)?$/.test(term)) return { palette: MONOCHROME, unicode };
  const has256 = term.includes("256") || Boolean(env.COLORTERM);
  return { palette: has256 ? { ...COLOURS, selection: SELECTION_256 } : COLOURS, unicode };
}

interface Run {
  readonly text: string;
  readonly sgr: string;
}

function toAscii(character: string): string {
  return character === "\u00a0" ? " " : (ASCII_SYMBOLS[character] ?? "?");
}

function toRuns({ spans, selected }: Row, { palette, unicode }: Capabilities): Run[] {
  return spans.map(({ text, style }) => {
    // In inverse video, colours would become a patchwork of backgrounds.
    const own = style && !(selected && palette.selection === "7") ? palette[style] : undefined;
    return {
      text: unicode ? text : text.replace(/[^ -~]/g, toAscii),
      sgr: ["0", ...(selected ? [palette.selection] : []), ...(own ? [own] : [])].join(";"),
    };
  });
}

/** Returns the output that turns one row into another of the same width. Only the changed runs are written. */
function repaintRow(index: number, before: readonly Run[], after: readonly Run[]): string {
  const isSame = (a: Run | undefined, b: Run | undefined) => a?.text === b?.text && a?.sgr === b?.sgr;
  const first = after.findIndex((run, position) => !isSame(run, before[position]));
  if (first < 0) return "";
  const offset = before.length - after.length;
  const last = after.findLastIndex((run, position) => position === first || !isSame(run, before[position + offset]));
  const column = after.slice(0, first).reduce((sum, { text }) => sum + text.length, 1);
  const runs = after.slice(first, last + 1).map(({ text, sgr }) => `${CSI}${sgr}m${text}`);
  return `${CSI}${index + 1};${column}H${runs.join("")}`;
}

export interface TerminalEvents {
  /** A printable character, or a name such as `up`, `pagedown`, `S-tab` or `C-c`. */
  readonly onKey: (key: string) => void;
  readonly onResize: () => void;
  readonly onHangup: () => void;
}

export class Terminal {
  private readonly capabilities = detectCapabilities(process.env);
  private readonly reader = createInterface({ input: process.stdin, escapeCodeTimeout: ESCAPE_TIMEOUT_MS });
  private painted: readonly (readonly Run[])[] = [];

  constructor({ onKey, onResize, onHangup }: TerminalEvents) {
    emitKeypressEvents(process.stdin, this.reader);
    process.stdin.setRawMode(true).on("keypress", (text: string | undefined, key: Key) => onKey(keyName(text, key)));
    this.reader.on("close", onHangup).on("error", onHangup);
    process.stdout.on("error", onHangup).on("resize", () => {
      this.invalidate();
      onResize();
    });
    // An uncaught exception must be printed on the normal screen.
    process.once("uncaughtExceptionMonitor", () => this.close());
    process.stdout.write(ENTER);
  }

  get size(): { readonly rows: number; readonly columns: number } {
    // Serial consoles report a size of zero.
    return { rows: process.stdout.rows || 24, columns: process.stdout.columns || 80 };
  }

  /** Makes the next `paint` write every row. */
  invalidate(): void {
    this.painted = [];
  }

  /** Every row must be sanitized and exactly as wide as the terminal. */
  paint(rows: readonly Row[]): void {
    const next = rows.map((row) => toRuns(row, this.capabilities));
    const output = next.map((runs, index) => repaintRow(index, this.painted[index] ?? [], runs)).join("");
    this.painted = next;
    if (output !== "") process.stdout.write(output);
  }

  /** Restores the screen and releases the keyboard. Node.js restores the terminal's modes when it exits. */
  close(): void {
    process.stdout.write(LEAVE);
    this.reader.close();
  }
}

function keyName(text: string | undefined, { name = "", ctrl, shift }: Key): string {
  if (text?.length === 1 && text > " " && text <= "~") return text;
  if (ctrl) return `C-${name}`;
  if (name === "tab" && shift) return "S-tab";
  return name === "return" ? "enter" : name;
}
