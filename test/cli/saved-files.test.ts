// Tags: full
/** The commands read files, pipes and arguments as people save and paste them. The formats have their own unit tests. */
import { after, before, test } from "node:test";
import { BASE_STATE } from "./support/base-configuration.js";
import { type CannedDaemon, cannedDaemon } from "./support/canned-daemon.js";
import { checkTranscript } from "./support/transcript.js";

let daemon: CannedDaemon;
before(async () => {
  daemon = await cannedDaemon(BASE_STATE);
});
after(() => daemon.close());

function check(input: string, transcript: string): Promise<void> {
  const formatRequest = (request: object) =>
    JSON.stringify("value" in request ? request.value : undefined) ?? "request";
  return checkTranscript({ daemon, formatRequest }, `\n${transcript}\n`, input);
}

test("a piped secret loses its byte-order mark and its line end", async () => {
  await check("\ufeffopen sesame\r\n", '$ crm resource secret d set key -\n> "open sesame"');
});

test("a piped secret with an undecodable byte is refused", async () => {
  await check(
    "gr\ufffdn\n",
    `$ crm resource secret d set key -
! ERROR: resource.secret: the input: a byte is not valid UTF-8: save the text as UTF-8
exit 65`,
  );
});

test("a typographic dash in an argument is refused before any request", async () => {
  await check(
    "",
    `$ crm configure location away d rule –inf: defined x
! ERROR: crm: argument 6, character 1: found a typographic dash (U+2013): type a plain -, or give the value in a file if the character is meant
exit 64`,
  );
});

test("a file of another kind is named", async () => {
  await check(
    "! Note: from lb1\nvrrp_instance VI {\n}\n",
    `$ crm configure verify -
! ERROR: configure.verify: stdin is a keepalived.conf: convert it with \`crm configure import\`
exit 78`,
  );
});
