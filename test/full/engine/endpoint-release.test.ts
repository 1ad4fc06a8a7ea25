import assert from "node:assert/strict";
import * as docker from "@pulumi/docker";
import { labelList } from "../../../components/internal/pulumi/labels.ts";
import { defaultSubnet } from "../../../components/internal/util/identity.ts";
import { run } from "../../../components/internal/util/run.ts";
import { BridgeNetwork } from "../../../components/network/BridgeNetwork.ts";
import { EndpointRelease } from "../../../components/overlay/EndpointRelease.ts";
import { debianImage } from "../../../stacks/environment/images.ts";
import { runOrUndefined } from "../../../toolchain/run.ts";
import { imagesFrom } from "../../support/images/origin.ts";
import { inlineStack } from "../../support/stacks/inlineStack.ts";
import type { TestStack } from "../../support/stacks/stack.ts";
import { scratchFolder, uniqueName } from "../../support/workshop.ts";

const SIZE = 5;

interface Event {
  readonly timeNano: number;
  readonly Actor: { readonly Attributes: { readonly container?: string } };
}

describe("EndpointRelease", function () {
  this.timeout(120_000);
  const name = uniqueName("test");
  const scratch = scratchFolder();
  const labels = { "dockernet.test": name };
  const label = `dockernet.test=${name}`;
  let stack: TestStack;

  const program = async () => {
    const subnet = defaultSubnet({ project: "release", stack: name }, 0);
    const network = new BridgeNetwork("net", { networkName: name, subnet, labels });
    const image = debianImage(imagesFrom());
    const { imageId } = new docker.RemoteImage("image", { name: image, keepLocally: true });
    const containers = Array.from(
      { length: SIZE },
      (_, i) =>
        new docker.Container(`c${i}`, {
          name: `${name}-${i}`,
          image: imageId,
          command: ["sleep", "86400"],
          networkMode: "bridge",
          networksAdvanced: [{ name: network.networkName }],
          labels: labelList(labels),
        }),
    );
    new EndpointRelease("release", {
      host: { kind: "local" },
      network: network.networkName,
      label,
      containers,
    });
  };

  before(async () => {
    stack = await inlineStack("release", name, scratch);
    await stack.up({ program });
  });
  after(async () => {
    await runOrUndefined("docker", ["rm", "--force", `${name}-stranger`]);
    await stack.destroy();
  });

  it("disconnects all of its containers before a destroy removes any, and leaves an unrelated container connected", async () => {
    const image = await run("docker", ["inspect", "--format", "{{.Image}}", `${name}-0`]);
    await run("docker", [
      "run",
      "--detach",
      "--name",
      `${name}-stranger`,
      "--network",
      name,
      image,
      "sleep",
      "86400",
    ]);
    const since = String(Date.now() / 1000);
    await assert.rejects(stack.destroy(), /Network net .*deleting failed/);

    const events = async (...filters: string[]): Promise<Event[]> => {
      const args = [
        "events",
        "--since",
        since,
        "--until",
        String(Date.now() / 1000),
        "--format",
        "{{json .}}",
      ];
      const text = await run("docker", [
        ...args,
        ...filters.flatMap((filter) => ["--filter", filter]),
      ]);
      return text
        .split("\n")
        .filter((line) => line !== "")
        .map((line) => JSON.parse(line));
    };
    const left = await events("type=network", `network=${name}`, "event=disconnect");
    const removed = await events("type=container", `label=${label}`, "event=destroy");
    // Count distinct containers, because the engine emits two events for a forced disconnect.
    const leavers = new Set(left.map(({ Actor }) => Actor.Attributes.container));
    assert.deepEqual([leavers.size, removed.length], [SIZE, SIZE]);
    const [last, first] = [left, removed].map((each) => each.map(({ timeNano }) => timeNano));
    assert.ok(Math.max(...(last ?? [])) < Math.min(...(first ?? [])));
    const attached = "{{range .Containers}}{{.Name}} {{end}}";
    assert.equal(
      await run("docker", ["network", "inspect", "--format", attached, name]),
      `${name}-stranger`,
    );
  });
});
