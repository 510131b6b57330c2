import type * as Luxon from "luxon";

export declare const loadLuxon: () => typeof Luxon;
