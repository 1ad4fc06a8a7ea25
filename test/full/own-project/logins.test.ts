import assert from "node:assert/strict";
import { join } from "node:path";
import { eventually } from "../../support/assertions.ts";
import { makeKey } from "../../support/hosts/bareHosts.ts";
import { QUICK_UP, shopOfSuite, suggested } from "../../support/hosts/runningShop.ts";
import { UFW_LIMIT } from "../../support/hosts/ufwLimit.ts";
import { scratchFolder } from "../../support/workshop.ts";

const BOTH = ["h1", "h2"];
const COUNTER = "INPUT -p tcp --syn --dport 22 -m comment --comment logins";
/** A second stack has not used the hosts yet. */
const NEW_STACK = "pulumi preview --stack staging";

describe("the SSH logins of a project from the template", function () {
  this.timeout(1_800_000);
  const { hosts, runs, refusal, url } = shopOfSuite();
  const onBoth = (script: string) => Promise.all(BOTH.map((name) => hosts().on(name, script)));
  const hostKeyOfH2 = () => hosts().settings[1]?.hostKey;

  /** Runs `act`, and returns its output and the number of connections to each host's sshd. */
  async function counting(act: () => Promise<string>) {
    await onBoth(`iptables -I ${COUNTER}`);
    const printed = await act();
    const counts = await onBoth(
      `iptables -nvxL INPUT | awk '/logins/ { print $1 }'; iptables -D ${COUNTER}`,
    );
    return { printed, logins: counts.map(Number) };
  }

  /** Runs `act` while the hosts have some rules in a chain of their own. */
  async function withRules(
    names: readonly string[],
    rules: readonly string[],
    act: () => Promise<void>,
  ) {
    for (const name of names)
      await hosts().on(name, `iptables-restore --noflush <<END\n${rules.join("\n")}\nEND`);
    try {
      await act();
    } finally {
      const chains = "ufw-user-input ufw-user-limit";
      const removal = `iptables -D INPUT -j ufw-user-input
        for chain in ${chains}; do iptables -F $chain; done; for chain in ${chains}; do iptables -X $chain; done`;
      for (const name of names) await hosts().on(name, removal);
    }
  }
  const sshRule = (target: string) => [
    ...UFW_LIMIT.slice(0, 5),
    `-A ufw-user-input -p tcp --syn --dport 22 -j ${target}`,
    "COMMIT",
  ];

  before(() =>
    runs(`pulumi stack init staging --copy-config-from production; pulumi config set port 8080
      pulumi stack select production`),
  );

  it("needs one login to each host for a preview, beside the Docker provider's", async () => {
    const { printed, logins } = await counting(() => runs("pulumi preview --expect-no-changes"));
    assert.doesNotMatch(printed, /left unchanged/);
    assert.ok(Math.max(...logins) <= 2, String(logins));
    assert.equal(await runs("pgrep -c -u $USER -f 'ControlPath=non[e]' || :"), "0");
  });

  it("fails the preview after one attempt if ssh-add was forgotten, and passes after the fix", async () => {
    await runs("ssh-add -D");
    const { printed, logins } = await counting(() => refusal("pulumi preview"));
    await runs(suggested("Fix: ", printed).replace("Fix: ", ""));
    assert.equal(printed.match(/^ *Cause: /gm)?.length, 1, printed);
    assert.deepEqual(logins, [1, 1]);
    assert.ok((printed.match(/^ *warning: left unchanged/gm) ?? []).length <= BOTH.length, printed);
    await runs("pulumi preview --expect-no-changes");
  });

  it("fails a preview and an update after one attempt for a wrong user on new hosts", async () => {
    await runs("pulumi config set --stack staging user nobody-here");
    for (const command of [NEW_STACK, `${QUICK_UP} --stack staging`]) {
      const { printed, logins } = await counting(() => refusal(command));
      assert.match(printed, /nobody-here@/);
      assert.ok(Math.max(...logins) === 1, String(logins));
    }
    await runs("pulumi config set --stack staging user admin");
  });

  it("fails the preview for another host key", async () => {
    const setKey = (key = "") =>
      runs(`pulumi config set --stack staging --plaintext node2HostKey '${key}'`);
    await setKey(await makeKey(join(scratchFolder(), "key")));
    assert.match(await refusal(NEW_STACK), /hostKey/);
    await setKey(hostKeyOfH2());
  });

  it("fails the preview if sudo wants a password, and passes after the fix", async () => {
    await hosts().on("h2", "sed -i 's/NOPASSWD://' /etc/sudoers.d/*");
    const fix = suggested("echo 'admin", await refusal("pulumi preview"));
    await hosts().on("h2", fix);
    await runs("pulumi preview --expect-no-changes");
  });

  it("accepts a key that may only reach the engine, for a RemoteEngine with plain resources", async () => {
    const connection = { host: hosts().sshAddress("h2"), user: "admin", hostKey: hostKeyOfH2() };
    await runs(`mkdir plain; cd plain; cp ../package.json ../tsconfig.json .
      printf '%s\\n' 'name: plain' 'runtime: nodejs' >Pulumi.yaml; pulumi stack init plain
      cat >index.ts <<'END'
        import * as docker from "@pulumi/docker";
        import { RemoteEngine } from "dockernet";
        const connection = ${JSON.stringify(connection)};
        const engine = new RemoteEngine("h2", { host: { kind: "ssh", connection, sudo: true } });
        new docker.Volume("plain", { name: "plain" }, engine.options);\nEND`);
    const limit = "/etc/ssh/sshd_config.d/limit.conf";
    const reload = "systemctl restart ssh";
    await hosts().on("h2", `echo ForceCommand docker system dial-stdio >${limit}; ${reload}`);
    try {
      await runs(`cd plain; ${QUICK_UP}`);
    } finally {
      await hosts().on("h2", `rm ${limit}; ${reload}`);
    }
    assert.equal(await hosts().on("h2", "docker volume ls -qf name=plain"), "plain");
  });

  it("releases under ufw's rate limit, and refuses a first update until the workstation is exempt", () =>
    withRules(BOTH, UFW_LIMIT, async () => {
      await runs("sed -i 's/Hello[^!]*/Hello limit/' web/app.py; pulumi up --yes");
      assert.match(await (await fetch(url())).text(), /Hello limit.*seen 2 times/s);
      await onBoth("echo / >/proc/net/xt_recent/DEFAULT");
      const exemption = `ufw prepend allow from ${hosts().gateway} to any port 22 proto tcp`;
      assert.equal(suggested("ufw prepend", await refusal(NEW_STACK)), exemption);
      await onBoth(`iptables -I ufw-user-input -s ${hosts().gateway} -p tcp --dport 22 -j ACCEPT`);
      await runs(NEW_STACK);
    }));

  it("checks eight new expectations under ufw's rate limit", () =>
    withRules(BOTH, UFW_LIMIT, async () => {
      const ports = [1, 2, 3, 4, 5, 6, 7, 8].map((last) => 7000 + last);
      const expectations = ports.map((port) => `{ from: "web", reaches: "proxy:${port}" },`);
      const listeners = ports.map((port) => `listen ${port};`);
      await runs(`sed -i 's/listen 80;/& ${listeners.join(" ")}/' nginx.conf; ${QUICK_UP}`);
      await onBoth("echo / >/proc/net/xt_recent/DEFAULT");
      await runs(`sed -i 's/expect: \\[/& ${expectations.join(" ")}/' index.ts`);
      const { printed, logins } = await counting(() => runs(QUICK_UP));
      assert.match(printed, /7008/);
      assert.ok(Math.max(...logins) <= 3, String(logins));
    }));

  it("does not take a host that refuses the connection for lost", () =>
    withRules(["h2"], sshRule("REJECT"), async () => {
      const printed = await refusal("pulumi preview");
      assert.match(printed, /ufw limit/);
      assert.doesNotMatch(printed, /--lost/);
    }));

  it("suspects the workstation if no host answers", () =>
    withRules(BOTH, sshRule("DROP"), async () => {
      const printed = await refusal("pulumi preview");
      assert.match(printed, /VPN/);
      assert.doesNotMatch(printed, /--lost/);
    }));

  it("logs in again if a step reboots a host in the middle of an update", async () => {
    // The probes have used the session by the time that this step runs.
    const step = `new local.Command("reboot", { create: "touch ~/off; until [ -e ~/on ]; do sleep 1; done" }, { dependsOn: swarm })`;
    await runs(`sed -i -e '1a import { local } from "@pulumi/command";' \\
      -e 's#{ dependsOn: swarm }#{ dependsOn: ${step} }#' index.ts`);
    const reboot = async () => {
      await eventually(() => runs("test -e ~/off"), 300_000, 500);
      try {
        await hosts().stop("h2");
        await hosts().start("h2");
        await eventually(
          () => hosts().on("h2", "docker ps --quiet --filter health=healthy | grep ."),
          300_000,
          1000,
        );
      } finally {
        await runs("touch ~/on");
      }
    };
    const [printed] = await Promise.all([runs(QUICK_UP), reboot()]);
    assert.doesNotMatch(printed, /left unchanged/);
    assert.match(await (await fetch(url())).text(), /seen 3 times/);
  });
});
