import { parentPort, workerData } from "node:worker_threads";
import { runMonitoredSchedules } from "./monitoredSchedules.ts";

parentPort?.postMessage(await runMonitoredSchedules(workerData as Int32Array));
