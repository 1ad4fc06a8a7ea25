import assert from "node:assert/strict";
import { EMULATED_SLOWNESS } from "../../../components/practice/vm/defaults.ts";
import { runOverSsh } from "../../../lab/hosts/overSsh.ts";
import { runDoctor } from "../../../lab/operate/doctor/doctor.ts";
import type { HostAccess } from "../../../stacks/settings/access.ts";
import {
  type Environment,
  failures,
  makeEnvironment,
} from "../../support/environment/environment.ts";
import {
  makePracticeVms,
  type PracticeVmHost,
  type PracticeVms,
} from "../../support/hosts/practiceVms.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import { workshop } from "../../support/workshop.ts";

/**
 * Kernel modules that the test machine may lack. A practice node shares the test machine's kernel,
 * so only a VM is sure to have these modules.
 */
const MODULES = ["ip_vs", "ipvlan", "wireguard", "sch_netem", "dummy"];
const TRACES =
  "ip netns list; ip -o link show | cut -d : -f 2; ls -d /run/dockernet* /var/lib/dockernet* 2>/dev/null || :";

describe("a Debian 13 virtual machine that is listed under `hosts` in the settings", function () {
  this.timeout(900_000);
  const shop = workshop("vt");
  const { keyFile } = shop;
  let machines: PracticeVms;
  let guest: PracticeVmHost;
  let lab: Environment;
  let loaded: string;
  let clean: string;

  const onGuest = (script: string): Promise<string> => {
    const { address, hostKey } = guest;
    const access: HostAccess = { address, hostKey, port: 22, user: "lab", keyFile, sudo: true };
    return runOverSsh(access, script, { timeoutMs: 60_000 });
  };
  const settle = (settings: Record<string, unknown>) => {
    const { address, hostKey } = guest;
    const access = { user: "lab", keyFile, sudo: true, slowness: EMULATED_SLOWNESS };
    lab.settle({ hosts: [{ name: "guest", address, hostKey, ...access }], ...settings });
  };
  const problems = async () =>
    (await runDoctor(lab.name, lab.env))
      .filter(({ level }) => level === "problem")
      .map(({ what }) => what);

  before(async () => {
    machines = await makePracticeVms(shop, { guest: "trixie" });
    guest = machines.hosts[0] ?? assert.fail("no machine");
    lab = await makeEnvironment();
    // Load the modules before recording the VM's clean state, because the dummy module creates a
    // network interface.
    loaded = await onGuest(
      `for module in ${MODULES.join(" ")}; do modprobe "$module" && echo "$module"; done`,
    );
    clean = await onGuest(TRACES);
  });
  after(async () => {
    await lab?.remove();
    await machines?.remove();
  });

  it("runs Linux 6.12, Docker 26.1 and cgroup v2, and loads the kernel modules that the test machine may lack", async () => {
    assert.match(guest.engineVersion, /^26\.1\./);
    assert.match(await onGuest("uname -r"), /^6\.12\./);
    assert.equal(await onGuest("stat --file-system --format %T /sys/fs/cgroup"), "cgroup2fs");
    assert.deepEqual(loaded.split("\n"), MODULES);
  });

  it("is refused for the overlay lab by lab doctor, since its engine has no cluster store", async () => {
    settle({ labs: ["overlay"] });
    assert.match(
      (await problems()).join("\n"),
      /version 26\.1\.\S+, and Docker dropped cluster stores/,
    );
  });

  it("passes lab doctor and the checks of the namespaces lab as a user with sudo, and a preview shows no change", async () => {
    settle({ labs: ["namespaces"], namespaces: { host: "guest" } });
    assert.deepEqual(await problems(), []);
    await lab.stack.up();
    const results = await lab.verify();
    assert.deepEqual(failures(results), []);
    assert.equal(results.length, 8);
    await unchanged(lab);
  });

  it("has no leftover namespace, interface or dockernet folder after destroy", async () => {
    await lab.stack.destroy();
    assert.equal(await onGuest(TRACES), clean);
  });
});
