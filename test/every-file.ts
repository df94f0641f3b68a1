/**
 * Loaded before every test file.
 *
 * Property tests use the same examples in every run; `TEST_SEED=$RANDOM npm test` draws others.
 */
import fc from "fast-check";

fc.configureGlobal({ seed: Number(process.env.TEST_SEED ?? 1) });
