/** A certificate authority in a directory, made with openssl(1). */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runOrFail } from "../common/command.js";

const NEW_KEY = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"];

export interface CertificateSettings {
  /** The subject has no common name by default. */
  readonly commonName?: string;
  readonly addresses?: readonly string[];
  readonly names?: readonly string[];
  /** The validity, in days from now. The default is from now for 30 days. */
  readonly days?: { readonly from: number; readonly to: number };
  /** Makes the certificate valid only in January 2020, until the 31st at midnight UTC. */
  readonly expired?: boolean;
}

export interface CertificateFiles {
  readonly certFile: string;
  readonly keyFile: string;
}

export class CertificateAuthority {
  readonly caFile: string;

  private constructor(private readonly directory: string) {
    this.caFile = join(directory, "ca.crt");
  }

  static async create(directory: string): Promise<CertificateAuthority> {
    const authority = new CertificateAuthority(directory);
    const path = (name: string) => join(directory, name);
    mkdirSync(directory, { recursive: true });
    writeFileSync(path("index"), "");
    const config = `
      [ca]
      default_ca = lab
      [lab]
      database = ${path("index")}
      new_certs_dir = ${directory}
      certificate = ${authority.caFile}
      private_key = ${path("ca.key")}
      serial = ${path("serial")}
      rand_serial = yes
      default_md = sha256
      unique_subject = no
      copy_extensions = copy
      policy = subject
      [subject]
      organizationName = supplied
      commonName = optional`;
    writeFileSync(path("ca.conf"), config);
    const files = ["-keyout", path("ca.key"), "-out", authority.caFile];
    await runOrFail(["openssl", "req", "-x509", ...NEW_KEY, "-subj", "/CN=lab CA", "-days", "30", ...files]);
    return authority;
  }

  /** Writes or replaces NAME.crt and NAME.key, for use by a server or a client. Calls must not overlap. */
  async issue(
    name: string,
    { commonName, addresses = [], names = [], days = { from: 0, to: 30 }, expired }: CertificateSettings = {},
  ): Promise<CertificateFiles> {
    const certFile = join(this.directory, `${name}.crt`);
    const keyFile = join(this.directory, `${name}.key`);
    const subject = `/O=lab${commonName ? `/CN=${commonName}` : ""}`;
    const extensions = ["extendedKeyUsage=serverAuth,clientAuth"];
    const alternatives = [...addresses.map((each) => `IP:${each}`), ...names.map((each) => `DNS:${each}`)];
    if (alternatives.length > 0) extensions.push(`subjectAltName=${alternatives.join(",")}`);
    const additions = extensions.flatMap((each) => ["-addext", each]);
    const input = await runOrFail([
      "openssl",
      "req",
      "-new",
      ...NEW_KEY,
      "-subj",
      subject,
      ...additions,
      "-keyout",
      keyFile,
    ]);
    const [start, end] = expired ? ["20200101000000Z", "20200131000000Z"] : [inDays(days.from), inDays(days.to)];
    const period = ["-startdate", start, "-enddate", end];
    const requestFile = join(this.directory, `${name}.csr`);
    writeFileSync(requestFile, input);
    const config = join(this.directory, "ca.conf");
    await runOrFail([
      "openssl",
      "ca",
      "-batch",
      "-notext",
      "-config",
      config,
      ...period,
      "-in",
      requestFile,
      "-out",
      certFile,
    ]);
    return { certFile, keyFile };
  }
}

/** Returns the time in so many days, as openssl(1) takes it: YYYYMMDDHHMMSSZ. */
function inDays(days: number): string {
  return new Date(Date.now() + days * 86_400_000).toISOString().replace(/[-:T]|\.\d+/g, "");
}
