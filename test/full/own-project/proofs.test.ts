import assert from "node:assert/strict";
import { networkOf } from "../../../components/internal/util/cidr.ts";
import { run } from "../../../components/internal/util/run.ts";
import { eventually, naming } from "../../support/assertions.ts";
import { visit } from "../../support/hosts/application.ts";
import { bareHostsOfSuite } from "../../support/hosts/bareHosts.ts";
import { makeTeam } from "../../support/hosts/colleague.ts";
import {
  createShop,
  makeShopOwner,
  privateAddressAnswers,
  type ShopOwner,
} from "../../support/hosts/templateProject.ts";
import { tarballOf } from "../../support/package/packed.ts";

const NOT_FOUND = `from wsgiref.simple_server import make_server
make_server("", 8404, lambda _, start: start("404 Not Found", []) and []).serve_forever()`;

describe("a project from the template, whose network or release is broken", function () {
  this.timeout(900_000);
  const hosts = bareHostsOfSuite("trixie", { cloud: "nat" });
  const UP = "pulumi up --yes --skip-preview --suppress-outputs";
  const EXPLAIN = "npx dockernet explain --host node1 --host admin@node2";
  let owner: ShopOwner;

  const site = () => visit(`http://${hosts().sshAddress("h1")}/`);
  const onBoth = (script: string) =>
    Promise.all(["h1", "h2"].map((host) => hosts().on(host, script)));
  /** Stands in for the cloud's firewall, which neither host can see. */
  const cloud = (rule: string) => run("sh", ["-euc", `iptables ${rule}`]);
  const closeInCloud = (match: string) => cloud(`-I cloud ${match} -j DROP`);

  async function failedUp(edit = ":") {
    const { code, printed } = await owner.tries(`${edit}; ${UP}`);
    assert.notEqual(code, 0, printed);
    return { message: printed.slice(printed.indexOf("Diagnostics:")) };
  }
  async function faultsOf(command: string): Promise<{ id: string; fix: string; title: string }[]> {
    const { printed } = await owner.tries(`${command} --json`);
    assert.match(printed, /^\{/);
    return JSON.parse(printed).faults;
  }
  const idsOf = async (command: string) => (await faultsOf(command)).map(({ id }) => id);

  /** Applies the fixes for the cloud's firewall and for the hosts that a text has. */
  async function follow({ message }: { message: string }) {
    const rules = [...message.matchAll(/allow (\w+)\/(\d+) from (\S+) to (\S+)/g)];
    const commands = [...message.matchAll(/^(?: *Fix: )?on node(\d): (?!files)(.*)/gm)];
    assert.ok(rules.length + commands.length > 0, message);
    for (const [, protocol, port, from, to] of rules)
      await cloud(`-I cloud -p ${protocol} --dport ${port} -s ${from} -d ${to} -j RETURN`);
    for (const [, number, command = ""] of commands) await hosts().on(`h${number}`, command);
  }

  before(async () => {
    await cloud("-N cloud");
    await cloud(`-I DOCKER-USER -s ${hosts().gateway}/24 -d ${hosts().gateway}/24 -j cloud`);
    owner = await makeShopOwner("owner", makeTeam(), hosts(), await tarballOf());
    await createShop(owner, hosts(), ["dbPassword=a-password", ...privateAddressAnswers(hosts())]);
    await owner.runs(
      "pulumi config set --secret dbPassword a-password; git init; git add .; git commit --message Start",
    );
  });
  afterEach(() => cloud("-F cloud"));
  after(async () => {
    owner?.remove();
    await cloud(`-D DOCKER-USER -s ${hosts().gateway}/24 -d ${hosts().gateway}/24 -j cloud`);
    await cloud("-X cloud");
  });

  it("names a blocked join, then a blocked overlay before any service is on it, and deploys after the fixes", async () => {
    await closeInCloud("-p tcp --dport 2377");
    await closeInCloud("-p udp --dport 4789");
    for (const protocol of ["tcp", "udp"]) await closeInCloud(`-p ${protocol} --dport 7946`);
    const join = await failedUp();
    naming("tcp/2377", "node2", "node1")(join);
    await follow(join);

    const overlay = await failedUp();
    naming("udp/4789", "node1", "node2", "udp/7946", "tcp/7946")(overlay);
    assert.doesNotMatch(
      String(await onBoth("docker ps --all --format {{.Names}}; docker images 'dockernet-*'")),
      /-web-|-db-|probe/,
    );
    await follow(overlay);
    assert.doesNotMatch(await owner.runs(`${UP}; ${UP} --expect-no-changes`), /warning/);
    assert.equal(await site(), 1);
  });

  it("puts a firewall that appears later first, as explain does without tcpdump", async () => {
    await closeInCloud("-p udp --dport 4789");
    const failure = await failedUp();
    assert.match(failure.message, /failed:.*\s+Cause: udp\/4789/);
    assert.deepEqual(await idsOf(`${EXPLAIN} web db:5432`), ["peer-port", "peer-port"]);
    await follow(failure);
    assert.deepEqual(await idsOf(`${EXPLAIN} web db:5432`), []);
    await owner.runs(`${UP} --expect-no-changes`);
  });

  it("fails for a wrong port in nginx.conf, with an explain command that names the right port", async () => {
    const { message } = await failedUp("sed -i s/8000/8001/ nginx.conf");
    const [fault] = await faultsOf(
      /npx dockernet .* web:8001/.exec(message)?.[0] ?? assert.fail(message),
    );
    assert.match(fault?.fix ?? "", /web:8000/);
    await owner.runs(`git checkout .; ${UP}`);
  });

  it("keeps the site up when a semicolon is missing in nginx.conf, also after a restart of the proxy", async () => {
    naming("nginx.conf:")(await failedUp("sed -i 's/listen 80;/listen 80/' nginx.conf"));
    await hosts().on("h1", "docker restart shop-production-proxy-1");
    await eventually(async () => assert.equal(await site(), 2));
  });

  it("fails a release that answers 500 with the exception, and takes the revert", async () => {
    naming(
      "500",
      "ZeroDivisionError",
    )(
      await failedUp(
        'git checkout .; sed -i \'s|^    start_response|    1 / (request["PATH_INFO"] != "/")\\n&|\' web/app.py',
      ),
    );
    await owner.runs(`git checkout .; ${UP}`);
    assert.equal(await site(), 3);
  });

  it("keeps the site up when nginx.conf still names a renamed service, and takes a whole rename at once", async () => {
    const rename = `sed -i 's/^  web:/  api:/' compose.yaml; sed -i 's/"web"/"api"/' index.ts`;
    const running = () => hosts().on("h1", "docker ps --format {{.Names}}");
    await owner.runs(`git checkout .; ${UP}`);
    const visits = await site();
    for (const edit of [rename, ":"]) naming("proxy", "web:8000")(await failedUp(edit));
    assert.equal(await site(), visits + 1);

    await owner.runs(`sed -i s/web:8000/api:8000/ nginx.conf; ${UP}; ${UP} --expect-no-changes`);
    assert.doesNotMatch(await running(), /-web-/);
    assert.equal(await site(), visits + 2);
    // The way back is a rename of all three files in one update.
    assert.doesNotMatch(await owner.runs(`git checkout .; ${UP}`), /warning: expect/);
    assert.doesNotMatch(await running(), /-api-/);
    assert.equal(await site(), visits + 3);
  });

  it("keeps the site up when an overlay gets the subnet of the hosts", async () => {
    await owner.runs(`git checkout .; ${UP}`);
    const visits = await site();
    const subnet = networkOf(`${hosts().gateway}/24`);
    const edit = `sed -i 's|internal: true|&, ipam: {config: [{subnet: ${subnet}}]}|' compose.yaml`;
    const { code, printed } = await owner.tries(`${edit}; pulumi preview`);
    assert.notEqual(code, 0, printed);
    for (const failure of [{ message: printed }, await failedUp()])
      naming("back-overlay", subnet, "node1")(failure);
    assert.equal(await site(), visits + 1);
    await owner.runs(`git checkout .; ${UP}`);
  });

  it("fails if a NAT chain sends the port of the URL to another server, and only warns if the URL is out of reach", async () => {
    await owner.runs(`git checkout .; ${UP}`);
    const visits = await site();
    const { address } = hosts().settings[0] ?? assert.fail();
    const url = `http://${hosts().sshAddress("h1")}:80/`;
    // Like Traefik of k3s, the other server answers 404.
    await hosts().on(
      "h1",
      `image=$(docker inspect --format {{.Image}} shop-production-web-1)
      docker run --detach --name other --network host --no-healthcheck --entrypoint python3 "$image" -c '${NOT_FOUND}'
      iptables -t nat -N KUBE-SERVICES; iptables -t nat -I PREROUTING -j KUBE-SERVICES
      iptables -t nat -A KUBE-SERVICES -d ${address} -p tcp --dport 80 -j DNAT --to-destination ${address}:8404`,
    );
    const { message } = await failedUp();
    naming("expect[0]", url)({ message });
    const [fault] = await faultsOf(
      /npx dockernet .*:80\b/.exec(message)?.[0] ?? assert.fail(message),
    );
    assert.equal(fault?.id, "port-diverted");
    naming("shop-production-proxy-1", "KUBE-SERVICES")({ message: fault.title });
    await hosts().on("h1", fault.fix.replace(/^on \S+: /, ""));
    assert.equal(await site(), visits + 1);

    await hosts().on(
      "h1",
      "docker rm --force other; iptables -I DOCKER-USER -i eth0 -p tcp --dport 80 -j DROP",
    );
    const printed = await owner
      .runs(UP)
      .finally(() => hosts().on("h1", "iptables -D DOCKER-USER 1"));
    naming("warning", "expect[0]", url)({ message: printed });
  });

  it("explains across the hosts, with a fix for the right host, and installs nothing", async () => {
    // runc has a temporary file for each running health check.
    const packages = () =>
      onBoth("dpkg-query -W; docker images --quiet | sort; ls -A -I 'runc-*' /tmp /home/admin");
    const before = await packages();
    assert.deepEqual(await idsOf("DOCKER_HOST=ssh://node1 npx dockernet explain web db:5432"), []);
    assert.deepEqual(await idsOf(`${EXPLAIN} proxy db:5432`), ["network-unshared"]);
    assert.deepEqual(
      await idsOf("DOCKER_HOST=ssh://node2 npx dockernet explain --host node1 web db:5433"),
      ["listener-missing"],
    );
    for (const [breaks, id] of [
      ["iptables -I INPUT -p udp --dport 4789 -j DROP", "firewall-rule"],
      ["docker pause shop-production-db-1", "container-paused"],
      ["docker stop shop-production-db-1", "container-stopped"],
    ] as const) {
      await hosts().on("h2", breaks);
      const [fault] = await faultsOf(`${EXPLAIN} web db:5432`);
      assert.deepEqual([fault?.id, fault?.fix.split(":")[0]], [id, "on node2"]);
      await follow({ message: fault?.fix ?? "" });
    }
    assert.deepEqual(await packages(), before);
  });

  it("explains a name that has vanished because the gossip is blocked", async () => {
    for (const protocol of ["tcp", "udp"]) await closeInCloud(`-p ${protocol} --dport 7946`);
    const finds = (ids: string[]) =>
      eventually(
        async () => assert.deepEqual(await idsOf(`${EXPLAIN} web db:5432`), ids),
        180_000,
        2_000,
      );
    await finds(Array(4).fill("peer-port"));
    await follow({ message: (await owner.tries(`${EXPLAIN} web db:5432`)).printed });
    await finds([]);
  });

  it("captures a ping on both hosts once they have tcpdump", async () => {
    const capture = "npx dockernet capture --host node1 --host node2 web db --ping --filter icmp";
    naming("tcpdump")({ message: (await owner.tries(capture)).printed });
    await onBoth("apt-get update && apt-get install -y --no-install-recommends tcpdump");
    assert.match(
      await owner.runs(capture),
      /echo request.*node1 eth0.*node2 eth0.*db-1.*echo reply/s,
    );
  });

  it("names the MTU of a path that loses large packets, and destroys a stack whose checks would fail", async () => {
    await closeInCloud("-m length --length 1401:65535 ! -p tcp");
    const failure = await failedUp(
      "pulumi stack init staging --copy-config-from production; pulumi config set port 8080",
    );
    naming("node1", "node2", "overlayMtu: 1400")(failure);
    await owner.runs(`sed -i 's/^    hosts,/& overlayMtu: 1400,/' index.ts; ${UP}`);
    await closeInCloud("-p udp --dport 4789");
    await owner.runs("pulumi destroy --yes --skip-preview --run-program");
    assert.deepEqual(await onBoth("docker ps --all --quiet --filter name=staging"), ["", ""]);
  });
});
