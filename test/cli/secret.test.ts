// Tags: full
/** `crm resource secret`: the value appears in the request, but not in the comment or the configuration. */
import { after, before, test } from "node:test";
import { optionsOf } from "../../src/core/cib/options/attribute-sets.js";
import { BASE_CONFIGURATION, BASE_STATE } from "./support/base-configuration.js";
import { type CannedDaemon, cannedDaemon } from "./support/canned-daemon.js";
import { checkTranscript } from "./support/transcript.js";

let daemon: CannedDaemon;

before(async () => {
  const resources = BASE_CONFIGURATION.resources.map((each) =>
    each.id === "d" && each.kind === "primitive" ? { ...each, params: optionsOf({ key: "lrm://" }) } : each,
  );
  const revision = {
    ...BASE_STATE.revision,
    configuration: { ...BASE_CONFIGURATION, resources },
    secrets: { d: { key: "hidden" } },
  };
  daemon = await cannedDaemon({ ...BASE_STATE, revision });
});

after(() => daemon.close());

test("a secret is revealed only by secret show", async () => {
  await checkTranscript(
    { daemon, formatRequest: JSON.stringify },
    `
$ crm resource secret d set key XYZ
> {"kind":"change-secret","resource":"d","name":"key","change":"set","value":"XYZ","comment":"crm resource secret d set key ******"}
$ crm resource secret d set key -
> {"kind":"change-secret","resource":"d","name":"key","change":"set","value":"typed","comment":"crm resource secret d set key ******"}
$ crm resource secret d stash other
> {"kind":"change-secret","resource":"d","name":"other","change":"stash","comment":"crm resource secret d stash other"}
$ crm resource secret d show key
hidden
$ crm resource secret d check key
$ crm resource secret d show other
! ERROR: resource.secret: parameter other of d is not a secret; to show it, run: crm resource param d show other
exit 105
$ crm resource secret d stsh key
! ERROR: resource.secret: unknown action 'stsh' (did you mean "stash"?); known: set, stash, unstash, delete, show, check
exit 64
$ crm resource secret d set key
! ERROR: resource.secret: expected: set NAME VALUE (quote a value that contains spaces)
exit 64
$ crm configure save d /dev/null
! WARNING: the output omits the secret key of d; for a complete copy, run: crm cluster backup FILE
$ crm configure show d
primitive d ocf:quorate:Dummy \\
	params key="lrm://" \\
	op monitor interval=10s
`,
    "typed\n",
  );
});
