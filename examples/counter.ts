import { BridgeNetwork, HitCounter } from "../components/index.ts";
import { labImage } from "./shared/images.ts";

const { networkName: network } = new BridgeNetwork("net", {
  networkName: "example-counter",
  subnet: "10.98.5.0/24",
});
new HitCounter("hits", {
  network,
  images: { redis: labImage("redis"), web: labImage("web") },
  names: { redis: "example-redis", web: "example-flask", volume: "example-hits" },
  publish: { port: 5002 },
});
