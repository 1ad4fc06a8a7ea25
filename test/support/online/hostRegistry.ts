import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { cached } from "../../../components/internal/util/objects.ts";
import { run } from "../../../components/internal/util/run.ts";
import { debianImage } from "../../../stacks/environment/images.ts";
import { builtOnce } from "../builtOnce.ts";
import { bringImages } from "../images/bring.ts";
import { imagesFrom } from "../images/origin.ts";
import { publish, registry } from "./registry.ts";

const SERVICES = ["tiny", "box", "web", "nginx", "redis"] as const;
/**
 * The address at which a test host reaches the registry. The address is on the host's loopback,
 * because Docker then needs neither TLS nor an insecure-registries setting.
 */
const ON_HOST = "127.0.0.1:5999";

/** An image as files in the folder `blobs`, with the digest of the image's manifest. */
interface Exported {
  readonly blobs: string;
  readonly digest: string;
}

async function exported(image: string): Promise<Exported> {
  const id = await run("docker", ["image", "inspect", "--format", "{{.Id}}", image]);
  return builtOnce(`image-${id}`, async (blobs) => ({ blobs, digest: await publish(id, blobs) }));
}

export type HostRegistry = Awaited<ReturnType<typeof serveImages>>;

/**
 * Starts a registry at `address` that serves this machine's images to test hosts. An image is
 * exported from the engine only when a host first requests the image.
 */
export async function serveImages(address: string) {
  const ids = await bringImages(SERVICES);
  const images = new Map<string, string | undefined>(
    SERVICES.map((service, index) => [service, ids[index]]),
  );
  images.set("debian", debianImage(imagesFrom()));

  const exports = new Map<string, Promise<Exported>>();
  const exportOf = (name: string): Promise<Exported> =>
    cached(exports, name, () => exported(images.get(name) ?? assert.fail(name)));
  const server = createServer(async (request, response) => {
    request.url = request.url?.replace("?ns=docker.io", "");
    const [, name = "", path = ""] =
      /^\/v2\/(?:library\/)?(\w+)\/(.*)/.exec(request.url ?? "") ?? [];
    if (!images.has(name)) return void response.writeHead(request.url === "/v2/" ? 200 : 404).end();
    const { blobs, digest } = await exportOf(name);
    // As a mirror of Docker Hub, the registry has one image for all tags of a name.
    if (/^manifests\/[\w.-]+$/.test(path)) request.url = `/v2/${name}/manifests/${digest}`;
    registry(blobs)(request, response);
  });
  await once(server.listen(0, address), "listening");
  const { port } = server.address() as AddressInfo;

  const referenceOf = (name: string) => `${ON_HOST}/${name}`;
  return {
    /**
     * The value of the setting `hostImages` that makes hosts pull every image from this registry.
     * If `tiny`, `box` or `web` is left out, the hosts build that image themselves.
     */
    hostImages: Object.fromEntries([...images.keys()].map((name) => [name, referenceOf(name)])),
    /** Serves a further image of this machine, and returns its reference on a host. */
    add(name: string, image: string) {
      images.set(name, image);
      return referenceOf(name);
    },
    /** Returns an image reference with both a tag and a digest, as the official images have. */
    pinned: async (name: string) => `${referenceOf(name)}:latest@${(await exportOf(name)).digest}`,
    /**
     * A script that forwards a host's loopback port to this registry. Run the script as root on
     * each host. The forwarding needs only systemd, and survives reboots.
     */
    connect: forwarding(`${address}:${port}`),
    /** The URL at which a host's engine can use this registry as its mirror of Docker Hub. */
    mirror: `http://${ON_HOST}`,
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
