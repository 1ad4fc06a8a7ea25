import type { EngineSetting, Facts, Finding } from "../../../components/internal/index.ts";
import { builtImage } from "../../../stacks/environment/images.ts";
import type { LabName } from "../../../stacks/labs/index.ts";
import type { Config } from "../../../stacks/settings/resolved.ts";
import { incompatibleSettingsIn } from "../../hosts/engineVerdicts.ts";
import { engineSettingsThatBreakLab } from "../../verify/declared/labNeeds.ts";
import { LAB_REMOVAL_CAUTION } from "./finding.ts";
import { imagesOf } from "./needs.ts";

/** Reports the settings of a Docker engine that would make a lab's checks fail. */
export function judgeEngineSettings(facts: Facts, labs: readonly LabName[]): Finding[] {
  return [...incompatibleSettingsIn(facts)].flatMap(([setting, unfit]): Finding[] => {
    const concerned = labs.filter((lab) => engineSettingsThatBreakLab(lab).includes(setting));
    if (concerned.length === 0) return [];
    const what = `${unfit.what}, so ${listed(concerned)} cannot pass`;
    return [{ ...unfit, id: "engine-settings", what, ...adviceOf(unfit, concerned) }];
  });
}

/**
 * The engine settings that can cut the default bridge docker0 off from the outside. Build steps run
 * on docker0, so these settings break image builds.
 */
const STOPS_BUILDS: readonly EngineSetting[] = ["bridge", "iptables", "ip-masq"];

/** Reports the engine settings that would prevent the labs' missing images from being built. */
export function judgeBuilds(facts: Facts, labs: readonly LabName[], config: Config): Finding[] {
  const existingImages = new Set(facts.all("image"));
  const lacking = (lab: LabName) =>
    imagesOf(config, lab)
      .flatMap((service) => builtImage(service, config.images) ?? [])
      .filter((image) => !existingImages.has(image));
  const concerned = labs.filter((lab) => lacking(lab).length > 0);
  if (concerned.length === 0) return [];
  const images = [...new Set(concerned.flatMap(lacking))].map((image) => image.replace(/:.*/, ""));
  const why = `build steps cannot reach a package mirror, and the engine lacks ${images.join(", ")}`;
  return [...incompatibleSettingsIn(facts)]
    .filter(([setting]) => STOPS_BUILDS.includes(setting))
    .map(([, unfit]) => {
      const what = `${unfit.what}, so the images of ${listed(concerned)} cannot be built`;
      return { ...unfit, id: "engine-builds", what, why, ...adviceOf(unfit, concerned) };
    });
}

const adviceOf = ({ fix, caution }: Finding, labs: readonly LabName[]) => ({
  fix: `${fix}; or take ${labs.join(", ")} out of dockernet:labs`,
  caution: [caution, LAB_REMOVAL_CAUTION].filter(Boolean).join("; "),
});

const listed = (labs: readonly LabName[]): string =>
  `the lab${labs.length === 1 ? "" : "s"} ${labs.join(", ")}`;
