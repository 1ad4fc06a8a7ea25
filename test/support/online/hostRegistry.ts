import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { debianImage } from "../../../stacks/environment/images.ts";
import { bringImages } from "../images/bring.ts";
import { imagesFrom } from "../images/origin.ts";
import { scratchFolder } from "../workshop.ts";
import { publish, registry } from "./registry.ts";

const SERVICES = ["tiny", "box", "web", "nginx", "redis"] as const;
/** An engine needs neither TLS nor a setting for a registry on its own loopback. */
const ON_HOST = "127.0.0.1:5999";

export type HostRegistry = Awaited<ReturnType<typeof serveImages>>;

/**
 * Serves this machine's images to hosts that reach it at `address`. Each is saved only once a host
 * asks for it.
 */
export async function serveImages(address: string) {
  const ids = await bringImages(SERVICES);
  const images = new Map<string, string | undefined>(
    SERVICES.map((service, index) => [service, ids[index]]),
  );
  images.set("debian", debianImage(imagesFrom()));

  const blobs = scratchFolder();
  const digests = new Map<string, Promise<string>>();
  const digestOf = (name: string): Promise<string> => {
    const digest = digests.get(name) ?? publish(images.get(name) ?? assert.fail(name), blobs);
    digests.set(name, digest);
    return digest;
  };
  const server = createServer(async (request, response) => {
    const [, name = ""] = /^\/v2\/(\w+)\/manifests\/latest/.exec(request.url ?? "") ?? [];
    if (images.has(name)) request.url = `/v2/${name}/manifests/${await digestOf(name)}`;
    registry(blobs)(request, response);
  });
  await once(server.listen(0, address), "listening");
  const { port } = server.address() as AddressInfo;

  const referenceOf = (name: string) => `${ON_HOST}/${name}`;
  return {
    /**
     * The setting `hostImages` with which hosts pull everything. Without `tiny`, `box` or `web`
     * they build that image.
     */
    hostImages: Object.fromEntries([...images.keys()].map((name) => [name, referenceOf(name)])),
    /** The reference of an image with a tag and a digest, like those of the official images. */
    pinned: async (name: string) => `${referenceOf(name)}:latest@${await digestOf(name)}`,
    /** Run this script as root on each host. It needs only systemd, and lasts through reboots. */
    connect: forwarding(`${address}:${port}`),
    close: () => server.close().closeAllConnections(),
  };
}

const forwarding = (target: string): string => `cd /etc/systemd/system
  printf '%s\\n' '[Socket]' ListenStream=${ON_HOST} '[Install]' WantedBy=sockets.target >test-registry.socket
  printf '%s\\n' '[Service]' 'ExecStart=/lib/systemd/systemd-socket-proxyd ${target}' >test-registry.service
  systemctl daemon-reload
  # On a shared host, it may still lead to the registry of an earlier test.
  systemctl stop test-registry.service
  systemctl --quiet enable --now test-registry.socket`;
