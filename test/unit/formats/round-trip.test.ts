/** Whatever text a client manages to store, each format prints it so that it parses back to the same value. */

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import fc from "fast-check";
import type { Configuration } from "../../../src/core/cib/configuration.js";
import { misreadObjects } from "../../../src/core/cib/objects.js";
import { isError, validateConfiguration } from "../../../src/core/cib/validation/validate.js";
import { deepEqual } from "../../../src/core/model/deep-equal.js";
import { isNodeName } from "../../../src/core/model/names.js";
import { isPrintable } from "../../../src/core/model/printable.js";
import { printCib } from "../../../src/formats/cib-xml/printer.js";
import { readCib } from "../../../src/formats/cib-xml/reader.js";
import { printClusterYaml, readClusterYaml } from "../../../src/formats/cluster-yaml/parser.js";
import { printCheckedCrmText } from "../../../src/formats/crm/checked-printer.js";
import { splitStatements } from "../../../src/formats/crm/lexer.js";
import { printCrmText, readCrmText } from "../../../src/formats/crm/parser.js";
import { readXml } from "../../../src/formats/xml/reader.js";
import { configuration as codec } from "../../../src/wire/codecs/configuration.js";
import { hostileString, stringFields } from "./common/hostile-strings.js";

const RULE = "rule $id=r $role=Promoted weight: site eq east and load gt param{limit} and defined pingd";
const DATES = "date in start=2030-01-01 hours=4 or date spec weekdays=1-5 or date lt 2031-01-01";

/** Small configurations that together have every kind of object and field. */
const EXAMPLES = [
  "primitive vip ocf:quorate:vip description=text params ip=a meta note=b utilization cpu=1",
  "primitive vip Dummy op monitor interval=5 timeout=9 depth=1 id=check description=text op methods",
  "primitive vip Dummy op start op_params $id=p 1: a=1 op_meta $id=m 1: note=b",
  `primitive vip Dummy meta $id=m ${RULE} note=b meta 5: rule ${DATES} other=c params p=1`,
  "primitive vip Dummy meta rule site eq east note=b",
  "rsc_template base lsb:web description=text params a=1\nprimitive vip @base",
  "primitive vip Dummy\nprimitive db Dummy\ngroup web vip db description=text params a=1\nclone all web meta note=b",
  `primitive vip Dummy\nlocation at vip 05: lb1\nlocation ruled vip ${RULE} lifetime ${DATES}`,
  "primitive vip Dummy\nlocation at vip rule 5: #uname eq lb1 and date lt 2031-01-01T00:00:00Z\ntag all vip lb1",
  "primitive vip Dummy\nlocation by /^v/ 5: lb1\nlocation among { vip } 5: lb1\nrsc_ticket needs site: vip:Started",
  "primitive vip Dummy\nprimitive db Dummy\ncolocation near 5: vip db node-attribute=rack\norder after db vip",
  "primitive vip Dummy\nprimitive db Dummy\ncolocation near 5: ( vip db $id=s ) node-attribute=rack\nrsc_ticket needs site: vip db",
  'primitive vip Dummy\nprimitive db Dummy\nxml <rsc_order id="after" first="db" then="vip" require-all="false"/>',
  "primitive off stonith:fence_lab\nfencing_topology lb1: off pattern:^lb off attr:rack=r1 off",
  "node lb1 attributes site=east utilization cpu=2\nproperty cluster-name=web\nproperty agent: note=b",
  "rsc_defaults defaults: rule resource ocf:heartbeat:Dummy note=b\nop_defaults ops: rule operation monitor interval=5s note=b",
  "alert mail /srv/mail description=text attributes a=1 meta timeout=5 select attributes { site } to { root description=me attributes b=2 } to admin",
  "role operator read cib write meta:vip deny xpath://nvpair\nacl_target alice operator",
].map((text) => {
  const { configuration, problems } = readCrmText(text, "example");
  assert.deepEqual([problems, errors(configuration)], [[], []], text);
  return { text, configuration };
});

function errors(configuration: Configuration) {
  return validateConfiguration(configuration, {
    nodes: ["lb1", ...Object.keys(configuration.nodes).filter(isNodeName)],
  }).filter(isError);
}

const FORMATS = {
  crm: { print: (each: Configuration) => printCrmText(each, {}, { secrets: true }), read: readCrmText },
  yaml: { print: printClusterYaml, read: readClusterYaml },
  xml: { print: (each: Configuration) => printCib(each), read: readCib },
};

/** False if the text has replaced something that is not free, such as the name of a field or an enumerated value. */
function isTransmittable(configuration: Configuration): boolean {
  try {
    return deepEqual(codec.fromWire(codec.toWire(configuration)), configuration);
  } catch {
    return false;
  }
}

/** Replaces every occurrence, so that the references to an id stay valid. */
function renamed(configuration: Configuration, from: string, to: string): Configuration {
  if (from === "") return configuration;
  return JSON.parse(JSON.stringify(configuration).replaceAll(JSON.stringify(from), () => JSON.stringify(to)));
}

function statementCount(text: string): number {
  return splitStatements(text, (_at, message) => assert.fail(`${message}\n${text}`)).length;
}

function check(original: Configuration, changed: Configuration): void {
  if (!isTransmittable(changed)) return;
  // A CIB file is not validated before it is shown, so even invalid text must stay inside its word.
  assert.ok(statementCount(FORMATS.crm.print(changed)) <= statementCount(FORMATS.crm.print(original)) + 1);
  const isValid = errors(changed).length === 0;
  for (const [name, { print, read }] of Object.entries(FORMATS)) {
    const text = print(changed);
    assert.ok(text.split("\n").every(isPrintable), text);
    if (name === "xml") assert.equal(readXml(text).kind, "ok", text);
    if (!isValid) continue;
    const { configuration, problems } = read(text, name);
    assert.deepEqual([problems, misreadObjects(changed, configuration)], [[], []], text);
  }
}

describe("a hostile string in any field is refused or parses back", () => {
  for (const { text, configuration } of EXAMPLES) {
    it(text.replaceAll("\n", "; "), () => {
      const fields = stringFields(configuration).filter(
        (field) =>
          isTransmittable(field.replace("free")) || isTransmittable(renamed(configuration, field.text, "free")),
      );
      for (const field of fields) {
        const property = fc.property(hostileString, (hostile) => {
          check(configuration, field.replace(hostile));
          check(configuration, renamed(configuration, field.text, hostile));
        });
        fc.assert(property, { numRuns: 3, examples: [["x params a=1\nnode a\nnode b"]] });
      }
    });
  }
});

describe("an object that crm syntax cannot express", () => {
  const base = readCrmText("primitive vip Dummy\nprimitive off stonith:fence_lab", "base").configuration;
  const rule = (attributes: string, expression = 'operation="defined"') =>
    `<rule id="r" ${attributes}><expression id="e" attribute="site" ${expression}/></rule>`;

  for (const xml of [
    `<rsc_location id="at" rsc="vip">${rule("")}</rsc_location>`,
    `<rsc_location id="at" rsc="vip">${rule('score="1" score-attribute="weight"')}</rsc_location>`,
    `<primitive id="db" class="lsb" type="db"><meta_attributes id="m">${rule("", 'operation="defined" value="1"')}</meta_attributes></primitive>`,
    '<fencing-level id="f" target="lb1" index="3" devices="off"/>',
  ])
    it(`is printed as XML: ${xml}`, () => {
      const { configuration } = readCrmText(`${printCrmText(base)}xml ${xml}`, "example");
      const { text, misread } = printCheckedCrmText(configuration, {});
      assert.match(text, /^xml </m);
      assert.deepEqual([misread, misreadObjects(configuration, readCrmText(text, "text").configuration)], [[], []]);
    });

  it("is reported if XML cannot express it either", () => {
    const configuration = renamed(readCrmText("primitive vip Dummy params a=text", "").configuration, "text", "\u001b");
    assert.deepEqual(printCheckedCrmText(configuration, {}).misread, [["resources", "vip"]]);
  });
});
