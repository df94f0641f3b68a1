/** The terminal, through blessed: keys in, rows out. */
import blessed from "blessed";
import { ASCII_SYMBOLS, type Row, type Style } from "./text.js";

const CSI = "\u001b[";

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
  columns: "1;4;36",
  key: "1;36",
  "badge-good": "30;42",
  "badge-warning": "30;43",
  "badge-bad": "1;37;41",
  selection: "7",
};

/** The selected row sets both colours, so that it is legible on light and dark backgrounds. */
const COLOURS_256: Palette = { ...COLOURS, quiet: "38;5;245", selection: "38;5;255;48;5;237" };

interface Capabilities {
  readonly palette: Palette;
  readonly unicode: boolean;
}

function detectCapabilities(env: NodeJS.ProcessEnv, colours: number): Capabilities {
  const unicode = /utf-?8/i.test(env.LC_ALL || env.LC_CTYPE || env.LANG || "");
  if (env.NO_COLOR || colours < 8) return { palette: MONOCHROME, unicode };
  return { palette: colours >= 256 ? COLOURS_256 : COLOURS, unicode };
}

function toAscii(character: string): string {
  return character === "\u00a0" ? " " : (ASCII_SYMBOLS[character] ?? "?");
}

function formatRow({ spans, selected }: Row, { palette, unicode }: Capabilities): string {
  const runs = spans.map(({ text, style }) => {
    // In inverse video, colours would become a patchwork of backgrounds.
    const own = style && !(selected && palette.selection === "7") ? palette[style] : undefined;
    const sgr = ["0", ...(selected ? [palette.selection] : []), ...(own ? [own] : [])].join(";");
    return `${CSI}${sgr}m${unicode ? text : text.replace(/[^ -~]/g, toAscii)}`;
  });
  return runs.join("");
}

export interface TerminalEvents {
  /** Called with a printable character, or a name such as `up`, `pagedown`, `S-tab` or `C-c`. */
  readonly onKey: (key: string) => void;
  readonly onResize: () => void;
  readonly onHangup: () => void;
}

function openScreen(): blessed.Widgets.Screen {
  // Serial consoles report a size of zero.
  process.stdout.rows ||= 24;
  process.stdout.columns ||= 80;
  // blessed misreads the terminfo format of ncurses 6.1, which these terminals' entries use. All of them emulate xterm.
  const has256Colours = /256color|direct/.test(process.env.TERM ?? "");
  const screen = blessed.screen({ smartCSR: true, title: "crm_mon", ...(has256Colours && { terminal: "xterm" }) });
  if (has256Colours) Reflect.set(screen.tput, "colors", 256);
  // The rows are in UTF-8 or ASCII already. Not every terminal has the alternate character set that it lists.
  Reflect.set(screen.tput, "brokenACS", true);
  return screen;
}

export class Terminal {
  private readonly screen = openScreen();
  private readonly box = blessed.box({ parent: this.screen, width: "100%", height: "100%", wrap: false, tags: false });
  private readonly capabilities = detectCapabilities(process.env, Number(Reflect.get(this.screen.tput, "colors")) || 0);

  constructor({ onKey, onResize, onHangup }: TerminalEvents) {
    this.screen.on("keypress", (text: string | undefined, key: Key) => {
      // blessed reports Enter twice, as `enter` and as `return`.
      if (key.name !== "return") onKey(keyName(text, key));
    });
    this.screen.on("resize", onResize);
    process.stdin.on("end", onHangup).on("error", onHangup);
    process.stdout.on("error", onHangup);
  }

  get size(): { readonly rows: number; readonly columns: number } {
    return { rows: Number(this.screen.height), columns: Number(this.screen.width) };
  }

  /** Makes the next `paint` write every row. */
  invalidate(): void {
    this.screen.realloc();
  }

  /** Draws the rows. Every row must be sanitized and exactly as wide as the terminal. */
  paint(rows: readonly Row[]): void {
    this.box.setContent(rows.map((row) => formatRow(row, this.capabilities)).join("\n"));
    this.screen.render();
  }

  /** Restores the screen and releases the keyboard. */
  close(): void {
    this.screen.destroy();
  }
}

type Key = blessed.Widgets.Events.IKeyEventArg;

/** Prefers the typed character to blessed's key name, so that `R` and `r` are different keys. */
function keyName(text: string | undefined, key: Key): string {
  return text?.length === 1 && text > " " && text <= "~" ? text : (key.full ?? "");
}
