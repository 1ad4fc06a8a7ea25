import * as z from "zod";
import { text } from "../../../components/internal/index.ts";
import { LOCAL, network, networkProblems, port, withNetwork } from "../../values/fields.ts";
import { BRIDGE_LAB_NEEDS, describeSingleHostLab } from "../describe.ts";

export const counter = describeSingleHostLab({
  row: 8,
  settings: z.strictObject({
    ...network,
    port: port.describe("Published port"),
    redisHost: text("the name of a host")
      .optional()
      .describe(
        "Host of redis; by default `host`. On another host, both containers join the network of the lab `swarm` or `overlay`",
      ),
  }),
  resolve: (own, share) => ({
    ...withNetwork(own, share.subnet),
    port: own.port ?? share.port,
    host: own.host,
    redisHost: own.redisHost ?? own.host,
  }),
  hosts: ({ host, redisHost }) => (host === LOCAL ? undefined : [...new Set([host, redisHost])]),
  reserves: ({ subnet, port, host, redisHost }) => ({
    ...(host === redisHost && { subnets: { subnet } }),
    ports: { port },
  }),
  problems: networkProblems,
  needs: { ...BRIDGE_LAB_NEEDS, images: ["redis", "web"] },
  objects: {
    container: ["redis", "flask-redis"],
    network: ["counter-net"],
    volume: ["redis-hits"],
  },
  presets: { practice: { port: 5000 }, basics: {} },
});
