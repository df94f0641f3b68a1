/** Draws the output of `tmux capture-pane -e` as an SVG image. It knows the SGR parameters that crm_mon uses. */
const CELL_WIDTH = 8.4;
const CELL_HEIGHT = 19;
const PADDING = 12;
const FOREGROUND = "#d0d7de";
/** Black, red, green, yellow, blue, magenta, cyan and white. */
const COLOURS = ["#0d1117", "#f85149", "#56d364", "#e3b341", "#58a6ff", "#bc8cff", "#56d4dd", "#ffffff"];
const ESCAPE = "\u001b";

interface Pen {
  readonly foreground?: string | undefined;
  readonly background?: string | undefined;
  readonly bold?: boolean;
  readonly dim?: boolean;
  readonly underline?: boolean;
}

function applySgr(pen: Pen, [code, ...rest]: readonly number[]): Pen {
  if (code === undefined) return pen;
  if (code === 0) return applySgr({}, rest);
  if (code < 30) {
    const attribute = { 1: "bold", 2: "dim", 4: "underline" }[code];
    if (!attribute) throw new Error(`unsupported SGR parameter ${code}`);
    return applySgr({ ...pen, [attribute]: true }, rest);
  }
  const layer = code < 40 ? "foreground" : "background";
  if (code % 10 !== 8) return applySgr({ ...pen, [layer]: COLOURS[code % 10] }, rest);
  // Only the grey ramp of the 256-colour palette is used.
  const grey = 8 + 10 * ((rest[1] ?? 0) - 232);
  return applySgr({ ...pen, [layer]: `rgb(${grey},${grey},${grey})` }, rest.slice(2));
}

function drawRun(text: string, column: number, row: number, pen: Pen): string {
  const x = (offset: number) => (PADDING + (column + offset) * CELL_WIDTH).toFixed(1);
  const span = (length: number) => (length * CELL_WIDTH).toFixed(1);
  const top = PADDING + row * CELL_HEIGHT;
  const fill = pen.dim ? "#8b949e" : (pen.foreground ?? FOREGROUND);
  const box = (y: number, height: number, colour: string) =>
    `<rect x="${x(0)}" y="${y}" width="${span(text.length)}" height="${height}" fill="${colour}" shape-rendering="crispEdges"/>`;
  const words = text.trim();
  // Browsers collapse ordinary spaces in SVG text.
  const escaped = words.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(" ", "\u00a0");
  const position = `x="${x(text.indexOf(words))}" y="${top + 14}" textLength="${span(words.length)}"`;
  return [
    pen.background ? box(top, CELL_HEIGHT, pen.background) : "",
    pen.underline ? box(top + CELL_HEIGHT - 2, 1, fill) : "",
    words ? `<text ${position} fill="${fill}"${pen.bold ? ' font-weight="bold"' : ""}>${escaped}</text>` : "",
  ].join("");
}

export function terminalSvg(capture: string, columns: number, title: string): string {
  let pen: Pen = {};
  const lines = capture.replace(/\n$/, "").split("\n");
  const rows = lines.map((line, row) => {
    let column = 0;
    const runs = line.split(ESCAPE).map((part, index) => {
      const end = index === 0 ? -1 : part.indexOf("m");
      if (end > 0) pen = applySgr(pen, part.slice(1, end).split(";").map(Number));
      const text = part.slice(end + 1);
      column += text.length;
      return text ? drawRun(text, column - text.length, row, pen) : "";
    });
    return runs.join("");
  });
  const width = Math.ceil(columns * CELL_WIDTH) + 2 * PADDING;
  const height = lines.length * CELL_HEIGHT + 2 * PADDING;
  const font = 'font-family="DejaVu Sans Mono, Menlo, Consolas, monospace" font-size="14"';
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" ${font}>`,
    `<title>${title}</title>`,
    `<rect width="100%" height="100%" rx="8" fill="${COLOURS[0]}"/>`,
    ...rows.filter(Boolean),
    "</svg>\n",
  ].join("\n");
}
