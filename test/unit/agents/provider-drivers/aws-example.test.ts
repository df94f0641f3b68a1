import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { runWithMocks } from "./mock-programs.js";

const METADATA_URL = "http://198.18.8.1";
const CURL = `for url; do :; done
case $url in
  ${METADATA_URL}/*/interface-id) echo eni-1 ;;
  ${METADATA_URL}/*/local-ipv4s) echo 198.18.9.1 ;;
  ${METADATA_URL}/*) echo other ;;
  *) exit 7 ;;
esac`;
const WARNING = "echo 'PythonDeprecationWarning: upgrade Python' >&2";

function askOwner(context: TestContext, aws: string): Promise<string> {
  const command = ["examples/aws-driver/aws-driver", "owner", "198.18.9.1"] as const;
  return runWithMocks(context, { command, mocks: { aws, curl: CURL }, metadataUrl: METADATA_URL });
}

for (const [title, aws, expected] of [
  ["a warning does not hide this node", `${WARNING}; echo eni-1; ${WARNING}`, "0|self|"],
  ["a warning is no part of another server's id", `${WARNING}; echo eni-2`, "0|server eni-2|"],
  ["a warning is not taken for a server", WARNING, "0|nobody|"],
  [
    "a refusal is reported without the warning",
    `${WARNING}; printf '\\nAn error occurred (AuthFailure)\\n' >&2; exit 254`,
    "2||check the instance's role: An error occurred (AuthFailure)",
  ],
  ["any other error leaves the result unknown", "echo 'Could not connect' >&2; exit 255", "1||Could not connect"],
  ["aws uses the same metadata server", "echo $AWS_EC2_METADATA_SERVICE_ENDPOINT", `0|server ${METADATA_URL}|`],
] as const)
  test(title, async (context) => assert.equal(await askOwner(context, aws), expected));
