import assert from "node:assert/strict";
import { assignments } from "../../../components/internal/shell/scriptText.ts";
import { blocksOfGuide } from "../guides.ts";
import { tarballOf } from "../package/packed.ts";
import { visit } from "./application.ts";
import { type BareHosts, bareHostsOfSuite } from "./bareHosts.ts";
import { makeTeam } from "./colleague.ts";
import { createShop, makeShopOwner, type ShopOwner } from "./templateProject.ts";

const [
  forgetHost = "",
  rebuild = "",
  restore = "",
  killedJob = "",
  foreignLock = "",
  lostState = "",
  ...untested
] = blocksOfGuide("when-something-is-lost.md");
assert.deepEqual(untested, []);

/** The blocks of commands in "When something is lost". */
export const GUIDE = { forgetHost, rebuild, restore, killedJob, foreignLock, lostState };

/** Returns the first block of commands in "Operating your application" that contains `text`. */
export const daily = (text: string): string =>
  blocksOfGuide("operating-application.md").find((each) => each.includes(text)) ??
  assert.fail(text);

export const QUICK_UP = "pulumi up --yes --skip-preview";

/** Returns the last command in a message that begins with `start`. */
export const suggested = (start: string, printed: string): string =>
  printed.match(new RegExp(`${start}.*`, "g"))?.at(-1) ?? assert.fail(printed);

/**
 * Deploys `template-hosts` from the packed package for the calling suite, with one row. `adapt` runs
 * before the first `up`.
 */
export function shopOfSuite(adapt?: (owner: ShopOwner, hosts: BareHosts) => Promise<unknown>) {
  const hosts = bareHostsOfSuite("testing");
  const team = makeTeam();
  let owner: ShopOwner;
  let rows = 0;
  const url = (port = 80) => `http://${hosts().sshAddress("h1")}:${port}/`;
  async function hasItsRows(): Promise<void> {
    rows += 1;
    assert.equal(await visit(url()), rows);
  }
  before(async () => {
    owner = await makeShopOwner("first", team, hosts(), await tarballOf());
    await createShop(owner, hosts(), ["dbPassword=unused"]);
    await owner.runs("pulumi config set --secret dbPassword correct-horse");
    await adapt?.(owner, hosts());
    await owner.runs(QUICK_UP);
    await hasItsRows();
  });
  after(() => owner?.remove());
  return {
    hosts,
    team,
    url,
    hasItsRows,
    owner: () => owner,
    runs: (commands: string) => owner.runs(commands),
    /** Asserts that commands fail, and returns their output. */
    async refusal(commands: string): Promise<string> {
      const { code, printed } = await owner.tries(commands);
      assert.notEqual(code, 0, printed);
      return printed;
    },
  };
}

/** Returns the shell variables with which the guide describes the new machine of a host. */
export function variablesOf({ settings }: BareHosts, number: number): string {
  const { address, hostKey } = settings[number - 1] ?? assert.fail();
  return assignments({
    host: `node${number}`,
    address,
    private_address: address,
    host_key: hostKey,
  });
}
