import assert from "node:assert/strict";
import type { Configuration } from "../../../src/core/cib/configuration.js";
import { isError, validateConfiguration } from "../../../src/core/cib/validation/validate.js";
import { isNodeName } from "../../../src/core/model/names.js";
import { printCib } from "../../../src/formats/cib-xml/printer.js";
import { readCib } from "../../../src/formats/cib-xml/reader.js";
import { printClusterYaml } from "../../../src/formats/cluster-yaml/parser.js";
import { printCrmText, readCrmText } from "../../../src/formats/crm/parser.js";
import { readClusterYaml } from "./read-yaml.js";

const RULE = "rule $id=r $role=Promoted weight: site eq east and load gt param{limit} and defined pingd";
const DATES = "date in start=2030-01-01 hours=4 or date spec weekdays=1-5 or date lt 2031-01-01";

/** Small configurations that together have every kind of object and field. */
export const EXAMPLES = [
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

export function errors(configuration: Configuration) {
  return validateConfiguration(configuration, {
    nodes: ["lb1", ...Object.keys(configuration.nodes).filter(isNodeName)],
  }).filter(isError);
}

export const FORMATS = {
  crm: { print: (each: Configuration) => printCrmText(each, {}, { secrets: true }), read: readCrmText },
  yaml: { print: printClusterYaml, read: readClusterYaml },
  xml: { print: (each: Configuration) => printCib(each), read: readCib },
};
