import { BridgeNetwork, Container, OutsideHost } from "../components/index.ts";
import { labImage } from "./shared/images.ts";

const image = labImage("box");
const { networkName: network } = new BridgeNetwork("net", {
  networkName: "example-net",
  subnet: "10.98.2.0/24",
});
new Container("a", { containerName: "example-a", image, network });
new Container("b", { containerName: "example-b", image, network });
new OutsideHost("far", {
  containerName: "example-far",
  image,
  interface: "example-far",
  subnet: "10.98.3.0/30",
});
