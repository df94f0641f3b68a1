/** Compares our `cibadmin` and `crm_diff` with Pacemaker's, on CIB files. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { stateElement } from "../../../src/cli/operations/backends/conversion.js";
import { printXml } from "../../../src/formats/xml/printer.js";
import { BASE_STATE } from "../../cli/support/base-configuration.js";
import { ROOT } from "../../cli/support/commands.js";
import { configurationShape } from "../../unit/formats/cib-xml/cib-comparison.js";

const PACEMAKER = "/usr/sbin";
const QUORATE = join(ROOT, "bin/agent");
const skip = !existsSync(join(PACEMAKER, "cibadmin")) && "not installed: pacemaker-cli-utils";

const folder = mkdtempSync(join(tmpdir(), "quorate-cibadmin-"));
after(() => rmSync(folder, { recursive: true }));

/** The output of a query of a running cluster, so that Pacemaker also validates it against its schema. */
const CIB = printXml(stateElement(BASE_STATE));

function cibadmin(tools: string, cib: string, argv: readonly string[]) {
  const file = join(folder, "cib.xml");
  writeFileSync(file, cib);
  const env = { ...process.env, CIB_file: file };
  const { status, stdout } = spawnSync(join(tools, "cibadmin"), argv, { env, encoding: "utf8" });
  return { status, stdout: status === 0 ? stdout : "", configuration: configurationShape(readFileSync(file, "utf8")) };
}

const primitive = (id: string, content = "") => `<primitive id="${id}" class="lsb" type="x">${content}</primitive>`;
const meta = (value: string) => `<meta_attributes id="m"><nvpair id="n" name="a" value="${value}"/></meta_attributes>`;

test("commands have the same output, effect and exit code", { skip }, () => {
  const cases: readonly (readonly [number, ...string[]])[] = [
    [0, "-C", "-o", "resources", "-X", `<resources>${primitive("a")}${primitive("b")}</resources>`],
    [108, "-C", "-o", "resources", "-X", primitive("d")],
    [78, "-C", "-o", "resources", "-X", primitive("l-web")],
    [78, "-C", "-o", "resources", "-X", "text"],
    [0, "-M", "-X", `<primitive id="d">${meta("1")}</primitive>`],
    [0, "-M", "-X", '<rsc_location id="l-web" score="score+=5"/>'],
    [105, "-M", "-X", primitive("a")],
    [0, "-M", "-c", "-o", "alerts", "-X", '<alert id="a" path="/a"/>'],
    [103, "-M", "-X", '<cib epoch="0"/>'],
    [0, "-R", "-X", primitive("vip")],
    [0, "-R", "-o", "constraints", "-X", "<constraints/>"],
    [78, "-R", "-o", "resources", "-X", "<resources/>"],
    [0, "-D", "-X", '<nvpair name="zone"/>'],
    [0, "-D", "-X", '<nvpair name="missing"/>'],
    [0, "-D", "-A", "//node//nvpair"],
    [0, "-d", "-f", "-A", "//node//nvpair"],
    [0, "-Q", "-A", "//group/primitive", "-n"],
    [0, "-Q", "-A", "//node//nvpair/@name", "-e"],
    [105, "-Q", "-A", "//["],
    [105, "-Q", "-o", "acls"],
    [1, "-P", "-X", '<diff format="2"><change operation="rename" path="/cib"/></diff>'],
  ];
  for (const [status, ...argv] of cases) {
    const expected = cibadmin(PACEMAKER, CIB, argv);
    assert.equal(expected.status, status, argv.join(" "));
    assert.deepEqual(cibadmin(QUORATE, CIB, argv), expected, argv.join(" "));
  }
});

/** A letter is a primitive, upper case gives it a meta attribute, and parentheses enclose a group. */
function cibWith(layout: string, epoch: number): string {
  const resources = layout.replace(/./g, (id) => {
    if (id === "(" || id === ")") return id === "(" ? '<group id="g">' : "</group>";
    return primitive(id.toLowerCase(), id < "a" ? meta(layout) : "");
  });
  return CIB.replace("</resources>", `${resources}</resources>`).replace(/ epoch="\d+"/, ` epoch="${epoch}"`);
}

test("patches from either crm_diff apply with the other cibadmin", { skip }, () => {
  const before = cibWith("pQ(rstu)vw", 5);
  const directions = [
    [PACEMAKER, QUORATE],
    [QUORATE, PACEMAKER],
  ] as const;
  for (const [index, layout] of ["wv(utsr)Qp", "xQ(stuyr)pz", "(pqRs)tuvw", "qvwp(utX)"].entries()) {
    const changed = cibWith(layout, 6);
    for (const [writer, reader] of directions) {
      const argv = [index % 2 === 0 ? "--no-version" : "--cib", "-O", before, "-N", changed];
      const patch = spawnSync(join(writer, "crm_diff"), argv, { encoding: "utf8" });
      assert.equal(patch.status, 1);
      const { status, configuration } = cibadmin(reader, before, ["--patch", "-X", patch.stdout]);
      assert.deepEqual([status, configuration], [0, configurationShape(changed)], `${writer}: ${patch.stdout}`);
    }
  }
});
