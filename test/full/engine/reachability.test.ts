import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import type { EngineEvent } from "@pulumi/pulumi/automation/index.js";
import {
  BridgeNetwork,
  Container,
  type ContainerArgs,
  Reachability,
} from "../../../components/index.ts";
import { run } from "../../../components/internal/util/run.ts";
import { debianImage } from "../../../stacks/environment/images.ts";
import { imageOrigin } from "../../../toolchain/baseImage.ts";
import { naming } from "../../support/assertions.ts";
import { bringImages } from "../../support/images/bring.ts";
import { inlineStack } from "../../support/stacks/inlineStack.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import type { TestStack } from "../../support/stacks/stack.ts";
import { objectsNamedLike, workshop } from "../../support/workshop.ts";

const docker = (...words: string[]) => run("docker", words);

type Ids = Record<"proxy" | "web" | "db", pulumi.Output<string>>;

describe("Reachability on a real Docker engine", function () {
  this.timeout(300_000);
  const { name, subnet, work } = workshop();
  const back = `${name}-back`;
  const proxy = `${name}-proxy`;
  let image: string;
  let stack: TestStack;

  /**
   * Returns a program with proxy, web and database containers on two networks. The database listens
   * on port 5432, and also on 127.0.0.1:6000.
   */
  const programOf =
    ({ db = {}, more = (_ids: Ids): unknown => undefined } = {}) =>
    async () => {
      const network = (tier: string, half: string) =>
        new BridgeNetwork(tier, {
          networkName: `${name}-${tier}`,
          subnet: subnet.replace("0/24", half),
        }).networkName;
      const inFront = network("front", "0/25");
      const inBack = network("back", "128/25");
      const container = (tier: string, args: Omit<ContainerArgs, "containerName" | "image">) =>
        new Container(tier, {
          containerName: `${name}-${tier}`,
          image,
          init: true,
          stayUpSec: 0,
          ...args,
        }).containerId;
      const ids = {
        proxy: container("proxy", { network: inFront }),
        web: container("web", { network: inFront, networks: [{ name: inBack }] }),
        db: container("db", {
          network: inBack,
          command: ["sh", "-c", "httpd -p 127.0.0.1:6000; exec httpd -f -p 5432"],
          healthcheck: "nc 127.0.0.1 5432 -e true",
          ...db,
        }),
      };
      new Reachability("web-db", { from: ids.web, to: ids.db, port: 5432, expect: "open", image });
      new Reachability("proxy-db", {
        from: ids.proxy,
        to: ids.db,
        port: 5432,
        expect: "blocked",
        image,
      });
      more(ids);
    };
  const program = programOf();

  /**
   * Runs a preview. Returns the names of the resources that would change, and the ids of any
   * containers that the preview created.
   */
  async function previewed(options = { program }) {
    const since = String(Date.now() / 1000);
    const changed: string[] = [];
    const onEvent = ({ resourcePreEvent }: EngineEvent) => {
      if (resourcePreEvent && resourcePreEvent.metadata.op !== "same")
        changed.push(resourcePreEvent.metadata.urn.split("::").at(-1) ?? "");
    };
    await stack.preview({ ...options, onEvent });
    const until = String(Date.now() / 1000);
    const filters = [
      "--filter",
      "event=create",
      "--filter",
      `image=${image}`,
      "--format",
      "{{.ID}}",
    ];
    return {
      changed: changed.sort(),
      started: await docker("events", "--since", since, "--until", until, ...filters),
    };
  }

  before(async () => {
    [image = ""] = await bringImages(["tiny"]);
    stack = await inlineStack("reachability", name, work);
  });
  after(async () => {
    await stack.destroy();
    assert.deepEqual(await objectsNamedLike(name), []);
  });

  it("succeeds when an `open` and a `blocked` expectation both hold, and then previews no changes", async () => {
    await stack.up({ program });
    await unchanged({ stack }, { program });
  });

  it("previews an update when the proxy is connected to the back network by hand, and fails every update until it is disconnected", async () => {
    await docker("network", "connect", back, proxy);
    assert.deepEqual(await previewed(), { changed: ["proxy-db-probe"], started: "" });
    await assert.rejects(stack.up({ program }), naming(proxy, `${name}-db`, back));
    await assert.rejects(stack.up({ program }), naming(proxy, `${name}-db`, back));
    await docker("network", "disconnect", back, proxy);
    await stack.up({ program });
    await unchanged({ stack }, { program });
  });

  it("fails when the target is unreachable, does not listen or listens only on loopback, or when the probe image is missing", async () => {
    const BROKEN = {
      apart: [{ port: 5432, expect: "open" }, `${name}-front`],
      closed: [{ port: 5433, expect: "blocked" }, "nothing listens on port 5433"],
      loopback: [{ port: 6000, expect: "blocked" }, "0.0.0.0"],
      imageless: [
        { port: 5432, expect: "blocked", image: `sha256:${"0".repeat(64)}` },
        "could not run",
      ],
    } as const;
    for (const [which, [args, named]] of Object.entries(BROKEN)) {
      const more = (ids: Ids) =>
        new Reachability(which, { from: ids.proxy, to: ids.db, image, ...args });
      await assert.rejects(stack.up({ program: programOf({ more }) }), naming(named));
    }
  });

  it("builds a probe image when no image is given", async () => {
    const base = debianImage(await imageOrigin());
    const withLocalBase: pulumi.ResourceTransformation = ({ type, props, opts }) =>
      type === "docker:index/remoteImage:RemoteImage"
        ? {
            opts,
            props: {
              ...props,
              build: pulumi
                .output(props.build)
                .apply((build) => ({ ...build, buildArgs: { BASE: base } })),
            },
          }
        : undefined;
    const more = (ids: Ids) =>
      new Reachability(
        "own",
        { from: ids.web, to: ids.db, port: 5432, expect: "open" },
        { transformations: [withLocalBase] },
      );
    await stack.up({ program: programOf({ more }) });
    await unchanged({ stack }, { program: programOf({ more }) });
    await stack.up({ program });
  });

  it("probes again when the target is replaced, and fails `blocked` because the new target publishes the port", async () => {
    const publish = { address: "0.0.0.0", port: 0, containerPort: 5432 };
    const published = { program: programOf({ db: { publish } }) };
    assert.ok((await previewed(published)).changed.includes("proxy-db-probe"));
    await assert.rejects(
      stack.up(published),
      naming(proxy, "published port", subnet.replace("0/24", "1:")),
    );
  });
});
