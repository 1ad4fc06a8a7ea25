import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { parseConfig } from "../../../stacks/settings/config.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { HOST_KEY } from "../../support/hosts/hostKey.ts";
import { withAgent } from "../../support/hosts/sshAgent.ts";
import { scratchFolder } from "../../support/workshop.ts";

const PAGE = readFileSync(join(PROJECT, "docs/guides/own-hosts.md"), "utf8");
const EXAMPLES_IN_BLOCKS = PAGE.match(/(?<=^```yaml\n).*?(?=^```$)/gms) ?? [];
/** The table has only a host's own keys, and the text above the table adds `sudo` and `hostKey`. */
const EXAMPLES_IN_TABLE = (PAGE.match(/(?<=\| `\{)name: .*(?=\}` \|$)/gm) ?? []).map(
  (keys) => `config:
  dockernet:labs: [overlay]
  dockernet:hosts: [{${keys}, sudo: true, hostKey: ${HOST_KEY}}]`,
);

/**
 * Returns the SSH config that Lima writes for a VM. `vagrant` below returns Vagrant's equivalent.
 */
const lima = (node: string, key: string) => `Host lima-${node}
  IdentityFile "${key}"
  StrictHostKeyChecking no
  UserKnownHostsFile /dev/null
  NoHostAuthenticationForLocalhost yes
  PreferredAuthentications publickey
  Compression no
  BatchMode yes
  IdentitiesOnly yes
  User ann
  ControlMaster auto
  ControlPath "/home/ann/.lima/${node}/ssh.sock"
  ControlPersist yes
  Hostname 127.0.0.1
  Port 60022
`;
const vagrant = (node: string, key: string) => `Host ${node}
  HostName 127.0.0.1
  User vagrant
  Port 2222
  UserKnownHostsFile /dev/null
  StrictHostKeyChecking no
  PasswordAuthentication no
  IdentityFile ${key}
  IdentitiesOnly yes
  LogLevel FATAL
  PubkeyAcceptedKeyTypes +ssh-rsa
  HostKeyAlgorithms +ssh-rsa
`;

describe("the example settings in docs/guides/own-hosts.md", () => {
  const folder = scratchFolder();
  const key = join(folder, "key");
  before(() => {
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", key]);
    const node = "node1";
    writeFileSync(join(folder, node), lima(node, key));
    writeFileSync(join(folder, "vagrant.ssh"), vagrant(node, key));
  });

  it("are valid, and resolve to the expected SSH address, port and user", async () => {
    const hostsOfPage = () =>
      [...EXAMPLES_IN_BLOCKS, ...EXAMPLES_IN_TABLE].map((example) => {
        const text = example
          .replaceAll("ssh-ed25519 AAAA…", HOST_KEY)
          .replaceAll(/~\/\.lima\/([\w-]+)\/ssh\.config/g, `${folder}/$1`)
          .replaceAll("vagrant.ssh", `${folder}/vagrant.ssh`);
        const settings = Object.entries(parse(text).config as Record<string, unknown>).map(
          ([name, value]) => [name.replace(/^dockernet:/, ""), JSON.stringify(value)],
        );
        const { hosts } = parseConfig(
          { project: "dockernet", stack: "vms" },
          Object.fromEntries(settings),
          "debian",
        );
        return hosts.map(({ address, ssh, sudo }) => [
          address,
          `${ssh.user}@${ssh.address}:${ssh.port}`,
          sudo,
        ]);
      });
    assert.deepEqual(await withAgent([key], hostsOfPage), [
      [["10.0.8.11", "admin@10.0.8.11:22", true]],
      [["10.83.12.11", "ubuntu@10.83.12.11:22", true]],
      [["192.168.104.11", "ann@127.0.0.1:60022", true]],
      [["192.168.56.11", "vagrant@127.0.0.1:2222", true]],
    ]);
  });
});
