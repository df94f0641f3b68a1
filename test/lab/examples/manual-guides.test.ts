// Tags: nightly, timed
import { POSTGRESQL_GUIDE, testPages } from "./test-pages.js";

testPages((file) => file.startsWith("docs/how-to/") && file !== POSTGRESQL_GUIDE);
