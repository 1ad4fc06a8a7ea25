import { covers } from "../../internal/util/covers.ts";
import { isOlder } from "../../internal/util/versions.ts";
import { ownContainers, serviceLabelOf } from "./held.ts";
import type { RuleInput, Survey } from "./types.ts";

// The engine checks a container's log options only after the old container is gone. Options without
// a driver are usually written for json-file, but `DockerEngine` makes `local` the default.

type Options = Readonly<Record<string, string>>;

const COMMON_OPTIONS = /^(max-file|max-size|compress|mode|max-buffer-size|cache-.*)$/;
const ATTRIBUTE_OPTIONS = /^(tag|(labels|env)(-regex)?)$/;

export function loggingProblems(
  context: RuleInput,
  { logDriver, version = "0" }: Survey,
): string[] {
  return context.site.services.flatMap(({ name, declared: { logging = {} } }) => {
    const { driver = logDriver, options = {} } = logging;
    const rejected = rejectedOptions(driver, options, version);
    if (rejected.length === 0 || runsWith(context, name, logging.driver, options)) return [];
    const shown = rejected.map((option) => `${option}: ${JSON.stringify(options[option])}`);
    const suitsJsonFile = rejectedOptions("json-file", options, version).length === 0;
    return (
      `services.${name}.logging.options: the engine's log driver ${driver} rejects ${shown.join(", ")}. ` +
      (suitsJsonFile
        ? "Set logging.driver: json-file"
        : "Remove those options, or set logging.driver")
    );
  });
}

function rejectedOptions(driver: string | undefined, options: Options, version: string): string[] {
  if (driver !== "local" && driver !== "json-file") return [];
  const takesAttributes = driver === "json-file" || !isOlder(version, "29.5");
  const rejected = Object.keys(options).filter(
    (option) =>
      !COMMON_OPTIONS.test(option) && !(takesAttributes && ATTRIBUTE_OPTIONS.test(option)),
  );
  // Only rotated files can be compressed.
  const compresses = /^(1|t|true)$/i.test(options.compress ?? `${driver === "local"}`);
  if (Number(options["max-file"]) < (compresses ? 2 : 1)) rejected.push("max-file");
  return rejected;
}

/** The engine's own default options, which no API shows, may make the options valid. */
function runsWith(
  context: RuleInput,
  service: string,
  driver: string | undefined,
  options: Options,
): boolean {
  return ownContainers(context)
    .filter((each) => serviceLabelOf(each) === service && each.State.Status !== "created")
    .some(({ HostConfig }) => covers(HostConfig.LogConfig, { Type: driver, Config: options }));
}
