/**
 * Reads the values of statements as keepalived 2.2.7 does, and notes each one that does not mean what it says.
 *
 * A running keepalived is more lenient than `keepalived --config-test`. Of most numbers it takes the leading digits, so
 * `interval 2s` is 2, the prefix `/24,` is 24, and `/255.255.255.0` is 255, which is out of range.
 */
import { parseIpAddress } from "../../core/model/ip-address.js";
import { defined } from "../common/defined.js";
import type { ImportNote } from "../common/import-notes.js";
import type { Statement } from "./statements.js";

interface AddressLine {
  readonly ip: string;
  readonly canonical: string;
  readonly prefix: string;
  readonly device?: string;
  readonly label?: string;
  /** The line without the words that keepalived ignores. */
  readonly from: Statement;
}

const ADDRESS_FLAG = /^(home|-nodad|mngtmpaddr|noprefixroute|autojoin|no_track|use_vmac)$/;
const ADDRESS_OPTION = /^(dev|label|scope|brd|broadcast|peer|preferred_lft|track_group)$/;

export class ValueReader {
  constructor(private readonly addNote: (kind: ImportNote["kind"], from: Statement, message: string) => void) {}

  /** Returns the last statement with a keyword that takes `count` values. */
  last(block: readonly Statement[], keyword: string, count = 1): Statement | undefined {
    const all = block.filter((statement) => statement.keyword === keyword);
    const last = all.at(-1);
    if (!last) return undefined;
    for (const earlier of all.filter(({ values }) => values.join(" ") !== last.values.join(" ")))
      this.addNote("ineffective", earlier, `ignored, as in keepalived: a later ${keyword} replaces it`);
    this.noteSurplus(last, count);
    return last;
  }

  first(block: readonly Statement[], keyword: string): Statement | undefined {
    const [first, ...others] = block.filter((statement) => statement.keyword === keyword);
    for (const later of others)
      this.addNote("ineffective", later, `ignored, as in keepalived: ${keyword} is already set`);
    return first;
  }

  /** Notes the values after the first `count`. */
  noteSurplus(from: Statement, count: number): void {
    if (from.values.length > count) this.noteIgnored(from, from.values.slice(count));
  }

  /** Returns the leading digits of the value, or 0 if there are none. Returns `fallback` if that is out of range. */
  integer(
    from: Statement | undefined,
    fallback: number,
    min: number,
    max: number,
    text = from?.values[0] ?? "",
  ): number {
    if (!from) return fallback;
    const value = leadingInteger(text);
    if (value < min || value > max) {
      this.addNote("unknown", from, `must be a whole number from ${min} to ${max}; using ${fallback}`);
      return fallback;
    }
    if (!isInteger(text)) this.addNote("unknown", from, `not a whole number; read as ${value}, as in keepalived 2.2.7`);
    return value;
  }

  /** Returns undefined unless the whole value is a number in the range. `otherwise` says what happens then. */
  strictInteger(from: Statement, min: number, max: number, otherwise: string): number | undefined {
    const [text = ""] = from.values;
    if (isInteger(text) && Number(text) >= min && Number(text) <= max) return Number(text);
    this.addNote("unknown", from, `must be a number from ${min} to ${max}; ${otherwise}`);
    return undefined;
  }

  /** Reads seconds with an optional fraction. keepalived takes `5s` for 5 microseconds, which this returns as 0. */
  seconds(from: Statement, max: number): number {
    const [text = ""] = from.values;
    if (/^(\d+(\.\d*)?|\.\d+)$/.test(text) && Number(text) <= max) return Number(text);
    this.addNote("unknown", from, `must be a number from 0 to ${max}, without a unit; using 0, as keepalived does`);
    return 0;
  }

  /** Returns the IP address of a host. keepalived accepts a prefix length or a range after it. */
  host(from: Statement, text: string): string | undefined {
    const address = text.replace(/[/-].*/, "");
    if (parseIpAddress(address)) return address;
    this.addNote("unknown", from, "not an IP address; skipped");
    return undefined;
  }

  /** Reads `ADDRESS[/PREFIX] [OPTION...]`. Returns undefined for a line that keepalived skips. */
  address(from: Statement): AddressLine | undefined {
    const [, ip = "", prefixText] = /^([^/]*)(?:\/(.*))?$/s.exec(from.keyword) ?? [];
    const address = parseIpAddress(ip);
    if (!address) {
      this.addNote("unknown", from, "not an IP address; skipped");
      return undefined;
    }
    const words = [...from.values];
    const options = new Map<string, string>();
    const kept: string[] = [];
    const ignored: string[] = [];
    for (let word = words.shift(); word !== undefined; word = words.shift()) {
      if (!ADDRESS_OPTION.test(word)) {
        (ADDRESS_FLAG.test(word) ? kept : ignored).push(word);
        continue;
      }
      const value = words.shift();
      if (value === undefined || (word === "dev" && options.has(word))) {
        this.addNote("unknown", from, `skipped, as in keepalived: ${word} needs exactly one value`);
        return undefined;
      }
      options.set(word, value);
      kept.push(word, value);
    }
    if (ignored.length > 0) this.noteIgnored(from, ignored);
    return {
      ip,
      canonical: address.canonical,
      prefix: String(this.prefixLength(from, prefixText, address.family === 6 ? 128 : 32)),
      ...defined({ device: options.get("dev"), label: options.get("label") }),
      from: ignored.length > 0 ? { ...from, values: kept } : from,
    };
  }

  private prefixLength(from: Statement, text: string | undefined, max: number): number {
    if (text === undefined) return max;
    const length = leadingInteger(text);
    if (length === 0) {
      this.addNote("unsupported", from, `keepalived adds the address with the prefix length 0; Quorate uses ${max}`);
      return max;
    }
    const used = length > 0 && length <= max ? length : max;
    if (!isInteger(text) || used !== length)
      this.addNote("unknown", from, `read as /${used}, as in keepalived: write a prefix length from 1 to ${max}`);
    return used;
  }

  private noteIgnored(from: Statement, words: readonly string[]): void {
    this.addNote("ineffective", from, `\`${words.join(" ")}\` is ignored, as in keepalived`);
  }
}

function isInteger(text: string): boolean {
  return /^ *[+-]?\d+$/.test(text);
}

function leadingInteger(text: string): number {
  return Number(/^ *[+-]?\d+/.exec(text)?.[0]) || 0;
}
