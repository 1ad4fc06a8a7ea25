import type {
  InspectedContainer,
  InspectedNetwork,
  InspectedVolume,
  ListedNetwork,
} from "../../internal/util/inspected.ts";
import type { History } from "../plan/history.ts";
import type { ComposePlan, PlannedSite } from "../plan/types.ts";

/** What an engine and its host have before an update. */
export interface Survey {
  readonly containers: readonly InspectedContainer[];
  /** The networks of the scope `local`. */
  readonly networks: readonly InspectedNetwork[];
  /** The networks that span hosts. */
  readonly overlays: readonly ListedNetwork[];
  /** The volumes that the plan mounts, as far as they exist. */
  readonly volumes: readonly InspectedVolume[];
  /** Such as `linux/amd64`. Read only if a service asks for a platform. */
  readonly platform?: string | undefined;
  /** The version of the engine. Read only if a key depends on the version. */
  readonly version?: string | undefined;
  /** The default log driver. Read only if a service has log options. */
  readonly logDriver?: string | undefined;
  /** Read only if a service asks for a CDI device. Older engines do not list their devices. */
  readonly cdi?: { readonly isOn: boolean; readonly devices?: readonly string[] } | undefined;
  /** Undefined if no service needs a path of the host, or if the host's files cannot be reached. */
  readonly files?: FileFacts | undefined;
}

/** What survey.sh has found on a host. */
export interface FileFacts {
  /** The folder that dockernet manages for this project and login. */
  readonly managedFolder: string;
  /** Absolute paths. A path that the login cannot inspect is neither missing nor empty. */
  readonly missing: readonly string[];
  readonly empty: readonly string[];
  /** What copies.sh would do, as paths relative to the project's folder. */
  readonly write: readonly string[];
  readonly remove: readonly string[];
  readonly retain: readonly string[];
  readonly conflict: readonly string[];
}

export interface RuleInput {
  readonly plan: ComposePlan;
  readonly site: PlannedSite;
  readonly history: History;
  /** Undefined if the engine cannot be asked yet. */
  readonly facts: Survey | undefined;
  readonly ownStack?: OwnStack | undefined;
}

export interface OwnStack {
  /** `PROJECT/STACK` */
  readonly name: string;
  /** The lines of advice for objects that carry this name, but are not in the state. */
  readonly recovery: readonly string[];
}

/** Each problem stops the update before any change. */
export interface Problem {
  readonly id:
    | "moved"
    | "handover"
    | "taken"
    | "compose-running"
    | "requirement"
    | "folder-moved"
    | "folder-missing"
    | "file-conflict";
  readonly message: string;
}

export interface Review {
  readonly problems: readonly Problem[];
  readonly warnings: readonly string[];
  readonly notes: readonly string[];
}
