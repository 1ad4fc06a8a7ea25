import { usesLocalEngine } from "../stacks/settings/hostNeeds.ts";
import { usesWorkstation } from "../stacks/settings/placement.ts";
import { isImageSourceFromState, withRecordedImages } from "../stacks/settings/recordedImages.ts";
import type { Config } from "../stacks/settings/resolved.ts";
import { compose } from "../toolchain/compose.ts";
import { setUp, setUpClient } from "../toolchain/machine.ts";
import { say } from "../toolchain/step.ts";
import { VM_TOOLS } from "../toolchain/tools.ts";
import { LabError } from "./hosts/errors.ts";
import { onVms } from "./operate/doctor/needs.ts";
import { checkSettings } from "./operate/state/checkSettings.ts";
import { useBackendOf } from "./operate/state/chooseBackend.ts";
import { readSettingsFile } from "./operate/state/settingsFile.ts";
import { recordedResources } from "./operate/state/stackExport.ts";

const needsMoreThanSsh = (config: Config): boolean =>
  usesWorkstation(config) || usesLocalEngine(config);

/**
 * Installs what an environment needs on the workstation. Invalid settings do not make the setup
 * fail, because `lab doctor` and `pulumi preview` report them later.
 */
export async function setUpFor(environment: string): Promise<void> {
  const values = readSettingsFile(environment)?.values ?? {};
  const validConfig = (): Config | undefined => {
    const checked = checkSettings(environment, values);
    return "config" in checked ? checked.config : undefined;
  };
  const given = validConfig();
  // Read the raw `labs` setting instead of the validated settings, because validating the hosts'
  // settings needs ssh, which may not be installed yet.
  const steps = /"app"/.test(values.labs ?? "") ? [compose] : [];
  if (values.hosts === undefined || (given && needsMoreThanSsh(given))) {
    return setUp(given && onVms(given) ? VM_TOOLS : [], steps);
  }
  await setUpClient(steps);

  // Validate the settings again now that the client tools are installed: reading the hosts'
  // settings needs ssh, and reading the state needs Pulumi.
  const config = given ?? validConfig();
  if (!config)
    return say(
      `no engine was set up: the settings cannot be used yet (npx lab doctor ${environment})`,
    );
  if (needsMoreThanSsh(config)) return setUp();
  if (await stillCopies(environment, config)) {
    say(
      `${environment} copies its images from a local engine; ` +
        "to stop copying, set dockernet:hostImages: {copy: false}",
    );
    await setUp();
  }
}

/**
 * True if the Pulumi state shows that the environment still copies images from a local engine.
 * Returns false if the state cannot be read, because a CI job may log in to its Pulumi backend only
 * after the setup.
 */
async function stillCopies(stack: string, config: Config): Promise<boolean> {
  if (!isImageSourceFromState(config)) return false;
  try {
    await useBackendOf(stack);
    return usesLocalEngine(withRecordedImages(config, await recordedResources({ stack })));
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    say(`no engine was set up: ${error.message}`);
    return false;
  }
}
