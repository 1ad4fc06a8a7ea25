import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { HostScript, type SshHost } from "../../../components/host/HostScript.ts";
import { RemoteEngine } from "../../../components/host/RemoteEngine.ts";
import type { Finding } from "../../../components/internal/util/finding.ts";
import { run } from "../../../components/internal/util/run.ts";
import { BridgeNetwork } from "../../../components/network/BridgeNetwork.ts";
import { runOverSsh } from "../../../lab/hosts/overSsh.ts";
import { runDoctor } from "../../../lab/operate/doctor/doctor.ts";
import type { HostAccess } from "../../../stacks/settings/access.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { naming } from "../../support/assertions.ts";
import { type Environment, makeEnvironment } from "../../support/environment/environment.ts";
import { NAMES, sharedHosts, shop } from "../../support/hosts/ownHosts.ts";
import { containerOf } from "../../support/hosts/practiceNodes.ts";
import { withAgent } from "../../support/hosts/sshAgent.ts";
import { inlineStack } from "../../support/stacks/inlineStack.ts";
import { scratchFolder, uniqueName } from "../../support/workshop.ts";

const FILE = new URL("../../support/hosts/file.sh", import.meta.url);
const SOCKET = "/var/run/docker.sock";

describe("lab doctor's advice on SSH login and Docker access for an existing host", function () {
  this.timeout(600_000);
  const { keyFile } = shop;
  const [name] = NAMES;
  const slowness = 3;
  let access: HostAccess;
  let lab: Environment;

  const asRoot = (script: string) =>
    run("docker", ["exec", containerOf(shop.name, 1), "sh", "-euc", script]);
  const asUser = (script: string) => runOverSsh({ ...access, sudo: false }, script);
  const settle = (login: object, labName = "ports") => {
    const host = { name, address: access.address, hostKey: access.hostKey, slowness, ...login };
    lab.settle({ labs: [labName], [labName]: { host: name }, hosts: [host] });
  };
  const problems = async () =>
    (await runDoctor(lab.name, lab.env)).filter(({ level }) => level === "problem");
  async function onlyProblem(id: string): Promise<Finding & { fix: string }> {
    const [first, ...others] = await problems();
    assert.deepEqual([first?.id, first?.on, others], [id, name, []]);
    return { ...(first ?? assert.fail()), fix: first?.fix ?? assert.fail() };
  }
  const follow = ({ fix }: { fix: string }) => asUser(fix.replace(`on ${name}: `, ""));

  /**
   * Deploys to the host through both the command and the Docker provider, with the key in the SSH
   * agent, and then destroys the stack.
   */
  async function useProviders(): Promise<void> {
    const connection = { host: access.address, user: "lab", hostKey: access.hostKey };
    const host: SshHost = { kind: "ssh", connection, sudo: true, slowness };
    const stack = await inlineStack("access", "access", scratchFolder());
    const program = async () => {
      const variables = { FILE: "/tmp/access", TEXT: "text", JOURNAL: "/dev/null" };
      new HostScript("file", { host, script: FILE, variables });
      const network = { networkName: uniqueName("access"), subnet: "10.61.0.0/24" };
      new BridgeNetwork("net", network, new RemoteEngine(name, { host }).options);
    };
    await stack.up({ program });
    await stack.destroy();
  }

  before(async () => {
    const { addresses, hostKeys } = await sharedHosts();
    const [address = ""] = addresses;
    access = {
      address,
      hostKey: hostKeys[0] ?? "",
      port: 22,
      user: "lab",
      keyFile,
      sudo: true,
      slowness,
    };
    lab = await makeEnvironment();
  });
  beforeEach(() => settle({ user: "lab", keyFile, sudo: true }));
  afterEach(() => asRoot(`usermod -aG docker lab; chgrp docker ${SOCKET}; chmod 660 ${SOCKET}`));
  after(() => lab.forget());

  it("advises joining the docker group, in the doctor and in `npx pulumi up`, and the fix works immediately", async () => {
    await asRoot("gpasswd --delete lab docker");
    const found = await onlyProblem("engine-access");
    assert.equal(found.fix, `on ${name}: sudo usermod -aG docker lab`);
    const up = run("npx", ["pulumi", "up", "--yes", "--stack", lab.name], {
      cwd: PROJECT,
      env: lab.env,
    });
    await assert.rejects(up, naming(name, found.fix));

    // Running the fix opens a shared SSH connection that keeps the user's old groups. The next
    // commands must work regardless.
    await follow(found);
    assert.deepEqual(await problems(), []);
    await asUser("docker version");
  });

  it("does not report the missing docker group when no lab needs the engine", async () => {
    await asRoot("gpasswd --delete lab docker");
    settle({ user: "lab", keyFile, sudo: true }, "namespaces");
    assert.deepEqual(await problems(), []);
  });

  it("gives a working fix when only root may use the Docker socket", async () => {
    await asRoot(`chgrp root ${SOCKET}; chmod 600 ${SOCKET}`);
    await follow(await onlyProblem("engine-access"));
    assert.deepEqual(await problems(), []);
  });

  it("advises the `user` setting when only ~/.ssh/config names the user, and logs in with that setting", async () => {
    const home = scratchFolder();
    mkdirSync(join(home, ".ssh"));
    writeFileSync(join(home, ".ssh", "config"), `Host ${access.address}\n  User lab\n`);
    const { HOME } = process.env;
    const denial = "/etc/ssh/sshd_config.d/no-root.conf";
    await asRoot(`echo 'DenyUsers root' >${denial}; systemctl reload ssh`);
    try {
      process.env.HOME = home;
      settle({ keyFile });
      const { what, fix } = await onlyProblem("ssh-key");
      assert.ok(what.includes(`root@${access.address}`), what);
      assert.ok(fix.includes("{user: lab, sudo: true}") && !fix.includes("ssh-copy-id"), fix);
      settle({ keyFile, user: "lab", sudo: true });
      assert.deepEqual(await problems(), []);
    } finally {
      process.env.HOME = HOME;
      await asRoot(`rm ${denial}; systemctl reload ssh`);
    }
  });

  it("reports too many keys when the right key is the agent's seventh, and works with keyFile or a single-key agent", async () => {
    const folder = scratchFolder();
    const strangers = [1, 2, 3, 4, 5, 6].map((number) => join(folder, `key${number}`));
    for (const file of strangers)
      execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", file]);

    await withAgent([...strangers, keyFile], async () => {
      settle({ user: "lab", sudo: true });
      const { what, fix } = await onlyProblem("ssh-key");
      assert.match(what, /too many keys.* 7 /);
      assert.match(fix, /ssh-agent.*ssh-add.*keyFile/);
      settle({ user: "lab", sudo: true, keyFile }, "namespaces");
      await lab.stack.up();
      await lab.stack.destroy();
    });
    await withAgent([keyFile], async () => {
      settle({ user: "lab", sudo: true });
      assert.deepEqual(await problems(), []);
      await useProviders();
    });
  });
});
