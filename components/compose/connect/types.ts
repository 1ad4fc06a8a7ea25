import type * as pulumi from "@pulumi/pulumi";
import type { Engine } from "../../host/engine/engine.ts";
import type { SshHost } from "../../host/machines/host.ts";
import type { RestingService } from "../../internal/state/records/data.ts";
import type { SwarmMembership } from "../../internal/util/inspected.ts";
import type { ComposeProjectArgs } from "../args.ts";
import type { History } from "../plan/history.ts";
import type { ProjectRecord } from "../plan/record.ts";
import type { ComposePlan, PlannedSite, SwarmAccess } from "../plan/types.ts";
import type { Survey } from "../review/types.ts";

/** A `ComposeProject` that is declaring its children. */
export interface ProjectContext {
  readonly component: pulumi.Resource;
  readonly name: string;
  readonly args: ComposeProjectArgs;
  readonly opts: pulumi.ComponentResourceOptions | undefined;
  readonly history: History;
  /** The data holders of the hosts that the program creates, as of this update. */
  readonly vms?: ProjectRecord["vms"];
  /** The services that have stores, but no container after this update. */
  readonly resting?: readonly RestingService[] | undefined;
}

/** How Pulumi reaches the engine of a site, and the settings of the resources there. */
export interface Connection {
  /**
   * The SSH login for copying mounted files to the engine's host. Undefined if the engine can mount
   * the workstation's files directly.
   */
  readonly ssh?: SshHost | undefined;
  /**
   * The Pulumi resource options for every resource that the Compose project creates on this engine.
   */
  readonly options: pulumi.ComponentResourceOptions;
  readonly publishAddress: pulumi.Input<string>;
  /** The address at which the workstation reaches the engine's host. */
  readonly address: pulumi.Input<string>;
  /** Labels for the containers and networks that the Compose project creates on this engine. */
  readonly labels: Readonly<Record<string, string>>;
  /** True if images are pulled and built on the workstation's engine, and then copied. */
  readonly copiesImages?: boolean | undefined;
}

/** What early.ts has read. A function resolves to undefined if the caller must ask again. */
export interface EarlyAnswers {
  membershipOf(host: string): Promise<SwarmMembership | undefined>;
  surveyOf(site: PlannedSite, engine: Engine): Promise<Survey | undefined>;
}

/** A plan, with a connection to each of its sites. */
export interface ConnectedPlan {
  readonly plan: ComposePlan;
  connectionTo(host: string | undefined): Connection;
  /** The hosts that are `gone`, or that do not answer and are left out by `--target`. */
  readonly absentHosts?: readonly string[];
  /** Undefined if the plan has no overlay. */
  readonly swarm?: SwarmAccess | undefined;
  readonly early?: EarlyAnswers;
}
