import * as z from "zod";
import { errorTail, run } from "../../../components/lib/util/run.ts";
import { Check } from "../../../stacks/checks/kinds.ts";
import { HostAccess } from "../../../stacks/settings/access.ts";
import { lastOutputs } from "../../../stacks/settings/lastOutputs.ts";
import { HERE } from "../../../stacks/topology/parts.ts";
import { Topology } from "../../../stacks/topology/topology.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { LabError } from "../../hosts/errors.ts";
import { refused, secondState } from "./engineIdentity.ts";
import { requireSettings } from "./environments.ts";
import { withLogins } from "./logins.ts";
import { refuseDamaged } from "./lost.ts";
import { exportOf, fileResources, NO_STACK, parseExport, type Resource } from "./stackExport.ts";

const Outputs = z.object({
  urls: z.record(z.string(), z.string()),
  notes: z.array(z.string()).optional(),
  hosts: z.record(z.string(), HostAccess),
  checks: z.array(Check),
  topology: Topology,
});
export type Outputs = z.infer<typeof Outputs>;

/** Reads the outputs of an environment's last `pulumi up` from its state, with the logins of its settings. */
export async function readOutputs(environment: string, env: NodeJS.ProcessEnv = {}): Promise<Outputs> {
  const outputs = await recordedOutputs(environment, env);
  return { ...outputs, hosts: withLogins(environment, outputs.hosts) };
}

async function recordedOutputs(environment: string, env: NodeJS.ProcessEnv): Promise<Outputs> {
  const inFile = fileResources(environment, { ...process.env, ...env }.PULUMI_BACKEND_URL);
  const recorded = lastOutputs(inFile ?? (await exportedResources(environment, env)));
  if (recorded === undefined) throw notUp(environment);
  const outputs = Outputs.safeParse(recorded);
  if (outputs.success) return outputs.data;
  throw new LabError(
    `environment ${environment} was made by another release; npm start -- ${environment} updates it and keeps its data`,
  );
}

async function exportedResources(environment: string, env: NodeJS.ProcessEnv): Promise<readonly Resource[]> {
  const args = [...exportOf(environment), "--non-interactive"];
  const text = await run("pulumi", args, { cwd: PROJECT, env }).catch(async (error) => {
    refuseDamaged(environment, env.PULUMI_BACKEND_URL);
    const said = errorTail(error, 3);
    if (!NO_STACK.test(said)) throw new LabError(`the state of environment ${environment} could not be read:\n${said}`);
    const other = await secondState(environment, env);
    if (other) throw refused(other);
    requireSettings(environment);
    throw notUp(environment);
  });
  return parseExport(JSON.parse(text))?.resources ?? [];
}

const notUp = (environment: string): LabError =>
  new LabError(`environment ${environment} is not up: npm start -- ${environment}`);

/** Whether the engine of a host, or of any, keeps its networks in the environment's etcd cluster. */
export const hasStore = ({ checks }: Pick<Outputs, "checks">, host?: string): boolean =>
  checks.some((check) => check.kind === "store" && (host === undefined || check.on === host));

/** Whether nothing of an environment is on this host, which then needs neither Docker nor Linux. */
export const isWhollyOnHosts = ({ hosts, topology }: Pick<Outputs, "hosts" | "topology">): boolean =>
  Object.keys(hosts).length > 0 && !topology.nodes.some((node) => node.in === HERE.id);
