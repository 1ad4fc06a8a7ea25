import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { type Document, parseDocument } from "yaml";
import { presentCli } from "../../../toolchain/cli.ts";
import { pulumiHome } from "../../../toolchain/plugins.ts";
import { eventually } from "../assertions.ts";
import { imagesFrom } from "../images/origin.ts";
import { conclusivePreview } from "../stacks/previews.ts";
import { installStock, NODE_20, pathWith } from "../stock.ts";
import { scratchFolder } from "../workshop.ts";
import type { BareHosts } from "./bareHosts.ts";

export type PlainUser = Awaited<ReturnType<typeof makePlainUser>>;

/**
 * Creates a user of the clone in `folder` who has a Pulumi CLI, the providers, Node.js 20 and an SSH
 * agent, and who never runs the set-up. Variables that a command exports are kept for the next.
 */
export async function makePlainUser(folder: string) {
  const own = scratchFolder();
  const cli = (await presentCli()) ?? assert.fail("this checkout has no Pulumi CLI");
  const providers = pulumiHome() ?? assert.fail("this checkout has no providers");
  symlinkSync(join(providers.home, "plugins"), join(own, "plugins"));
  const inherited = Object.entries(process.env).filter(
    ([name]) => !/^(PULUMI|DOCKERNET|npm)_/.test(name),
  );
  const env = {
    ...Object.fromEntries(inherited),
    HOME: homedir(),
    PATH: pathWith([await installStock(NODE_20), dirname(cli.pulumi)].join(":")),
    NODE_COMPILE_CACHE: undefined,
    SSH_AUTH_SOCK: join(own, "agent"),
    XDG_STATE_HOME: own,
    DOCKERNET_IMAGES: imagesFrom(),
    PULUMI_HOME: own,
    PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: "true",
    PULUMI_SKIP_UPDATE_CHECK: "true",
    // Answers the questions that Pulumi would ask at a terminal.
    PULUMI_SKIP_CONFIRMATIONS: "true",
  };
  const exported = join(own, "exported");
  writeFileSync(exported, "");

  const tries = async (commands: string) => {
    // `--local` would keep the state in this machine's home folder.
    const script = commands.replace("login --local", `login file://${own}`);
    const whole = `exec 2>&1\n. ${exported}\n${script}\nexport -p >${exported}`;
    const child = spawn("sh", ["-ec", whole], { cwd: folder, env, stdio: ["ignore", "pipe", 2] });
    const [[code], parts] = await Promise.all([once(child, "close"), child.stdout?.toArray()]);
    const printed = String(Buffer.concat(parts ?? [])).trim();
    return { code, printed };
  };
  const runs = async (commands: string): Promise<string> => {
    const { code, printed } = await tries(commands);
    assert.equal(code, 0, `${commands}\n${printed}`);
    return printed;
  };
  const edit = (stack: string, change: (settings: Document) => void): void => {
    const file = join(folder, "stacks", `Pulumi.${stack}.yaml`);
    const settings = parseDocument(readFileSync(file, "utf8"));
    change(settings);
    writeFileSync(file, String(settings));
  };

  const agent = spawn("ssh-agent", ["-D", "-a", env.SSH_AUTH_SOCK], { stdio: "ignore" });
  await eventually(() => runs('test -S "$SSH_AUTH_SOCK"'));
  return {
    tries,
    runs,
    edit,
    /** Returns the output of a command that must fail. */
    async fails(commands: string): Promise<string> {
      const { code, printed } = await tries(commands);
      assert.notEqual(code, 0, `${commands}\n${printed}`);
      return printed;
    },
    /** Writes the hosts' present logins into an environment's settings. */
    fillIn(stack: string, hosts: BareHosts): void {
      edit(stack, (settings) => {
        for (const [index, { address, user, hostKey }] of hosts.settings.entries()) {
          for (const [key, value] of Object.entries({ address, user, hostKey }))
            settings.setIn(["config", "dockernet:hosts", index, key], value);
        }
        settings.setIn(["config", "dockernet:hostImages"], hosts.registry.hostImages);
      });
    },
    isUnchanged: (stack: string) =>
      conclusivePreview(() => runs(`pulumi up --stack ${stack} --expect-no-changes`)),
    remove: () => agent.kill(),
  };
}

/** Returns the text of Pulumi's diagnostics, which the progress lines above them repeat. */
export const diagnosticsIn = (printed: string): string =>
  printed.slice(printed.indexOf("Diagnostics:"));

/** Returns the settings that the lines of a refusal begin with. */
export const refusedSettings = (printed: string): string[] =>
  [...diagnosticsIn(printed).matchAll(/^ {6}([a-z][\w.]*): /gm)].map(([, setting = ""]) => setting);
