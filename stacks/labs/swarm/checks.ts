import { WEB } from "../../../components/container/index.ts";
import { GREETING, hitCountCheck } from "../../checks/hitCounter.ts";
import { httpBodyCheck, resolvesCheck } from "../../checks/lines.ts";
import { type OverlayObjects, overlayNetworkChecks } from "../../checks/overlay.ts";
import type { ContainerOnHost, SwarmCounterNames } from "../../checks/overlayNames.ts";
import type { LabCheck } from "../../checks/schema.ts";
import type { LabHost } from "../../environment/labDependencies.ts";
import type { LabSettings } from "../index.ts";

/** The labels of the swarm node on which redis runs. Environments that share a swarm agree on them. */
export const STORE_LABELS = { store: "redis" };

interface SwarmObjects extends OverlayObjects {
  readonly subnet: string;
  readonly counter: SwarmCounterNames;
}

/** Returns the checks of the lab `swarm`. */
export function swarmChecks(
  settings: LabSettings["swarm"],
  hosts: readonly LabHost[],
  objects: SwarmObjects,
  isPublished: boolean,
): LabCheck[] {
  const names = hosts.map(({ name }) => name);
  const { network, subnet, counter } = objects;
  const [first, second] = objects.containers;
  const [on = ""] = names;
  const checks: LabCheck[] = [
    ...(settings.containers ? overlayNetworkChecks(hosts, objects) : []),
    {
      id: "11.1-nodes",
      title: `the swarm has ${names.length} nodes, ${Math.min(settings.managers, names.length)} with the manager role, and all are ready`,
      kind: "swarmNodes",
      on,
      expect: Object.fromEntries(
        names.map((name, index) => [name, index < settings.managers ? "manager" : "worker"]),
      ),
      labels: { [on]: STORE_LABELS },
    },
    {
      id: "11.2-kept",
      title: `the managers store ${network}, and containers can attach to it`,
      kind: "swarmNetwork",
      on,
      network,
      expect: { subnet, attachable: true },
    },
  ];
  if (first && second) checks.push(namesakeCheck(first.place, second.place, network));
  if (settings.services) checks.push(...counterChecks(hosts, on, counter));
  if (settings.services && isPublished)
    checks.push(...publishedChecks(settings.port, hosts, counter.web));
  return checks;
}

const namesakeCheck = (
  first: ContainerOnHost,
  second: ContainerOnHost,
  network: string,
): LabCheck => ({
  id: "11.3-namesake",
  title: `a second ${first.container}, on ${second.on}, is accepted: names are unique only per engine, so DNS returns both addresses`,
  kind: "namesake",
  on: second.on,
  network,
  container: first.container,
  like: second.container,
  holder: first.on,
});

/**
 * Returns the checks that the hit counter's tasks run on the expected hosts, and that each
 * front-end task can resolve and use redis.
 */
function counterChecks(
  hosts: readonly LabHost[],
  on: string,
  { redis, web }: SwarmCounterNames,
): LabCheck[] {
  const names = hosts.map(({ name }) => name);
  return [
    {
      id: "11.4-redis",
      title: `the only task of ${redis} runs on ${on}, which has its label`,
      kind: "swarmService",
      on,
      service: redis,
      expect: [on],
    },
    {
      id: "11.4-web",
      title: `${names.length} tasks of ${web} run, on ${names.join(" and ")}`,
      kind: "swarmService",
      on,
      service: web,
      expect: names,
    },
    ...names.flatMap((each) => {
      const task = { container: web, on: each };
      const dnsTitle = `inside ${web} on ${each} the name ${redis} resolves to the address of the task on ${on}`;
      const httpTitle = `and the application there answers on 127.0.0.1:${WEB.port}`;
      return [
        resolvesCheck(`11.5-dns-${each}`, dnsTitle, task, redis, { container: redis, on }),
        httpBodyCheck(
          `11.5-http-${each}`,
          httpTitle,
          task,
          { address: "127.0.0.1" },
          WEB.port,
          GREETING,
        ),
      ];
    }),
  ];
}

/**
 * Returns the checks that the hit counter's published port on each swarm host leads to the web
 * front-end task on that same host.
 */
function publishedChecks(port: number, hosts: readonly LabHost[], web: string): LabCheck[] {
  const names = hosts.map(({ name }) => name);
  const practiceNodes = hosts.filter(({ ssh }) => ssh.resource !== undefined);
  return [
    ...hosts.map(({ name, address }, index) => {
      const other = { host: names[(index + 1) % names.length] ?? name };
      const title = `port ${port} of ${name} forwards to its own task of ${web}`;
      return httpBodyCheck(`11.6-published-${name}`, title, other, { address }, port, GREETING);
    }),
    // The check that visits raise the hit count sends its requests from the workstation, so run
    // that check only against a practice node. The user's hosts may be reachable only over SSH.
    ...practiceNodes
      .slice(0, 1)
      .map(({ name, address }) =>
        hitCountCheck("11.6-counts", `port ${port} of ${name}`, address, port),
      ),
  ];
}
