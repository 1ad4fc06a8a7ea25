import type { Project } from "../../components/compose/readProject.ts";
import type { Identity } from "../../components/lib/util/identity.ts";
import type { ImageOrigin } from "../environment/images.ts";
import type { LabName, LabSettings } from "../labs/index.ts";
import type { HostImageSettings } from "./hostImages.ts";
import type { OwnHost } from "./hosts.ts";
import type { PracticeNodes } from "./practiceNodes.ts";

/** A stack's settings with every default filled in. */
export interface Config {
  readonly identity: Identity;
  /** The labs that are built. */
  readonly labs: readonly LabName[];
  /** Includes the labs that are not built. */
  readonly settings: LabSettings;
  readonly publishAddress: string;
  /**
   * Whether a setting is a secret. Pulumi does not say which value of a map it is, so all that can
   * be one are then treated as secrets: the variables of the swarm's front end, and the URLs of
   * archives.
   */
  readonly secret?: boolean;
  /** The member from which the etcd cluster continues in this update: `lab recover --from`. */
  readonly continueFrom?: string;
  readonly images: ImageOrigin;
  readonly hostImages: HostImageSettings;
  /**
   * Whether hosts get their images from the local engine, as practice nodes always do. See also
   * `withRecordedImages`.
   */
  readonly copiesImages: boolean;
  /** The address of this host's engine, in DOCKER_HOST format. */
  readonly engine: string;
  /** The user's hosts; without any, labs that need hosts get practice nodes. */
  readonly hosts: readonly OwnHost[];
  /** Applies only if the environment uses practice nodes. */
  readonly nodes: PracticeNodes;
  /** The Compose project of the lab `app`, once `fitToState` has read it. */
  readonly application?: Project;
}
