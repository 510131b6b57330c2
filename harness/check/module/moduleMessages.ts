export { parseStep } from "../search/stepLabels.ts";
