export type { NumberedModel as SimulationModel } from "../model/numberedModel.ts";
