import * as pulumi from "@pulumi/pulumi";
import { REDIS, WEB } from "../../../components/container/index.ts";
import { HitCounter } from "../../../components/index.ts";
import type { InContainer } from "../../checks/fields.ts";
import { GREETING, hitCountCheck } from "../../checks/hitCounter.ts";
import { httpBodyCheck, ping, published, resolvesCheck, tcp } from "../../checks/lines.ts";
import type { LabCheck, LabOutputs } from "../../checks/schema.ts";
import { attachedNames, type Lab } from "../../environment/lab.ts";
import type { SharedResources } from "../../environment/shared.ts";
import { containerPart, publishPart } from "../../topology/parts.ts";
import { reachableAddress } from "../../values/publishing.ts";
import type { LabSettings } from "../index.ts";

/**
 * Builds row 8 of the tutorial: a Flask application that counts visits in redis. Only the Flask
 * container publishes a port.
 */
export function buildCounter(
  lab: Lab,
  settings: LabSettings["counter"],
  shared: SharedResources,
): LabOutputs {
  const { port, host, redisHost } = settings;
  // Flask and redis share a bridge network if they run on the same host, and the overlay network if
  // they run on different hosts.
  const overlay = redisHost === host ? undefined : shared.overlay;
  const webSite = lab.site;
  const redisSite = overlay ? shared.siteOf(redisHost) : lab.site;
  const network = overlay ?? lab.network("counter", "counter-net", settings);
  const addresses = { redis: overlay?.spareAddress?.(0), web: overlay?.spareAddress?.(1) };

  const names = {
    redis: lab.named("redis"),
    web: lab.named("flask-redis"),
    volume: lab.named("redis-hits"),
  };
  const publish = { address: webSite.publishAddress, port };
  const images = { redis: redisSite.image("redis"), web: webSite.image("web") };
  const labels = { ...lab.labels, ...redisSite.labels };
  const acrossHosts = overlay && {
    redisAfter: overlay.lastJoinedOn(redisHost),
    webLabels: lab.labels,
    webOptions: pulumi.mergeOptions(webSite.engine(), { dependsOn: overlay.lastJoinedOn(host) }),
  };
  new HitCounter(
    "hit-counter",
    { network: network.networkName, images, names, publish, labels, addresses, acrossHosts },
    { parent: lab, ...redisSite.engine() },
  );
  const networks = attachedNames(network);
  lab.record(
    containerPart({
      name: names.redis,
      image: "redis",
      networks,
      address: addresses.redis,
      listens: REDIS.port,
      on: redisSite.on,
    }),
    containerPart({
      name: names.web,
      image: "web",
      networks,
      address: addresses.web,
      listens: WEB.port,
      on: webSite.on,
    }),
    publishPart(publish.address, port, names.web, WEB.port, webSite.on),
  );

  const redis = { container: names.redis, ...(overlay && { on: redisHost }) };
  // A host has no route into an overlay network, so if redis is on an overlay, the checks connect
  // to redis from the Flask container instead of from the host.
  const neighbour = overlay ? names.web : "host";
  return {
    ...shared.directionsTo("counter", webSite.on, port),
    checks: [
      ...serviceChecks(redis, names.web, neighbour),
      ...linkChecks(redis, names.web),
      ...portChecks(names.web, publish),
    ],
  };
}

const serviceChecks = (redis: InContainer, web: string, neighbour: string): LabCheck[] => [
  published("8.1-unpublished", `no host port forwards to ${redis.container}`, redis),
  tcp(
    "8.1-tcp",
    `${redis.container} accepts connections at its container address`,
    neighbour,
    redis,
    REDIS.port,
    "open",
  ),
  httpBodyCheck(
    "8.2-greeting",
    `${web} answers with the tutorial's sentence`,
    neighbour,
    web,
    WEB.port,
    GREETING,
  ),
];

function linkChecks(redis: InContainer, web: string): LabCheck[] {
  const envTitle = `${web} gets redis's hostname from REDIS_HOST`;
  const httpTitle = `inside ${web} the application answers on 127.0.0.1:${WEB.port}`;
  return [
    {
      id: "8.3-env",
      title: envTitle,
      kind: "environment",
      container: web,
      variable: "REDIS_HOST",
      expect: "redis",
    },
    resolvesCheck(
      "8.3-dns",
      `inside ${web} the name redis resolves to the address of ${redis.container}`,
      web,
      "redis",
      redis,
    ),
    ping("8.3-ping", `${web} reaches ${redis.container}`, web, redis),
    httpBodyCheck("8.3-http", httpTitle, web, { address: "127.0.0.1" }, WEB.port, GREETING),
  ];
}

function portChecks(web: string, { address, port }: { address: string; port: number }): LabCheck[] {
  const title = `port ${port} of ${address} forwards to ${web}, and no other port does`;
  return [
    published("8.4-published", title, web, `${address}:${port}->${WEB.port}/tcp`),
    hitCountCheck("8.4-counts", `port ${port}`, reachableAddress(address), port),
  ];
}
