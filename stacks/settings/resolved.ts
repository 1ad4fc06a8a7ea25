import type { ComposePlan } from "../../components/compose/index.ts";
import type { ComposeProjectArgs } from "../../components/index.ts";
import type { Identity } from "../../components/internal/index.ts";
import type { ImageOrigin } from "../environment/images.ts";
import type { LabName, LabSettings } from "../labs/index.ts";
import type { HostImageSettings } from "./hostImages.ts";
import type { OwnHost } from "./hosts.ts";
import type { PracticeNodes } from "./practiceNodes.ts";

/** A stack's settings with every default filled in. */
export interface Config {
  readonly identity: Identity;
  readonly labs: readonly LabName[];
  /** The settings of every lab, including labs that the environment does not build. */
  readonly settings: LabSettings;
  readonly publishAddress: string;
  readonly guardPorts: boolean;
  readonly shortOutputs: boolean;
  /** True if the settings file began as a file of the repository. */
  readonly isShipped: boolean;
  /**
   * True if any dockernet setting is a Pulumi secret. Pulumi does not report which value inside a
   * map is the secret, so every value that could be secret is then treated as a secret: the
   * environment variables of the swarm's front end, and the archive URLs.
   */
  readonly secret?: boolean;
  /**
   * The etcd member whose data this update recovers the cluster from. Set by `lab recover --from`.
   */
  readonly continueFrom?: string;
  readonly images: ImageOrigin;
  readonly hostImages: HostImageSettings;
  /**
   * True if images are copied to the hosts from the workstation's engine, which is always the case
   * for practice nodes. `withRecordedImages` may override the value with the previous update's
   * choice.
   */
  readonly copiesImages: boolean;
  /** The address of the workstation's Docker engine, in DOCKER_HOST format. */
  readonly engine: string;
  /** The user's hosts. If the list is empty, labs that need hosts run on practice nodes. */
  readonly hosts: readonly OwnHost[];
  /** True if the names of the multi-host labs' objects contain the stack's name (names.ts). */
  readonly derivesNames: boolean;
  /** The practice nodes' settings, which apply only if the environment uses practice nodes. */
  readonly nodes: PracticeNodes;
  /** The plan of the lab `app`. Undefined until `fitToState` has read the Compose project. */
  readonly application?: Application;
}

/** The plan of the lab `app`, from which the lab derives its checks and its topology. */
export interface Application extends ComposePlan {
  readonly source: Pick<ComposeProjectArgs, "files" | "envFiles" | "composeCommand">;
  readonly secretVariables: readonly string[];
}
