import { repairedStep } from "../../ledger/repairs.ts";
import { ledgerDriver } from "./driver.ts";

/** The driver for the models that enable all `Repairs`. */
export default ledgerDriver(repairedStep);
