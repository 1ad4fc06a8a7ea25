import { errorTail, run, type StoredResource } from "../../../components/internal/index.ts";
import { ProbeImages } from "../../../stacks/checks/fields.ts";
import { lastOutputs, probeImagesIn } from "../../../stacks/settings/lastOutputs.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { LabError } from "../../hosts/errors.ts";
import { Outputs } from "../../verify/declared/outputs.ts";
import { errorFromFinding, secondState } from "./engineIdentity.ts";
import { requireSettings } from "./environments.ts";
import { withLogins } from "./logins.ts";
import { refuseDamaged } from "./lost.ts";
import { fileResources, NO_STACK, parseExport, stackExportArguments } from "./stackExport.ts";

/**
 * Reads the stack outputs of an environment's previous update from the Pulumi state. The hosts in
 * the result have the SSH logins from the current settings.
 */
export async function readOutputs(
  environment: string,
  env: NodeJS.ProcessEnv = {},
): Promise<Outputs> {
  const inFile = fileResources(environment, { ...process.env, ...env }.PULUMI_BACKEND_URL);
  const outputs = outputsIn(environment, inFile ?? (await exportedResources(environment, env)));
  if (outputs === "none") throw notUp(environment);
  if (outputs === "unknown-format") {
    throw new LabError(
      `environment ${environment} was made by another release; ` +
        `npm start -- ${environment} updates it and keeps its data`,
    );
  }
  return outputs;
}

/**
 * Extracts the stack outputs from the resources of a Pulumi state. Returns "none" if the state has
 * no outputs, and "unknown-format" if this release cannot parse the outputs.
 */
export function outputsIn(
  environment: string,
  resources: readonly StoredResource[],
): Outputs | "none" | "unknown-format" {
  const recorded = lastOutputs(resources);
  if (recorded === undefined) return "none";
  const parsed = Outputs.safeParse(recorded);
  if (!parsed.success) return "unknown-format";
  const outputs = withProbeImages(parsed.data, resources);
  return { ...outputs, hosts: withLogins(environment, outputs.hosts) };
}

function withProbeImages(outputs: Outputs, resources: readonly StoredResource[]): Outputs {
  const recorded = ProbeImages.safeParse(probeImagesIn(resources)).data;
  const images = { ...tinyImagesOnHosts(resources), ...recorded };
  if (Object.keys(images).length === 0) return outputs;
  const checks = outputs.checks.map((check) =>
    check.kind === "reach" || check.kind === "ping" ? { ...check, images } : check,
  );
  return { ...outputs, checks };
}

function tinyImagesOnHosts(resources: readonly StoredResource[]): Record<string, string> {
  const images: Record<string, string> = {};
  for (const { urn, outputs } of resources) {
    const [, host] = /:(?:HostImage|ImageCopy)::tiny-(.+)$/.exec(urn) ?? [];
    if (host !== undefined && typeof outputs?.imageId === "string") images[host] = outputs.imageId;
  }
  return images;
}

async function exportedResources(
  environment: string,
  env: NodeJS.ProcessEnv,
): Promise<readonly StoredResource[]> {
  const args = [...stackExportArguments(environment), "--non-interactive"];
  const text = await run("pulumi", args, { cwd: PROJECT, env }).catch(async (error) => {
    refuseDamaged(environment, env.PULUMI_BACKEND_URL);
    const reason = errorTail(error, 3);
    if (!NO_STACK.test(reason))
      throw new LabError(`the state of environment ${environment} could not be read:\n${reason}`);
    const other = await secondState(environment, env);
    if (other) throw errorFromFinding(other);
    requireSettings(environment);
    throw notUp(environment);
  });
  return parseExport(JSON.parse(text))?.resources ?? [];
}

const notUp = (environment: string): LabError =>
  new LabError(`environment ${environment} is not up: npm start -- ${environment}`);
