import { HitCounter } from "../../../components/HitCounter.ts";
import { counts, GREETING } from "../../checks/hitCounter.ts";
import { knows, page, ping, published, tcp } from "../../checks/lines.ts";
import type { LabCheck, LabOutputs } from "../../checks/schema.ts";
import type { Lab } from "../../environment/lab.ts";
import type { Shared } from "../../environment/shared.ts";
import { reachableAddress } from "../../settings/config.ts";
import { hitCounterParts } from "../../topology/ofComponents.ts";
import type { LabSettings } from "../index.ts";

/** Row 8 of the tutorial: a Flask application that counts visits in redis. Only the application is published. */
export function buildCounter(
  lab: Lab,
  settings: LabSettings["counter"],
  { publishAddress, image, reservation }: Shared,
): LabOutputs {
  const { port } = settings;
  const names = { redis: lab.named("redis"), web: lab.named("flask-redis"), volume: lab.named("redis-hits") };
  const network = lab.network("counter", "counter-net", settings);
  const publish = { address: publishAddress, port };
  const images = { redis: image("redis"), web: image("web") };
  new HitCounter(
    "hit-counter",
    { network: network.networkName, images, names, publish, labels: lab.labels },
    { parent: lab, dependsOn: reservation },
  );
  lab.record(...hitCounterParts(network.name, names, publish));

  return {
    urls: { counter: `http://${reachableAddress(publishAddress)}:${port}/` },
    checks: [...backEndChecks(names.redis), ...frontEndChecks(names, publishAddress, port)],
  };
}

const backEndChecks = (redis: string): LabCheck[] => [
  published("8.1-unpublished", `no host port forwards to ${redis}`, redis),
  tcp("8.1-tcp", `${redis} accepts connections at its container address`, "host", redis, 6379, "open"),
];

function frontEndChecks({ redis, web }: { redis: string; web: string }, address: string, port: number): LabCheck[] {
  const told = `${web} gets redis's hostname from REDIS_HOST`;
  const greets = `inside ${web} the application answers on 127.0.0.1:5000`;
  const leads = `port ${port} of ${address} forwards to ${web}, and no other port does`;
  return [
    page("8.2-greeting", `${web} answers with the tutorial's sentence`, "host", web, 5000, GREETING),
    { id: "8.3-env", title: told, kind: "environment", container: web, variable: "REDIS_HOST", expect: "redis" },
    knows("8.3-dns", `inside ${web} the name redis resolves to the address of ${redis}`, web, "redis", redis),
    ping("8.3-ping", `${web} reaches ${redis}`, web, redis),
    page("8.3-http", greets, web, { address: "127.0.0.1" }, 5000, GREETING),
    published("8.4-published", leads, web, `${address}:${port}->5000/tcp`),
    counts("8.4-counts", `port ${port}`, reachableAddress(address), port),
  ];
}
