import { main } from "../toolchain/main.ts";
import {
  checkoutStacks,
  isInCheckout,
  isSelectedInCheckout,
  unselectInLogin,
} from "./operate/state/chooseBackend.ts";
import { parsePulumiArguments, words } from "./operate/state/pulumiArguments.ts";

/**
 * Pulumi commands that work on a stack. All other commands, such as `whoami` and `org`, always use
 * the backend that the user is logged in to.
 */
const USE_STACK = words(
  "preview pre up update destroy down dn refresh watch config import cancel state stack logs console about",
);
/** Subcommands of `pulumi stack` that create a stack and take its name as their operand. */
const CREATE = words("init new create setup");
const TAKE_NAME = new Set([...CREATE, ...words("select rm remove delete")]);
const LIST = words("ls list");

async function usesCheckout(args: readonly string[]): Promise<boolean> {
  if (args.includes("--help") || args.includes("-h")) return false;
  const { positionals, stack: option, cwd = "." } = parsePulumiArguments(args);
  const [command = "", second = "", operand] = positionals;
  const stacks = checkoutStacks(cwd);
  if (!USE_STACK.has(command) || stacks.length === 0) return false;

  const subcommand = command === "stack" ? second : "";
  if (LIST.has(subcommand)) {
    console.error(
      `note: these stacks are in this checkout, and are not listed: ${stacks.join(", ")}`,
    );
    return false;
  }
  const stack = TAKE_NAME.has(subcommand) ? (operand ?? option) : option;
  if (stack === undefined) return !CREATE.has(subcommand) && isSelectedInCheckout(cwd);
  if (!(await isInCheckout(stack, cwd))) return false;
  if (subcommand === "select") await unselectInLogin(cwd);
  return true;
}

/**
 * Prints `checkout` or `login` to tell toolchain/commands/pulumi.sh which backend a `pulumi`
 * command with these arguments must use.
 */
await main(async () => {
  console.log((await usesCheckout(process.argv.slice(2))) ? "checkout" : "login");
  return 0;
});
