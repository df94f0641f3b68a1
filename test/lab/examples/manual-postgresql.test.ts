// Tags: timed
import { POSTGRESQL_GUIDE, testPages } from "./test-pages.js";

testPages((file) => file === POSTGRESQL_GUIDE);
