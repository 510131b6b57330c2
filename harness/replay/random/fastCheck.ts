// The parts of fast-check that random testing loads on demand. A dynamic import of the library itself would
// make the bundler include all of it.
export { check, commands, modelRun, nat, noBias, noShrink, property } from "fast-check";
