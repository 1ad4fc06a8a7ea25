import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../../components/internal/util/run.ts";
import type { PacketReport } from "../../../lab/commands/terminal/packets.ts";
import { processes } from "../../../lab/hosts/processes.ts";
import { eventually } from "../../support/assertions.ts";
import { sharedEnvironment } from "../../support/environment/allLabs.ts";
import type { Environment } from "../../support/environment/environment.ts";
import { labCommand } from "../../support/environment/labCommand.ts";
import { runOn } from "../../support/environment/onNode.ts";
import { scratchFolder } from "../../support/workshop.ts";

describe("lab capture on the workstation and on practice nodes", function () {
  this.timeout(400_000);
  let file: string;
  let lab: Environment;

  beforeEach(async () => {
    lab = await sharedEnvironment();
    file = join(scratchFolder(), "ping.pcapng");
  });

  async function captured(...args: string[]): Promise<PacketReport[]> {
    const { code, stdout, stderr } = await labCommand(lab, "capture", ...args, "--json");
    assert.equal(code, 0, stderr);
    return stdout
      .split("\n")
      .filter(Boolean)
      .map((line) => JSON.parse(line));
  }

  it("traces a ping and its reply through the VXLAN tunnel, and writes a file that tcpdump and lab graph can read", async () => {
    const packets = await captured("test12", "test13", "--ping", "--pcap", file);
    const way = ["container:test12@docker-node1", "network:demo@docker-node1", "host:docker-node1"];
    way.push("host:docker-node2", "network:demo@docker-node2", "container:test13@docker-node2");
    assert.equal(packets[0]?.protocol, "ARP");
    const pings = packets.filter(({ protocol }) => protocol === "ICMP");
    assert.deepEqual(
      pings.map(({ hops }) => hops.map(({ node }) => node)),
      [way, way.toReversed()],
    );
    const far = (await lab.outputs()).hosts["docker-node2"]?.address;
    assert.deepEqual(
      pings[0]?.hops.flatMap(({ tunnel }) => tunnel?.destination ?? []),
      [far, far],
    );
    assert.equal(
      (await run("sh", ["-c", 'tcpdump -nr - <"$0"', file])).match(/ICMP echo/g)?.length,
      12,
    );
    const { stdout } = await labCommand(lab, "graph", "--capture", file);
    assert.equal(stdout.match(/"packet":/g)?.length, packets.flatMap(({ hops }) => hops).length);
  });

  it("marks the hop where NAT changes a packet, and shows the last hop of a packet that isolation drops", async () => {
    const [request, ...more] = await captured(
      "test5",
      "outside",
      "--ping",
      "--filter",
      "icmp",
      "--count",
      "1",
    );
    assert.deepEqual([request?.hops.map(({ nat }) => nat), more], [[false, false, true], []]);
    const dropped = await captured("test5", "peer5", "--ping", "--filter", "icmp");
    assert.deepEqual(
      dropped.map(({ hops }) => hops.at(-1)?.node),
      ["network:bridge"],
    );
  });

  it("captures etcd's traffic on a host, but not its own SSH connection", async () => {
    const ends = (await captured("host:docker-node1", "--seconds", "2")).flatMap(({ hops }) =>
      hops.map(({ source }) => source),
    );
    assert.deepEqual(
      [":2380", ":22"].map((port) => ends.some((end) => end.endsWith(port))),
      [true, false],
    );
  });

  it("refuses an invalid filter, an existing output file and a host without tcpdump, each with a one-line error", async () => {
    writeFileSync(file, "kept");
    await runOn(lab, 2, "mv", "/usr/bin/tcpdump", "/tmp/");
    try {
      for (const args of [
        ["test5", "--filter", "'; x"],
        ["test5", "--pcap", file],
        ["test12", "test13"],
      ]) {
        const { code, stderr } = await labCommand(lab, "capture", ...args);
        assert.deepEqual([code, stderr.trim().split("\n").length], [2, 1], stderr);
      }
    } finally {
      await runOn(lab, 2, "mv", "/tmp/tcpdump", "/usr/bin/");
    }
    assert.equal(readFileSync(file, "utf8"), "kept");
  });

  for (const signal of ["SIGINT", "SIGKILL"] as const) {
    it(`leaves no tcpdump process running after ${signal}`, async () => {
      const running = () =>
        processes().filter(
          ({ program, command }) => program === "tcpdump" && /port (4789|9)\)/.test(command.join()),
        ).length;
      const args = ["lab/lab.ts", "capture", lab.name, "test12", "test13", "--filter", "port 9"];
      const child = spawn(process.execPath, args, { env: { ...process.env, ...lab.env } });
      await once(child.stderr, "data");
      const before = running();
      child.kill(signal);
      assert.deepEqual(
        [before, ...(await once(child, "exit"))],
        signal === "SIGINT" ? [6, 0, null] : [6, null, signal],
      );
      await eventually(() => assert.equal(running(), 0), 20_000);
    });
  }
});
