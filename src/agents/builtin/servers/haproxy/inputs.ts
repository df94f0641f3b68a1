/** Finds the files that a haproxy.cfg refers to (Configuration Manual). */
import { isAbsolute, join, resolve } from "node:path";
import { optionValues } from "../../../host-programs.js";
import { type SourceReader, toPath } from "../files.js";
import { type Server, type ServerInput, unlessFailed } from "../server.js";
import { listStatements } from "./configuration.js";

/** The statements that take TLS options. `load` belongs to a `crt-store`. */
const TLS_STATEMENT = /^(bind|server|default-server|server-template|ssl-f-use|load)$/;
/** Each of these keywords precedes a path. */
const AUTHORITY_KEYWORD = /^(ca-file|ca-verify-file|ca-sign-file|crl-file|httpclient\.ssl\.ca-file)$/;
const KEY_KEYWORD = /^(ssl-dh-param-file|tls-ticket-keys|issuers-chain-path)$/;
const DATA_KEYWORD =
  /^(-f|file|lf-file|errorfile|lua-load|lua-load-per-thread|h1-case-adjust-file|[\w-]+-(data|json)-file)$/;
/** A converter whose argument is a map, or the public key of a token. */
const CONVERTER = /,(?:map\w{0,16}\(|jwt_verify\([^,()]*,(?=\/))([^,()]+)/g;
/** Names that are not files: a list in memory, the system's authorities, or a certificate of a `crt-store`. */
const NOT_A_FILE = /^(virt)?@/;
/** HAProxy loads files with these extensions only as additions to a certificate. */
const EXTRA_FILES = [".key", ".issuer", ".ocsp", ".sctl"];
const BUNDLE_MEMBERS = [".rsa", ".ecdsa", ".dsa"];

/** A path in a configuration. Both kinds of certificate may be directories. */
interface Reference {
  readonly kind: "own-certificate" | "other-certificate" | "data";
  readonly path: string;
}

/** Returns the certificates that HAProxy presents, and directories of them. */
export async function listCertificates(server: Server, text: string, reader: SourceReader): Promise<string[]> {
  const references = await listReferences(server, text, reader);
  return references.filter(({ kind }) => kind === "own-certificate").map(({ path }) => path);
}

/** Returns the files that HAProxy reads besides its configuration, including those that it only looks for. */
export async function listReferencedFiles(server: Server, text: string, reader: SourceReader): Promise<ServerInput[]> {
  const dropsExtension = listStatements(text, /^ssl-load-extra-del-ext$/).length > 0;
  const files: ServerInput[] = [];
  for (const { kind, path } of await listReferences(server, text, reader)) {
    if (kind === "data") {
      files.push({ path, type: "data" });
      continue;
    }
    const stats = await reader.stat(path);
    let paths = [path];
    if (stats?.isDirectory())
      paths = (await reader.list(path)).filter((name) => !name.startsWith(".")).map((name) => join(path, name));
    else if (kind === "own-certificate") {
      const certificates = stats ? [path] : BUNDLE_MEMBERS.map((extension) => path + extension);
      paths = certificates.flatMap((file) => withExtraFiles(file, dropsExtension));
    }
    for (const each of paths) files.push({ path: each, type: "certificate" });
  }
  return files;
}

function withExtraFiles(certificate: string, dropsExtension: boolean): string[] {
  const stem = dropsExtension ? certificate.replace(/\.crt$/, "") : certificate;
  return [certificate, ...EXTRA_FILES.map((extension) => stem + extension)];
}

async function listReferences({ unit }: Server, text: string, reader: SourceReader): Promise<Reference[]> {
  const start = resolve(unit?.directory ?? "/", ...optionValues(unit?.command ?? [], ["-C"]));
  const references = new References(start, reader);
  for (const { words } of listStatements(text, /^[a-z\d]/)) await references.addStatement(words);
  return references.list();
}

/** Collects the paths of the statements in order, because some statements say where later relative paths start. */
class References {
  private readonly found = new Map<string, Reference>();
  /** By keyword, such as `crt-base`. */
  private readonly bases = new Map<string, string>();
  private directory: string;

  constructor(
    private readonly workingDirectory: string,
    private readonly reader: SourceReader,
  ) {
    this.directory = workingDirectory;
  }

  list(): Reference[] {
    return [...this.found.values()];
  }

  async addStatement(words: readonly string[]): Promise<void> {
    const [keyword = "", first = "", second = ""] = words;
    if (keyword === "default-path") this.directory = resolve(this.workingDirectory, toPath(second));
    else if (/^(crt|ca|key)-base$/.test(keyword)) this.bases.set(keyword, first);
    else if (keyword === "errorfile") this.add("data", second);
    else if (keyword === "filter") for (const name of valuesOf(words, /^config$/)) this.add("data", name);
    else this.addOptions(words);
    if (!TLS_STATEMENT.test(keyword)) return;
    for (const name of valuesOf(words, /^crt$/)) this.add("own-certificate", name, "crt-base");
    for (const name of valuesOf(words, /^key$/)) this.add("other-certificate", name, "key-base");
    for (const name of valuesOf(words, /^(ocsp|issuer|sctl)$/)) this.add("other-certificate", name, "crt-base");
    for (const name of valuesOf(words, /^crt-list$/)) await this.addCertificateList(name);
  }

  private addOptions(words: readonly string[]): void {
    for (const name of valuesOf(words, AUTHORITY_KEYWORD)) this.add("other-certificate", name, "ca-base");
    for (const name of valuesOf(words, KEY_KEYWORD)) this.add("other-certificate", name);
    for (const name of valuesOf(words, DATA_KEYWORD)) this.add("data", name);
    for (const [, name = ""] of words.join(" ").matchAll(CONVERTER)) this.add("data", name);
  }

  /** Each line of the list has a certificate, and may have options in brackets. */
  private async addCertificateList(name: string): Promise<void> {
    this.add("data", name);
    const text = (await unlessFailed(this.reader.read(this.pathOf(name)))) ?? "";
    for (const [, certificate = "", rest = ""] of text.matchAll(/^[ \t]*([^\s#[]+)([^\n#]*)/gm)) {
      this.add("own-certificate", certificate, "crt-base");
      this.addOptions(rest.split(/[\s[\]]+/));
    }
  }

  private add(kind: Reference["kind"], name: string, baseKeyword = ""): void {
    if (NOT_A_FILE.test(name)) return;
    const file = name.replace(/^(opt|file)@/, "");
    const path = this.pathOf(isAbsolute(file) ? file : join(this.bases.get(baseKeyword) ?? "", file));
    this.found.set(`${kind} ${path}`, { kind, path });
  }

  private pathOf(name: string): string {
    return resolve(this.directory, toPath(name));
  }
}

/** Returns the words that follow a matching keyword. */
function valuesOf(words: readonly string[], keyword: RegExp): string[] {
  return words.filter((_, index) => keyword.test(words[index - 1] ?? ""));
}
