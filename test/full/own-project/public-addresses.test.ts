import assert from "node:assert/strict";
import { networkOf } from "../../../components/internal/util/cidr.ts";
import { quote } from "../../../components/internal/util/quote.ts";
import { eventually, naming } from "../../support/assertions.ts";
import { visit } from "../../support/hosts/application.ts";
import { bareHostsOfSuite } from "../../support/hosts/bareHosts.ts";
import { authorizeKeysScript, makeTeam } from "../../support/hosts/colleague.ts";
import { PROCESS_IDS } from "../../support/hosts/processes.ts";
import { pingsFromStranger, portsOpenToStranger } from "../../support/hosts/stranger.ts";
import {
  addPublishedRedis,
  createShop,
  DATABASE,
  makeShopOwner,
  privateAddressAnswers,
  type ShopOwner,
  suggestedSetting,
} from "../../support/hosts/templateProject.ts";
import { tarballOf } from "../../support/package/packed.ts";

describe("a project from the template without `identity`, which begins at the public addresses of its hosts", function () {
  this.timeout(1_800_000);
  this.bail(true);
  const hosts = bareHostsOfSuite("trixie", { cloud: "two-interfaces" });
  const UP = "pulumi up --yes --skip-preview";
  const UNCHANGED = "pulumi preview --expect-no-changes";
  let owner: ShopOwner;
  let visits = 0;

  const url = () => `http://${hosts().sshAddress("h1")}/`;
  const processes = () => Promise.all(["h1", "h2"].map((host) => hosts().on(host, PROCESS_IDS)));
  const edit = (script: string) => owner.runs(`sed -i ${quote(script)} index.ts`);

  /** Gives a host a second private address, and returns that address. */
  async function addAddress(number: number): Promise<string> {
    const { name, address } = hosts().settings[number - 1] ?? assert.fail();
    const device = `$(ip -o address show to ${address} | awk '{ print $2 }')`;
    // An overlay takes a node's packets only from the node's data address.
    await hosts().on(
      name,
      `ip address add ${address}0/24 dev ${device}
      ip route replace ${networkOf(`${address}/24`)} dev ${device} src ${address}0`,
    );
    return `${address}0`;
  }

  async function refusal(): Promise<string> {
    const { code, printed } = await owner.tries("pulumi preview");
    assert.notEqual(code, 0, printed);
    return printed;
  }

  async function servesItsRowsOnlyToVisitors() {
    const before = visits;
    const visitOnce = async () => {
      visits = await visit(url());
    };
    await eventually(visitOnce, 120_000, 1_000);
    assert.ok(visits > before, `${visits} visits after ${before}`);
    assert.equal(await pingsFromStranger(hosts(), DATABASE), 0);
    await owner.runs(UNCHANGED);
  }

  async function followSteps(printed: string) {
    const steps = [...printed.matchAll(/^ +on node(\d), as root: (.*)$/gm)];
    assert.ok(steps.length > 0, printed);
    for (const [, number, command = ""] of steps) await hosts().on(`h${number}`, command);
    for (const [, command = ""] of printed.matchAll(/^ +for each stack.*?: (.*)$/gm))
      await owner.runs(command.replace("pulumi up", "$& --yes"));
  }

  before(async () => {
    // The hosts share the kernel of the tests' machine, which may have ESP.
    await hosts().on(
      "h2",
      "mkdir -p /etc/modprobe.d; echo 'install esp4 /bin/false' >/etc/modprobe.d/esp.conf",
    );
    owner = await makeShopOwner("owner", makeTeam(), hosts(), await tarballOf());
    await createShop(owner, hosts(), []);
    await addPublishedRedis(owner, hosts());
    await edit("/identity: name,/d");
    await owner.runs("pulumi config set --secret dbPassword a-password");
  });
  after(() => owner?.remove());

  it("is refused on kernels without ESP until clear traffic is accepted, and opens only the proxy's port", async () => {
    const refused = await refusal();
    naming(hosts().sshAddress("h1"), "esp4", "node2")({ message: refused });
    await owner.runs(`${suggestedSetting(refused)}; ${UP}`);
    await servesItsRowsOnlyToVisitors();
    assert.deepEqual(await portsOpenToStranger(hosts(), "h1", [80, 6379]), [80]);
  });

  it("refuses private addresses for the running swarm, and moves by the printed steps", async () => {
    const settings = privateAddressAnswers(hosts()).map((answer) => `--plaintext ${answer}`);
    await owner.runs(`pulumi config set-all ${settings.join(" ")}`);
    await followSteps(await refusal());
    assert.equal(
      await hosts().on(
        "h2",
        "docker info -f '{{.Swarm.NodeAddr}} {{range .Swarm.RemoteManagers}}{{.Addr}}{{end}}'",
      ),
      `${hosts().settings[1]?.address} ${hosts().settings[0]?.address}:2377`,
    );
    await servesItsRowsOnlyToVisitors();
  });

  it("refuses a worker's new data address, and moves by the printed steps", async () => {
    const dataAddress = await addAddress(2);
    await edit(`s/host, role,/& dataAddress: role === "worker" ? "${dataAddress}" : undefined,/`);
    await followSteps(await refusal());
    await servesItsRowsOnlyToVisitors();
  });

  it("refuses new SSH addresses, and restarts nothing once the printed lines are added", async () => {
    const before = await processes();
    for (const number of [1, 2]) {
      const former = hosts().sshAddress(`h${number}`);
      await hosts().changePublicAddress(`h${number}`);
      await owner.runs(
        `pulumi config set node${number}Address ${hosts().sshAddress(`h${number}`)}`,
      );
      const line = `identity: "${former}",`;
      naming(line)({ message: await refusal() });
      await edit(`s/sshHost("node${number}")/{ ...&, ${line} }/`);
    }
    await owner.runs(UP);
    assert.deepEqual(await processes(), before);
    await servesItsRowsOnlyToVisitors();
  });

  it("moves by the printed steps if the manager's SSH address and swarm address change together", async () => {
    await hosts().changePublicAddress("h1");
    await owner.runs(`pulumi config set node1Address ${hosts().sshAddress("h1")}
      pulumi config set node1PrivateAddress ${await addAddress(1)}`);
    await followSteps(await refusal());
    await servesItsRowsOnlyToVisitors();
    assert.ok(!(await owner.runs("pulumi stack export")).includes("a-password"));
  });

  it("refuses another machine in place of the database's host, in spite of its identity", async () => {
    const { name, address, hostKey } = await hosts().add();
    await hosts().on(name, authorizeKeysScript(owner));
    await owner.runs(`pulumi config set node2Address ${hosts().sshAddress(name)}
      pulumi config set node2PrivateAddress ${address}
      pulumi config set --plaintext node2HostKey ${quote(hostKey)}`);
    naming(
      hosts().sshAddress(name),
      hosts().sshAddress("h2"),
      "--lost node2",
    )({ message: await refusal() });
  });
});
