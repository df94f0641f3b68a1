// Tags: artifacts
import { testRepository } from "./support/repository-tests.js";

await testRepository(import.meta.url, "minimal-13");
