import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import type { SshHost } from "../../../components/host/HostScript.ts";
import { ImageCopy } from "../../../components/image/ImageCopy.ts";
import { hostAddress } from "../../../components/internal/util/cidr.ts";
import { run } from "../../../components/internal/util/run.ts";
import { ALL_IMAGES, itSharesImages } from "../../support/hosts/imageOwners.ts";
import { sharedHosts, shop } from "../../support/hosts/ownHosts.ts";
import { containerOf } from "../../support/hosts/practiceNodes.ts";
import { bringImages } from "../../support/images/bring.ts";
import { type HostRegistry, serveImages } from "../../support/online/hostRegistry.ts";
import { inlineStack } from "../../support/stacks/inlineStack.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import { scratchFolder } from "../../support/workshop.ts";

describe("images on an existing host", function () {
  this.timeout(600_000);
  let host: SshHost;
  let registry: HostRegistry;
  const on = (script: string) =>
    run("docker", ["exec", containerOf(shop.name, 1), "sh", "-euc", script]);

  before(async () => {
    const { addresses, hostKeys } = await sharedHosts();
    const { keyFile, subnet } = shop;
    const login = { user: "lab", privateKey: readFileSync(keyFile, "utf8") };
    const connection = { host: addresses[0] ?? "", hostKey: hostKeys[0] ?? "", ...login };
    host = { kind: "ssh", connection, keyFile, sudo: true };
    registry = await serveImages(hostAddress(subnet, 1));
    await on(registry.connect);
  });
  after(() => registry?.close());

  itSharesImages(() => ({ host, on, registry }));

  it("copies an image again after a prune, and keeps a copy that the host's owner has tagged after a destroy", async () => {
    const [image = ""] = await bringImages(["tiny"]);
    const stack = await inlineStack("images", "copies", scratchFolder());
    const program = async () => ({
      nameless: new ImageCopy("nameless", { image, host }).imageId,
      named: new ImageCopy("named", { image, host, repository: "tiny" }).reference,
    });
    await stack.up({ program });
    await on("docker image prune --all --force");
    await stack.up({ program });
    await unchanged({ stack }, { program });
    await on(`docker tag ${(await stack.outputs()).named?.value} mine`);
    await stack.destroy();
    assert.equal(await on(`docker image rm mine >/dev/null; ${ALL_IMAGES}`), "");
  });
});
