// Tags: nightly, timed
import { testPages } from "./test-pages.js";

testPages((file) => !file.startsWith("docs/how-to/"));
