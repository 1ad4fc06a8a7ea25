import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { hostAddress } from "../../../components/internal/util/cidr.ts";
import type { Finding } from "../../../components/internal/util/finding.ts";
import { run } from "../../../components/internal/util/run.ts";
import { naming } from "../../support/assertions.ts";
import { CI_JOBS } from "../../support/guides.ts";
import {
  authorizeKeysScript,
  type Colleague,
  makeColleague,
  makeTeam,
} from "../../support/hosts/colleague.ts";
import { IMAGES, NAMES, sharedHosts, shop, TRACES } from "../../support/hosts/ownHosts.ts";
import { containerOf, type PracticeNodes } from "../../support/hosts/practiceNodes.ts";
import { UFW_LIMIT } from "../../support/hosts/ufwLimit.ts";
import { type HostRegistry, serveImages } from "../../support/online/hostRegistry.ts";
import { conclusivePreview } from "../../support/stacks/previews.ts";

const UP = "npx pulumi up -s team --yes --skip-preview";
const VOLUME = "dockernet-team-redis-hits";

describe("an environment on one host, shared by a CI job and two users who have no local Docker", function () {
  this.timeout(900_000);
  const [name] = NAMES;
  let nodes: PracticeNodes;
  let registry: HostRegistry;
  let ann: Colleague;
  let bob: Colleague;
  let clean: string;

  const onHost = (script: string) =>
    run("docker", ["exec", containerOf(shop.name, 1), "sh", "-c", script]);
  const traces = () => onHost(`${TRACES}; ${IMAGES}; docker volume ls --quiet`);
  const redis = (words: string) => onHost(`docker exec dockernet-team-redis redis-cli ${words}`);
  const keyOf = ({ home }: Colleague) => readFileSync(join(home, ".ssh", "id_ed25519"), "utf8");
  const job = (verb: string) =>
    bob.tries(`sh ci.sh ${verb}`, { SSH_KEY: keyOf(bob), SSH_AUTH_SOCK: "" });
  const jobPasses = async (verb: string) => {
    const { code, printed } = await job(verb);
    assert.equal(code, 0, printed);
  };
  const fails = async (attempt: ReturnType<Colleague["tries"]>, ...values: string[]) => {
    const { code, printed } = await attempt;
    assert.notEqual(code, 0, printed);
    naming(...values)({ message: printed });
  };
  const findings = async (id: string): Promise<Finding[]> => {
    const { printed } = await bob.tries("npx lab doctor team --json");
    return JSON.parse(printed).filter((each: Finding) => each.id === id);
  };
  const exported = () => bob.runs("npx pulumi stack export -s team --show-secrets");
  const settle = (login: object = {}) => {
    const host = {
      name,
      address: nodes.addresses[0],
      hostKey: nodes.hostKeys[0],
      user: "lab",
      sudo: true,
      ...login,
    };
    const { hostImages } = registry;
    ann.settle("team", {
      labs: ["etcd", "counter"],
      counter: { host: name },
      hosts: [host],
      hostImages,
    });
    bob.pull(ann, "team");
  };

  before(async () => {
    nodes = await sharedHosts();
    registry = await serveImages(hostAddress(shop.subnet, 1));
    const team = makeTeam();
    [ann, bob] = await Promise.all([makeColleague("ann", team), makeColleague("bob", team)]);
    writeFileSync(join(bob.clone, "ci.sh"), CI_JOBS.labs);
    await onHost(`${authorizeKeysScript(ann, bob)}\n${registry.connect}`);
    clean = await traces();
    for (const each of [ann, bob])
      await each.runs('umask 077; echo "$KEY" >~/.ssh/team', { KEY: keyOf(ann) });
    settle({ keyFile: "~/.ssh/team" });
  });
  after(async () => {
    for (const each of [ann, bob]) each?.remove();
    registry?.close();
    await onHost("systemctl disable --now test-registry.socket; systemctl stop test-registry");
  });

  it("previews no changes for a colleague whose key file is in another home folder, and the doctor reports the stored key", async () => {
    await ann.runs("npm start -- team");
    await redis("set kept yes");
    bob.pull(ann, "team");
    await conclusivePreview(() =>
      bob.runs("npm run setup -- team; npx pulumi preview -s team --expect-no-changes"),
    );
    assert.equal((await findings("stored-key")).length, 1);
    assert.ok((await exported()).includes("OPENSSH PRIVATE KEY"));
  });

  it("switches from a key file to the SSH agent without restarting anything, and then stores no user's key or path", async () => {
    const running = () =>
      onHost("pidof etcd; docker inspect --format '{{.Id}} {{.State.StartedAt}}' $(docker ps -q)");
    const before = await running();
    settle();
    await jobPasses("preview");
    await ann.runs(UP);
    assert.equal(await running(), before);
    const state = await exported();
    for (const personal of ["OPENSSH PRIVATE KEY", ".ssh/team", `${ann.home}/agent`]) {
      assert.ok(!state.includes(personal), personal);
    }
    await jobPasses("drift");
  });

  it("fails the CI drift job and a plain `up` after `docker system prune`, and the CI `up` job restores it with its data", async () => {
    await onHost("docker stop $(docker ps -q) && docker system prune -af");
    await fails(job("drift"), "no changes were expected");
    await fails(ann.tries(UP), "--refresh");
    bob.pull(ann, "team");
    await jobPasses("up");
    assert.equal(await redis("get kept"), "yes");
  });

  it("passes `lab verify` under ufw's SSH rate limit, and the doctor reports the limit with a fix", async () => {
    await onHost(`iptables-restore --noflush <<END\n${UFW_LIMIT.join("\n")}\nEND`);
    try {
      await ann.runs("npx lab verify team");
      const fix = `on ${name}: ufw prepend allow from ${hostAddress(shop.subnet, 1)} to any port 22 proto tcp`;
      assert.deepEqual(
        (await findings("ssh-limit")).map((each) => [each.level, each.fix]),
        [["problem", fix]],
      );
    } finally {
      await onHost("iptables-save | grep -v ufw- | iptables-restore");
    }
  });

  it("refuses an `up` from a backend that lacks its state, and advises `lab recover`", async () => {
    await fails(
      bob.tries(UP, { PULUMI_BACKEND_URL: `file://${bob.home}` }),
      "npx lab recover team",
    );
  });

  it("leaves no trace on the host when the colleague sweeps and destroys it", async () => {
    await onHost(
      "docker volume create --label dockernet.project=dockernet --label dockernet.stack=team stray",
    );
    await bob.runs("npx lab sweep team --yes");
    assert.equal(await onHost("docker volume ls --quiet"), VOLUME);
    await bob.runs("npx pulumi destroy -s team --yes --skip-preview");
    assert.equal(await traces(), clean);
  });
});
