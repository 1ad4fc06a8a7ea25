import { keepCopies } from "../toolchain/copies.ts";
import { main } from "../toolchain/main.ts";
import { refuseDeniedEngines } from "./operate/doctor/engineAccess.ts";
import { warnOfSshLimits } from "./operate/doctor/sshLimit.ts";
import { prepareFor, refused, secondStateIfVisible } from "./operate/state/engineIdentity.ts";
import { environments, isOtherProject } from "./operate/state/environments.ts";
import { refuseMoved } from "./operate/state/logins.ts";
import { refuseDamaged } from "./operate/state/lost.ts";
import { forgetGoneEngines, hasStack, makeStack } from "./operate/state/pulumi.ts";
import { parsePulumiArguments, words } from "./operate/state/pulumiArguments.ts";
import { adoptLogins } from "./operate/state/recordedLogins.ts";
import { refuseBrokenSettings } from "./operate/state/settingsFile.ts";
import { hostsIn, isMade, recordedResources } from "./operate/state/stackExport.ts";
import { refuseUsedNetworks } from "./operate/state/usedNetworks.ts";

/** Commands that read a stack's settings file. Pulumi's own errors do not name the file. */
const READ_SETTINGS = words("preview pre up update destroy down dn refresh watch config");
/** Commands that change a state; it is copied first. */
const CHANGE_STATE = words(
  "up update destroy down dn refresh import cancel state rm remove delete rename",
);
/**
 * Commands that change an engine's objects, or write what they find there to the state. Refused on
 * another engine.
 */
const USE_ENGINE = words("up update destroy down dn refresh import watch");
const SET = words("set set-all");
const PREVIEW = words("preview pre");
const UPDATE = words("up update watch");
const DESTROY = words("destroy down dn");
/** Commands that go to each host at the address in the state. */
const USE_ADDRESSES = words("destroy down dn refresh");
/** Commands that need an intact state. For a damaged one, Pulumi only prints `EOF`. */
const READ_STATE = words("preview pre up update destroy down dn refresh watch cancel");
/**
 * Commands that mislead if the environment's resources are in another state. An update has its own
 * check.
 */
const NEED_RESOURCES = words("preview pre destroy down dn refresh cancel");
/** Commands whose subcommands may have one of the names above. */
const GROUPS = words("stack state config");

/**
 * For an environment that another state has created, Pulumi reports no such stack, or that there is
 * nothing to do.
 */
async function reportOtherState(
  stack: string,
  environment: string,
  isPreview: boolean,
): Promise<void> {
  const resources = await recordedResources({ stack });
  if (resources.some(isMade)) return;
  const exists = await hasStack(stack);
  // The first preview of a new environment should not wait for a search of its hosts.
  if (exists && isPreview) return;
  const other = await secondStateIfVisible(environment);
  if (!other) return;
  if (!exists) throw refused(other);
  // Not refused, because destroy --remove is a way to delete an empty stack.
  console.error(`warning: ${refused(other).message}`);
}

/** Checks before a `pulumi` command with these arguments; run by toolchain/commands/pulumi.sh. */
await main(async () => {
  const args = process.argv.slice(2);
  if (args.includes("--help") || args.includes("-h")) return 0;
  const { stack, cwd, refreshes, isConfirmed, isPartial } = parsePulumiArguments(args);
  const given = (known: ReadonlySet<string>) => args.some((each) => known.has(each));
  const own = args.slice(0, [...args.map((each) => GROUPS.has(each)), true].indexOf(true));

  // The file's name leaves out the organization and project that a backend puts before a stack's
  // name.
  const name = stack?.split("/").at(-1) ?? "";
  if (isOtherProject(cwd)) return 0;
  if (given(READ_SETTINGS)) refuseBrokenSettings(name);
  // Settings come before the first `up`, and Pulumi sets none without a stack.
  const sets = args.includes("config") && given(SET) && environments().includes(name);
  if (stack !== undefined && sets && !(await hasStack(stack))) {
    await prepareFor("up", { stack });
    await makeStack(stack);
  }
  if (given(CHANGE_STATE)) keepCopies();
  if (stack !== undefined && own.some((each) => READ_STATE.has(each))) refuseDamaged(stack);
  if (stack !== undefined && cwd === undefined && own.some((each) => NEED_RESOURCES.has(each))) {
    const isPreview = own.some((each) => PREVIEW.has(each));
    await reportOtherState(stack, name, isPreview);
  }
  const previews =
    (refreshes && own.some((each) => PREVIEW.has(each))) || args.includes("--preview-only");
  const uses = previews ? "refresh" : own.find((each) => USE_ENGINE.has(each));
  if (uses !== undefined) await prepareFor(uses, { stack, cwd });
  const destroysAll = own.some((each) => DESTROY.has(each)) && !isPartial;
  if (stack !== undefined && cwd === undefined && destroysAll) await refuseUsedNetworks(stack);
  if (stack !== undefined && uses !== undefined && !previews)
    await forgetGoneEngines(stack, { isConfirmed });
  if (stack !== undefined && (refreshes || own.some((each) => USE_ADDRESSES.has(each)))) {
    refuseMoved(name, hostsIn(await recordedResources({ stack, cwd })));
    if (!previews)
      await adoptLogins(stack, own.some((each) => DESTROY.has(each)) ? "destroy" : "refresh");
  }
  if (stack !== undefined && uses !== undefined && !previews) await warnOfSshLimits(name);
  if (stack !== undefined && uses !== undefined && UPDATE.has(uses))
    await refuseDeniedEngines(name);
  return 0;
});
