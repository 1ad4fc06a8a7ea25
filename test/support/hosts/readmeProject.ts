import { quote } from "../../../components/internal/util/quote.ts";
import { writeFiles } from "../compose/projects.ts";
import { README_PROGRAM } from "../guides.ts";
import { nameServerAddresses } from "../outsideServers.ts";
import type { BareHosts } from "./bareHosts.ts";
import { newProject, type ShopOwner } from "./templateProject.ts";

/** Gives a user the README's own program as the project `shop`, and lets the hosts get its images. */
export async function createReadmeProject(owner: ShopOwner, hosts: BareHosts): Promise<void> {
  // A test host's own name server is on its loopback, which the build of an image cannot reach.
  const dns = nameServerAddresses().filter((address) => !address.startsWith("127."));
  const settings = { "registry-mirrors": [hosts.registry.mirror], dns, "log-driver": "local" };
  const configuring = `mkdir /etc/docker; echo '${JSON.stringify(settings)}' >/etc/docker/daemon.json`;
  for (const { name } of hosts.settings) await hosts.on(name, configuring);
  // Pulumi's own template is a download, so the package's template provides the project's files.
  await newProject(owner, "template", "--generate-only");
  writeFiles(owner.home, { "shop/index.ts": README_PROGRAM.text });
}

export function settleStack(owner: ShopOwner, stack: string, settings: object): Promise<string> {
  const words = Object.entries(settings).map((pair) => `--plaintext ${quote(pair.join("="))}`);
  return owner.runs(`pulumi config set-all --stack ${stack} ${words.join(" ")}`);
}

/** Creates a stack of the README's program. */
export async function createReadmeStack(
  owner: ShopOwner,
  hosts: BareHosts,
  stack: string,
  ports: Readonly<Record<"etcdPort" | "counterPort" | "nginxPort", number>>,
): Promise<void> {
  const logins = hosts.settings.flatMap(({ address, hostKey }, index) => [
    [`node${index + 1}`, address],
    [`node${index + 1}Key`, hostKey],
  ]);
  await owner.runs(`pulumi stack init ${stack}`);
  await settleStack(owner, stack, { ...Object.fromEntries(logins), ...ports });
}
