import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { problem } from "../../../components/internal/util/finding.ts";
import { explainRefusal } from "../../../lab/operate/doctor/loginSettings.ts";
import { ownHost } from "../../../stacks/settings/hosts.ts";
import {
  hostLoginAdvice,
  jumpLoginAdvice,
  type LoginStep,
} from "../../../stacks/settings/loginAdvice.ts";
import type { HostSettings } from "../../../stacks/values/fields.ts";
import { naming } from "../../support/assertions.ts";
import { HOST_KEY as hostKey } from "../../support/hosts/hostKey.ts";
import { withAgent } from "../../support/hosts/sshAgent.ts";
import { scratchFolder } from "../../support/workshop.ts";

describe("the advice from ~/.ssh/config after a failed SSH login", () => {
  const home = scratchFolder();
  const file = join(home, ".ssh", "config");
  const keyFile = join(home, "key");
  const address = "10.0.0.1";
  const base: HostSettings = {
    name: "a",
    address,
    hostKey,
    keyFile,
    sudo: false,
    slowness: 1,
    gone: false,
  };
  const { HOME } = process.env;

  before(() => {
    mkdirSync(join(home, ".ssh"));
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", keyFile]);
  });
  beforeEach(() => {
    process.env.HOME = home;
  });
  afterEach(() => {
    process.env.HOME = HOME;
  });

  const configure = (...lines: string[]) => writeFileSync(file, `${lines.join("\n")}\n`);
  const settingsIn = (fix: string) => parse(/\{.*\}/.exec(fix)?.[0] ?? "{}");
  /**
   * Applies the advice to the settings and the SSH config file, asserts that no further advice
   * follows, and returns the resolved host.
   */
  function followed(settings: HostSettings, step: LoginStep) {
    const { fix } = hostLoginAdvice(settings, step) ?? assert.fail("no advice");
    const [, entry, lines] = /"(Host \S+)".*, with ([^;]*)/.exec(fix) ?? [];
    if (lines !== undefined) appendFileSync(file, `${entry}\n${lines.replaceAll(", ", "\n")}\n`);
    const changed = { ...settings, ...settingsIn(fix) };
    assert.equal(hostLoginAdvice(changed, step), undefined);
    return ownHost(changed);
  }

  it("keeps a numeric user name a string when the advice is pasted into YAML", () => {
    configure("Host a", "User 1000");
    assert.equal(followed(base, "authentication").ssh.user, "1000");
  });

  const entries = {
    name: ["Host a", `HostName ${address}`],
    address: [`Host ${address}`],
    "another alias": ["Host web", `HostName ${address}`],
    wildcard: ["Host *"],
  };
  for (const [matched, entry] of Object.entries(entries)) {
    it(`suggests the User, Port and IdentityFile of an entry that matches by ${matched}`, () => {
      configure(...entry, "User admin7", "Port 2222", `IdentityFile ${keyFile}`);
      assert.equal(ownHost(base).ssh.user, "root");
      const { ssh, sudo } = followed({ ...base, keyFile: undefined }, "connection");
      assert.deepEqual([ssh, sudo], [{ address, user: "admin7", port: 2222, keyFile }, true]);
      assert.equal(followed(base, "authentication").ssh.user, "admin7");
    });

    it(`suggests the ProxyJump of an entry that matches by ${matched}`, () => {
      const known = join(home, "known");
      writeFileSync(known, `bastion ${readFileSync(`${keyFile}.pub`, "utf8")}`);
      const bastion = ["Host bastion", "ProxyJump none", `UserKnownHostsFile ${known}`];
      configure(...bastion, ...entry, "ProxyJump ann@bastion");
      const { ssh, jump } = followed(base, "connection");
      assert.deepEqual([ssh.address, jump?.address, jump?.user], [address, "bastion", "ann"]);
    });
  }

  it("suggests sshConfig if the entry's HostName differs from the host's address", () => {
    configure("Host a", "HostName a.example.org", "User admin7");
    const { ssh } = followed(base, "connection");
    assert.deepEqual([ssh.address, ssh.user], ["a.example.org", "admin7"]);
  });

  it("suggests the settings of an entry that sshConfig has under the host's address", () => {
    const settings = { ...base, sshConfig: file };
    configure(`Host ${address}`, "User admin7", "Port 2222");
    assert.deepEqual(followed(settings, "connection").ssh, {
      address,
      user: "admin7",
      port: 2222,
      keyFile,
    });
  });

  it("suggests the jump settings from the jump host's entry", () => {
    configure("Host bastion", "HostName 192.0.2.7", "User ann7", "Port 2222");
    const settings = { ...base, jump: { address: "bastion", hostKey } };
    const advised = (step: LoginStep) => settingsIn(jumpLoginAdvice(settings, step)?.fix ?? "");
    assert.deepEqual(advised("connection"), { address: "192.0.2.7", user: "ann7", port: 2222 });
    assert.deepEqual(advised("authentication"), { user: "ann7" });
  });

  it("is omitted if the entry is overridden or irrelevant, or the file is invalid", () => {
    configure(`Host ${address}`, "User admin7");
    assert.equal(hostLoginAdvice({ ...base, user: "ann" }, "authentication"), undefined);
    assert.equal(hostLoginAdvice(base, "connection"), undefined);
    configure("NoSuchKeyword yes");
    assert.equal(hostLoginAdvice(base, "authentication"), undefined);
  });

  it("does not suggest a keyFile whose key the SSH agent already has", async () => {
    configure(`Host ${address}`, `IdentityFile ${keyFile}`);
    const advice = await withAgent([keyFile], () =>
      hostLoginAdvice({ ...base, keyFile: undefined }, "authentication"),
    );
    assert.equal(advice, undefined);
  });

  it("is included in the errors for an unknown host key and a missing private key", async () => {
    configure(`Host ${address}`, "Port 2222", `IdentityFile ${keyFile}`);
    assert.throws(
      () => ownHost({ ...base, hostKey: undefined }),
      naming("hostKey:", "{port: 2222}"),
    );
    await withAgent([], () => {
      assert.throws(
        () => ownHost({ ...base, keyFile: undefined }),
        naming("keyFile:", `{keyFile: ${keyFile}}`),
      );
    });
  });

  it("suggests setting user before ssh-copy-id if the user only defaulted to root", () => {
    configure();
    const refused = problem("ssh-key", "rejected", "ssh-copy-id");
    const failure = {
      isJump: false,
      user: "root",
      step: "authentication",
      rejectsAllKeys: true,
    } as const;
    assert.match(
      explainRefusal({ refused, failure }, base).fix ?? "",
      /\buser\b.*dockernet:hosts.*ssh-copy-id/,
    );
    assert.deepEqual(explainRefusal({ refused, failure }, { ...base, user: "root" }), refused);
  });
});
