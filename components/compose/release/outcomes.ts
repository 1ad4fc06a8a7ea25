import type { Outcome } from "../../container/declare/release.ts";

/** What an update has done with the replicas of each service, keyed by service name. */
export type Outcomes = ReadonlyMap<string, readonly Outcome[]>;
