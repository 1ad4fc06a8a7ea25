import { backUpStateFiles } from "../toolchain/copies.ts";
import { main } from "../toolchain/main.ts";
import { refuseDeniedEngines } from "./operate/doctor/engineAccess.ts";
import { warnOfSshLimits } from "./operate/doctor/sshLimit.ts";
import {
  errorFromFinding,
  prepareForPulumiCommand,
  secondStateIfVisible,
} from "./operate/state/engineIdentity.ts";
import { environments, isOtherProject } from "./operate/state/environments.ts";
import { refuseMoved } from "./operate/state/logins.ts";
import { refuseDamaged } from "./operate/state/lost.ts";
import { createPulumiStack, forgetGoneEngines, hasStack } from "./operate/state/pulumi.ts";
import { DESTROY, parsePulumiArguments, UPDATE, words } from "./operate/state/pulumiArguments.ts";
import { adoptLogins } from "./operate/state/recordedLogins.ts";
import { refuseBrokenSettings } from "./operate/state/settingsFile.ts";
import { hostsIn, isCreatedByProvider, recordedResources } from "./operate/state/stackExport.ts";
import { refuseUsedNetworks } from "./operate/state/usedNetworks.ts";

/**
 * Pulumi commands that read a stack's settings file. The file is validated first, because Pulumi's
 * own errors do not name the file.
 */
const READ_SETTINGS = words("preview pre up update destroy down dn refresh watch config");
/**
 * Words of `pulumi stack` that rewrite the settings file with the values that Pulumi has read, after
 * which `8.0` is `8` for good.
 */
const REWRITE_SETTINGS = words("init --create -c change-secrets-provider");
/** Pulumi commands that change the state. A backup copy of the state is saved before they run. */
const CHANGE_STATE = words(
  "up update destroy down dn refresh import cancel state rm remove delete rename",
);
/**
 * Pulumi commands that change a Docker engine's objects or record those objects in the state. These
 * commands are refused if the current engine is not the engine that the environment was created on.
 */
const USE_ENGINE = words("up update destroy down dn refresh import watch");
const SET = words("set set-all");
const PREVIEW = words("preview pre");
/**
 * Pulumi commands that connect to each host at the address recorded in the state, not at the
 * address in the settings.
 */
const USE_ADDRESSES = words("destroy down dn refresh");
/**
 * Pulumi commands that need an intact state file. If the file is damaged, Pulumi prints only `EOF`,
 * so the file is checked first.
 */
const READ_STATE = words("preview pre up update destroy down dn refresh watch cancel");
/**
 * Pulumi commands whose output is misleading if the environment was created from another Pulumi
 * state than the current one, such as another checkout's. `pulumi up` is not listed because an
 * update makes that check separately.
 */
const NEED_RESOURCES = words("preview pre destroy down dn refresh cancel");
/**
 * Pulumi commands that have subcommands. A subcommand can have the same name as a top-level
 * command, as in `pulumi config refresh`, so the arguments after these commands are not treated as
 * top-level commands.
 */
const GROUPS = words("stack state config");

/**
 * Throws or warns if the environment was created from a different Pulumi state. Pulumi itself would
 * only report that the stack does not exist or that there is nothing to do.
 */
async function reportOtherState(
  stack: string,
  environment: string,
  isPreview: boolean,
): Promise<void> {
  const resources = await recordedResources({ stack });
  if (resources.some(isCreatedByProvider)) return;
  const exists = await hasStack(stack);
  // For the first preview of a new stack, don't check whether another Pulumi state already created
  // the environment. That check would make the preview wait for the environment's hosts.
  if (exists && isPreview) return;
  const other = await secondStateIfVisible(environment);
  if (!other) return;
  if (!exists) throw errorFromFinding(other);
  // The stack exists here but is empty, and another Pulumi state created the environment. Warn
  // instead of throwing, because `pulumi destroy --remove` is a valid way to delete an empty stack.
  console.error(`warning: ${errorFromFinding(other).message}`);
}

/**
 * Runs the safety checks that precede a `pulumi` command. toolchain/commands/pulumi.sh calls this
 * program with the command's arguments.
 */
await main(async () => {
  const args = process.argv.slice(2);
  if (args.includes("--help") || args.includes("-h")) return 0;
  const { stack, cwd, refreshes, isConfirmed, isPartial } = parsePulumiArguments(args);
  const given = (known: ReadonlySet<string>) => args.some((each) => known.has(each));
  const groupIndex = args.findIndex((each) => GROUPS.has(each));
  const topLevelArgs = groupIndex < 0 ? args : args.slice(0, groupIndex);
  const isCommandIn = (known: ReadonlySet<string>): boolean =>
    topLevelArgs.some((each) => known.has(each));

  // A backend may prefix a stack's name with the organization and the project, but the name of the
  // settings file has no such prefix.
  const name = stack?.split("/").at(-1) ?? "";
  if (isOtherProject(cwd)) return 0;
  if (given(READ_SETTINGS)) refuseBrokenSettings(name);
  if (args.includes("stack") && given(REWRITE_SETTINGS)) {
    const named = [name, ...args.map((each) => each.split(/[/=]/).at(-1))];
    for (const each of environments()) if (named.includes(each)) refuseBrokenSettings(each);
  }
  // Users change settings before the first `pulumi up`, but `pulumi config set` needs an existing
  // stack, so create the stack now.
  const setsConfig = args.includes("config") && given(SET) && environments().includes(name);
  if (stack !== undefined && setsConfig && !(await hasStack(stack))) {
    await prepareForPulumiCommand("up", { stack });
    await createPulumiStack(stack);
  }
  if (given(CHANGE_STATE)) backUpStateFiles();
  if (stack !== undefined && isCommandIn(READ_STATE)) refuseDamaged(stack);
  if (stack !== undefined && cwd === undefined && isCommandIn(NEED_RESOURCES)) {
    await reportOtherState(stack, name, isCommandIn(PREVIEW));
  }
  const previews = (refreshes && isCommandIn(PREVIEW)) || args.includes("--preview-only");
  const engineCommand = previews ? "refresh" : topLevelArgs.find((each) => USE_ENGINE.has(each));
  if (engineCommand !== undefined) await prepareForPulumiCommand(engineCommand, { stack, cwd });
  const destroysAll = isCommandIn(DESTROY) && !isPartial;
  if (stack !== undefined && cwd === undefined && destroysAll) await refuseUsedNetworks(stack);
  if (stack !== undefined && engineCommand !== undefined && !previews)
    await forgetGoneEngines(stack, { isConfirmed });
  if (stack !== undefined && (refreshes || isCommandIn(USE_ADDRESSES))) {
    refuseMoved(name, hostsIn(await recordedResources({ stack, cwd })));
    if (!previews) await adoptLogins(stack, isCommandIn(DESTROY) ? "destroy" : "refresh");
  }
  if (stack !== undefined && engineCommand !== undefined && !previews) await warnOfSshLimits(name);
  if (stack !== undefined && engineCommand !== undefined && UPDATE.has(engineCommand))
    await refuseDeniedEngines(name);
  return 0;
});
